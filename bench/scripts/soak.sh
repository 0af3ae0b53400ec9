#!/bin/bash
# Runs three servers under writes at full speed, and kills a random one with kill -9 every few seconds. Every fifth kill
# also deletes the server's data directory. At the end, checks that no acknowledged write is lost. Usage: soak.sh
# [MINUTES=10]
#
# SOAK_FLAGS are the servers' flags. By default they set small limits, so that snapshots are taken and sent all the
# time. Other variables: SOAK_CONNECTIONS=32 SOAK_SEED
set -euo pipefail
cd "$(dirname "$0")/../.."

minutes=${1:-10} bin=$PWD/build/release/bin base=${SOAK_PORT:-23700} connections=${SOAK_CONNECTIONS:-32}
[[ $minutes =~ ^[0-9]+(\.[0-9]+)?$ ]] || { echo "MINUTES: expected a number, not \"$minutes\"" >&2; exit 2; }
RANDOM=${SOAK_SEED:-$RANDOM}
seconds=$(awk "BEGIN { printf \"%d\", $minutes * 60 }")
home=$(mktemp -d -p "$PWD" raftly-soak-XXXXXX)
. bench/scripts/three_nodes.sh
read -ra flags <<<"${SOAK_FLAGS:--snapshot-log-mib 8 -keep-log-mib 2 -log-cache-mib 4}"
# After a failure, keep logs and data.
trap 'status=$?; stop_all; if [[ $status == 0 ]]; then rm -rf "$home"; else echo "logs and data are in $home" >&2; fi' EXIT

# metric NODE NAME: prints the sum of the metric's series as an integer, or 0 if there are none.
metric() {
  { curl -s -m 2 "$(url "$1")/metrics" || true; } |
    awk -v name="$2" 'index($1, name) == 1 { sum += $NF } END { printf "%.0f", sum }'
}

snapshots=0 installs=0
count_before_kill() {
  snapshots=$((snapshots + $(metric "$1" 'raftly_snapshots_total{outcome="taken"')))
  installs=$((installs + $(metric "$1" raftly_snapshots_installed_total)))
}
row() {
  local node made=$snapshots installed=$installs memory=() log=() cache=()
  for node in 1 2 3; do
    made=$((made + $(metric "$node" 'raftly_snapshots_total{outcome="taken"')))
    installed=$((installed + $(metric "$node" raftly_snapshots_installed_total)))
    memory+=("$(($(resident "$node") >> 10))")
    log+=("$(($(metric "$node" raftly_wal_bytes) >> 20))")
    cache+=("$(($(metric "$node" raftly_log_memory_bytes) >> 20))")
  done
  printf '%5d s %6d %6d %9d %9d %9s %16s %16s %16s\n' $((SECONDS - began)) "$kills" "$wiped" "$made" "$installed" \
    "$(metric 1 raftly_committed_index)" "${memory[*]}" "${log[*]}" "${cache[*]}"
}

for node in 1 2 3; do start $node; done
await_all
"$bin/raftly-soak" --endpoints "$(endpoints)" --duration "$seconds" --connections "$connections" --keys 20000 \
  >"$home/soak.log" 2>&1 &
writer=$!
kills=0 wiped=0 began=$SECONDS next_row=0
printf '%7s %6s %6s %9s %9s %9s %16s %16s %16s\n' time kills wiped snapshots installs commit 'RSS MiB' 'log MiB' 'in memory MiB'
while ((SECONDS - began < seconds)); do
  sleep $((2 + RANDOM % 3))
  # Wait until all nodes have recovered before killing another, so that at most one node is down or missing its data.
  await_all
  if ((SECONDS - began >= next_row)); then
    row
    next_row=$((SECONDS - began + 15))
  fi
  victim=$((RANDOM % 3 + 1))
  count_before_kill "$victim"
  kill_node "$victim"
  kills=$((kills + 1))
  if ((kills % 5 == 0)); then
    wiped=$((wiped + 1))
    lose_directory "$victim"
  else
    start "$victim"
  fi
done
await_all
row
status=0
wait "$writer" || status=$?
cat "$home/soak.log"
exit $status
