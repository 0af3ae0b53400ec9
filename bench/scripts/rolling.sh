#!/bin/bash
# Measures the longest wait of a client in each step of a rolling restart: rolling.sh [ROUNDS].
#
# In each step, 64 connections write to three servers for a second. A round has a step without a restart, for
# comparison. Then it stops a follower with SIGTERM and starts it again, and does the same with the leader.
set -euo pipefail
cd "$(dirname "$0")/../.."

rounds=${1:-5} bin=$PWD/build/release/bin base=${ROLLING_PORT:-23550}
home=$(mktemp -d -p "$PWD" raftly-rolling-XXXXXX)
. bench/scripts/three_nodes.sh
trap 'stop_all; rm -rf "$home"' EXIT

leader() { curl -s "$(url 1)/status" | sed -n 's/.*"leader_id":"node\([0-9]\)".*/\1/p'; }
stop() {
  kill -TERM "${pids[$1]}"
  while kill -0 "${pids[$1]}" 2>/dev/null; do sleep 0.05; done
}

# step NAME COMMAND...: runs the command while clients write, and records their result.
step() {
  "$bin/raftly-load" --endpoints "$(endpoints)" --connections 64 --warmup 0.1 --duration 1 --json - \
    >>"$home/$1.json" 2>/dev/null &
  local load=$!
  sleep 0.2
  "${@:2}"
  wait $load
}

for node in 1 2 3; do start $node; done
await_all
for ((round = 0; round < rounds; ++round)); do
  step 'no restart' true
  follower=$(($(leader) % 3 + 1))
  step 'a follower stops' stop $follower
  step 'a node starts' start $follower
  await_all
  old_leader=$(leader)
  step 'the leader stops' stop "$old_leader"
  step 'a node starts' start "$old_leader"
  await_all
done

printf '%-17s %6s  %s\n' step failed 'longest wait of each run, in ms'
for name in 'no restart' 'a follower stops' 'the leader stops' 'a node starts'; do
  python3 - "$name" "$home/$name.json" <<'END'
import json, sys
runs = [json.loads(line) for line in open(sys.argv[2])]
failed = sum(run["broken"] + sum(run["refused"].values()) for run in runs)
print(f"{sys.argv[1]:17} {failed:6} ", *sorted(round(run["puts"]["max_ms"]) for run in runs))
END
done
