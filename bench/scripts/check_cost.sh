#!/bin/bash
# Measures the cost of two checks for corrupt data, while 64 connections write to three nodes. Needs perf.
#
# 1. Scrubbing (rereading all stored data): compares PUT/s with scrubbing off and with a 1 s pause between scans.
# 2. Hashing the key-value state: this cannot be switched off, so the script prints its share of the servers' CPU time.
#    Hashing code that the compiler has inlined into other functions is not counted.
# Environment variables and defaults: COST_SECONDS=10 COST_ROUNDS=5 COST_PORT=24500 BIN=build/release/bin
set -euo pipefail
cd "$(dirname "$0")/../.."
bin=${BIN:-build/release/bin} seconds=${COST_SECONDS:-10} rounds=${COST_ROUNDS:-5} base=${COST_PORT:-24500}
home=$(mktemp -d -p "$PWD" raftly-cost-XXXXXX)
source bench/scripts/three_nodes.sh
trap 'stop_all; rm -rf "$home"' EXIT

# with_cluster SCRUB_SECONDS COMMAND: runs the command while a new cluster is running.
with_cluster() {
  for node in 1 2 3; do start "$node" -scrub-seconds "$1"; done
  for node in 1 2 3; do
    until ready "$node"; do
      kill -0 "${pids[$node]}"
      sleep 0.1
    done
  done
  "$2"
  for node in 1 2 3; do kill_node "$node"; done
  pids=()
  rm -rf "$home"/node?
}
load=("$bin/raftly-load" --endpoints "$(endpoints)" --leader --connections 64 --duration "$seconds" --warmup 1 --json -)
rate() { "${load[@]}" | sed -n 's/.*"puts":{"count":[0-9]*,"per_second":\([0-9.]*\).*/\1/p'; }
profile() { perf record -q -e cpu-clock -o "$home/profile" -p "${pids[1]},${pids[2]},${pids[3]}" -- "${load[@]}"; }
median() { sort -n "$1" | sed -n "$(((rounds + 1) / 2))p"; }

for ((round = 1; round <= rounds; ++round)); do
  with_cluster 100000000 rate >>"$home/never"
  with_cluster 1 rate >>"$home/always"
  echo "round $round: $(tail -1 "$home/never") PUT/s without scrubbing, $(tail -1 "$home/always") with it"
done
awk -v a="$(median "$home/always")" -v b="$(median "$home/never")" \
  'BEGIN { printf "continuous scrubbing costs %.1f %% of the median throughput\n", 100 - 100 * a / b }'

with_cluster 600 profile >/dev/null
# Print the share of CPU time spent on hashing the key-value state.
perf report -i "$home/profile" --stdio -q -n --sort dso,symbol | awk '
  { all += $2 }
  /crc64|HashItem|ItemEncoder|ItemSplitter|KvStateHasher|[dD]igest|SetPosition|CompareStates/ { digest += $2 }
  END { printf "the digest takes %.2f %% of the CPU time of the servers\n", 100 * digest / all }'
