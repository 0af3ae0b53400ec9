#!/bin/bash
# Runs a command, and prints a dot on standard error every three seconds, so that a slow step does not look stuck.
#
# Usage: with_dots.sh COMMAND...
dots() {
  local printed=
  trap '[[ -z $printed ]] || echo >&2; exit' TERM
  while sleep 3 >/dev/null 2>&1 & wait $! && kill -0 $$ 2>/dev/null; do
    printf . >&2
    printed=yes
  done
}

# The last `sleep` outlives this script, so it must not inherit the lock of build.sh.
dots >/dev/null 9>&- &
"$@"
status=$?
kill $! 2>/dev/null
wait $! 2>/dev/null
exit $status
