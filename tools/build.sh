#!/bin/bash
# Installs missing packages, then configures and builds a preset: build.sh <preset> <jobs> [target...]. Without targets
# it builds everything. CMake's output is shown only if it fails. For the release preset, updates the links in bin/.
# Runs fewer than <jobs> compilers if the memory requires it.
#
# RAFTLY_PORTABLE=ON selects the system calls that macOS uses (base/os/os.h).
set -eo pipefail
cd "$(dirname "$0")/.."

preset=$1 jobs=$2
shift 2

# Refuse an old CMake before anything is installed. cmake/compiler.cmake checks the compiler.
version=$(cmake --version 2>/dev/null | sed -n 's/^cmake version //p') || true
if [[ $version =~ ^([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 100 + BASH_REMATCH[2] < 325)); then
  echo "CMake $version is too old: Raftly needs CMake 3.25 or newer." >&2
  tools/deps.sh --without-root >&2
  exit 1
fi

# Two builds in one directory would damage it, so the second one waits.
mkdir -p build
if command -v flock >/dev/null; then
  exec 9>"build/$preset.lock"
  flock -n 9 || { echo "Waiting for another build in build/$preset."; flock 9; }
fi

# A build directory contains absolute paths, so it is useless after the checkout was copied or renamed.
cache=build/$preset/CMakeCache.txt
cached() { sed -n "s/^$1:INTERNAL=//p" "$cache"; }
if [[ -e $cache && ! $(cached CMAKE_HOME_DIRECTORY) -ef . ]]; then
  echo "build/$preset belongs to another checkout, so the build starts from scratch."
  rm -rf "build/$preset"
fi

# It also cannot switch to or from the compiler of a conda environment.
environment=
[[ -z $CONDA_PREFIX || ! -x $CONDA_PREFIX/bin/g++ ]] || environment=$CONDA_PREFIX
if [[ -e $cache && $(cached RAFTLY_ENVIRONMENT) != "$environment" ]]; then
  if [[ -z $environment ]]; then
    printf '%s\n' "build/$preset was built in a conda environment. Run make clean, or activate it:" \
      "  conda activate $(cached RAFTLY_ENVIRONMENT)" >&2
    exit 1
  fi
  echo "build/$preset was built outside this environment, so it starts from scratch."
  rm -rf "build/$preset"
fi

# Install and look for only those libraries that the targets need.
with_server='' with_tests=''
[[ $preset == release && $# -gt 0 ]] || with_server=yes with_tests=yes
for target in "$@"; do
  case $target in
    raftly-lab | raftly-scenarios | raftly-sim) ;;
    raftly-server | raftly-client | library | programs | launcher) with_server=yes ;;
    *) with_server=yes with_tests=yes ;;
  esac
done
groups=(build ${with_server:+server} ${with_tests:+test})
tools/deps.sh "${groups[@]}"

# This follows the output of apt, which would push it off the screen.
if [[ $preset == release && ! -e build/release/bin/${1:-core_test} ]]; then
  case ${1:-all} in
    all) echo 'The first build of everything takes 10 to 20 minutes on two cores.' ;;
    raftly-server) echo 'The first build takes 3 to 6 minutes on two cores.' ;;
    short_tests) [[ -e build/release/bin/core_test ]] || echo 'Building the short tests takes 3 to 6 minutes after make cluster, on two cores.' ;;
    raftly-*) echo 'The first build takes 1 to 4 minutes on two cores.' ;;
  esac
fi

options=("-DRAFTLY_ENVIRONMENT:INTERNAL=$environment" "-DRAFTLY_PORTABLE=${RAFTLY_PORTABLE:-OFF}")
if [[ -n $environment ]]; then
  # The compiler of a conda environment must not get the system's libraries.
  options+=("-DCMAKE_PREFIX_PATH=$environment" '-DCMAKE_IGNORE_PREFIX_PATH=/usr;/usr/local;/')
else
  # Nor may the system's compiler get conda's. CMake would find them beside any folder of PATH.
  ignored=$CONDA_PREFIX
  IFS=: read -ra folders <<<"$PATH"
  for folder in "${folders[@]}"; do [[ ! -d ${folder%/bin*}/conda-meta ]] || ignored+=";${folder%/bin*}"; done
  options+=("-DCMAKE_IGNORE_PREFIX_PATH=$ignored")
fi

# A configuration that fails keeps no cache, because the cache may be the cause: it has the paths of the libraries.
configure() {
  # A cache keeps the parts that it has, so that switching between targets rebuilds nothing. A new one gets only the
  # parts that are needed.
  local parts=()
  if [[ ! -e $cache ]]; then
    echo 'Looking for the compiler and the libraries.'
    parts=(-DRAFTLY_BUILD_SERVER=OFF -DRAFTLY_BUILD_TESTS=OFF)
  fi
  parts+=(${with_server:+-DRAFTLY_BUILD_SERVER=ON} ${with_tests:+-DRAFTLY_BUILD_TESTS=ON})
  # shellcheck disable=SC2016  # the inner shell expands the variables
  tools/with_dots.sh bash -c 'cmake "$@" >"$0" 2>&1' "build/$preset/configure.log" --preset "$preset" \
    "${options[@]}" "${parts[@]}" || { rm -f "$cache"; return 1; }
}

mkdir -p "build/$preset"
if ! { [[ -e $cache ]] && configure; } && ! configure; then
  cat "build/$preset/configure.log" >&2
  if grep -q 'Raftly needs these libraries' "build/$preset/configure.log" &&
    install=$(tools/deps.sh --print "${groups[@]}"); then
    printf 'This command installs the libraries:\n\n  %s\n' "$install" >&2
  fi
  [[ -n $environment ]] || ! grep -qE 'Raftly needs these libraries|compiler is too old' "build/$preset/configure.log" ||
    tools/deps.sh --without-root >&2
  exit 1
fi
compilers=$(tools/compilers.sh "$jobs")
NINJA_STATUS=${NINJA_STATUS:-'[%f/%t, %e s] '} cmake --build "build/$preset" --parallel "$compilers" ${1:+--target "$@"}

[[ $preset == release ]] || exit 0
mkdir -p bin
for link in bin/*; do [[ ! -L $link || -e $link ]] || rm "$link"; done
for program in build/release/bin/raftly-*; do
  [[ ! -x $program ]] || ln -sfn "../$program" bin/
done
