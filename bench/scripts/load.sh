#!/bin/bash
# Measures the same load on a Raftly cluster and, if etcd is installed, on an etcd cluster.
#
# Usage: load.sh [FILE]. FILE receives the results as JSON lines. These environment variables adjust the run:
#
# LOAD_NODES=3  LOAD_CONNECTIONS="1 4 16 64 256"  LOAD_SECONDS=5  LOAD_VALUE=128  LOAD_ROUNDS=1
#
# In each round, the clusters take turns. The table shows the median of each figure over the rounds. Raftly is measured
# through HTTP, and etcd through its gRPC API.
#
# The clusters store their data below the working directory, so they use the project's disk. Requests go to the leader.
# While one cluster is measured, the other is paused. Both use their usual timings. Without etcd (Debian package
# etcd-server), only Raftly is measured.
set -euo pipefail
export LC_ALL=C  # numbers have a decimal point
cd "$(dirname "$0")/../.."

bin=$PWD/build/release/bin json=${1:-}
nodes=${LOAD_NODES:-3} connections=${LOAD_CONNECTIONS:-1 4 16 64 256} seconds=${LOAD_SECONDS:-5} value=${LOAD_VALUE:-128}
rounds=${LOAD_ROUNDS:-1}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || { echo "LOAD_ROUNDS: expected a positive number, not \"$rounds\"" >&2; exit 1; }
home=$(mktemp -d -p "$PWD" raftly-load-XXXXXX)
declare -A pids
stop_all() {
  for pid in "${pids[@]}"; do kill -CONT "$pid"; kill -KILL "$pid"; done 2>/dev/null || true
  wait 2>/dev/null || true
  rm -rf "$home"
}
trap stop_all EXIT
[[ -z $json ]] || : >"$json"

base=${LOAD_PORT:-23400}
[[ $nodes =~ ^[1-9]$ ]] || { echo "LOAD_NODES: expected 1 to 9, not \"$nodes\"" >&2; exit 1; }
# addresses PORT: prints the addresses of all nodes, separated by commas. Node N uses port PORT + N.
addresses() {
  local node list=
  for ((node = 1; node <= nodes; ++node)); do list+=",127.0.0.1:$(($1 + node))"; done
  echo "${list#,}"
}
ours=$(addresses "$base") theirs=$(addresses $((base + 20)))

start_raftly() {
  local node other peers http
  for ((node = 1; node <= nodes; ++node)); do
    peers='' http=''
    for ((other = 1; other <= nodes; ++other)); do
      http+=",node$other=127.0.0.1:$((base + other))"
      [[ $other == "$node" ]] || peers+=",node$other=127.0.0.1:$((base + 10 + other))"
    done
    "$bin/raftly-server" -id "node$node" -grpc-addr "127.0.0.1:$((base + 10 + node))" \
      -http-addr "127.0.0.1:$((base + node))" -data-dir "$home/node$node" ${peers:+-peers "${peers#,}"} \
      -http-peers "${http#,}" \
      2>"$home/node$node.log" &
    pids[node$node]=$!
  done
}

start_etcd() {
  local node other cluster=
  for ((other = 1; other <= nodes; ++other)); do cluster+=",etcd$other=http://127.0.0.1:$((base + 30 + other))"; done
  for ((node = 1; node <= nodes; ++node)); do
    etcd --name "etcd$node" --data-dir "$home/etcd$node" --heartbeat-interval 50 --election-timeout 500 \
      --listen-client-urls "http://127.0.0.1:$((base + 20 + node))" \
      --advertise-client-urls "http://127.0.0.1:$((base + 20 + node))" \
      --listen-peer-urls "http://127.0.0.1:$((base + 30 + node))" \
      --initial-advertise-peer-urls "http://127.0.0.1:$((base + 30 + node))" \
      --initial-cluster "${cluster#,}" --initial-cluster-state new --logger zap --log-level error \
      >"$home/etcd$node.log" 2>&1 &
    pids[etcd$node]=$!
  done
}

signal() { for name in "${!pids[@]}"; do [[ $name != $2* ]] || kill -"$1" "${pids[$name]}"; done; }

# load PROGRAM ENDPOINTS CONNECTIONS READ_PERCENT SECONDS: runs a load generator and prints its result as JSON. Retries
# until the cluster has a leader.
load() {
  local tries
  for ((tries = 0; tries < 100; ++tries)); do
    if "$bin/$1" --endpoints "$2" --leader --connections "$3" --gets "$4" --duration "$5" \
      --value-bytes "$value" --json - 2>"$home/load.err"; then
      return
    fi
    sleep 0.2
  done
  cat "$home/load.err" >&2
  return 1
}

# Resumes a paused cluster. Its election timeouts expire immediately, so wait until it has elected a leader again.
wake() {
  signal CONT "$1"
  sleep 1
}

# failures NAME JSON: prints a line if operations failed, because the rates count only successful ones.
failures() {
  local what
  # Reconnects and the latencies of watchers ("seen") are no failures.
  what=$(sed 's/.*"refused":{\([^}]*\)},\(.*\)}/\1,\2/; s/"reconnects":[0-9]*//; s/"seen":{[^}]*}//; s/"\([a-z_]*\)":0\b//g; s/,,*/, /g; s/^, //; s/, $//; s/"//g' <<<"$2")
  [[ -z $what ]] || echo "     $1 failed: $what"
}

# field JSON puts|gets NAME: prints the statistic NAME of the puts or gets in the JSON output of raftly-load.
field() { sed "s/.*\"$2\":{\([^}]*\)}.*/\1/; s/.*\"$3\":\([0-9.]*\).*/\1/" <<<"$1"; }
keep() { [[ -z $json ]] || echo "{\"server\":\"$1\",$(cut -c2- <<<"$2")" >>"$json"; }

# median FILE puts|gets NAME: prints the median of a statistic over the results in FILE.
median() {
  field "$(<"$1")" "$2" "$3" | sort -g | awk '{ v[NR] = $1 } END { print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'
}
# ratio puts|gets NAME: prints Raftly's median divided by etcd's.
ratio() { awk "BEGIN { printf \"%.2f\", $(median "$home/raftly.json" "$@") / $(median "$home/etcd.json" "$@") }"; }
# columns SERVER puts|gets: prints the medians of a server.
columns() {
  local name
  # shellcheck disable=SC2046,SC2183  # the loop prints the three arguments
  printf ' | %10.0f %9.2f %9.2f' $(for name in per_second p50_ms p99_ms; do median "$home/$1.json" "$2" $name; done)
}

# measure CONNECTIONS READ_PERCENT: runs all rounds, and writes one line for each to raftly.json and etcd.json.
measure() {
  local round
  rm -f "$home"/*.json
  for ((round = 0; round < rounds; ++round)); do
    load raftly-load "$ours" "$@" "$seconds" >>"$home/raftly.json"
    [[ -n $has_etcd ]] || continue
    signal STOP node
    wake etcd
    load raftly-etcd-load "$theirs" "$@" "$seconds" >>"$home/etcd.json"
    signal STOP etcd
    wake node
  done
}

has_etcd=
start_raftly
if command -v etcd >/dev/null; then
  has_etcd=1
  start_etcd
  load raftly-etcd-load "$theirs" 1 0 0.5 >/dev/null
  echo "$(etcd --version | head -n 1), measured through its gRPC API"
  signal STOP etcd
else
  echo 'etcd is not installed, so only Raftly is measured (apt-get install --no-install-recommends etcd-server).'
fi
load raftly-load "$ours" 1 0 0.5 >/dev/null
((rounds == 1)) || echo "Medians of $rounds rounds of $seconds s, with values of $value bytes."

printf '%-4s %5s | %10s %9s %9s' '' conns 'raftly/s' 'p50 ms' 'p99 ms'
[[ -z $has_etcd ]] || printf ' | %10s %9s %9s | %7s %7s' 'etcd/s' 'p50 ms' 'p99 ms' 'rate x' 'p99 x'
echo
for gets in 0 100; do
  kind=$([[ $gets == 0 ]] && echo puts || echo gets)
  for n in $connections; do
    measure "$n" "$gets"
    printf '%-4s %5s' "${kind%s}" "$n"
    columns raftly "$kind"
    if [[ -n $has_etcd ]]; then
      columns etcd "$kind"
      printf ' | %7s %7s' "$(ratio "$kind" per_second)" "$(ratio "$kind" p99_ms)"
    fi
    echo
    for server in raftly ${has_etcd:+etcd}; do
      while read -r result; do
        keep "$server" "$result"
        failures "$server" "$result"
      done <"$home/$server.json"
    done
  done
done
