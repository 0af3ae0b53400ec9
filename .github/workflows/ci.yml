# Tests each pull request, and each push to main. A tag such as v0.1.0 must pass all steps of `make release-check`, and
# then gets a release with the Debian packages and the tarballs for x86-64 and arm64, the site, and their checksums. The
# workflow needs no secrets.
name: CI

on:
  # Other branches are tested through their pull requests. Otherwise each of their commits would run twice.
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
  # A run by hand tries all checks of a release, and publishes nothing.
  workflow_dispatch:

# A new commit in a pull request cancels the run of the previous one.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.steps }}
    strategy:
      fail-fast: false
      matrix:
        steps: >-
          ${{ fromJSON((startsWith(github.ref, 'refs/tags/v') || github.event_name == 'workflow_dispatch')
          && '["ci", "engine", "lint", "version files debian upgrade openapi", "asan", "tsan", "mutants sim exhaustive hostile", "conformance", "fuzz soak",
          "libraries", "arm64", "containers", "portable", "debian13", "newest macos"]'
          || github.event_name == 'pull_request' && '["ci", "engine", "asan"]'
          || '["ci", "engine"]') }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The tests create namespaces, start systemd in a container, and run Podman. With cgroup v2, Podman cannot
      # enable controllers in the root of a private cgroup namespace, because the job's processes are there.
      options: --privileged --init --cgroupns=host
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the rolling upgrade builds the last release
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/compiler-cache
        with:
          name: ${{ matrix.steps }}
      - if: contains(matrix.steps, 'newest')
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - if: contains(matrix.steps, 'libraries')
        uses: actions/setup-go@v7
        with:
          go-version-file: examples/adapters/go/go.mod
          cache: false
      - run: make release-check STEPS='${{ matrix.steps }}'
      - if: contains(matrix.steps, 'files')
        uses: actions/upload-artifact@v7
        with:
          name: release-x86-64
          path: build/package
          if-no-files-found: error

  packages-arm64:
    if: startsWith(github.ref, 'refs/tags/v') || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04-arm
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Build the Debian package and the tarball, and test them on Debian 12 and 13
        run: make release-check STEPS=debian
      - run: sha256sum raftly* >SHA256SUMS
        working-directory: build/package
      - uses: actions/upload-artifact@v7
        with:
          name: release-arm64
          path: build/package
          if-no-files-found: error

  ubuntu:
    name: ubuntu (${{ matrix.processor }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - { processor: x86-64, runner: ubuntu-24.04 }
          - { processor: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/compiler-cache
        with:
          name: ubuntu
      - run: make test

  # Tries the targets that a learner uses, with the bash 3.2 of macOS. They install their formulae themselves. The runner
  # has no Docker.
  macos:
    runs-on: macos-latest
    timeout-minutes: 90
    defaults:
      run:
        shell: /bin/bash -e {0}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/compiler-cache
        with:
          name: macos
      - run: make scenario NAME=split-brain-2011
      - run: make sim SEEDS=1-20
      - run: make bench ThreeNodePropose REPETITIONS=1
      - name: make lab
        run: |
          set -m # gives make and its children a process group of their own
          make lab &
          until curl --silent --fail --output /dev/null http://localhost:8000/; do kill -0 $! && sleep 1 || exit 1; done
          kill -- -$!
      - name: make cluster
        run: |
          set -m
          make cluster >cluster.log 2>&1 &
          trap 'cat cluster.log' EXIT
          until grep -q 'The cluster is ready' cluster.log; do kill -0 $! && sleep 1 || exit 1; done
          curl --silent --show-error --fail -X PUT localhost:8001/keys/hello -d '{"value":"world"}'
          curl --silent --show-error --fail localhost:8003/keys/hello | grep world
          kill -- -$!
          until grep -q 'The cluster has stopped' cluster.log; do sleep 1; done
      - run: make build
      - run: make test
      - run: make install PREFIX="$RUNNER_TEMP/raftly"

  publish:
    if: startsWith(github.ref, 'refs/tags/v') && github.event_name == 'push'
    needs: [check, packages-arm64]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          path: build/package
      - run: packaging/publish.sh "$GITHUB_REF_NAME" build/package/release-{x86-64,arm64}
        env:
          GH_TOKEN: ${{ github.token }}

  pages:
    needs: publish
    uses: ./.github/workflows/pages.yml
    permissions:
      contents: write
      pages: write
      id-token: write
