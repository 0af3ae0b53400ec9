#!/bin/bash
# Compiles the programs and the portable tests for macOS on arm64, with Zig's clang and its copy of Apple's headers. This
# neither links nor runs anything. It uses the headers of the libraries that newest.sh has installed, and that build's
# generated code.
set -euo pipefail
cd "$(dirname "$0")/../.."

jobs=$1 prefix=${LIBRARIES:-$PWD/build/newest-libraries}
[[ -d $prefix && -d build/newest/generated ]] || { echo 'Run tests/platforms/newest.sh first.' >&2; exit 1; }
tools/venv.sh build/zig-venv tests/platforms/requirements.txt

compile() {
  build/zig-venv/bin/python -m ziglang c++ -target aarch64-macos -std=c++20 -O0 -g0 -w -DNDEBUG -I. -Iinclude \
    -isystem build/newest/generated -isystem "$prefix/include" -DRAFTLY_VERSION='"0"' -DCPPHTTPLIB_OPENSSL_SUPPORT \
    -DRAFTLY_TEST_SOURCE_DIR='""' -DRAFTLY_BIN_DIR='""' \
    -DCPPHTTPLIB_DISABLE_MACOSX_AUTOMATIC_ROOT_CERTIFICATES -c "$1" -o "build/macos/${1//\//_}.o"
}
export -f compile
export prefix

# The unity files of the build list most sources in batches. The other sources are compiled one by one.
mkdir -p build/macos
# shellcheck disable=SC2016  # the inner shell expands the variables
"$prefix/bin/ninja" -C build/newest -t commands raftly-{server,client,lab,sim,scenarios,bench} \
  tests/{core,chaos,chaos/runner,scenarios}/all |
  sed -n 's/.* -c \([^ ]*\)$/\1/p' | sed "s|^$PWD/||" | grep -v '/raftly_os\.dir/' |
  cat - <(printf '%s\n' base/os/{common,portable}.cc) | xargs -P "$jobs" -n 1 bash -c 'compile "$0"'
echo 'All sources of the programs and of the portable tests compile for macOS.'
