#!/bin/bash
# Builds a preset, runs its tests, and finally prints "N passed, N failed": test.sh <preset> <jobs> [short].
# With "short", it builds and runs only the programs that tests/CMakeLists.txt lists for `make test-short`.
#
# ctest runs one process per test binary or shard. This script counts the GoogleTest cases in the XML reports. A process
# that fails without a failed test case (because of a crash, a timeout or a sanitizer report at exit) counts as one failure.
set -o pipefail
cd "$(dirname "$0")/.." || exit

preset=$1 build=build/$1 jobs=$2 short=${3:-}
tools/build.sh "$preset" "$jobs" ${short:+short_tests} || { echo '0 passed, 1 failed'; exit 1; }

minutes='4 to 9 minutes'
[[ $preset == release ]] || minutes='several times as long as with make test'
if [[ -n $short ]]; then
  echo 'Running the short tests. make test runs all.'
elif [[ $(uname) == Linux ]]; then
  echo 'Running all tests but those of the dashboard (tools/web.sh test).'
  echo "Time on two idle cores: $minutes."
else
  echo 'Running tests/core, tests/chaos and tests/scenarios.'
fi

reports=$PWD/$build/test-reports
failures=$build/Testing/Temporary/LastTestsFailed.log
rm -rf "$reports" "$failures"

export GTEST_OUTPUT="xml:$reports/"
export TSAN_OPTIONS=${TSAN_OPTIONS:-ignore_noninstrumented_modules=1 halt_on_error=1}
export LSAN_OPTIONS=${LSAN_OPTIONS:-suppressions=$PWD/tools/lsan.supp:print_suppressions=0}

# tests/CMakeLists.txt says which programs compute, and which mostly wait. Without optimization, or with sanitizers, the
# waiting ones need the processors too.
schedule=(--parallel "$jobs")
if [[ $preset == release || $preset == newest ]]; then
  waiting=$((2 * jobs + 1))
  cat >"$build/test-slots.json" <<END
{"version": {"major": 1, "minor": 0},
 "local": [{"computing": [{"id": "0", "slots": $jobs}], "waiting": [{"id": "0", "slots": $waiting}]}]}
END
  schedule=(--parallel $((jobs + waiting)) --resource-spec-file "$PWD/$build/test-slots.json")
fi
tools/with_dots.sh ctest --test-dir "$build" "${schedule[@]}" --output-on-failure --no-tests=error ${short:+-L short}
status=$?
# ctest's summary names only the programs that have failed, so add their test cases and the lines of their assertions.
grep -asE ': Failure$|^\[  FAILED  \] .* ms\)$|^(FAIL|ERROR): test_' "$build/Testing/Temporary/LastTest.log" |
  uniq | tail -n 40

# sum REPORT ELEMENT ATTRIBUTE: prints the sum of the attribute over all such elements of the report.
sum() {
  grep -o "<$2 [^>]*" "$1" | sed -n "s/.* $3=\"\([0-9]*\)\".*/\1/p" | awk '{ n += $1 } END { print n + 0 }'
}

passed=0 failed=0 skipped=0
for report in "$reports"/*.xml; do
  [[ -e $report ]] || continue
  report_failed=$(($(sum "$report" testsuite failures) + $(sum "$report" testsuite errors)))
  report_skipped=$(($(sum "$report" testsuite skipped) + $(sum "$report" testsuite disabled)))
  passed=$((passed + $(sum "$report" testsuite tests) - report_failed - report_skipped))
  failed=$((failed + report_failed))
  skipped=$((skipped + report_skipped))
done
if [[ -e $failures ]]; then
  while IFS=: read -r _ name; do
    report=$reports/$name.xml
    if [[ ! -e $report ]] || (($(sum "$report" testsuite failures) == 0)); then failed=$((failed + 1)); fi
  done <"$failures"
fi
((status == 0 || failed > 0)) || failed=1
((passed > 0 || failed > 0)) || failed=1

[[ $(uname) == Linux ]] || echo 'Only tests/{core,chaos,scenarios} can run here. The rest was left out.'
((skipped == 0)) || echo "$skipped skipped"
echo "$passed passed, $failed failed"
((failed == 0))
