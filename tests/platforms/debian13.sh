#!/bin/bash
# Follows the README in a clean Debian 13, as an ordinary user with sudo. Tests the last commit. Needs root.
#
# The system stays in build/debian13 until the next run, so that a failure can be examined.
set -euo pipefail
cd "$(dirname "$0")/../.."

as_newcomer() {
  git clone --quiet /raftly.git raftly
  cd raftly
  export RAFTLY_WERROR=ON
  make scenario NAME=split-brain-2011
  if dpkg-query --show 'libgrpc*' 2>/dev/null; then echo 'make scenario has installed gRPC.' >&2; exit 1; fi

  set -m
  touch cluster.log
  make cluster HOST=127.0.0.13 >cluster.log 2>&1 &
  local cluster=$!
  tail --follow --pid $cluster cluster.log &
  until grep -qs 'The cluster is ready' cluster.log; do kill -0 $cluster; sleep 1; done
  curl --silent --show-error --fail -X PUT 127.0.0.13:8001/keys/hello -d '{"value":"world"}'
  curl --silent --show-error --fail 127.0.0.13:8003/keys/hello | grep world
  kill -- -$cluster
  until grep -qs 'The cluster has stopped' cluster.log; do sleep 1; done

  make test
}

((EUID == 0)) || { echo 'This check needs root, for debootstrap and chroot.' >&2; exit 1; }
root=$PWD/build/debian13
rm -rf --one-file-system "$root"
tests/platforms/debian_root.sh trixie "$root" sudo,git,make,ca-certificates
git clone --quiet --bare --no-hardlinks . "$root/raftly.git"
chroot "$root" useradd --create-home newcomer
chroot "$root" chown --recursive newcomer /raftly.git
echo 'newcomer ALL=(ALL) NOPASSWD:ALL' >"$root/etc/sudoers.d/newcomer"
{ echo 'set -euo pipefail'; declare -f as_newcomer; echo as_newcomer; } >"$root/readme.sh"

# The mounts disappear with the namespace. pivot_root is used because a chroot may not create user namespaces.
# shellcheck disable=SC2016  # the inner shell expands the variables
unshare --mount bash -ec '
  mount --bind "$0" "$0"
  cd "$0"
  for folder in dev proc sys; do mount --rbind /$folder $folder; done
  pivot_root . mnt
  exec sudo --user newcomer --login bash /readme.sh' "$root" </dev/null
