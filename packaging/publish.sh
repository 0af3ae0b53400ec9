#!/bin/bash
# Attaches the files in a directory to the GitHub release of a tag: publish.sh TAG DIRECTORY
#
# If the release does not exist, the script creates it, with the tag's entry in the changelog as its description.
set -euo pipefail
tag=$1 directory=$2 changelog=$(dirname "$0")/../CHANGELOG.md

(cd "$directory" && sha256sum --check SHA256SUMS)
if ! gh release view "$tag" >/dev/null 2>&1; then
  awk -v heading="## [${tag#v}]" '/^## / { inside = index($0, heading) == 1; next } inside' "$changelog" |
    gh release create "$tag" --verify-tag --title "Raftly ${tag#v}" --notes-file -
fi
gh release upload "$tag" --clobber "$directory"/*
