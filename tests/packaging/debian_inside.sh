#!/bin/bash
# The part of debian.sh that runs inside the test system: debian_inside.sh install_package|use_package
set -Eeuo pipefail
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"; journalctl --quiet --no-pager --lines 20 --unit "raftly@*"' ERR
export DEBIAN_FRONTEND=noninteractive

apt_get() { apt-get --yes --quiet=2 -o Dpkg::Use-Pty=0 "$@" >/apt.log 2>&1 || { cat /apt.log; return 1; }; }
fails() { if "$@" >/dev/null 2>&1; then return 1; fi; }
eventually() {
  local deadline=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || { echo "timed out: $*"; return 1; }
    sleep 0.1
  done
}
answers() { raftly-server -health-check "http://localhost:$1"; }
value_at() { raftly-client "localhost:$1" get hello; }
pid_of() { systemctl show --value --property MainPID "raftly@$1"; }
was_restarted() { (($(systemctl show --value --property NRestarts "raftly@$1") >= $2)); }
# logged NODE PRIORITY TEXT
logged() { journalctl --unit "raftly@$1" --priority "$2..$2" | grep "$3"; }
has_three_voters() { (($(raftly-client localhost:8001 member list | grep -c ' voter ') == 3)); }
as_newcomer() {
  systemd-run --quiet --unit "$1" --uid newcomer --working-directory /home/newcomer raftly-server "${@:2}"
}

install_package() {
  apt_get update
  apt_get install /old.deb openssl
  grep -q 'run raftly-server and open http://localhost:8001/' /apt.log
  [[ -s /usr/share/man/man1/raftly-server.1.gz && -s /usr/share/bash-completion/completions/raftly-client ]]
  echo "ok: apt-get update and the installation took $SECONDS s"
}

tarball_works() {
  mkdir /opt/raftly
  tar xf /raftly.tar.gz -C /opt/raftly --strip-components 1 --no-same-owner
  programs_work /opt/raftly/bin
  rm -r /opt/raftly
  echo 'ok: the programs of the tarball run, also with TLS and a host name'
}

# programs_work BIN checks that the programs in BIN work with the system's OpenSSL settings and name lookup.
programs_work() {
  local home client
  home=$(mktemp -d)
  client=("$1/raftly-client" -ca "$home/tls.crt" https://localhost:8001)
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost \
    -addext subjectAltName=DNS:localhost -keyout "$home/tls.key" -out "$home/tls.crt" 2>/dev/null
  systemd-run --quiet --unit tls --working-directory "$home" \
    "$1/raftly-server" -http-tls-cert tls.crt -http-tls-key tls.key
  eventually "${client[@]}" put hello world
  [[ $("${client[@]}" get hello) == 'hello = world' ]]
  systemctl stop tls
  [[ $("$1/raftly-lab" show ack-before-quorum) == *'is gone'* ]]
}

package_uses_the_openssl_of_the_system() {
  [[ $(ldd /usr/bin/raftly-server) =~ libssl.so.3\ =\>\ (/usr)?/lib/[a-z0-9_]+-linux-gnu/ ]]
  programs_work /usr/bin
  echo "ok: the programs of the package run, with the system's $(openssl version | cut -d ' ' -f 1,2)"
}

newcomer_reaches_the_dashboard() {
  local started=$SECONDS
  useradd --create-home newcomer
  as_newcomer solo
  eventually answers 8001/
  eventually answers 8001/readyz
  echo "ok: raftly-server showed the dashboard after $((SECONDS - started)) s"
  as_newcomer two -id two -grpc-addr 127.0.0.1:7002 -http-addr 127.0.0.1:8002 -join localhost:8001
  as_newcomer three -id three -grpc-addr 127.0.0.1:7003 -http-addr 127.0.0.1:8003 -join localhost:8001
  eventually has_three_voters
  systemctl stop solo two three
  echo 'ok: two more nodes join'
}

# Follows docs/operations/install.md, but with three ports instead of three machines.
cluster_starts() {
  local node other peers
  for node in 1 2 3; do
    peers=
    for other in 1 2 3; do ((other == node)) || peers+=",node$other=127.0.0.1:700$other"; done
    sed -e "/-addr = /s/:\([78]\)001$/:\100$node/" -e "s/^#peers = .*/peers = ${peers#,}/" \
      -e '/^#http-peers/ { s/#//; s/10.0.0.\(.\):8001/127.0.0.1:800\1/g }' \
      /etc/raftly/example.conf >/etc/raftly/node$node.conf
    echo ONCE=-initial-cluster-state=new >/run/raftly-node$node.once
    systemctl enable --quiet --now raftly@node$node
  done
  [[ -z $(systemd-analyze verify --man=no raftly@node1.service 2>&1) ]]
  eventually answers 8001/readyz
  raftly-client localhost:8001 put hello world >/dev/null
  [[ $(stat --format '%U %a' /var/lib/raftly/node1) == 'raftly 700' ]]
  echo 'ok: three services form a cluster'
}

reload_keeps_the_process() {
  local pid
  pid=$(pid_of node1)
  systemctl reload raftly@node1
  raftly-client localhost:8001 put after reload >/dev/null
  [[ $(pid_of node1) == "$pid" ]]
  echo 'ok: a reload does not stop a node'
}

upgrade_keeps_data_and_configuration() {
  local node pid
  pid=$(pid_of node1)
  echo '# edited' >>/etc/raftly/example.conf
  apt_get install /new.deb
  grep -q 'Running nodes keep the old version' /apt.log
  grep -q '# edited' /etc/raftly/example.conf
  [[ $(pid_of node1) == "$pid" ]]
  for node in 1 2 3; do
    systemctl restart raftly@node$node
    eventually answers 800$node/readyz
    [[ $(value_at 800$node) == 'hello = world' ]]
  done
  echo 'ok: an upgrade keeps the data and the configuration'
}

node_with_a_lost_disk_refuses_to_start() {
  # Repeating the first start on a running node must not permit a later one.
  echo ONCE=-initial-cluster-state=new >/run/raftly-node3.once
  systemctl start raftly@node3
  systemctl stop raftly@node3
  rm -r /var/lib/raftly/node3
  # Do not wait for the start: whether systemctl reports an error depends on how soon the server exits.
  systemctl start --no-block raftly@node3
  eventually logged node3 err 'contains no data, although the cluster exists'
  logged node3 info 'INFO node3 serving' >/dev/null
  systemctl stop raftly@node3
  echo 'ok: a node that has lost its data refuses to start'
}

only_temporary_failures_are_retried() {
  printf '%s\n' 'grpc-addr = :7009' 'http-addr = 192.0.2.1:8009' 'join = http://localhost:1' >/etc/raftly/late.conf
  echo 'no-such-flag = 1' >/etc/raftly/wrong.conf
  systemctl start --no-block raftly@late raftly@wrong
  eventually was_restarted late 6
  eventually logged wrong err no-such-flag
  systemctl is-failed --quiet raftly@wrong
  fails was_restarted wrong 1
  systemctl stop raftly@late
  echo 'ok: a missing address is retried, and a wrong flag is not'
}

removal_stops_the_nodes_and_keeps_the_data() {
  apt_get remove raftly
  fails systemctl is-active 'raftly@*'
  [[ ! -e /usr/bin/raftly-server ]]
  apt_get purge raftly
  [[ ! -e /etc/raftly/example.conf && -z $(find /etc/systemd /usr -name '*raftly*') ]]
  apt_get install /new.deb
  systemctl start raftly@node1 raftly@node2
  eventually answers 8002/readyz
  [[ $(value_at 8002) == 'hello = world' ]]
  echo 'ok: removal stops the nodes, and even a purge keeps the data'
}

use_package() {
  tarball_works
  package_uses_the_openssl_of_the_system
  newcomer_reaches_the_dashboard
  cluster_starts
  reload_keeps_the_process
  upgrade_keeps_data_and_configuration
  node_with_a_lost_disk_refuses_to_start
  only_temporary_failures_are_retried
  removal_stops_the_nodes_and_keeps_the_data
  echo 'The package works.'
}

"$1"
