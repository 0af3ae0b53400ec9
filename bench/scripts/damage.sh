#!/bin/bash
# Runs three servers under writes, and keeps damaging node3. Each round stops or kills it, and then flips a bit in one
# of its files, shortens the file, or makes a sector of it unreadable. The node must come back without help and with the
# right data. Usage: damage.sh [MINUTES=10]
#
# Variables: SOAK_SEED SOAK_PORT SOAK_BIN=build/release/bin
# shellcheck disable=SC2317  # ShellCheck does not see that await calls the functions
set -euo pipefail
cd "$(dirname "$0")/../.."

minutes=${1:-10} bin=$(realpath "${SOAK_BIN:-build/release/bin}") base=${SOAK_PORT:-23700}
[[ $minutes =~ ^[0-9]+(\.[0-9]+)?$ ]] || { echo "MINUTES: expected a number, not \"$minutes\"" >&2; exit 2; }
RANDOM=${SOAK_SEED:-$RANDOM}
seconds=$(awk "BEGIN { printf \"%d\", $minutes * 60 }")
home=$(mktemp -d -p "$PWD" raftly-soak-XXXXXX)
. bench/scripts/three_nodes.sh
flags=(-snapshot-log-mib 1 -keep-log-mib 1 -log-cache-mib 1 -reserve-mib 1 -election-timeout 500 -heartbeat 100)
# After a failure, keep logs and data.
trap 'status=$?; stop_all; if [[ $status == 0 ]]; then rm -rf "$home"; else echo "logs and data are in $home" >&2; fi' EXIT

has_ended() { ! kill -0 "${pids[3]}" 2>/dev/null; }
all_vote() { [[ $("$bin/raftly-client" "$(url 1)" member list 2>/dev/null | grep -c ' voter .* replicate ') == 3 ]]; }
put() { curl -sf -m 5 -o /dev/null -X PUT "$(url 1)/keys/$1" -d '{"value":"kept"}'; }
# The keys round-1, round-2 and so on are written only once, so later writes cannot hide their loss.
has_all_rounds() {
  [[ $(curl -s -m 30 "$(url 3)/keys/round-[1-$round]?consistency=stale" | grep -o '"value":"kept"' | wc -l) == "$round" ]]
}

# Damages a random file of node3, and starts the node.
damage_and_start() {
  local files file size offset byte
  mapfile -t files < <(find "$home/node3" -type f -size +0 ! -name '*.damaged' | sort)
  file=${files[RANDOM % ${#files[@]}]}
  # Choose the offset to damage, ignoring the preallocated zeros after the data. Prefer the beginning and the end of the
  # data, which are the hardest parts to repair.
  size=$(python3 -c 'import sys; print(len(sys.stdin.buffer.read().rstrip(b"\0")) or 1)' <"$file")
  local offsets=($((RANDOM % 200 % size)) $(((RANDOM << 15 | RANDOM) % size)) $((size - 1 - RANDOM % 2000 % size)))
  offset=${offsets[RANDOM % 3]}
  local kinds=(flipped shortened unreadable)
  local kind=${kinds[RANDOM % 3]}
  echo "round $round: after SIG$signal, ${file##*/} is $kind at offset $offset of $size"
  case $kind in
    flipped)
      byte=$(($(od -An -tu1 -j "$offset" -N 1 "$file") ^ 1 << RANDOM % 8))
      printf '%b' "\\x$(printf %02x "$byte")" | dd of="$file" bs=1 seek="$offset" conv=notrunc status=none
      start 3
      ;;
    shortened)
      truncate -s "$offset" "$file"
      start 3
      ;;
    unreadable)
      # The simulated bad sector is tied to the file's inode number. Keep the file open as descriptor 9, so that no new
      # file can reuse that number if the server deletes this one.
      # shellcheck disable=SC2094  # nothing here writes to the file
      BAD_SECTOR="$(stat -c %i "$file") $offset" LD_PRELOAD=$bin/libbad_sector.so start 3 9<"$file"
      ;;
  esac
}

for node in 1 2 3; do start $node; done
await all_vote
"$bin/raftly-soak" --endpoints "$(endpoints)" --duration "$seconds" --connections 4 --keys 1000 --value-bytes 2000 \
  >"$home/soak.log" 2>&1 &
pids[writer]=$!
signals=(TERM KILL)
for ((round = 1, end = SECONDS + seconds; SECONDS < end; ++round)); do
  await put "round-$round"
  signal=${signals[RANDOM % 2]}
  kill "-$signal" "${pids[3]}"
  await has_ended
  # Make sure that node1 and node2 both have all committed entries, by committing a write while node3 is down. Otherwise
  # a committed entry could be lost: the next step damages node3's files, and after SIGKILL node3 may not notice that
  # its newest entries are gone.
  await put barrier
  damage_and_start
  await ready 3
  await all_vote
  await has_all_rounds
done
status=0
wait "${pids[writer]}" || status=$?
unset 'pids[writer]'
cat "$home/soak.log"
exit $status
