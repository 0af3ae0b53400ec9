#!/bin/bash
# Installs the packages for the given groups of targets: deps.sh [--print] GROUP...
#
#   build    the lab, the simulator and the scenarios
#   server   also the server and its client
#   test     what the tests and the benchmarks need in addition
#
# With apt or Homebrew, the script installs what is missing. With pacman, and in the conda environment of
# environment.yml, it installs nothing: it says what to do if a program is missing. --print only prints the command.
# On other systems, such as Fedora, there is no command: --print fails, and the script recommends conda.
# The other groups are for developers, and name the packages of Debian 12.
#
# `deps.sh --without-root` prints how to build without the system's packages.
set -eo pipefail

without_root() {
  [[ $OSTYPE != linux* ]] || echo '
conda can provide the compiler and all libraries, and needs no root. Get it from
https://conda-forge.org/download/, run these commands, and try again:

  conda env create -f environment.yml
  conda activate raftly
'
}
fail() { { printf '%s\n' "$@"; without_root; } >&2; exit 1; }

print=
case $1 in
  --print) print=yes; shift ;;
  --without-root) without_root; exit ;;
esac
manager=
for manager in apt-get pacman brew ''; do ! command -v "$manager" >/dev/null || break; done
# The compiler of a conda environment does not use the system's libraries.
[[ -z $CONDA_PREFIX || ! -x $CONDA_PREFIX/bin/g++ ]] || manager=conda

packages=() tools=() formulae=() remark=
# need DEBIAN ARCH HOMEBREW adds the packages that provide one thing. "-" means that none is needed.
# shellcheck disable=SC2206  # an argument may name several packages
need() {
  [[ $3 == - ]] || formulae+=($3)
  [[ $manager != pacman ]] || shift
  [[ $1 == - ]] || packages+=($1)
}

[[ " $* " != *' server '* || " $* " == *' build '* ]] || set -- build "$@"
for group in "$@"; do
  case $group in
    build)
      tools+=(g++ cmake ninja pkg-config gzip)
      need g++ gcc -
      need cmake cmake cmake
      need ninja-build ninja ninja
      need pkg-config pkgconf pkgconf
      need gzip gzip -
      need zlib1g-dev zlib -
      need libssl-dev openssl openssl
      need libabsl-dev abseil-cpp abseil
      need nlohmann-json3-dev nlohmann-json nlohmann-json
      need libasio-dev asio asio
      ;;
    server)
      tools+=(protoc curl openssl)
      need 'libgrpc++-dev protobuf-compiler-grpc' grpc grpc
      need 'libprotobuf-dev protobuf-compiler' protobuf protobuf
      need libcpp-httplib-dev cpp-httplib cpp-httplib
      need libmimalloc-dev mimalloc -
      need prometheus-cpp-dev - prometheus-cpp
      [[ $manager != pacman ]] || remark='  # and prometheus-cpp, from the AUR'
      need curl curl -
      need openssl - -
      ;;
    test)
      tools+=(pgrep python3)
      need 'libgtest-dev libgmock-dev' gtest googletest
      need libbenchmark-dev benchmark google-benchmark
      need libyaml-cpp-dev yaml-cpp yaml-cpp
      need libsqlite3-dev sqlite -
      need procps procps-ng -
      need iproute2 iproute2 -
      need python3 python -
      ;;
    package) tools+=(dpkg-shlibdeps file) packages+=(dpkg-dev file) ;;
    debian) tools+=(debootstrap systemd-nspawn) packages+=(debootstrap systemd-container) ;;
    containers)
      tools+=(podman debootstrap ip curl python3)
      packages+=(podman runc netavark aardvark-dns iptables iproute2 debootstrap ca-certificates curl python3)
      docker compose version &>/dev/null || command -v docker-compose >/dev/null || packages+=(docker-compose)
      ;;
    arm64) tools+=(aarch64-linux-gnu-g++ qemu-aarch64) packages+=(g++-aarch64-linux-gnu qemu-user python3) ;;
    ci) tools+=(git make zsh) packages+=(git make zsh) ;;
    web | node)
      tools+=(node npm) packages+=(ca-certificates)
      # Install Node, Chromium and nginx only if they are missing. Debian's packages may conflict with other installations.
      command -v node >/dev/null && command -v npm >/dev/null || packages+=(nodejs npm)
      [[ $group == web ]] || continue
      command -v chromium chromium-browser google-chrome >/dev/null || packages+=(chromium)
      command -v nginx /usr/sbin/nginx >/dev/null || packages+=(nginx)
      ;;
    pictures) packages+=(fonts-inter fonts-jetbrains-mono imagemagick xterm xvfb xauth) ;;
    firefox) command -v firefox-esr firefox >/dev/null || packages+=(firefox-esr) ;;
    engine)
      tools+=(cmake ninja clang++-19 wasm-ld-19 zopfli apt-get dpkg-source)
      packages+=(cmake ninja-build clang-19 lld-19 wasi-libc libc++-19-dev-wasm32 libc++abi-19-dev-wasm32
                 libclang-rt-19-dev-wasm32 nlohmann-json3-dev zopfli dpkg-dev debian-archive-keyring) ;;
    python) tools+=(python3) packages+=(ca-certificates python3 python3-venv) ;;
    go) tools+=(go) packages+=(ca-certificates); command -v go >/dev/null || packages+=(golang-go) ;;
    format) tools+=(clang-format-14) packages+=(clang-format-14) ;;
    fuzz) tools+=(clang++-14) packages+=(clang-14 libclang-rt-14-dev) ;;
    tla) tools+=(java mvn python3) packages+=(ca-certificates openjdk-17-jre-headless maven python3) ;;
    lint)
      tools+=(clang++-14 clang-tidy-14 clang-format-14 shellcheck)
      packages+=(clang-14 clang-tidy-14 clang-format-14 shellcheck)
      ;;
    *) echo "deps.sh: unknown group '$group'" >&2; exit 1 ;;
  esac
done

sudo=
((EUID == 0)) || sudo='sudo '
case $manager in
  apt-get) install="${sudo}apt-get update && ${sudo}apt-get install -y --no-remove --no-install-recommends" ;;
  pacman) install="${sudo}pacman -S --needed" ;;
  brew) install='brew install' packages=("${formulae[@]}") ;;
  conda) install='conda env update -f environment.yml' packages=() ;;
  *) install= ;;
esac
if [[ -z $manager && $OSTYPE == darwin* ]]; then
  install='brew install' packages=("${formulae[@]}") remark='  # needs Homebrew: https://brew.sh'
fi
if [[ -n $print ]]; then
  [[ -n $install ]] || exit 1
  echo "$install ${packages[*]}$remark"
  exit
fi

missing=()
announce() { echo "Installing: ${missing[*]}" | fold -s -w 80; }

if [[ $manager == brew ]]; then
  prefix=$(brew --prefix)
  for package in "${packages[@]}"; do [[ -d $prefix/opt/$package ]] || missing+=("$package"); done
  ((${#missing[@]} == 0)) || { announce; brew install "${missing[@]}"; }
  missing=()
fi

if [[ $manager != apt-get ]]; then
  for tool in "${tools[@]}"; do command -v "$tool" >/dev/null || missing+=("$tool"); done
  ((${#missing[@]})) || exit 0
  echo "These programs are missing: ${missing[*]}" >&2
  [[ -n $install && $manager != brew && $manager != conda ]] || fail 'Please install them, and try again.'
  fail 'Please run this command, and try again:' '' "  $install ${packages[*]}$remark"
fi

# A package may have been renamed, in which case its successor provides the old name.
installed=" $(dpkg-query -W -f='${db:Status-Abbrev} ${Package} ${Provides} \n' | grep '^.i ' | tr ',\n' '  ') "
for package in "${packages[@]}"; do [[ $installed == *" $package "* ]] || missing+=("$package"); done
((${#missing[@]})) || exit 0

as_root=()
if ((EUID != 0)); then
  # Use sudo only if it needs no password or can ask for one on a terminal. Otherwise it would hang.
  if command -v sudo >/dev/null && { sudo -n true 2>/dev/null || [[ -t 0 ]]; }; then
    as_root=(sudo)
  else
    fail 'Packages are missing. If you have root permissions, run this command:' '' "  $install ${missing[*]}"
  fi
fi

announce
# Runs apt-get, and tries again while another program holds one of apt's locks. apt's own option DPkg::Lock::Timeout
# covers neither the package lists nor the downloads.
apt_get() {
  local quiet=-q errors status
  while true; do
    status=0
    { errors=$("${as_root[@]}" env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get $quiet "$@" 2>&1 >&3); } 3>&1 || status=$?
    [[ $errors == *'E: Could not get lock'* ]] || break
    [[ $quiet == -qq ]] || printf '%s\n' "Waiting for another program that uses apt, such as this machine's own updates." \
      'This can take several minutes.'
    quiet=-qq
    sleep 3
  done
  [[ -z $errors ]] || echo "$errors" >&2
  return $status
}
apt_get update || fail 'apt could not update its package lists, so nothing was installed.'
# This also waits for an upgrade in progress, whose half-installed packages would make the next check fail.
apt_get check || fail 'apt reports broken packages, so nothing was installed.'
if [[ " $* " == *' build '* ]] && ! apt-get satisfy --simulate 'cmake (>= 3.25)' 'g++ (>= 4:12)' >/dev/null; then
  fail 'apt cannot provide CMake 3.25 and g++ 12 or newer, so nothing was installed.'
fi
# With -y alone, apt would also agree to remove the packages that conflict with ours.
apt_get install -y --no-remove --no-install-recommends "${missing[@]}" || fail 'apt could not install the packages.'
