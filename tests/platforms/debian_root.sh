#!/bin/bash
# Creates a minimal Debian from the mirror that this machine's apt uses: debian_root.sh SUITE FOLDER PACKAGE,...
set -euo pipefail
suite=$1 root=$2 packages=$3

"$(dirname "$0")/../../tools/deps.sh" debian
apt-get -qq update
# shellcheck disable=SC2016  # apt expands $(REPO_URI)
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
echo "Creating a minimal Debian ($suite) from ${mirror:?apt knows no mirror of Debian}"
mkdir -p "$root"
debootstrap --variant=minbase --include="$packages" "$suite" "$root" "$mirror" >"$root.log" 2>&1 ||
  { tail "$root.log" >&2; exit 1; }
cp /etc/hosts "$root/etc/hosts"
# The new system reaches the mirror with this machine's settings for apt, such as a proxy.
apt-config dump Acquire >"$root/etc/apt/apt.conf.d/90host"
