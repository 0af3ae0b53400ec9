#!/bin/bash
# Adds a release's site to a folder that holds the sites of all releases: pages.sh SITE TAG FOLDER
#
# Each release keeps a path of its own, because a new version of Raftly can change what an experiment does. The front
# page of FOLDER forwards visitors to the newest release.
set -euo pipefail

if (($# != 3)) || [[ ! -f $1/index.html || ! $2 =~ ^v[0-9][0-9A-Za-z.-]*$ ]]; then
  echo 'usage: pages.sh SITE TAG FOLDER, for example: pages.sh build/site v0.1.0 pages' >&2
  exit 2
fi
site=$1 tag=$2 folder=$3

mkdir -p "$folder"
rm -rf "${folder:?}/$tag"
cp -r "$site" "$folder/$tag"
cd "$folder"

# The front page forwards to a pre-release such as v0.2.0-rc1 only if there is no final release yet.
tags=$(printf '%s\n' v[0-9]* | sort --version-sort)
newest=$({ grep -v -e - <<<"$tags" || echo "$tags"; } | tail -n 1)
cat >index.html <<HTML
<!doctype html>
<html lang="en">
<meta charset="utf-8" />
<title>Raftly lab</title>
$(grep -E '<meta (property="og:|name="(description|twitter:))' "$newest/index.html")
<script>location.replace("$newest/" + location.hash);</script>
<a href="$newest/">Open the lab of Raftly $newest</a>
</html>
HTML
