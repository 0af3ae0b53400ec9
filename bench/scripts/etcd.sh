#!/bin/bash
# Repeats the README's comparison with etcd: builds the version that bench/etcd/server/go.mod names, and runs load.sh
# with the README's settings. The variables of load.sh override them.
#
# Usage: etcd.sh [FILE]. FILE receives the result of each round as JSON lines.
set -euo pipefail
cd "$(dirname "$0")/../.."

echo 'Building etcd.'
go build -C bench/etcd/server -buildvcs=false -o "$PWD/build/etcd/etcd" .
export LOAD_CONNECTIONS=${LOAD_CONNECTIONS:-1 64} LOAD_VALUE=${LOAD_VALUE:-100} LOAD_ROUNDS=${LOAD_ROUNDS:-5}
PATH=$PWD/build/etcd:$PATH exec bench/scripts/load.sh "$@"
