#!/bin/bash
# Attaches the files in some directories to the GitHub release of a tag: publish.sh TAG DIRECTORY...
#
# Each directory contains the files for one processor, and their checksums. The release gets one list of all checksums.
# If the release does not exist, the script creates it, with the tag's entry in the changelog as its description.
set -euo pipefail
tag=$1 changelog=$(dirname "$0")/../CHANGELOG.md
shift

files=$(mktemp -d)
trap 'rm -r "$files"' EXIT
for directory in "$@"; do
  cp "$directory"/raftly* "$files/"
  cat "$directory/SHA256SUMS" >>"$files/SHA256SUMS"
done
(cd "$files" && sha256sum --check SHA256SUMS)

if gh release view "$tag" >/dev/null 2>&1; then
  gh release upload "$tag" --clobber "$files"/*
else
  # An immutable release accepts no files once it is published, so it must be created with them.
  awk -v heading="## [${tag#v}]" '/^## / { inside = index($0, heading) == 1; next } inside' "$changelog" |
    gh release create "$tag" --verify-tag --title "Raftly ${tag#v}" --notes-file - "$files"/*
fi
