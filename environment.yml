# Everything that Raftly needs to build and test on Linux, without root and without the system's package manager:
#
#   conda env create -f environment.yml
#   conda activate raftly
#
# mamba and micromamba accept the same commands. See docs/operations/install.md#build-without-root.
name: raftly
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Build tools
  - gxx>=12
  - binutils
  - cmake>=3.25
  - make
  - ninja
  - pkg-config
  # Libraries
  - asio
  - benchmark
  - cpp-httplib
  - gmock
  - gtest
  - libabseil
  - libgrpc
  - libprotobuf
  - libsqlite
  - mimalloc
  - nlohmann_json
  - openssl
  - prometheus-cpp
  - yaml-cpp
  - zlib
  # Programs that scripts and tests call
  - curl
  - gawk
  - git
  - gzip
  - procps-ng
  - python>=3.11
