# Tests each push and pull request. A tag such as v0.1.0 must pass all steps of `make release-check`, and then gets a
# release with the Debian package, the tarball, the site and their checksums. The workflow needs no secrets.
name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.steps }}
    strategy:
      fail-fast: false
      matrix:
        steps: >-
          ${{ fromJSON(startsWith(github.ref, 'refs/tags/v')
          && '["ci", "lint", "version files debian upgrade openapi", "sanitizers", "mutants sim hostile", "conformance", "fuzz soak"]'
          || '["ci"]') }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The tests create namespaces, and start systemd in a container.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the rolling upgrade builds the last release
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release-check STEPS='${{ matrix.steps }}'
      - if: contains(matrix.steps, 'files')
        uses: actions/upload-artifact@v4
        with:
          name: release
          path: build/package
          if-no-files-found: error

  publish:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: check
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: build/package
      - run: packaging/publish.sh "$GITHUB_REF_NAME" build/package
        env:
          GH_TOKEN: ${{ github.token }}
