#!/bin/bash
# Creates a certificate authority, a certificate for each node, and an access token for each role.
#
# Usage: certificates.sh DIRECTORY SERVER-BINARY NODE...
#
# The certificates are for a cluster on this machine: they are valid for localhost, 127.0.0.1 and ::1, both between
# nodes and for clients. Existing files are kept. Files get their names only when they are complete, so an
# interrupted run can be repeated.
set -eo pipefail
fail() { echo "$*" >&2; exit 1; }
directory=$1 server=$2
[[ $server == /* ]] || server=$PWD/$server
[[ -f $server && -x $server ]] || fail 'Usage: certificates.sh DIRECTORY SERVER-BINARY NODE...'
shift 2
umask 077
mkdir -p "$directory"
cd "$directory"

key() { openssl ecparam -name prime256v1 -genkey -noout -out "$1"; }
if [[ ! -e ca.crt ]]; then
  ! compgen -G '*.crt' >/dev/null ||
    fail "$directory/ca.crt is missing, but there are certificates. Put it back, or use an empty directory."
  key ca.key
  # From version 3.13 on, Python accepts only an authority that states its key usage.
  openssl req -x509 -new -key ca.key -sha256 -days 3650 -subj '/CN=raftly authority' -out incomplete \
    -addext keyUsage=critical,keyCertSign
  mv incomplete ca.crt
fi
for node in "$@"; do
  [[ ! -e $node.crt ]] || continue
  [[ -r ca.key ]] || fail "$directory/ca.key is missing or unreadable. It is needed to sign the certificate of $node."
  key "$node.key"
  openssl req -new -key "$node.key" -subj "/CN=$node" -out "$node.csr"
  openssl x509 -req -in "$node.csr" -CA ca.crt -CAkey ca.key -CAcreateserial -sha256 -days 825 -out incomplete 2>/dev/null \
    -extfile <(echo "subjectAltName=URI:raftly:$node,DNS:$node,DNS:localhost,IP:127.0.0.1,IP:::1"
               echo 'extendedKeyUsage=serverAuth,clientAuth')
  rm "$node.csr"
  mv incomplete "$node.crt"
done
if [[ ! -e tokens.json ]]; then
  lines=()
  for role in read write operate chaos read,write,operate,chaos; do
    name=${role/*,*/all}
    made=$("$server" -new-token "$name" "$role")
    sed -n 1p <<<"$made" >"$name.token"
    lines+=("$(sed -n 2p <<<"$made")")
  done
  (IFS=,; echo "[${lines[*]}]") >incomplete
  mv incomplete tokens.json
fi
