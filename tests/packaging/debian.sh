#!/bin/bash
# Tests the Debian package and the tarball in clean systems that run systemd: debian.sh [CODENAME...]
#
# Needs root. Run `packaging/package.sh` first. Without arguments, the script tests Debian 12 (bookworm) and 13
# (trixie). debootstrap creates each system in build/debian-CODENAME, from the mirror that this machine's apt uses. Each
# run works in a copy of that system.
set -euo pipefail
cd "$(dirname "$0")/../.."

((EUID == 0)) || { echo 'This test needs root, for debootstrap and systemd-nspawn.' >&2; exit 1; }
(($#)) || set -- bookworm trixie
tools/deps.sh debian

scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT

# create_system CODENAME
create_system() {
  local system=build/debian-$1
  rm -rf "$system.new"
  tests/platforms/debian_root.sh "$1" "$system.new" systemd-sysv,dbus
  mv "$system.new" "$system"
}

# test_system CODENAME
test_system() {
  local root=$scratch/$1 status=0
  local container=(systemd-nspawn --quiet --register=no --keep-unit --console=pipe --directory="$root")
  cp -a "build/debian-$1" "$root"
  echo '127.0.0.1 localhost' >"$root/etc/hosts"
  cp tests/packaging/debian_inside.sh "$scratch"/{old,new}.deb "$root/"
  cp build/package/raftly-*-linux-*.tar.gz "$root/raftly.tar.gz"
  "${container[@]}" /debian_inside.sh install_package </dev/null

  # The services run in a network of their own, so they cannot disturb other programs on this machine.
  cat >"$root/etc/systemd/system/test.service" <<'END'
[Unit]
After=multi-user.target
SuccessAction=exit
FailureAction=exit
[Service]
Type=oneshot
ExecStart=/debian_inside.sh use_package
StandardOutput=file:/test.log
END
  "${container[@]}" --private-network --boot -- systemd.wants=test.service </dev/null >/dev/null || status=$?
  cat "$root/test.log"
  ((status == 0)) && grep -qx 'The package works.' "$root/test.log"
}

# The upgrade starts from a package that has the same files and a lower version.
cp build/package/raftly_*.deb "$scratch/new.deb"
dpkg-deb --raw-extract "$scratch/new.deb" "$scratch/old"
sed -i '/^Version:/s/$/~old/' "$scratch/old/DEBIAN/control"
dpkg-deb -Zgzip --build "$scratch/old" "$scratch/old.deb" >/dev/null

for codename in "$@"; do
  echo "--- Debian $codename"
  [[ -d build/debian-$codename ]] || create_system "$codename"
  test_system "$codename"
done
