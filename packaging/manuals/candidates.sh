# shellcheck shell=bash

# Prints WORD:DESCRIPTION for each word that may follow the given words. Prints FILE or DIR if a path may follow.
_PROGRAM_candidates() {
  local typed command='' argument='' after word takes description
  for typed in "$@"; do
    if [[ -n $argument ]]; then
      [[ $typed == '=' ]] || argument=''
      continue
    fi
    while IFS='|' read -r after word takes description; do
      [[ $after == "$command" || $after == '*' ]] || continue
      [[ $word == "$typed" ]] || continue
      if [[ $word == -* ]]; then argument=$takes; else command=${command:+$command }$word; fi
      break
    done < <(_PROGRAM_words)
  done

  case $argument in
    FILE | DIR) echo "$argument" ;;
    '')
      while IFS='|' read -r after word takes description; do
        [[ $after != "$command" && $after != '*' ]] || echo "$word${description:+:$description}"
      done < <(_PROGRAM_words)
      ;;
  esac
}
