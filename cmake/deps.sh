#!/bin/bash
# Installs the Debian 12 packages for the given groups of targets: deps.sh GROUP...
#
# Uses apt only if a package is missing. Without root permissions and sudo, it prints the command to run and fails.
# On other distributions, the script installs nothing: it names missing tools, and CMake names missing libraries.
set -euo pipefail

packages=() tools=()
for group in "$@"; do
  case $group in
    build)
      tools+=(g++ cmake ninja pkg-config)
      packages+=(g++ cmake ninja-build pkg-config zlib1g-dev libisal-dev libmimalloc-dev libabsl-dev libgrpc++-dev
                 protobuf-compiler protobuf-compiler-grpc libprotobuf-dev nlohmann-json3-dev libcpp-httplib-dev
                 prometheus-cpp-dev curl openssl) ;;
    test)
      tools+=(curl openssl pgrep python3)
      packages+=(libgtest-dev libgmock-dev libbenchmark-dev libyaml-cpp-dev procps python3) ;;
    package) tools+=(dpkg-shlibdeps file) packages+=(dpkg-dev file) ;;
    debian) tools+=(debootstrap systemd-nspawn) packages+=(debootstrap systemd-container) ;;
    ci) tools+=(git make zsh) packages+=(git make zsh) ;;
    web)
      tools+=(node npm) packages+=(ca-certificates)
      # Install Node, Chromium and nginx only if they are missing. Debian's packages may conflict with other installations.
      command -v node >/dev/null && command -v npm >/dev/null || packages+=(nodejs npm)
      command -v chromium chromium-browser google-chrome >/dev/null || packages+=(chromium)
      command -v nginx /usr/sbin/nginx >/dev/null || packages+=(nginx)
      ;;
    firefox) command -v firefox-esr firefox >/dev/null || packages+=(firefox-esr) ;;
    engine)
      tools+=(cmake ninja clang++-19 wasm-ld-19 zopfli apt-get dpkg-source)
      packages+=(cmake ninja-build clang-19 lld-19 wasi-libc libc++-19-dev-wasm32 libc++abi-19-dev-wasm32
                 libclang-rt-19-dev-wasm32 nlohmann-json3-dev zopfli dpkg-dev debian-archive-keyring) ;;
    python) tools+=(python3) packages+=(ca-certificates python3 python3-venv) ;;
    format) tools+=(clang-format-14) packages+=(clang-format-14) ;;
    fuzz) tools+=(clang++-14) packages+=(clang-14 libclang-rt-14-dev) ;;
    tla) tools+=(java mvn python3) packages+=(ca-certificates openjdk-17-jre-headless maven python3) ;;
    lint) tools+=(clang++-14 clang-tidy-14 clang-format-14) packages+=(clang-14 clang-tidy-14 clang-format-14) ;;
    *) echo "deps.sh: unknown group '$group'" >&2; exit 1 ;;
  esac
done

missing=()
if ! grep -qsx VERSION_CODENAME=bookworm "${OS_RELEASE:-/etc/os-release}"; then
  for tool in "${tools[@]}"; do command -v "$tool" >/dev/null || missing+=("$tool"); done
  ((${#missing[@]})) || exit 0
  {
    echo "These programs are missing: ${missing[*]}"
    echo 'Raftly installs packages only on Debian 12. Please install what your'
    echo 'distribution offers for these Debian packages, and try again:'
    echo "${packages[*]}" | fold -s -w 76 | sed 's/^/  /'
  } >&2
  exit 1
fi

for package in "${packages[@]}"; do
  status=$(dpkg-query -W -f='${Status}' "$package" 2>/dev/null || true)
  [[ $status == 'install ok installed' ]] || missing+=("$package")
done
((${#missing[@]})) || exit 0

as_root=()
if ((EUID != 0)); then
  # Use sudo only if it needs no password or can ask for one on a terminal. Otherwise it would hang.
  if command -v sudo >/dev/null && { sudo -n true 2>/dev/null || [[ -t 0 ]]; }; then
    as_root=(sudo)
  else
    echo "These Debian packages are missing. Please run, as root:" >&2
    echo "  apt-get update && apt-get install -y --no-install-recommends ${missing[*]}" >&2
    exit 1
  fi
fi

echo "Installing: ${missing[*]}"
log=$(mktemp)
trap 'rm -f "$log"' EXIT
run() {
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive "$@" >"$log" 2>&1 || { cat "$log" >&2; exit 1; }
}
run apt-get -q update
run apt-get -q install -y --no-install-recommends "${missing[@]}"
