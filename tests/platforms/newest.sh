#!/bin/bash
# Builds everything with the newest compiler and libraries of conda-forge, and runs the tests: newest.sh JOBS
#
# Needs micromamba. The environment stays in build/newest-libraries, or in the folder that LIBRARIES names. Delete it to
# get newer versions.
set -euo pipefail
cd "$(dirname "$0")/../.."

prefix=${LIBRARIES:-$PWD/build/newest-libraries}
if [[ ! -d $prefix ]]; then
  command -v micromamba >/dev/null || { echo 'This check needs micromamba: https://mamba.readthedocs.io/' >&2; exit 1; }
  micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge gxx cmake ninja pkg-config zlib \
    openssl libgrpc libprotobuf libabseil cpp-httplib prometheus-cpp nlohmann_json isa-l mimalloc gtest gmock benchmark \
    yaml-cpp libsqlite
fi
PATH=$prefix/bin:$PATH CMAKE_PREFIX_PATH=$prefix exec tools/test.sh newest "$1"
