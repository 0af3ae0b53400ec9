#!/bin/bash
# Installs missing packages, then configures and builds a preset: build.sh <preset> <jobs> [target...]. Without targets
# it builds everything. CMake's output is shown only if it fails. For the release preset, updates the links in bin/.
set -euo pipefail
cd "$(dirname "$0")/.."

preset=$1 jobs=$2
shift 2

# The programs that users run need neither the test libraries nor the benchmark library.
with_tests=
[[ $preset == release && $# -gt 0 ]] || with_tests=yes
for target in "$@"; do
  case $target in
    raftly-server | raftly-client | raftly-lab | raftly-scenarios | raftly-sim | library | programs | launcher) ;;
    *) with_tests=yes ;;
  esac
done
cmake/deps.sh build ${with_tests:+test}

# A build directory contains absolute paths, so it is useless after the checkout was copied or renamed.
cache=build/$preset/CMakeCache.txt
if [[ -e $cache && ! $(sed -n 's/^CMAKE_HOME_DIRECTORY:INTERNAL=//p' "$cache") -ef . ]]; then
  echo "build/$preset belongs to another checkout, so the build starts from scratch."
  rm -rf "build/$preset"
fi

mkdir -p "build/$preset"
cmake --preset "$preset" ${with_tests:+-DRAFTLY_BUILD_TESTS=ON} >"build/$preset/configure.log" 2>&1 ||
  { cat "build/$preset/configure.log" >&2; exit 1; }
cmake --build "build/$preset" --parallel "$jobs" ${1:+--target "$@"}

[[ $preset == release ]] || exit 0
mkdir -p bin
find -L bin -maxdepth 1 -type l -delete
for program in build/release/bin/raftly-*; do
  [[ ! -x $program ]] || ln -sfn "../$program" bin/
done
