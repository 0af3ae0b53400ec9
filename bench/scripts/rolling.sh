#!/bin/bash
# Measures how rolling restarts and leadership transfers affect clients.
#
# Usage: rolling.sh [CONNECTIONS=64] [ROUNDS=3]
#
# Runs three servers and keeps writing to all of them. Part 1 restarts each server with SIGTERM, the leader first, and
# does this ROUNDS times. It prints the number of failed requests and the longest latency.
# Part 2 transfers leadership forty times through the API. It prints the longest write latency, and how long the
# transfers took according to the server and to the client.
set -euo pipefail
cd "$(dirname "$0")/../.."

connections=${1:-64} rounds=${2:-3}
bin=$PWD/build/release/bin base=${ROLLING_PORT:-23800}
home=$(mktemp -d -p "$PWD" raftly-rolling-XXXXXX)
. bench/scripts/three_nodes.sh
trap 'stop_all; rm -rf "$home"' EXIT

load() { "$bin/raftly-load" --endpoints "$(endpoints)" --connections "$connections" --warmup 1 --json - "$@" 2>/dev/null; }
leader_seen_by() { curl -s "$(url "$1")/status" | sed -n 's/.*"leader_id":"node\([0-9]\)".*/\1/p'; }
restart() {
  local node=$1
  kill -TERM "${pids[$node]}"
  while kill -0 "${pids[$node]}" 2>/dev/null; do sleep 0.01; done
  start "$node"
  until ready "$node"; do sleep 0.05; done
}
# Summarizes the JSON output of raftly-load.
summarize() {
  sed 's/.*"puts":{\([^}]*\)}.*"refused":{\([^}]*\)},"broken":\([0-9]*\).*/\1 refused:{\2} broken:\3/' <<<"$1" |
    sed 's/"count":\([0-9]*\).*"p50_ms":\([0-9.]*\).*"max_ms":\([0-9.]*\)[^ ]*/\1 writes, p50 \2 ms, longest \3 ms,/'
}

for node in 1 2 3; do start $node; done
for node in 1 2 3; do until ready $node; do sleep 0.1; done; done

echo "$connections connections; rolling restarts, the leader first"
for ((round = 0; round < rounds; round++)); do
  result=$home/result
  load --duration 8 >"$result" &
  loading=$!
  sleep 2
  first=$(leader_seen_by 1)
  for node in "$first" $((first % 3 + 1)) $(((first + 1) % 3 + 1)); do restart "$node"; sleep 0.3; done
  wait $loading
  summarize "$(cat "$result")"
done

echo "forty leadership transfers, measured by the server and by curl"
load --duration 8 >"$home/result" &
loading=$!
sleep 2
for ((i = 0; i < 40; i++)); do
  answer=$(curl -s -m 10 -w ' %{time_total}' -H 'Content-Type: application/json' -d '{"id":""}' "$(url 1)/api/cluster/leader")
  sed -n 's/.*"took_ms":\([0-9]*\)} *\([0-9.]*\)$/\1 \2/p' <<<"$(tr -d '\n' <<<"$answer")"
  sleep 0.1
done | sort -n | awk '{ server[NR] = $1; client[NR] = 1000 * $2 } END { printf "%d transfers, p50 %d ms, longest %d ms; the median one took %.0f ms for curl\n", NR, server[int((NR + 1) / 2)], server[NR], client[int((NR + 1) / 2)] }'
wait $loading
summarize "$(cat "$home/result")"
