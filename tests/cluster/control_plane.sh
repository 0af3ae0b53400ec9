#!/bin/bash
# Isolates the leader of a running cluster and checks that the others take over. It uses only curl:
#
#   tests/cluster/control_plane.sh localhost:8001 localhost:8002 localhost:8003
#
# Exits with 0 if the event stream reports a new leader, writes succeed again, and after healing there is one leader and
# all logs are equal. The script removes its faults in any case.
set -euo pipefail

limit=60 # timeout of each wait_for call, in seconds

(($# == 3)) || { echo "usage: $0 HOST:PORT HOST:PORT HOST:PORT" >&2; exit 1; }
nodes=("$@")
events=$(mktemp)

say() { echo "control_plane: $*"; }
fail() {
  say "FAILED: $*" >&2
  say "last events:" >&2
  tail -n 20 "$events" >&2
  exit 1
}

# Usage: `get ADDRESS PATH`, `post ADDRESS PATH BODY`. Both print the response body, and fail on an HTTP error.
get() { curl -sS --fail --max-time 10 "http://$1$2" 2>/dev/null; }
post() { curl -sS --fail --max-time 10 -H 'Content-Type: application/json' -d "$3" "http://$1$2"; }
# Reads a flat JSON object from stdin, and prints the string field named $1.
field() { sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p" | head -n 1; }

# wait_for WHAT COMMAND… repeats the command until it succeeds, then prints WHAT.
wait_for() {
  local what=$1 deadline=$((SECONDS + limit))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || fail "timed out after $limit s: $what"
    sleep 0.1
  done
  say "$what"
}

leader_of() { get "$1" /api/cluster | sed 's/.*\],"leader_id"/"leader_id"/' | field leader_id; }

clean_up() {
  kill "$stream" 2>/dev/null || true
  post "${nodes[0]}" /api/cluster/chaos/heal '' >/dev/null 2>&1 || true
  rm -f "$events"
}

curl -sS -N "http://${nodes[0]}/api/events" >"$events" 2>/dev/null &
stream=$!
trap clean_up EXIT

stream_began() { grep -q '"type":"status"' "$events"; }
wait_for "the event stream of ${nodes[0]} has begun" stream_began

knows_a_leader() { leader=$(leader_of "${nodes[0]}") && [[ -n $leader ]]; }
wait_for "there is a leader" knows_a_leader
for address in "${nodes[@]}"; do
  [[ $(get "$address" /status | field id) == "$leader" ]] || through=$address
done

say "isolating the leader, $leader, through $through"
isolated=$(post "$through" /api/cluster/chaos/isolate "{\"node\":\"$leader\"}") || fail "the isolate request failed"
[[ $isolated != *'"error"'* ]] || fail "not every node installed the rules: $isolated"

# The event looks like {"type":"leader_change",…,"node_id":"node2","data":{"from":"node1","to":"node2"}}
new_leader() {
  successor=$(grep '"type":"leader_change"' "$events" | grep -v "\"to\":\"$leader\"" | field to) && [[ -n $successor ]]
}
wait_for "the event stream shows a new leader" new_leader
say "it is $successor"

key=control-plane-$$
accepted() { curl -sS --fail --max-time 10 -X PUT -d '{"value":"written"}' "http://$through/keys/$key" &>/dev/null; }
wait_for "a write is accepted again" accepted

post "$through" /api/cluster/chaos/heal '' >/dev/null || fail "the heal request failed"
say "healed"

# The response looks like {"nodes":[{"id":"node1","state":"Follower",…},…],"leader_id":…}
one_leader() {
  local cluster
  cluster=$(get "$through" /api/cluster) || return 1
  [[ $cluster != *'"reachable":false'* ]] || return 1
  (($(grep -o '"state":"Leader"' <<<"$cluster" | wc -l) == 1)) || return 1
  (($(grep -o '"leader_id":"[^"]*"' <<<"$cluster" | sort -u | wc -l) == 1))
}
wait_for "there is one leader, known to all" one_leader

# The response is {"nodes":[{"node":"node1","last_index":…,"entries":[…]},{"node":"node2",…}…]}. This splits it into one
# line per node without the node's name, and compares the lines.
equal_logs() {
  local rows
  rows=$(get "$through" '/api/cluster/log?limit=200' |
    sed -e 's/^{"nodes":\[{//' -e 's/}\]}$//' -e 's/},{"node":/\n"node":/g' | sed 's/^"node":"[^"]*",//') || return 1
  (($(wc -l <<<"$rows") == ${#nodes[@]})) && (($(sort -u <<<"$rows" | wc -l) == 1)) && grep -q "put $key=" <<<"$rows"
}
wait_for "all logs are equal and hold the write" equal_logs

for address in "${nodes[@]}"; do
  value=$(get "$address" "/keys/$key" | field value)
  [[ $value == written ]] || fail "$address returned '$value' for $key"
done
say "passed: $leader was isolated, $successor took over, every node has the written key"
