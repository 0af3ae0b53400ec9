#!/bin/bash
# Measures how three servers cope with many writes and with a large state.
#
# Usage: years.sh [WRITES=10000000] [MIB=1024]
#
# First sends WRITES writes of 128 bytes to 10,000 keys. Halfway through, one node loses its data directory. Then fills
# a new cluster with MIB MiB of state, takes snapshots under load, and replaces nodes with empty ones. Each measurement
# under load lasts YEARS_SECONDS (default: 10).
set -euo pipefail
cd "$(dirname "$0")/../.."

writes=${1:-10000000} mib=${2:-1024} seconds=${YEARS_SECONDS:-10}
bin=$PWD/build/release/bin base=${YEARS_PORT:-23800}
home=$(mktemp -d -p "$PWD" raftly-years-XXXXXX)
. bench/scripts/three_nodes.sh
trap 'stop_all; rm -rf "$home"' EXIT

# Checks whether a node is ready. Uses bash's /dev/tcp, because starting curl for each check would skew the measurement.
is_ready() {
  local line=""
  { exec 9<>"/dev/tcp/127.0.0.1/$((base + $1))"; } 2>/dev/null || return 1
  printf 'GET /readyz HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n' >&9
  read -r -t 5 line <&9 || true
  exec 9>&-
  [[ $line == *" 200 "* ]]
}
await() { until is_ready "$1"; do sleep "${2:-0.1}"; done; }
status() { { curl -s -m 5 "$(url "$1")/status" || true; } | grep -o "\"$2\":\"\?[^,\"}]*" | sed 's/.*[:"]//'; }
leader() {
  local node
  while true; do
    for node in 1 2 3; do [[ $(status $node state) != Leader ]] || { echo $node; return; }; done
    sleep 0.1
  done
}
largest() { printf '%s\n' "$(resident 1)" "$(resident 2)" "$(resident 3)" | sort -n | tail -1; }
ms() { echo $((($(date +%s%N) - $1) / 1000000)); }
ratio() { awk "BEGIN { printf \"%.2f\", $1 / $2 }"; }
# load SECONDS CONNECTIONS [FLAGS...]: runs raftly-load and prints its result as JSON. Retries until there is a leader.
load() {
  local duration=$1 connections=$2
  shift 2
  until "$bin/raftly-load" --endpoints "$(endpoints)" --leader --connections "$connections" --duration "$duration" --json - \
    "$@" 2>"$home/load.err"; do sleep 0.2; done
}
field() { sed "s/.*\"puts\":{\([^}]*\)}.*/\1/; s/.*\"$2\":\([0-9.]*\).*/\1/" <<<"$1"; }
# write_until COUNT: writes until COUNT entries are committed.
write_until() {
  local have
  while true; do
    have=$(status "$(leader)" commit_index)
    ((have < $1)) || return 0
    load "$((have + 600000 < $1 ? 10 : 1))" 128 --warmup 0 >/dev/null
  done
}

echo "== $writes writes of 128 bytes to 10,000 keys, three nodes"
for node in 1 2 3; do start $node; done
await 1
few=$((writes / 100))
write_until "$few"
before=$(largest)
write_until $((writes / 2))
victim=$(($(leader) % 3 + 1))
kill_node "$victim"
begin=$(date +%s%N)
lose_directory "$victim"
await "$victim"
echo "node$victim lost its directory at $(status "$(leader)" commit_index) entries and was back after $(ms "$begin") ms" \
  "with the snapshot of index $(status "$victim" snapshot_index)"
begin=$(date +%s%N)
write_until "$writes"
echo "throughput of the second half of the writes: $(awk "BEGIN { printf \"%.0f\", $writes / 2 * 1000 / $(ms "$begin") }")/s"
after=$(largest)
echo "resident memory, the largest of three: $((before / 1024)) MiB after $few writes, $((after / 1024)) MiB after" \
  "$writes: $(ratio "$after" "$before")"
for node in 1 2 3; do
  echo "node$node: log $(($(status $node log_bytes) >> 20)) MiB from index $(status $node first_index) on," \
    "snapshot $(status $node snapshot_index), on disk $(du -sm "$home/node$node" | cut -f1) MiB"
done
victim=$(($(leader) % 3 + 1))
kill_node "$victim"
begin=$(date +%s%N)
start "$victim"
until [[ -n $(status "$victim" state) ]]; do sleep 0.005; done
answering=$(ms "$begin")
await "$victim" 0.005
echo "restart after $writes writes: responds after $answering ms, ready after $(ms "$begin") ms"
stop_all
rm -rf "$home"/node*

echo "== $mib MiB of state in values of 64 KiB, three nodes"
flags=(-snapshot-log-mib $((mib * 4)))
for node in 1 2 3; do start $node; done
await 1
load "$((mib / 16 + 5))" 32 --value-bytes 65536 --keys $((mib * 16)) --order ascending --warmup 0 >/dev/null
leader_node=$(leader)
echo "filled: $(status "$leader_node" commit_index) entries for $((mib * 16)) keys," \
  "RSS $(($(resident "$leader_node") / 1024)) MiB"
snapshot() { curl -s -m 600 -X POST "$(url "$1")/api/snapshot"; }
took() { grep -o '"took_ms":[0-9]*' <<<"$1" | cut -d: -f2; }
bytes() { grep -o '"bytes":[0-9]*' <<<"$1" | cut -d: -f2; }
for round in 1 2 3; do
  sync
  load 0.1 1 --warmup 0 --key-bytes 24 >/dev/null  # without a new write, the next snapshot would be skipped
  made=$(snapshot "$leader_node")
  sync
  begin=$(date +%s%N)
  # Measure the raw disk speed by copying the snapshot file. Use real data, because some disks skip writes of zeros.
  dd if="$(ls "$home/node$leader_node"/snapshot-*.snap | tail -1)" of="$home/raw" bs=1M conv=fdatasync 2>/dev/null
  raw=$(ms "$begin")
  rm -f "$home/raw"
  echo "snapshot of $(($(bytes "$made") >> 20)) MiB: $(took "$made") ms; writing and syncing as many raw bytes: $raw ms:" \
    "$(ratio "$raw" "$(took "$made")")"
done

for round in 1 2 3; do
  # Use 24-byte keys, so that these writes do not overwrite the large values stored earlier under shorter keys.
  quiet=$(load "$seconds" 64 --key-bytes 24)
  (while [[ ! -e $home/enough ]]; do snapshot "$leader_node"; echo; done >"$home/snapshots") &
  busy=$(load "$seconds" 64 --key-bytes 24)
  touch "$home/enough"
  wait $!
  rm -f "$home/enough"
  echo "put, 64 connections: $(field "$quiet" per_second)/s, p99 $(field "$quiet" p99_ms) ms; during snapshots" \
    "($(grep -c took_ms "$home/snapshots") of them): $(field "$busy" per_second)/s, p99 $(field "$busy" p99_ms) ms:" \
    "throughput $(ratio "$(field "$busy" per_second)" "$(field "$quiet" per_second)")," \
    "p99 $(ratio "$(field "$busy" p99_ms)" "$(field "$quiet" p99_ms)")"
done
curl -s "$(url "$leader_node")/metrics" |
  awk '/^raftly_apply_pause_seconds_bucket/ { if (!done && $NF == total) done = 1 }
  /^raftly_apply_pause_seconds_count/ { total = $NF } /^raftly_apply_pause_seconds_sum/ { sum = $NF }
  END { printf "the state machine was paused %d times, %.3f ms on average\n", total, sum * 1000 / total }'

# Replace a follower three times, because the result varies from run to run.
for round in 1 2 3; do
  victim=$(($(leader) % 3 + 1))
  kill_node "$victim"
  begin=$(date +%s%N)
  lose_directory "$victim"
  await "$victim" 0.05
  whole=$(ms "$begin")
  copy=$(RAFTLY_BENCH_DIR=$home "$bin/raftly-bench" --benchmark_filter="CopyOverGrpc/MiB:1024" --benchmark_format=csv \
    2>/dev/null | awk -F, '/CopyOverGrpc/ { print $3 }')
  copy=$(awk "BEGIN { print $copy * $mib / 1024 }")
  echo "a node with an empty directory: ready in $whole ms with the snapshot of index" \
    "$(status "$victim" snapshot_index); copying as many bytes over loopback gRPC: ${copy%.*} ms: $(ratio "$whole" "$copy")"
done
