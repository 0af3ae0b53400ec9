#!/bin/bash
# Prints how many compilers the image's build may run at once: one per processor, if the available memory allows it.
#
# Usage: compilers.sh [ROOT]. Tests pass a directory that contains their own proc/ and sys/.
set -euo pipefail

root=${1:-}
mib_per_compiler=900  # the largest needs 780 MB

mib=$(($(sed -n 's/^MemAvailable: *\([0-9]*\) kB/\1/p' "$root/proc/meminfo") / 1024))
# /proc/meminfo describes the whole machine, but the container may have a lower limit.
for file in "$root"/sys/fs/cgroup/{memory.max,memory/memory.limit_in_bytes}; do
  [[ -r $file && $(<"$file") =~ ^[0-9]+$ ]] || continue
  limit=$((BASH_REMATCH[0] / 1024 / 1024))
  ((mib <= limit)) || mib=$limit
done

compilers=$((mib / mib_per_compiler))
((compilers <= $(nproc))) || compilers=$(nproc)
echo $((compilers > 0 ? compilers : 1))
