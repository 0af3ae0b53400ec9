#!/bin/bash
# Takes docs/terminals.png: the README's three commands, each in an xterm, after the leader was killed.
# `tools/web.sh screenshots` runs this script, with an X server and the fonts.
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD picture=${PICTURE:-$PWD/docs/terminals.png} folder=$(mktemp -d)
trap 'kill $(jobs -p) $(cat "$folder"/node?) 2>/dev/null || true; wait; rm -rf "$folder"' EXIT
cd "$folder"
ln -s "$root/bin" .

# shellcheck disable=SC2016  # the inner shell expands the variables
for i in 1 2 3; do
  read -ra command < <(grep -A 1 "^    bin/raftly-server -id node$i " "$root/README.md" | tr -d '\\\n'; echo)
  xterm -hold -geometry "80x14+0+$(((i - 1) * 600))" -fa 'JetBrains Mono' -fs 16 -b 16 -bw 0 -uc \
    -bg "${BACKGROUND:-#14171c}" -fg "${FOREGROUND:-#e6e9ee}" \
    -e bash -c '"$@" & echo $! >"$0"; wait $! 2>/dev/null; printf Killed' "node$i" "${command[@]}" &
done

leader() { "$root/bin/raftly-client" -deadline 30 :8001,:8002,:8003 status | sed -n 's/^leader_id: //p'; }
write() { "$root/bin/raftly-client" -deadline 30 :8001,:8002,:8003 put hello world >/dev/null; }
write
sleep 3
kill -KILL "$(<"$(leader)")"
write
sleep 0.5

import -window root screen.png
convert screen.png -crop x600 +repage -delete 3 -bordercolor black -border 1 -trim +repage \
  -background gray30 -splice 0x32 -fill white -font Inter-Regular -pointsize 20 -annotate +16+23 'node%[fx:t+1]' \
  -append +dither -colors 128 -strip "$picture"
