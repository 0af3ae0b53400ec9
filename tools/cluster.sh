#!/bin/bash
# Runs a local cluster in the foreground until Ctrl-C or SIGTERM, or until the terminal is closed.
#
# Usage: cluster.sh NODES DATA-DIRECTORY HOST [1]. A final 1 enables TLS and access tokens.
#
# node1 listens on ports 7001 (gRPC) and 8001 (HTTP), node2 on 7002 and 8002, and so on. The data directory contains
# node1/, node1.conf, node1.log and node1.pid for node1, and the same for the other nodes. If the directory already holds
# a smaller cluster, the additional nodes join that cluster. RAFTLY_BIN names the folder of the programs.
#
# The script must also run on macOS, with bash 3.2 and without GNU's tools. There, `set -u` rejects empty arrays.
set -o pipefail
cd "$(dirname "$0")/.." || exit

nodes=$1 data=${2%/} host=${3:-127.0.0.1} tls=${4:-}
# The nodes listen on $host, and reach each other at $peer_host.
peer_host=${host/#0.0.0.0/127.0.0.1}
bin=${RAFTLY_BIN:-bin}
server=$bin/raftly-server client=$bin/raftly-client
secrets=$data/tls scheme=http${tls:+s} trust=()
[[ -z $tls ]] || trust=(-tls-ca "$secrets/ca.crt")
# Environment variables override a server's configuration file, so remove those that choose a node's data or cluster.
unset RAFTLY_{ID,DATA_DIR,GRPC_ADDR,HTTP_ADDR,PEERS,HTTP_PEERS,JOIN,RESTORE,INITIAL_CLUSTER_STATE}

# Breaks long lines, but only for a terminal, so that a search in a file finds the whole message.
fit() { if [[ -t 1 ]]; then fold -s -w 80; else cat; fi; }
fail() { printf '%s\n' "$@" | fit >&2; exit 1; }
quoted() { printf %q "$1"; }
last() { echo "${@: -1}"; }

# ---- Checks before the start -----------------------------------------------------------------------------------------

# listen_error PORT prints the error of a trial server that uses PORT for both gRPC and HTTP. That server always fails:
# if PORT is free, its two listeners conflict with each other.
listen_error() {
  local scratch
  scratch=$(mktemp -d)
  env -i "$server" -grpc-addr "$host:$1" -http-addr "$host:$1" -data-dir "$scratch" 2>&1 | tail -n 1
  rm -rf "$scratch"
}

check_addresses() {
  local i port error
  if [[ $host != 127.* ]]; then
    error=$(listen_error 7001)
    [[ $error == *'in use'* ]] || fail "$error" 'HOST must be an address of this machine, such as 127.0.0.1.'
  fi
  for ((i = 1; i <= nodes; i++)); do
    for port in $((7000 + i)) $((8000 + i)); do
      (exec 3<>"/dev/tcp/$host/$port") 2>/dev/null || continue
      fail "$(listen_error $port)" 'Stop that process, or choose another address, such as HOST=127.0.0.2.'
    done
  done
}

# Locks the data directory. The servers inherit the lock, so it lasts as long as any of them runs. macOS lacks the
# program flock, but has Perl.
lock_data() {
  exec 9<"$data"
  if command -v flock >/dev/null; then flock -n 9; else perl -MFcntl=:flock -e 'exit !flock(STDIN, LOCK_EX | LOCK_NB)' <&9; fi
}

# Inspects the data directories of an earlier run, and sets these variables:
#   report   the output of `raftly-server -inspect` for each node number
#   members  the numbers of the members, according to the Raft log with the highest index
#   contact  the number of a member that has data
#   damaged  the number of a node whose data is damaged
inspect_data() {
  local i position newest=0
  report=() members=() contact='' damaged=''
  for i in {1..9}; do
    [[ -d $data/node$i && -n $(ls -A "$data/node$i") ]] || continue
    report[i]=$("$server" -inspect "$data/node$i" 2>/dev/null) || damaged=$i
    position=$(sed -En 's/^(last entry|starts after) *index ([0-9]*).*/\2/p' <<<"${report[i]}" | sort -n | tail -n 1)
    ((${position:-0} > newest)) || continue
    newest=$position
    # shellcheck disable=SC2207  # each member is one word
    members=($(members_in "${report[i]}"))
  done
  for i in "${members[@]}"; do [[ -z $(members_in "${report[i]:-}") ]] || contact=${contact:-$i}; done
}
members_in() { sed -n 's/^member *node\([1-9]\),.*/\1/p' <<<"$1"; }
is_member() { [[ " ${members[*]} " == *" $1 "* ]]; }

# Refuses data directories of different clusters, whose nodes would serve different data side by side.
check_single_cluster() {
  local i id ids=() lines=()
  for i in "${!report[@]}"; do
    id=$(sed -En 's/^cluster *([0-9a-f]+)$/\1/p' <<<"${report[i]}")
    [[ -z $id ]] || ids+=("$id") lines+=("  node$i  cluster $id")
  done
  (($(printf '%s\n' "${ids[@]}" | sort -u | wc -l) > 1)) || return 0
  fail "The nodes in $data/ belong to different clusters:" "${lines[@]}" \
    'Keep the folders of one cluster, and move the others away.'
}

check_no_member_is_left_out() {
  local highest
  highest=$(last 0 "${members[@]}")
  ((highest > nodes)) || return 0
  fail "The cluster in $data/ includes node$highest, which NODES=$nodes would not start. You can" \
    "  start all of its nodes:  make cluster NODES=$highest DATA=$(quoted "$data")" \
    "  start another cluster:   make cluster NODES=$nodes DATA=$(quoted "$data/cluster$nodes")" \
    "  delete all of its data:  rm -r $(quoted "$data")/node[1-9]"
}

# ---- Configuration ---------------------------------------------------------------------------------------------------

# addresses BASE NUMBER... prints a list such as node1=127.0.0.1:7001,node2=127.0.0.1:7002 for the base port 7000.
addresses() {
  local base=$1 i list=
  shift
  for i in "$@"; do list+=,node$i=$peer_host:$((base + i)); done
  echo "${list#,}"
}

# Writes the new addresses into the data directories if HOST differs from the host of the previous run.
move_to_host() {
  local i known old
  [[ -n $contact ]] || return 0
  for i in "${!report[@]}"; do
    # shellcheck disable=SC2207  # each member is one word
    known=($(members_in "${report[i]}"))
    ((${#known[@]})) || continue
    # Errors are ignored here, because the server reports a damaged data directory when it starts.
    "$server" -recover "$data/node$i" -peers "$(addresses 7000 "${known[@]}")" \
      -http-peers "$(addresses 8000 "${known[@]}")" <<<yes >/dev/null 2>&1
  done
  old=$(sed -n "s/^member *node$contact, gRPC \(.*\):[0-9]*, HTTP.*/\1/p" <<<"${report[contact]}")
  [[ $old == "$peer_host" ]] || echo "Moving the cluster from $old to $peer_host."
}

# configuration NUMBER prints the configuration file of a node.
configuration() {
  local i=$1
  echo '# make cluster rewrites this file at every start.'
  echo "id = node$i"
  echo "grpc-addr = $host:$((7000 + i))"
  echo "http-addr = $host:$((8000 + i))"
  echo "data-dir = $data/node$i"
  if [[ -z $contact ]]; then
    # shellcheck disable=SC2046  # each number is an argument
    echo "peers = $(addresses 7000 $(seq "$nodes" | grep -vx "$i"))"
    echo "http-peers = $(addresses 8000 $(seq "$nodes"))"
    # A damaged data directory proves that a cluster exists. Keep nodes without data from creating a second one.
    [[ -z $damaged ]] || echo 'initial-cluster-state = existing'
  elif ((i == contact)); then
    echo 'initial-cluster-state = existing'
  else
    # Nodes that are already members ignore -join.
    echo "join = $scheme://$peer_host:$((8000 + contact))"
    [[ -z $tls ]] || echo "join-token-file = $secrets/operate.token"
  fi
  [[ -z $tls ]] || cat <<END
tls-cert = $secrets/node$i.crt
tls-key = $secrets/node$i.key
tls-ca = $secrets/ca.crt
http-tls-cert = $secrets/node$i.crt
http-tls-key = $secrets/node$i.key
tokens = $secrets/tokens.json
END
}

# ---- Running nodes ---------------------------------------------------------------------------------------------------

pids=()        # the process ids of the running nodes, indexed by node number
log_start=()   # for each node number, the position in the log file at which this run begins
stopping=

start_node() {
  local i=$1 files=$data/node$1
  configuration "$i" >"$files.conf"
  touch "$files.log"
  log_start[i]=$(($(wc -c <"$files.log") + 1))
  # Job control puts the server into a process group of its own, so that Ctrl-C reaches only this script, which then
  # sends SIGTERM. A server that received both signals would abort its clean shutdown.
  set -m
  nohup "$server" -config "$files.conf" </dev/null >>"$files.log" 2>&1 &
  set +m
  pids[i]=$!
  echo $! >"$files.pid"
}

# show_problems NUMBER COUNT prints the last COUNT warnings and errors that a node has logged since its start.
show_problems() { tail -c "+${log_start[$1]}" "$data/node$1.log" | grep -v '^[^ ]* INFO ' | tail -n "$2" | sed 's/^/  /'; }

# Reports the nodes that have exited, and removes them from `pids`.
report_exits() {
  local i status
  for i in "${!pids[@]}"; do
    ! kill -0 "${pids[i]}" 2>/dev/null || continue
    wait "${pids[i]}" 2>/dev/null
    status=$?
    unset "pids[i]"
    rm -f "$data/node$i.pid"
    echo "node$i has exited with status $status."
    ((status != 1 && status != 75)) || show_problems "$i" 12
    echo "To start it again: $(quoted "$server") -config $(quoted "$data/node$i.conf")"
  done
}

# Stops all nodes and exits with status $1, or with 1 if a node does not stop cleanly.
stop_and_exit() {
  local i result=$1
  trap '' INT TERM HUP PIPE
  ((${#pids[@]} == 0)) || kill -TERM "${pids[@]}" 2>/dev/null
  for i in "${!pids[@]}"; do
    wait "${pids[i]}" 2>/dev/null || { echo "node$i has stopped with status $?; see $data/node$i.log."; result=1; }
    rm -f "$data/node$i.pid"
  done
  printf '\nThe cluster has stopped.\n'
  exit "$result"
}

# ask NUMBER COMMAND... runs a command of raftly-client at a node.
ask() {
  local access=()
  [[ -z $tls ]] || access=(-ca "$secrets/ca.crt" -token-file "$secrets/all.token")
  "$client" "${access[@]}" -deadline 1 "$scheme://$host:$((8000 + $1))" "${@:2}" 2>/dev/null
}
is_new() { [[ -n $contact ]] && ! is_member "$1"; }

# A node that was removed, and has kept its data, does not join again by itself.
add_if_removed() {
  is_new "$1" && [[ -n $(members_in "${report[$1]:-}") ]] || return 0
  ask "$contact" member add "node$1" "$peer_host:$((7000 + $1))" "$peer_host:$((8000 + $1))" >/dev/null
}

# is_ready NUMBER succeeds if a node answers /readyz. A node that joins an existing cluster must also be a voter.
is_ready() {
  "$server" -health-check "$scheme://$host:$((8000 + $1))/readyz" "${trust[@]}" 2>/dev/null || return 1
  ! is_new "$1" || [[ $(ask "$1" member list) =~ node$1\ +voter ]]
}

await_ready() {
  local i next_report=$((SECONDS + 10))
  for ((i = 1; i <= nodes; )); do
    report_exits
    [[ -z $stopping ]] || stop_and_exit 0
    ((${#pids[@]} > nodes / 2)) || stop_and_exit 1
    if [[ -z ${pids[i]:-} ]] || is_ready $i; then
      i=$((i + 1))
    elif ((SECONDS >= next_report)); then
      echo "node$i is not ready yet. Its log is $data/node$i.log. Ctrl-C stops the cluster." | fit
      show_problems $i 2
      next_report=$((SECONDS + 60))
    else
      add_if_removed $i
      sleep 0.1
    fi
  done
}

print_banner() {
  local i numbers=("${!pids[@]}") name=$host curl=curl
  [[ $host != 127.0.0.1 && $host != 0.0.0.0 ]] || name=localhost
  local first=$scheme://$name:$((8000 + numbers[0])) last=$scheme://$name:$((8000 + $(last "${numbers[@]}")))
  [[ -z $tls ]] || curl="curl --cacert $(quoted "$secrets/ca.crt") \\"$'\n    '"--oauth2-bearer \"\$(cat $(quoted "$secrets/all.token"))\" \\"$'\n   '
  printf '\nThe cluster is ready.\n\n'
  for i in "${numbers[@]}"; do echo "  node$i  $name:$((8000 + i))  log: $data/node$i.log  pid: ${pids[i]}"; done
  printf '\nOpen the dashboard:\n  %s\n' "$first"
  [[ -z $tls ]] || echo "  The browser must trust $secrets/ca.crt."$'\n'"  Log in with $secrets/all.token."
  cat <<END
Write a key:
  $curl -X PUT ${first#http://}/keys/hello -d '{"value":"world"}'
Read it:
  $curl ${last#http://}/keys/hello

Press Ctrl-C to stop the cluster.
END
}

# ---- Main ------------------------------------------------------------------------------------------------------------

[[ $nodes =~ ^[1-9]$ ]] || fail "NODES=$nodes: expected a number from 1 to 9"
[[ -n $data ]] || fail 'DATA must name a directory, such as data'
[[ -x $server && -x $client ]] || fail "$server or $client is missing: run make build"
[[ -z $tls || $host == 127.0.0.1 || $host == localhost ]] ||
  fail 'TLS=1 creates certificates only for HOST=127.0.0.1. For other hosts, see docs/security.md.'
check_addresses
mkdir -p "$data" || exit 1
lock_data || fail "A cluster is already running in $data/. Stop it, or choose another DATA."
inspect_data
check_single_cluster
check_no_member_is_left_out
move_to_host
[[ -z $tls ]] || tools/certificates.sh "$secrets" "$server" $(seq -f node%g "$nodes") || exit 1

trap 'stopping=1' INT TERM HUP PIPE
for ((i = 1; i <= nodes; i++)); do
  ! is_new $i || echo "Adding node$i to the cluster."
  start_node $i
done
await_ready
print_banner
while [[ -z $stopping ]]; do
  ((${#pids[@]})) || stop_and_exit 1
  # Discard stderr, because bash prints its own message there when a node is killed.
  { sleep 0.5; report_exits; } 2>/dev/null
done
stop_and_exit 0
