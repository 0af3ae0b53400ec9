#!/bin/bash
# Tests the Debian package in a clean Debian 12 that runs systemd. Needs root. Run `make package` first.
#
# debootstrap creates the system in build/debian-root, from the mirror that this machine's apt uses. Each run works in
# a copy of that system.
set -euo pipefail
cd "$(dirname "$0")/../.."

((EUID == 0)) || { echo 'This test needs root, for debootstrap and systemd-nspawn.' >&2; exit 1; }
cmake/deps.sh debian

if [[ ! -d build/debian-root ]]; then
  apt-get -qq update
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Codename: bookworm' 'Label: Debian' | sed -n 1p)
  echo "Creating a minimal Debian 12 from ${mirror:?apt knows no mirror of Debian 12}"
  rm -rf build/debian-root.new
  debootstrap --variant=minbase --include=systemd-sysv,dbus bookworm build/debian-root.new "$mirror" \
    >build/debootstrap.log 2>&1 || { tail build/debootstrap.log >&2; exit 1; }
  mv build/debian-root.new build/debian-root
fi

root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT
cp -a build/debian-root/. "$root"
echo '127.0.0.1 localhost' >"$root/etc/hosts"
# The test system reaches the mirror with this machine's settings for apt, such as a proxy.
apt-config dump Acquire >"$root/etc/apt/apt.conf.d/90host"
cp tests/packaging/debian_inside.sh "$root/"

# The upgrade starts from a package that has the same files and a lower version.
cp build/package/raftly_*.deb "$root/new.deb"
dpkg-deb --raw-extract "$root/new.deb" "$root/old"
sed -i '/^Version:/s/$/~old/' "$root/old/DEBIAN/control"
dpkg-deb -Zgzip --build "$root/old" "$root/old.deb" >/dev/null

container() { systemd-nspawn --quiet --register=no --keep-unit --console=pipe --directory="$root" "$@" </dev/null; }
container /debian_inside.sh install_package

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
status=0
container --private-network --boot -- systemd.wants=test.service >/dev/null || status=$?
cat "$root/test.log"
((status == 0)) && grep -qx 'The package works.' "$root/test.log"
