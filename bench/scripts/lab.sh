#!/bin/bash
# Measures the speed of the failure lab. Usage: SEEDS=40 lab.sh
#
# Prints the simulated seconds per CPU second, with and without tracing, and how long it takes to minimize a failing
# run. If Node and Chromium are installed, also measures the response time and the frame rate of the lab's web page.
set -euo pipefail
cd "$(dirname "$0")/../.."
seeds=${SEEDS:-40}
work=$(mktemp -d)
trap 'rm -rf "$work"; [[ -z ${server:-} ]] || kill "$server"' EXIT
TIMEFORMAT=%U

for ((seed = 1; seed <= seeds; ++seed)); do bin/raftly-sim --seed "$seed" --experiment >"$work/$seed.json"; done
run_all() {
  for ((seed = 1; seed <= seeds; ++seed)); do
    { bin/raftly-lab run "$work/$seed.json" || [[ $? == 1 ]]; } >"$work/$seed.trace"
  done
}
processor=$({ time run_all; } 2>&1)
# Add up the simulated time of all runs. The duration of a run is the timestamp of the last event in its trace.
traced=$(for ((seed = 1; seed <= seeds; ++seed)); do grep '^{"t":' "$work/$seed.trace" | tail -n 1; done |
  sed 's/{"t":\([0-9.]*\).*/\1/' |
  awk -v processor="$processor" '{ ms += $1 } END { printf "%.0f", ms / 1000 / processor }')
plain=$(bin/raftly-sim --seeds "1-$seeds" --threads 1 --verify-every 0 | sed -n 's/.*: \([0-9]*\) simulated.*/\1/p')
echo "tracing on: $traced simulated seconds per second of one core; off: $plain; ratio $(awk "BEGIN { printf \"%.2f\", $traced / $plain }")"

# Switch off one safety rule at a time, find the first seed that then fails, and time how long shrinking its run takes.
TIMEFORMAT=%R
for protection in vote_persistence match_proposal_term log_matching; do
  for ((seed = 1; seed <= 60; ++seed)); do
    bin/raftly-sim --seed "$seed" --verify-every 0 --without "$protection" >/dev/null || break
  done
  bin/raftly-sim --seed "$seed" --without "$protection" --experiment >"$work/failing.json"
  seconds=$({ time bin/raftly-lab shrink "$work/failing.json" >/dev/null 2>"$work/left" || true; } 2>&1)
  echo "shrink of seed $seed without $protection: $seconds s"
done

chromium=${RAFTLY_CHROMIUM:-$(command -v chromium || command -v chromium-browser || command -v google-chrome || true)}
if [[ -z $chromium ]] || ! command -v node >/dev/null || [[ ! -d web/node_modules ]]; then
  echo 'page speed not measured: Node, web/node_modules (run make web) and Chromium are required'
  exit 0
fi
port=${PORT:-8018}
bin/raftly-lab serve "localhost:$port" >"$work/serve.log" &
server=$!
until grep -q 'lab is at' "$work/serve.log"; do kill -0 "$server" && sleep 0.05; done
(cd web && RAFTLY_CHROMIUM=$chromium node scripts/lab-frames.mjs "http://localhost:$port")
