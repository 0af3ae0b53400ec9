#!/bin/bash
# Builds the Debian package and the tarball in build/package: package.sh
set -euo pipefail
cd "$(dirname "$0")/.."

tools/deps.sh package
tools/build.sh release "${JOBS:-$(nproc)}" programs launcher

# The files in both packages get the time of the last commit, so that equal programs give equal packages.
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null || date +%s)
export SOURCE_DATE_EPOCH
umask 022
rm -rf build/package
cpack --config build/release/CPackConfig.cmake -B "$PWD/build/package" >build/release/cpack.log 2>&1 ||
  { cat build/release/cpack.log >&2; exit 1; }
rm -rf build/package/_CPack_Packages
du -h build/package/*
