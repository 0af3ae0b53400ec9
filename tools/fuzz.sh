#!/bin/bash
# Runs the fuzzers in tests/fuzz with AddressSanitizer and UBSan: fuzz.sh [MINUTES=1 [TARGET]]
#
# Runs each target for the given time, and as many targets in parallel as there are cores (or JOBS). Each starts with
# its seeds, the corpus in the repository, and the corpus of earlier runs in build/fuzz/corpus. At the end prints a
# table. If a target finds a failure, its input is stored in build/fuzz/findings, and the exit status is not 0.
#
#   fuzz.sh merge   replaces tests/fuzz/corpus by a small selection of all known inputs with nearly the same coverage
set -euo pipefail
cd "$(dirname "$0")/.."

build=build/fuzz
max_input_bytes=1024
max_files=60
targets=(command experiment http json node peers settings snapshot wal)

# Make AddressSanitizer about 10% faster by shrinking its quarantine and not recording allocation stack traces. For a
# full report of a failure, rerun the failing input without these options.
export ASAN_OPTIONS=${ASAN_OPTIONS:-quarantine_size_mb=8:malloc_context_size=0}

# Runs one fuzz target in a subshell, and records its CPU time.
fuzz() {
  local target=$1 seconds=$2 status=0
  mkdir -p "$build/corpus/$target" "tests/fuzz/corpus/$target"
  # Disable libFuzzer's "entropic" input selection, because choosing an input would take longer than running it.
  "$build/bin/fuzz_$target" -max_total_time="$seconds" -max_len=$max_input_bytes -entropic=0 -print_final_stats=1 \
    -artifact_prefix="$build/findings/$target-" "$build/corpus/$target" "$build/seeds/$target" \
    "tests/fuzz/corpus/$target" >"$build/logs/$target.log" 2>&1 &
  # shellcheck disable=SC2064  # the trap keeps the id of this fuzzer
  trap "kill $!" TERM
  wait $! || status=$?
  times >"$build/logs/$target.cpu"
  return $status
}

# Prints the CPU seconds used by child processes. $1 is a file with the output of the shell builtin `times`, whose
# second line has the children's user and system time, such as "1m2.3s 0m4.5s".
seconds_in() {
  tr -c '0-9.\n' ' ' <"$1" | awk 'NR == 2 { print $1 * 60 + $2 + $3 * 60 + $4 }'
}

finding_of() { sed -n 's/.*Test unit written to //p' "$build/logs/$1.log"; }

row() {
  local log=$build/logs/$1.log finding executions edges
  finding=$(finding_of "$1")
  executions=$(sed -n 's/^stat::number_of_executed_units: *//p' "$log")
  edges=$(sed -n 's/.* cov: \([0-9]*\) .*/\1/p' "$log" | tail -n 1)
  awk -v target="$1" -v n="${executions:-0}" -v cpu="$(seconds_in "$build/logs/$1.cpu")" -v edges="${edges:-0}" \
    -v finding="${finding:-none}" \
    'BEGIN { printf "%-11s %12d %12.0f %8d  %s\n", target, n, (cpu > 0 ? n / cpu : 0), edges, finding }'
}

merge() {
  local target
  for target in "${targets[@]}"; do
    local merged=$build/merged/$target
    rm -rf "$merged" && mkdir -p "$merged" "$build/corpus/$target" "tests/fuzz/corpus/$target"
    "$build/bin/fuzz_$target" -set_cover_merge=1 -use_counters=0 -max_len=$max_input_bytes "$merged" \
      "tests/fuzz/corpus/$target" \
      "$build/corpus/$target" "$build/seeds/$target" >"$build/logs/$target.merge" 2>&1
    # Delete the old corpus, except for the inputs that once triggered a bug (finding-*).
    find "tests/fuzz/corpus/$target" -type f ! -name 'finding-*' -delete
    find "$merged" -type f -printf '%s %f\n' | sort -rn | awk -v most=$max_files 'NR <= most' |
      while read -r _ name; do cp "$merged/$name" "tests/fuzz/corpus/$target/${name:0:12}"; done
    echo "$target: $(find "tests/fuzz/corpus/$target" -type f | wc -l) files"
  done
}

tools/deps.sh server test fuzz
mkdir -p $build/logs $build/findings
jobs=${JOBS:-$(nproc)}
cmake --preset fuzz >"$build/configure.log" 2>&1 || { cat "$build/configure.log" >&2; exit 1; }
cmake --build $build --parallel "$(tools/compilers.sh "$jobs")" --target fuzzers
rm -rf $build/seeds && $build/bin/write_seeds $build/seeds

if [[ ${1:-} == merge ]]; then
  merge
  exit
fi

seconds=$((${1:-1} * 60))
if [[ -n ${2:-} ]]; then
  [[ " ${targets[*]} " == *" $2 "* ]] || { echo "fuzz.sh: unknown target '$2'; valid targets: ${targets[*]}" >&2; exit 2; }
  targets=("$2")
fi
failed=0 running=0
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
wait_for_one() {
  wait -n || failed=1
  running=$((running - 1))
}
for target in "${targets[@]}"; do
  ((running < jobs)) || wait_for_one
  fuzz "$target" "$seconds" &
  running=$((running + 1))
done
while ((running > 0)); do wait_for_one; done

printf '%-11s %12s %12s %8s  %s\n' target executions per-cpu-sec edges finding
for target in "${targets[@]}"; do row "$target"; done
for target in "${targets[@]}"; do
  finding=$(finding_of "$target")
  [[ -z $finding ]] || echo "to reproduce: $build/bin/fuzz_$target $finding; log: $build/logs/$target.log" >&2
done
exit $failed
