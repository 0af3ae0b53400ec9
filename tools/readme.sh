#!/bin/bash
# Tests the shell code blocks of a Markdown file: readme.sh [FILE [bash|zsh]]
# The defaults are the README and bash. All blocks run in one shell, with a new data directory.
#
# A comment directly above a block marks special cases:
#   <!-- own terminal -->     starts the block in the background, and continues once the cluster is ready
#   <!-- not run: WHY -->     lists the block without running it
#
# A comment directly above a text block makes it the expected output of the previous shell block:
#   <!-- output -->                     the output must be the same; for "own terminal", the end of the output
#   <!-- output, except REGEX -->       the same, but matches of this extended regular expression may differ
# On a page with such a comment, all other shell blocks must print nothing.
#
# Run `make build` before this script. An HTTP status of 400 or above is a failure. If the README's ports are in use or
# a tool is missing, the script says so, runs no block, and exits with 77.
set -uo pipefail
file=$(realpath "${1:-$(dirname "$0")/../README.md}")
cd "$(dirname "$0")/.." || exit

shell=${2:-bash}
page="${1:-README} ($shell)"
command -v "$shell" >/dev/null || { echo "$page: $shell is not installed" >&2; exit 1; }
skip() { echo "$page: skipped: $1"; exit 77; }
for tool in curl pgrep; do
  command -v $tool >/dev/null || skip "$tool is missing (apt-get install --no-install-recommends curl procps)"
done
for port in 7001 7002 7003 7004 8001 8002 8003 8004; do
  ! (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || skip "port $port is in use by another program, perhaps another cluster"
done
[[ -x bin/raftly-server ]] || { echo "$page: bin/raftly-server is missing: run make build" >&2; exit 1; }

# Run the document's commands in a temporary directory that looks like a fresh checkout after `make build`.
home=$(mktemp -d)
trap 'rm -rf "$home"' EXIT
mkdir "$home/blocks" "$home/raftly"
ln -s "$PWD/bin" "$PWD/build" "$PWD/lab" "$home/raftly/"
cp -r Makefile tools "$home/raftly/"
printf '%s\n' silent show-error fail-with-body 'max-time = 30' >"$home/.curlrc"

# Write the Nth shell block of the document to blocks/N. For each block, add a line to the file `list` with N, the
# block's line number, how to run it, and the reason for skipping it (if any). Write its expected output to
# blocks/N.expected, and the pattern for the parts that may differ to blocks/N.except.
awk -v dir="$home/blocks" '
  /^<!-- own terminal -->$/      { kind = "background"; next }
  /^<!-- not run: .* -->$/       { kind = "not_run"; why = $0; gsub(/^<!-- not run: | -->$/, "", why); next }
  /^<!-- output(, except .*)? -->$/ {
    kind = "output"; except = $0; gsub(/^<!-- output(, except )?| -->$/, "", except)
    print except >(dir "/" n ".except"); next
  }
  /^```text$/ && kind == "output" { inside = 1; printf "" >(dir "/" n ".expected"); next }
  /^```(sh|bash|shell|console)$/ { inside = 1; print ++n, NR, (kind ? kind : "run"), why; next }
  /^```$/ && inside              { inside = 0; kind = why = "" ; next }
  inside                         { print >(dir "/" n (kind == "output" ? ".expected" : "")); next }
  NF                             { kind = why = "" }' "$file" >"$home/list"
not_run=$(grep -c ' not_run ' "$home/list")
! compgen -G "$home/blocks/*.expected" >/dev/null || touch "$home/shows-output"

# Override the BUILD command of the Makefile, so that make builds nothing.
echo 'make() { command make --no-print-directory BUILD=true "$@"; }' >"$home/functions"

# Generate a script that runs the shell code blocks extracted from the Markdown file. It must work in bash and zsh.
cat >"$home/run" <<'END'
: >"$HOME/output"
source "$HOME/functions"
exec 4>&1
await_cluster() {
  local deadline=$((SECONDS + 60))
  until grep -q '^Press Ctrl-C' "$HOME/background.log"; do
    ((SECONDS < deadline)) || { echo "no cluster after 60 s:"; cat "$HOME/background.log"; exit 1; }
    sleep 0.1
  done
}
# check_output N FILE exits if FILE differs from the output that the page shows for its Nth shell block.
check_output() {
  local expected=$HOME/blocks/$1.expected except=
  [[ -e $HOME/shows-output ]] || return 0
  if [[ -e $expected ]]; then except=$(<"$HOME/blocks/$1.except"); else expected=/dev/null; fi
  diff -u --label 'shown on the page' --label 'printed' <(masked "$except" <"$expected") <(masked "$except" <"$2") ||
    { : >"$HOME/output"; stop; exit 1; }
}
masked() { sed -E "${1:+s#$1#...#g}"; }
background_groups=()  # process groups of the shell blocks that run in the background
stop() {
  set +e
  trap - ERR EXIT
  cat "$HOME/output" >&4  # output of the failed block
  : >"$HOME/output"
  kill -- $(pgrep -P $$) "${background_groups[@]/#/-}" 2>/dev/null
  wait
}
trap stop EXIT
trap 'exit 130' INT TERM
while read -r n line kind why <&3; do
  if [[ $kind == not_run ]]; then
    echo "--- line $line, not run: $why"
    continue
  fi
  echo "--- line $line"
  sed 's/^/$ /' "$HOME/blocks/$n"
  if [[ $kind == background ]]; then
    : >"$HOME/background.log"
    setsid "$SHELL" -c "trap : TERM; source ~/functions; source ~/blocks/$n" \
      >>"$HOME/background.log" 2>&1 </dev/null 3<&- 4>&- &
    background_groups+=($!)
    await_cluster
    if [[ -e $HOME/blocks/$n.expected ]]; then
      tail -n "$(wc -l <"$HOME/blocks/$n.expected")" "$HOME/background.log" >"$HOME/banner"
      check_output "$n" "$HOME/banner"
    fi
  else
    trap 'stop; exit 1' ERR  # zsh skips the EXIT trap if `set -e` ends the shell inside a function
    set -e
    source "$HOME/blocks/$n" >"$HOME/output" 2>&1 </dev/null 3<&-
    set +e
    trap - ERR
    tail -n 12 "$HOME/output" | cut -c 1-200
    check_output "$n" "$HOME/output"
    : >"$HOME/output"
  fi
  echo "$line" >>"$HOME/ran"
done 3<"$HOME/list"
exit 0
END
(cd "$home/raftly" &&
  exec env -i HOME="$home" PATH="$PATH" SHELL="$(command -v "$shell")" LANG=C.UTF-8 \
    timeout -k 20 300 "$shell" "$home/run") 2>&1
status=$?
touch "$home/ran"
ran=$(wc -l <"$home/ran")
if ((status != 0 || ran == 0)); then
  echo "$page: a block failed, $ran ran before it" >&2
  exit 1
fi
echo "$page: $ran blocks ran, $not_run not run"
