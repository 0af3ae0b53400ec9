#!/bin/bash
# Prints how many compilers a build may run at once: compilers.sh [JOBS [ROOT]]
#
# That is JOBS, by default one per processor, or fewer if the memory does not suffice. Tests pass a directory ROOT that
# contains their own proc/ and sys/.
set -e

jobs=${1:-$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)} root=$2
mib_per_compiler=1600  # what the largest files of the tests need

[[ $jobs =~ ^[1-9][0-9]*$ ]] || { echo "JOBS must be a positive number, not \"$jobs\"." >&2; exit 2; }

compilers=$jobs
# limit BYTES ignores an argument that is not a number, because the memory is then unknown or unlimited.
limit() {
  [[ $1 =~ ^[0-9]+$ ]] || return 0
  local fitting=$(($1 / 1024 / 1024 / mib_per_compiler))
  ((compilers <= fitting)) || compilers=$((fitting > 0 ? fitting : 1))
}

kib=$(sed -n 's/^MemAvailable: *\([0-9]*\) kB/\1/p' "$root/proc/meminfo" 2>/dev/null) || true
limit "${kib:+$((kib * 1024))}"
limit "$(sysctl -n hw.memsize 2>/dev/null)"
# These describe the whole machine, but a container may have a lower limit.
limit "$(cat "$root/sys/fs/cgroup/memory.max" 2>/dev/null)"
limit "$(cat "$root/sys/fs/cgroup/memory/memory.limit_in_bytes" 2>/dev/null)"

((compilers == jobs)) || echo "The memory limits the parallel compilers to $compilers." >&2
echo "$compilers"
