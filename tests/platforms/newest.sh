#!/bin/bash
# Builds everything with the newest versions of the packages in environment.yml, and runs the tests: newest.sh JOBS
#
# Needs micromamba. The environment stays in build/newest-libraries, or in the folder that LIBRARIES names. Delete it to
# get newer versions.
set -euo pipefail
cd "$(dirname "$0")/../.."

prefix=${LIBRARIES:-$PWD/build/newest-libraries}
if [[ ! -d $prefix ]]; then
  command -v micromamba >/dev/null || { echo 'This check needs micromamba: https://mamba.readthedocs.io/' >&2; exit 1; }
  micromamba create --yes --prefix "$prefix" --file environment.yml
fi
PATH=$prefix/bin:$PATH CONDA_PREFIX=$prefix exec tools/test.sh newest "$1"
