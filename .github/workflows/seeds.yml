# Runs 10,000 new seeds of the simulator every week. It blocks nothing: a failure only tells the maintainers of a seed to
# look at. The log ends with the command that repeats it.
name: New seeds

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-latest
    container:
      image: debian:12
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/compiler-cache
        with:
          name: seeds
      # These numbers lie above those of the release check.
      - run: |
          first=$((2000000001 + GITHUB_RUN_NUMBER * 10000))
          make sim SEEDS="$first-$((first + 9999))"
