# Functions for scripts that run three servers on this machine. Source this file. The servers are node1 to node3, with
# HTTP on ports base+1 to base+3 and gRPC on base+11 to base+13. The script must set bin, base and home (the directory
# for data and logs). It may set flags, which are passed to each server.
# shellcheck shell=bash disable=SC2154  # the script sets bin, base and home
declare -A pids
flags=()

# await COMMAND...: repeats the command until it succeeds. Ends the script if that takes more than a minute.
await() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    ((SECONDS < deadline)) || { echo "still false after a minute: $*" >&2; tail -n 5 "$home"/node?.log >&2; exit 1; }
    sleep 0.05
  done
}

# start NODE [FLAGS...]: starts server number NODE in the background, with the given additional flags.
start() {
  local node=$1 other peers='' http=''
  shift
  for other in 1 2 3; do
    http+=",node$other=127.0.0.1:$((base + other))"
    [[ $other == "$node" ]] || peers+=",node$other=127.0.0.1:$((base + 10 + other))"
  done
  "$bin/raftly-server" -id "node$node" -grpc-addr "127.0.0.1:$((base + 10 + node))" \
    -http-addr "127.0.0.1:$((base + node))" -data-dir "$home/node$node" -peers "${peers#,}" -http-peers "${http#,}" \
    "${flags[@]}" "$@" 2>>"$home/node$node.log" &
  pids[$node]=$!
  disown
}

# lose_directory NODE: simulates a lost disk. Deletes the data directory of a stopped node, restarts the node, and asks
# the cluster to accept it as a replacement for the old member with the same id.
lose_directory() {
  local address="{\"id\":\"node$1\",\"grpc\":\"127.0.0.1:$((base + 10 + $1))\",\"http\":\"127.0.0.1:$((base + $1))\"}"
  rm -rf "$home/node$1"
  start "$1"
  await curl -sf -m 5 -o /dev/null "$(url $(($1 % 3 + 1)))/api/cluster/members/node$1/replace" -d "$address"
}

# kill_node NODE: kills the process and waits until it has ended.
kill_node() {
  kill -KILL "${pids[$1]}"
  while kill -0 "${pids[$1]}" 2>/dev/null; do sleep 0.01; done
}

stop_all() {
  for pid in "${pids[@]}"; do kill -KILL "$pid"; done 2>/dev/null || true
  wait 2>/dev/null || true
}

url() { echo "http://127.0.0.1:$((base + $1))"; }
endpoints() { echo "127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2)),127.0.0.1:$((base + 3))"; }
ready() { [[ $(curl -s -o /dev/null -w '%{http_code}' -m 5 "$(url "$1")/readyz") == 200 ]]; }
await_all() { await ready 1; await ready 2; await ready 3; }
# resident NODE: prints the resident memory in KiB, or 0 if the node is not running.
resident() { awk '/^VmRSS/ { print $2 }' "/proc/${pids[$1]}/status" 2>/dev/null || echo 0; }
