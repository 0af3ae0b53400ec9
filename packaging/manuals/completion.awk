# Prints a shell function that lists the flags and commands in the blocks that parse_help.awk has found. Each line of
# the list has the form COMMAND|WORD|ARGUMENT|DESCRIPTION. WORD may follow COMMAND, or stand anywhere if COMMAND is "*".

function offer(command, word, argument, description) {
  if (!seen[command, word]++) print command "|" word "|" argument "|" description
}

function offer_words(command, synopsis, description,    words, count, i, word, argument, in_arguments) {
  sub(/[;:] .*| \(.*/, "", description)
  count = split(synopsis, words, " ")
  for (i = 1; i <= count; i++) {
    word = words[i]
    argument = word !~ /\]$/ && words[i + 1] ~ /^[A-Z]/ ? words[i + 1] : ""
    sub(/\]$/, "", argument)
    gsub(/^\[|\]$|\[=.*/, "", word)
    if (word ~ /^-./) {
      offer(command == "" || i == 1 ? "*" : command, word, argument, i == 1 ? description : "")
      in_arguments = 1
    } else if (word ~ /^[a-z][a-z-]*$/ && !in_arguments) {
      offer(command, word, "", words[i + 1] ~ /^[a-z]/ ? "" : description)
      command = command (command == "" ? "" : " ") word
    } else {
      if (word == "FILE" && !in_arguments) offer(command, "FILE", "", "")
      if (word != "NAME" && word != "or") in_arguments = 1
    }
  }
}

END {
  print "_" program "_words() {\n  cat <<'END'"
  for (i = 1; i <= blocks; i++) if (kind[i] == "item" && term[i] !~ /^[0-9]/) offer_words("", term[i], text[i])
  for (i = 1; i <= blocks; i++) if (kind[i] == "usage") offer_words("", substr(term[i], length(program) + 2), text[i])
  print "END\n}"
}
