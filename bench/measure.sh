#!/bin/bash
# Builds the programs that a measurement needs, and runs it: measure.sh PART [ARGUMENT...]
#
# Each part is a script in bench/scripts, whose first lines describe it. JOBS limits the parallel jobs of the build.
set -euo pipefail
cd "$(dirname "$0")/.."

usage() {
  cat <<'END'
Usage: bench/measure.sh PART [ARGUMENT...]

  load [JSON_FILE]          throughput and latency, beside etcd if installed
  etcd [OPTION...]          the comparison of the README; builds etcd with Go
  library [IN_FLIGHT...]    CPU time per command of the library, in 3 processes
  failover [TIMES]          time from kill -9 of the leader to the next write
  rolling [ROUNDS]          longest wait of a client in a rolling restart
  keys [COUNT...]           memory, restart and snapshots, by number of keys
  expiry [KEYS]             how late locks expire among many overdue keys
  sqlite [MIB]              disk, restart and memory with a large database
  slow-links [ROW...]       replication over slow and long links
  soak [MINUTES]            kill nodes under writes, and look for lost writes
  damage [MINUTES]          damage a node's files, and check that it recovers

All parts need Linux.
bench/README.md has the defaults. `make bench` measures parts of the library.
END
}

case ${1:-} in
  load) script=load.sh programs=(raftly-load raftly-etcd-load) ;;
  etcd) script=etcd.py programs=(raftly-load raftly-etcd-load) ;;
  library) script=library.sh programs=(raftly-library-bench) ;;
  failover) script=failover.sh programs=() ;;
  rolling) script=rolling.sh programs=(raftly-load) ;;
  keys) script=keys.py programs=(raftly-load) ;;
  expiry) script=expiry.py programs=(raftly-client) ;;
  sqlite) script=sqlite.py programs=(sql-node) ;;
  slow-links) script=slow_links.py programs=(raftly-load raftly-link) ;;
  soak) script=soak.sh programs=(raftly-soak) ;;
  damage) script=damage.sh programs=(raftly-client raftly-soak bad_sector) ;;
  '' | -h | --help) usage; exit ;;
  *) echo "There is no part \"$1\"." >&2; usage >&2; exit 2 ;;
esac

if [[ $1 == etcd ]] && ! command -v go >/dev/null; then
  echo 'This part builds etcd, which needs Go 1.24 or later (https://go.dev/dl).' >&2
  exit 1
fi
tools/build.sh release "${JOBS:-$(nproc)}" raftly-server "${programs[@]}"
exec "bench/scripts/$script" "${@:2}"
