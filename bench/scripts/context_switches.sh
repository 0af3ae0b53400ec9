#!/bin/bash
# Measures the CPU cost of a write: context_switches.sh [CONNECTIONS] [SECONDS] (default: 1, 5).
#
# Runs three servers. Each connection sends its next PUT as soon as the previous one completes. Prints the context
# switches and the CPU time per write, for each kind of thread of the leader and of one follower. If strace is
# installed, also counts the leader's system calls. That needs a second run, because strace slows the server down.
set -euo pipefail
cd "$(dirname "$0")/../.."

connections=${1:-1} seconds=${2:-5}
bin=$PWD/build/release/bin base=${CONTEXT_SWITCHES_PORT:-23900}
home=$(mktemp -d -p "$PWD" raftly-context-switches-XXXXXX)
. bench/scripts/three_nodes.sh
trap 'stop_all; rm -rf "$home"' EXIT

load() {
  "$bin/raftly-load" --endpoints "$(endpoints)" --leader --connections "$connections" --duration "$1" --warmup "$2" --json -
}
# Prints a line for each thread of a node: id, name, voluntary and involuntary context switches, CPU time in clock
# ticks.
threads() {
  local task
  for task in /proc/"${pids[$1]}"/task/*; do
    echo "${task##*/} $(tr ' ' _ <"$task/comm") $(awk '/^voluntary/ { v = $2 } /^nonvoluntary/ { print v, $2 }' "$task/status")" \
      "$(sed 's/.*) //' "$task/stat" | awk '{ print $12 + $13 }')"
  done
}
field() { sed "s/.*\"puts\":{\([^}]*\)}.*/\1/; s/.*\"$2\":\([0-9.]*\).*/\1/" <<<"$1"; }

for node in 1 2 3; do start $node; done
for node in 1 2 3; do until ready $node; do sleep 0.1; done; done
load 0.5 0 >/dev/null
leader_node=0
for node in 1 2 3; do [[ $(curl -s "$(url $node)/status") != *'"state":"Leader"'* ]] || leader_node=$node; done
follower=$((leader_node % 3 + 1))
for node in $leader_node $follower; do threads $node >"$home/before$node"; done
result=$(load "$seconds" 0)
for node in $leader_node $follower; do threads $node >"$home/after$node"; done
writes=$(field "$result" count)
echo "$connections connections: $(field "$result" per_second) writes/s, p50 $(field "$result" p50_ms) ms, p99 $(field "$result" p99_ms) ms"
for node in $leader_node $follower; do
  echo "== $([[ $node == "$leader_node" ]] && echo leader || echo follower), per write"
  awk -v writes="$writes" -v tick="$(getconf CLK_TCK)" '
    NR == FNR { voluntary[$1] = $3; other[$1] = $4; ticks[$1] = $5; next }
    { v[$2] += $3 - voluntary[$1]; o[$2] += $4 - other[$1]; t[$2] += $5 - ticks[$1] }
    END {
      format = "%-18s %6.2f switches, %5.2f of them involuntary, %6.1f us\n"
      for (name in v) {
        V += v[name]; O += o[name]; T += t[name]
        if (v[name] + o[name] > writes / 50) printf format, name, (v[name] + o[name]) / writes, o[name] / writes, t[name] * 1e6 / tick / writes
      }
      printf format, "all", (V + O) / writes, O / writes, T * 1e6 / tick / writes
    }' "$home/before$node" "$home/after$node"
done
command -v strace >/dev/null || exit 0
load 4 0 >"$home/traced" &
sleep 1
timeout 2 strace -f -c -o "$home/calls" -p "${pids[$leader_node]}" 2>/dev/null || true
wait %1 || true
# We do not know how many writes ran while strace was attached, so report the system calls per fdatasync instead.
echo "== leader, system calls per sync of its log"
awk '$NF == "fdatasync" { syncs = $4 } $4 ~ /^[0-9]+$/ && $NF != "total" { calls[$NF] = $4 }
  END { for (name in calls) if (calls[name] > syncs / 20) printf "%-18s %6.2f\n", name, calls[name] / syncs }' "$home/calls" |
  sort -k2 -nr
