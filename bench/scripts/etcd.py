#!/usr/bin/env python3
"""Runs the same workloads against three nodes of Raftly and of etcd in turn, and prints the medians of some rounds.

Unless a row says otherwise, every link has TLS, 64 callers are spread over all nodes, values have 100 bytes, and
Raftly's writes have idempotency keys. Both systems use their default timers. The whole table takes about 15 minutes.
Needs Linux, Go, and a hard limit of 11,000 open files.
"""
import argparse
import contextlib
import json
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BIN, GO_BIN = ROOT / "build/release/bin", ROOT / "build/etcd"
FIRST_PORT = 23450
NODES = range(3)

# A section of the table: its title, its first column, and the field in that column, by which the systems are compared.
THROUGHPUT = ("As fast as possible", "per s", "per_second")
DELAY = ("From a write to its event", "p50 ms", "p50_ms")
CPU = ("CPU time of all nodes", "cores", "server_cores")
BEST_CASE = ("Best case: no TLS, no idempotency keys, all callers at the leader", "per s", "per_second")


def row(name, section=THROUGHPUT, **job):
    """bench/etcd/workloads/main.go describes the fields of a job."""
    return {"name": name, "section": section, "job": job}


LARGE = {"bytes": 100 << 10, "callers": 12, "keys": 100}
LONE_WRITER = {"op": "put", "callers": 1, "seconds": 1.5}
ONE_WATCH = {"op": "watch", "watchers": 1, "callers": 3, "warmup": 0.2}
MANY_WATCHES = {"op": "watch", "watchers": 100, "prefixes": 100, "callers": 24, "warmup": 1.5, "seconds": 4}

# Each list of rows gets a new cluster, so that large values and old watches do not burden other rows.
WITH_TLS = [
    [row("put", op="put"),
     row("put, no idempotency keys", op="put", noIdempotency=True),
     row("put, 1 caller at the leader", **LONE_WRITER, at="leader"),
     row("put, 1 caller at a follower", **LONE_WRITER, at="follower"),
     row("put, 1 caller, all nodes watched", **LONE_WRITER, at="leader", watchers=3)],
    [row("get", op="get"),
     row("list 1,000 keys", op="list", callers=6),
     row("compare-and-swap", op="swap"),
     row("list beside 64 writers", op="list", callers=3, writers=64)],
    [row("get 4 KiB JSON", op="get", bytes=4096, text="json", keys=100),
     row("get 100 KiB", **LARGE | {"keys": 20}, op="get"),
     row("get 100 KiB, one newline", **LARGE | {"keys": 20}, op="get", text="newline"),
     row("get 100 KiB JSON", **LARGE | {"keys": 20}, op="get", text="json"),
     row("get 100 KiB JSON, bare body", **LARGE | {"keys": 20}, op="get", text="json", bare=True)],
    [row("put 4 KiB", op="put", bytes=4096),
     row("put 4 KiB JSON", op="put", bytes=4096, text="json"),
     row("compare-and-swap 4 KiB JSON", op="swap", bytes=4096, text="json")],
    [row("put 100 KiB", **LARGE, op="put")],
    [row("put 100 KiB, one newline", **LARGE, op="put", text="newline")],
    [row("put 100 KiB JSON", **LARGE, op="put", text="json")],
    [row("put 100 KiB JSON, bare body", **LARGE, op="put", text="json", bare=True)],
    [row("put 100 KiB JSON, one \\u", **LARGE, op="put", text="escapes")],
    [row("idle", CPU, op="idle", callers=3, warmup=2),
     row("1 watch at the leader, 10/s", DELAY, **ONE_WATCH, at="leader", rate=10),
     row("1 watch at a follower, 10/s", DELAY, **ONE_WATCH, at="follower", rate=10),
     row("1 watch at a follower, 200/s", DELAY, **ONE_WATCH, at="follower", rate=200, seconds=1)],
    [row("1,500 keep-alives a second", CPU, op="keep-alive", keys=5000, rate=1500)],
    [row("1,000 watches of a key, 5/s", DELAY, op="watch", watchers=1000, callers=3, rate=5, seconds=3)],
]
WITHOUT_TLS = [
    [row("10,000 watches, 30/s, no TLS", DELAY, **MANY_WATCHES, rate=30)],
    [row("10,000 watches, 150/s, no TLS", DELAY, **MANY_WATCHES, rate=150)],
    [row("put, best case", BEST_CASE, op="put", callers=64),
     row("put, best case, 1 caller", BEST_CASE, op="put", callers=1),
     row("get, best case", BEST_CASE, op="get", callers=64),
     row("get, best case, 1 caller", BEST_CASE, op="get", callers=1)],
]


def address(node, for_peers=False):
    return f"127.0.0.1:{FIRST_PORT + node + (10 if for_peers else 0)}"


def all_addresses(for_peers, scheme=""):
    return ",".join(f"n{node}={scheme}{address(node, for_peers)}" for node in NODES)


def raftly_flags(node, tls):
    flags = ["-id", f"n{node}", "-data-dir", f"n{node}", "-chaos=false", "-grpc-addr", address(node, True),
             "-http-addr", address(node), "-peers", all_addresses(True), "-http-peers", all_addresses(False)]
    if tls:
        flags += ["-tls-ca", "ca.crt", "-tls-cert", f"n{node}.crt", "-tls-key", f"n{node}.key",
                  "-http-tls-cert", f"n{node}.crt", "-http-tls-key", f"n{node}.key"]
    return flags


def etcd_flags(node, tls):
    scheme = "https://" if tls else "http://"
    peer, client = scheme + address(node, True), scheme + address(node)
    flags = ["--name", f"n{node}", "--data-dir", f"n{node}", "--log-level", "error",
             "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
             "--listen-client-urls", client, "--advertise-client-urls", client,
             "--initial-cluster", all_addresses(True, scheme),
             # With a separate port for HTTP, etcd serves gRPC directly, and not through Go's slower HTTP/2 server.
             "--listen-client-http-urls", scheme + "127.0.0.1:0"]
    if tls:
        flags += ["--cert-file", f"n{node}.crt", "--key-file", f"n{node}.key", "--peer-cert-file", f"n{node}.crt",
                  "--peer-key-file", f"n{node}.key", "--peer-trusted-ca-file", "ca.crt", "--peer-client-cert-auth"]
    return flags


def make_certificates(folder):
    def create(name, *flags):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                        "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.crt", *flags],
                       cwd=folder, check=True, capture_output=True)

    create("ca")
    for node in NODES:
        create(f"n{node}", "-CA", "ca.crt", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE",
               "-addext", "extendedKeyUsage=serverAuth,clientAuth",
               "-addext", f"subjectAltName=URI:raftly:n{node},DNS:localhost,IP:127.0.0.1")


def listens(node):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", FIRST_PORT + node)) == 0


@contextlib.contextmanager
def cluster(program, is_etcd, tls):
    """Yields the fields of a job that describe the cluster. Its data is on the project's disk, as /tmp may be in memory."""
    if any(map(listens, NODES)):
        sys.exit(f"Another program uses the ports from {FIRST_PORT} on.")
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=GO_BIN)))
        log = stack.enter_context(open(folder / "log", "w"))
        make_certificates(folder)
        nodes = []
        for node in NODES:
            flags = etcd_flags(node, tls) if is_etcd else raftly_flags(node, tls)
            nodes.append(stack.enter_context(subprocess.Popen([program, *flags], cwd=folder, stdout=log, stderr=log)))
            stack.callback(nodes[-1].kill)
        while not all(map(listens, NODES)):
            if any(node.poll() is not None for node in nodes):
                sys.exit(f"{program} has stopped:\n{(folder / 'log').read_text()}")
            time.sleep(0.05)
        yield {"etcd": is_etcd, "nodes": [address(node) for node in NODES], "pids": [node.pid for node in nodes],
               "ca": str(folder / "ca.crt") if tls else ""}


def output_of(*command):
    result = subprocess.run(command, stdout=subprocess.PIPE, text=True, timeout=120)
    if result.returncode != 0:
        sys.exit(f"This command has failed: {' '.join(map(str, command))}")
    return json.loads(result.stdout)


def measure_best_case(job, nodes):
    """These rows use the clients in C++, which leave more of the shared processors to the servers."""
    output_of(GO_BIN / "workloads", json.dumps({"op": "idle", "seconds": 0.1} | nodes))  # waits for a leader
    report = output_of(BIN / ("raftly-etcd-load" if nodes["etcd"] else "raftly-load"), "--leader", "--json", "-",
                       "--endpoints", ",".join(nodes["nodes"]), "--connections", str(job["callers"]), "--duration", "2",
                       "--gets", "100" if job["op"] == "get" else "0", "--value-bytes", "100")
    return report[job["op"] + "s"] | {"faults": sum(report["refused"].values()) + report["broken"] + report["connects_failed"]}


def measure(rows, program, is_etcd, tls):
    with cluster(program, is_etcd, tls) as nodes:
        for one in rows:
            if one["section"] == BEST_CASE:
                yield one["name"], measure_best_case(one["job"], nodes)
            else:
                yield one["name"], output_of(GO_BIN / "workloads", json.dumps(one["job"] | nodes))


def readable(number):
    return f"{number:,.0f}" if number >= 20 else f"{number:.1f}" if number >= 2 else f"{number:.2f}"


def print_row(name, field, ours, theirs):
    ratios = [a[field] / b[field] if field == "per_second" else b[field] / a[field] for a, b in zip(ours, theirs)]
    medians = [readable(statistics.median(run[key] for run in side)) for key in (field, "p99_ms") for side in (ours, theirs)]
    print(f"{name:33}{medians[0]:>7}{medians[1]:>7}{medians[2]:>7}{medians[3]:>7}"
          f"{statistics.median(ratios):7.2f}  {min(ratios):.2f}-{max(ratios):.2f}")
    for system, side in (("Raftly", ours), ("etcd", theirs)):
        if faults := sum(run["faults"] for run in side):
            print(f"  {system}: {faults} failed requests, lost events or elections")


def print_table(rows, results):
    print("A ratio above 1 favours Raftly. The range is that of the rounds.")
    for section in (THROUGHPUT, DELAY, CPU, BEST_CASE):
        title, unit, field = section
        names = [one["name"] for one in rows if one["section"] == section]
        if names:
            print(f"\n{title}\n{'':33}{unit:>14}{'p99 ms':>14}\n{'':33}{' Raftly   etcd' * 2}  ratio  range")
        for name in names:
            print_row(name, field, results[name]["raftly"], results[name]["etcd"])


def parse_options():
    parser = argparse.ArgumentParser(prog="bench/measure.sh etcd", description=__doc__)
    parser.add_argument("--only", default="", metavar="REGEX", help="run only the rows whose names match")
    parser.add_argument("--rounds", type=int, default=3, choices=range(1, 100), metavar="N", help="default: 3")
    parser.add_argument("--json", type=argparse.FileType("w"), metavar="FILE", help="write the result of every round")
    parser.add_argument("--server", type=Path, default=BIN / "raftly-server", metavar="FILE", help="another build of Raftly")
    return parser.parse_args()


def main():
    options = parse_options()
    groups = [(chosen, tls) for tls, lists in ((True, WITH_TLS), (False, WITHOUT_TLS)) for rows in lists
              if (chosen := [one for one in rows if re.search(options.only, one["name"])])]
    if not groups:
        sys.exit(f"No row matches {options.only}.")
    print("Building etcd and the client.", file=sys.stderr)
    for name, folder in (("etcd", "server"), ("workloads", "workloads")):
        subprocess.run(["go", "build", "-C", ROOT / "bench/etcd" / folder, "-buildvcs=false", "-o", GO_BIN / name], check=True)
    systems = [("raftly", options.server.resolve()), ("etcd", GO_BIN / "etcd")]
    results = {}
    for number in range(1, options.rounds + 1):
        print(f"Round {number} of {options.rounds}.", file=sys.stderr)
        for rows, tls in groups:
            for system, program in systems:
                for name, result in measure(rows, program, system == "etcd", tls):
                    results.setdefault(name, {}).setdefault(system, []).append(result)
        systems.reverse()
    if options.json:
        json.dump(results, options.json, indent=1)
    print_table([one for rows, _ in groups for one in rows], results)


if __name__ == "__main__":
    main()
