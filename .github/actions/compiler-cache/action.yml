name: Compiler cache
description: >-
  Installs ccache, which CMake uses if it exists, and keeps its files between runs of a job. Tags are built without it,
  so that the files of a release do not depend on earlier runs.

inputs:
  name:
    description: Tells the job from others that compile with other flags or on another system.
    required: true

runs:
  using: composite
  steps:
    - if: github.ref_type != 'tag'
      shell: bash
      run: |
        if [[ $RUNNER_OS == macOS ]]; then
          brew install ccache
        else
          sudo=$(command -v sudo || true)
          $sudo apt-get update
          $sudo apt-get install --yes --no-install-recommends ccache
        fi
        {
          echo "CCACHE_DIR=$HOME/.ccache"
          echo 'CCACHE_MAXSIZE=600M'
          echo 'CCACHE_COMPILERCHECK=content' # each run installs the compiler again
        } >>"$GITHUB_ENV"
    - if: github.ref_type != 'tag'
      uses: actions/cache@v5
      with:
        path: ~/.ccache
        key: ccache-${{ inputs.name }}-${{ runner.arch }}-${{ github.sha }}
        restore-keys: ccache-${{ inputs.name }}-${{ runner.arch }}-
