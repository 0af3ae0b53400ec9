#!/bin/bash
# Runs in each pod of the StatefulSet: "pod.sh start" is the container's command, "pod.sh stop" its preStop hook. It
# adds the node to the cluster, and removes it when the StatefulSet is scaled down.
# docs/decisions/project/0045-kubernetes-membership.md explains the design.
#
# raftly.yaml sets the environment variables that configure this script, such as ID, JOIN, GRPC and HTTP.
# GRPC and HTTP are the addresses at which pods reach each other. "@" in them stands for the ordinal of a pod.
set -euo pipefail

set_name=${ID%-*} ordinal=${ID##*-}
say() { echo "$(date -u +%FT%TZ) $ID: $*" >&2; }

# cluster METHOD PATH [JSON] sends a request to the Raftly cluster and prints the response. It returns 22 if the HTTP
# status is 400 or above.
cluster() {
  local options=(-sS --max-time 10 --fail-with-body -X "$1") token=
  [[ -z ${CA:-} ]] || options+=(--cacert "$CA")
  [[ -z ${TOKEN:-} ]] || token="Authorization: Bearer $(<"$TOKEN")"
  [[ $# -lt 3 ]] || options+=(-H 'Content-Type: application/json' -d "$3")
  curl "${options[@]}" -H @- "$JOIN$2" <<<"$token" 2>&1
}

# kubernetes METHOD PATH [JSON] sends a request to the Kubernetes API server and prints the response.
kubernetes() {
  local options=(-sS --max-time 10 --fail -X "$1")
  [[ ! -e $ACCOUNT/ca.crt ]] || options+=(--cacert "$ACCOUNT/ca.crt")
  [[ $# -lt 3 ]] || options+=(-H 'Content-Type: application/merge-patch+json' -d "$3")
  curl "${options[@]}" -H @- "$KUBERNETES$2" <<<"Authorization: Bearer $(<"$ACCOUNT/token")"
}

# namespaced_path API RESOURCE prints the Kubernetes API path of a resource in this namespace.
namespaced_path() { echo "/$1/namespaces/$NAMESPACE/$2"; }

# retry_request WHAT METHOD PATH [JSON] repeats a request to the cluster until it succeeds. Requests fail while there is
# no leader or another membership change is in progress. WHAT describes the request in the log.
retry_request() {
  local what=$1 answer last_logged=
  shift
  until answer=$(cluster "$@"); do
    kill -0 $$ 2>/dev/null || return 0
    [[ $answer == "$last_logged" ]] || say "$what: $answer"
    last_logged=$answer
    sleep 1
  done
  say "$what: done"
}

# Prints the cluster's members, or the error. Fails if no node responds or the response contains no cluster id.
members() {
  local answer status=0
  answer=$(cluster GET /api/cluster/members) || status=$?
  echo "$answer"
  ((status == 0)) && [[ $answer =~ \"cluster_id\":\"[0-9a-f] ]]
}
has_data() { [[ -e $DATA/identity ]] || compgen -G "$DATA/*.wal" >/dev/null; }
lists_us() { [[ $1 == *"\"id\":\"$ID\""* ]]; }

# ---- start -----------------------------------------------------------------------------------------------------------

# This ConfigMap records whether the cluster was ever created. Without it, pod 0 would create a second cluster if it
# lost its volume while the other nodes were unreachable.
marker=$(namespaced_path api/v1 "configmaps/$set_name-cluster")
begun() {
  local answer
  answer=$(kubernetes GET "$marker") || { say 'cannot read from Kubernetes whether a cluster already exists'; exit 75; }
  [[ $answer =~ \"begun\":\ *\" ]]
}

mark() { kubernetes PATCH "$marker" "{\"data\":{\"begun\":\"by $ID at $(date -u +%FT%TZ)\"}}" >/dev/null; }

# "kubectl delete -f" deletes the ConfigMap, but keeps the volumes. So every pod that has data sets the marker again. It
# keeps trying while its node runs, because the node must start even if Kubernetes does not respond.
mark_again() {
  until (begun) 2>/dev/null || mark 2>/dev/null || ! kill -0 $$ 2>/dev/null; do sleep 1; done
}

# Records that this pod is creating the cluster. A local file says "I am the creator", and a ConfigMap says "the cluster
# exists". The file must be written first. Otherwise, after a crash between the two writes, this pod would wait to join
# a cluster that nobody has created.
begin() {
  touch "$DATA/begins"
  sync "$DATA/begins" "$DATA"
  mark
  say 'creating a new cluster'
}

# Adds this node to the cluster. Uses its DNS name, because the IP addresses of pods change. If the node is already a
# member but has lost its data, asks the cluster to replace that member with this empty node. A node that was scaled
# away and has kept its data depends on this function, because -join does not add it again.
enrol() {
  local ours answer last_logged=
  ours="{\"id\":\"$ID\",\"grpc\":\"${GRPC//@/$ordinal}\",\"http\":\"${HTTP//@/$ordinal}\"}"
  until answer=$(members); do
    kill -0 $$ 2>/dev/null || return 0
    [[ $answer == "$last_logged" ]] || say "waiting for a cluster at $JOIN: $answer"
    last_logged=$answer
    sleep 1
  done
  if ! lists_us "$answer"; then
    retry_request 'join the cluster' POST /api/cluster/members "$ours"
  elif ! has_data; then
    say 'the cluster lists this node, but its volume is empty: replacing the lost node'
    retry_request 'replace the lost node' POST "/api/cluster/members/$ID/replace" "$ours"
  fi
}

start() {
  local state=existing mode=(-join="$JOIN" ${TOKEN:+-join-token-file="$TOKEN"})
  if has_data; then mark_again >/dev/null 2>&1 & fi
  if [[ ! -e $DATA/begins && $ordinal == 0 ]] && ! has_data && ! members >/dev/null && ! begun; then begin; fi
  # A node that has data must not wait for the cluster, which may need this node's vote to elect a leader.
  if [[ -e $DATA/begins ]]; then mode=(); elif has_data; then enrol & else enrol; fi
  if [[ -e $DATA/begins ]] && ! has_data; then state=new; fi
  # shellcheck disable=SC2086  # FLAGS is unquoted on purpose, to split it into arguments
  exec raftly-server -id="$ID" -grpc-addr="${LISTEN_GRPC:-:7001}" -http-addr="${LISTEN_HTTP:-:8001}" -data-dir="$DATA" \
    -http-peers="$ID=${HTTP//@/$ordinal}" -allowed-hosts="${HOSTS:-}" -election-timeout=500 -heartbeat=100 \
    -initial-cluster-state=$state ${FLAGS:-} "${mode[@]}"
}

# ---- stop ------------------------------------------------------------------------------------------------------------

# Prints the number of replicas of the StatefulSet. Prints nothing if Kubernetes does not respond or the number is 0,
# which Kubernetes omits from the response.
replicas() {
  local answer
  answer=$(kubernetes GET "$(namespaced_path apis/apps/v1 "statefulsets/$set_name/scale")" | tr -d ' \n') || return 0
  [[ ! $answer =~ \"spec\":\{\"replicas\":([0-9]+)\} ]] || echo "${BASH_REMATCH[1]}"
}

# Removes the node from the cluster if a scale-down is deleting this pod. The removal may need this node's vote. So this
# function runs before the node gets SIGTERM, and waits until the removal is complete.
stop() {
  local replica_count answer
  replica_count=$(replicas)
  [[ -n $replica_count && $replica_count -gt 0 && $ordinal -ge $replica_count ]] ||
    { say "remains a member (replicas: ${replica_count:-unknown})"; return; }
  say "leaving the cluster (replicas: $replica_count)"
  until answer=$(members) && ! lists_us "$answer"; do
    [[ $answer == *'"joint":true'* ]] || cluster DELETE "/api/cluster/members/$ID" >/dev/null || true
    sleep 0.5
  done
  say 'removed from the cluster'
}

case ${1:-} in
  start | stop) "$1" ;;
  *) echo 'usage: pod.sh start | stop' >&2; exit 2 ;;
esac
