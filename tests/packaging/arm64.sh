#!/bin/bash
# Cross-compiles the server and the simulator for arm64, and compares them with those for x86-64 under qemu-user.
#
# Usage: arm64.sh JOBS [CMAKE OPTION...]
#
# Needs Debian on x86-64. The libraries for arm64 are unpacked in build/arm64-root, and not installed on this machine.
set -euo pipefail
cd "$(dirname "$0")/../.."

jobs=$1 root=$PWD/build/arm64-root
shift
libraries=(zlib1g-dev libmimalloc-dev libabsl-dev libgrpc++-dev libprotobuf-dev libssl-dev
           libasio-dev nlohmann-json3-dev libcpp-httplib-dev prometheus-cpp-dev libstdc++6)

# Runs a command, and shows its output only if it fails.
quietly() { "$@" >build/arm64.log 2>&1 || { cat build/arm64.log >&2; return 1; }; }

# Downloads the libraries and their dependencies from this machine's mirrors. apt works with package lists of its own.
unpack_libraries() {
  local new=$root.new options package link
  echo 'Downloading the libraries for arm64'
  rm -rf "$new"
  mkdir -p "$new"/apt/{lists,archives}/partial
  options=(-o APT::Architecture=arm64 -o APT::Architectures=arm64 -o APT::Sandbox::User="$(id -un)"
           -o Dir::State="$new/apt" -o Dir::State::status=/dev/null -o Dir::Cache="$new/apt" -o Debug::NoLocking=true)
  # Ignore the machine's hooks, which maintain its own package lists and cache.
  printf '#clear %s;\n' APT::Update::Post-Invoke APT::Update::Post-Invoke-Success >"$new/apt/apt.conf"
  options+=(--config-file "$new/apt/apt.conf")
  quietly apt-get "${options[@]}" update
  quietly apt-get "${options[@]}" install --yes --download-only --no-install-recommends "${libraries[@]}"
  mkdir -p "$new"/usr/{bin,lib}
  ln -s usr/lib "$new/lib"
  for package in "$new"/apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink --directory "$new"
  done
  rm -r "$new/apt"
  # An absolute link would lead out of the directory, to the files of this machine.
  find "$new/usr/lib" -type l -lname '/*' | while read -r link; do
    ln --symbolic --force --no-dereference --relative "$new$(readlink "$link")" "$link"
  done
  # gRPC's CMake package looks for the code generators next to the libraries, but they must run on this machine.
  ln --symbolic --force /usr/bin/protoc /usr/bin/grpc_*_plugin "$new/usr/bin/"
  mv "$new" "$root"
}

# Writes a script for each program that runs it under qemu-user.
write_launchers() {
  local program
  for program in raftly-server raftly-sim; do
    printf '#!/bin/bash\nexec qemu-aarch64 -L %q %q "$@"\n' "$root" "$PWD/build/arm64/bin/$program" \
      >"build/arm64/$program"
    chmod +x "build/arm64/$program"
  done
}

# traces SIMULATOR prints the traces of three seeds, and the hashes of twenty, without the line that reports the speed.
traces() {
  local simulate=("$1" --threads 1 --verify-every 0)
  { "${simulate[@]}" --seeds 1-3 --trace && "${simulate[@]}" --seeds 1-20 --hashes; } |
    grep -v 'simulated seconds per second'
}

tools/deps.sh arm64
tools/build.sh release "$jobs" raftly-server raftly-client raftly-sim
[[ -d $root ]] || unpack_libraries

echo 'Building for arm64'
quietly cmake --preset release -B build/arm64 --toolchain "$PWD/tests/packaging/arm64.cmake" \
  -DCMAKE_CXX_COMPILER=aarch64-linux-gnu-g++ "$@"
cmake --build build/arm64 --parallel "$(tools/compilers.sh "$jobs")" --target raftly-server raftly-sim
write_launchers

traces bin/raftly-sim >build/arm64/x86-64.trace
traces build/arm64/raftly-sim >build/arm64/arm64.trace
diff build/arm64/{x86-64,arm64}.trace | sed -n 1,20p
echo "ok: both processors print the same $(wc -l <build/arm64/arm64.trace) lines of traces and hashes"

# The rolling upgrade moves one node after another to the other processor, and back. In each mixed cluster, every node
# leads once, and every node serves a write and a read. Data directories and snapshots also cross between processors.
echo 'In the following test, the old version is the server for arm64, and the new version is that for x86-64.'
tests/python.sh tests/compatibility/rolling_upgrade.py build/arm64/raftly-server
