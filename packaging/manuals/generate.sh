#!/bin/bash
# Turns the help text of a program into NAME.1.gz, NAME.bash and NAME.zsh in the current directory.
#
# Usage: generate.sh PROGRAM VERSION
set -eo pipefail
here=$(dirname "$0") name=$(basename "$1") version=$2
help=$("$1" --help)

convert() { awk -v program="$name" -f "$here/parse_help.awk" -f "$here/$1" <<<"$help"; }
fill_in() { sed "s/PROGRAM/$name/g" "$here/$1"; }

# NAME.man is a man page in which the line "HELP" stands for the converted help text.
{
  echo ".TH $(tr '[:lower:]' '[:upper:]' <<<"$name") 1 \"\" \"Raftly $version\" \"Raftly Manual\""
  echo '.nh'
  echo '.ad l'
  sed '/^HELP$/,$d' "$here/$name.man"
  convert man.awk
  sed '1,/^HELP$/d' "$here/$name.man"
} | gzip -9 -n >"$name.1.gz"

{ convert completion.awk; fill_in candidates.sh; fill_in completion.bash; } >"$name.bash"
{ echo "#compdef $name"; convert completion.awk; fill_in candidates.sh; fill_in completion.zsh; } >"$name.zsh"
