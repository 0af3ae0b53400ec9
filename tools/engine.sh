#!/bin/bash
# Builds and tests the lab's engine (lab/engine/README.md).
#
#   engine.sh build [JOBS]    used by `make engine`: builds lab/engine/lab.wasm.gz, which is committed
#   engine.sh test [JOBS]     compares the results of g++, clang and WebAssembly, and tests the site and saved pages
set -euo pipefail
cd "$(dirname "$0")/.."

out=$PWD/build/engine jobs=${2:-${JOBS:-$(nproc)}}

# Runs a command, and shows its output only if it fails.
quietly() { "$@" >"$out/last.log" 2>&1 || { cat "$out/last.log" >&2; return 1; }; }

# Unpacks Debian's source package of Abseil into build/engine/abseil. The package comes from the Debian archive that
# this machine is configured to use. The machine's own package lists stay unchanged, so no root permissions are needed.
fetch_abseil() (
  [[ ! -d $out/abseil ]] || return 0
  # Prefer Debian's own archive. apt can identify it only if it has package lists; otherwise use the first archive.
  # shellcheck disable=SC2016  # apt expands $(REPO_URI)
  list_archives() { apt-get indextargets --format '$(REPO_URI)' 'Release: bookworm' 'Component: main' "$@"; }
  archive=$({ list_archives 'Origin: Debian'; list_archives --no-release-info; } | sed -n 1p)
  if [[ -z $archive ]]; then
    echo 'engine.sh: cannot download the sources of Abseil, because apt is not configured for Debian 12 (bookworm)' >&2
    return 1
  fi
  echo "Downloading the sources of Abseil from $archive"
  rm -rf "$out/apt"
  mkdir -p "$out"/apt/{lists/partial,sources.d}
  cd "$out/apt"
  echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive bookworm main" >sources.list
  options=(-o Dir::Etc::sourcelist="$PWD/sources.list" -o Dir::Etc::sourceparts="$PWD/sources.d"
           -o Dir::State::lists="$PWD/lists" -o Dir::Cache="$PWD" -o APT::Sandbox::User="$(id -un)")
  quietly apt-get "${options[@]}" update
  quietly apt-get "${options[@]}" source abseil
  mv abseil-*/ ../abseil
  rm -rf "$out/apt"
)

# compile NAME [CMAKE OPTION...] builds the engine in build/engine/NAME.
compile() {
  quietly cmake -S lab/engine -B "$out/$1" -G Ninja "${@:2}"
  cmake --build "$out/$1" --parallel "$(tools/compilers.sh "$jobs")"
}

compile_module() {
  fetch_abseil
  compile wasm --toolchain wasi/toolchain.cmake -DCMAKE_BUILD_TYPE=MinSizeRel -DABSEIL="$out/abseil"
  # zopfli writes the gzip format without a time stamp, so equal sources give an equal file. Its output is 4 % smaller
  # than that of gzip --best.
  zopfli --i1 -c "$out/wasm/engine.wasm" >"$out/lab.wasm.gz"
}

mkdir -p "$out"
case ${1:-} in
  build)
    tools/deps.sh engine
    compile_module
    cp "$out/lab.wasm.gz" lab/engine/
    echo "lab/engine/lab.wasm.gz has $(stat -c %s lab/engine/lab.wasm.gz) bytes"
    ;;
  test)
    tools/deps.sh build engine web
    tools/deps.sh firefox
    tools/build.sh release "$jobs" raftly-lab raftly-sim
    compile_module
    compile clang -DCMAKE_CXX_COMPILER=clang++-19 -DCMAKE_CXX_FLAGS=-O1 -DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld
    tools/web.sh engine
    ;;
  *)
    echo 'usage: engine.sh build|test [JOBS]' >&2
    exit 2
    ;;
esac
