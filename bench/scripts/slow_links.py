#!/usr/bin/env python3
"""Measures replication between three servers over links with limited bandwidth and long round trips.

Everything runs on 127.0.0.1, and raftly-link imitates the links. Exits with status 1 if a requirement is missed.
"""
import argparse
import contextlib
import json
import math
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

TOOLS = Path(__file__).resolve().parents[2] / "build/release/bin"
HOST = "127.0.0.1"
MIB = 2**20
LONG_TIMEOUTS = ["-election-timeout", 1000, "-heartbeat", 100]
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Failure(Exception):
    """A measurement could not be completed."""


class Result(NamedTuple):
    unit: str
    ideal: float
    measured: float
    required: str = "-"
    met: bool = True


def at_most(ratio, unit, ideal, measured):
    return Result(unit, ideal, measured, f"<= {ratio} x", measured <= ratio * ideal)


def at_least(ratio, unit, ideal, measured):
    return Result(unit, ideal, measured, f">= {ratio} x", measured >= ratio * ideal)


def wait_for(what, condition, seconds=60):
    """Polls `condition` until it returns a truthy value, and returns that value. Ignores failed requests."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if value := condition():
                return value
        time.sleep(0.01)
    raise Failure(f"waited {seconds:.0f} s for {what}")


class Link:
    """A raftly-link process. Connections to `port` lead to `target_port`."""

    def __init__(self, cluster, target_port, mib_per_second, round_trip_ms):
        self.process = cluster.spawn(TOOLS / "raftly-link", target_port, mib_per_second, round_trip_ms,
                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        self.port = int(self.process.stdout.readline())

    def bytes_sent(self):
        self.process.stdin.write(b"\n")
        return int(self.process.stdout.readline())


class Cluster(contextlib.ExitStack):
    """Three servers with their proxies and clients. Leaving the `with` block stops them and deletes their files."""

    def __init__(self, options):
        super().__init__()
        self.scale = options.scale
        self.server = options.bin / "raftly-server"
        self.home = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="raftly-slow-links-", dir=".")))
        self.http = {node: f"{HOST}:{options.port + node}" for node in (1, 2, 3)}
        self.grpc_port = {node: options.port + 10 + node for node in self.http}
        self.links = {}
        self.flags = []
        self.processes = {}

    def spawn(self, *command, **options):
        process = self.enter_context(subprocess.Popen([str(word) for word in command], **options))
        self.callback(process.kill)
        return process

    def create(self, flags, behind_link=(), mib_per_second=0, round_trip_ms=0):
        """Starts all nodes and returns the leader, which is node 1 or 2.

        The first leader announces its real address, so its own link is bypassed if another node takes over.
        """
        self.flags = flags
        for node in behind_link:
            self.links[node] = Link(self, self.grpc_port[node], mib_per_second, round_trip_ms)
        self.start(1)
        self.start(2)
        leader = self.leader()
        self.start(3)
        wait_for("all members to join", lambda: all(
            member.get("incarnation") for member in self.request(leader, "GET", "/api/cluster/members")["members"]))
        self.catch_up(leader, 60)
        return leader

    def start(self, node):
        ports = self.grpc_port | {peer: link.port for peer, link in self.links.items()}
        peers = ",".join(f"node{peer}={HOST}:{port}" for peer, port in ports.items() if peer != node)
        with open(self.home / f"node{node}.log", "w") as log:
            self.processes[node] = self.spawn(
                self.server, "-id", f"node{node}", "-data-dir", self.home / f"node{node}", "-peers", peers,
                "-grpc-addr", f"{HOST}:{self.grpc_port[node]}", "-http-addr", self.http[node],
                "-http-peers", ",".join(f"node{peer}={address}" for peer, address in self.http.items()),
                *self.flags, stderr=log)

    def kill(self, node):
        self.processes[node].kill()
        self.processes[node].wait()

    def request(self, node, method, path, body=None):
        request = urllib.request.Request(f"http://{self.http[node]}{path}", body and json.dumps(body).encode(),
                                         {"Content-Type": "application/json"}, method=method)
        with HTTP.open(request, timeout=120) as response:
            return json.loads(response.read())

    def status(self, node):
        return self.request(node, "GET", "/status")

    def leader(self):
        return wait_for("a leader", lambda: [node for node in (1, 2) if self.status(node)["state"] == "Leader"])[0]

    def put(self, node, key, size):
        return self.request(node, "PUT", f"/keys/{key}", {"value": "x" * size})

    def fill(self, leader, mib):
        """Writes 64 KiB values to distinct keys, `mib` MiB times the scale factor in all. Returns the MiB written."""
        count = math.ceil(mib * self.scale * 16)
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda i: wait_for("a write", lambda: self.put(leader, f"fill{i}", MIB // 16)), range(count)))
        return count / 16

    def start_load(self, leader, connections, seconds, *flags):
        return self.spawn(TOOLS / "raftly-load", "--endpoints", self.http[leader], "--connections", connections,
                          "--duration", seconds, "--json", "-", *flags, stdout=subprocess.PIPE)

    def writes_per_second(self, leader, connections):
        load = self.start_load(leader, connections, max(1, 10 * self.scale), "--warmup", 2)
        return json.load(load.stdout)["puts"]["per_second"]

    def catch_up(self, leader, limit):
        """Waits until node 3 has applied what the leader has committed by now. Returns the seconds that this took."""
        started, committed = time.monotonic(), self.status(leader)["commit_index"]
        wait_for("node 3 to catch up", lambda: self.status(3)["last_applied"] >= committed, limit)
        return time.monotonic() - started


def plain_copy(cluster, mib, mib_per_second, round_trip_ms):
    """Times a plain TCP copy through the proxy, to check that the proxy delivers the configured bandwidth."""
    size = int(mib * cluster.scale * MIB)
    listener = cluster.enter_context(socket.create_server((HOST, 0)))
    port = Link(cluster, listener.getsockname()[1], mib_per_second, round_trip_ms).port
    with socket.create_connection((HOST, port)) as sender, listener.accept()[0] as receiver:
        started = time.monotonic()
        threading.Thread(target=sender.sendall, args=(bytes(size),)).start()
        receiver.recv(size, socket.MSG_WAITALL)
        yield at_most(1.03, "s", size / MIB / mib_per_second + round_trip_ms / 2000, time.monotonic() - started)


def lagging_follower(cluster, needs, mib, mib_per_second, round_trip_ms, ratio):
    """Measures how long a restarted follower takes to catch up, counted from the first append that it receives."""
    snapshot = needs == "snapshot"
    flags = ["-snapshot-log-mib", 1, "-keep-log-mib", 0] if snapshot else ["-snapshot-log-mib", 0]
    leader = cluster.create(flags + (LONG_TIMEOUTS if round_trip_ms else []), [3], mib_per_second, round_trip_ms)
    cluster.kill(3)
    ideal = cluster.fill(leader, mib) / mib_per_second
    if snapshot:
        for node in (1, 2):
            wait_for("a snapshot", lambda: cluster.request(node, "POST", "/api/snapshot"))
    link = cluster.links[3]
    after_handshakes = link.bytes_sent() + 4096
    cluster.start(3)
    # Wait until the leader starts sending to node 3: either data crosses the link, or node 3 reports a leader.
    # On a slow link, the report alone would come too late, because node 3 must first receive a whole append.
    wait_for("the first append", lambda: link.bytes_sent() > after_handshakes or cluster.status(3)["leader_id"])
    yield at_most(ratio, "s", ideal, cluster.catch_up(leader, 10 + 3 * ideal))
    if snapshot:
        wait_for("node 3 to report that it needed a snapshot",
                 lambda: "installed a snapshot" in (cluster.home / "node3.log").read_text(), 2)


def large_values(cluster):
    """Checks that writing 1 MiB values over 2 MiB/s links causes no elections and no failed writes."""
    leader = cluster.create(["-election-timeout", 300], [1, 2, 3], mib_per_second=2)
    term, failed = cluster.status(leader)["term"], 0
    for i in range(math.ceil(10 * cluster.scale)):
        try:
            # Make the request body exactly 1 MiB.
            cluster.put(leader, f"large{i}", MIB - len('{"value": ""}'))
        except OSError:
            failed += 1
    new_terms = max(cluster.status(node)["term"] for node in cluster.http) - term
    yield Result("new terms", 0, new_terms, "0", new_terms == 0)
    yield Result("failed writes", 0, failed, "0", failed == 0)


def three_regions(cluster, clients, ratio):
    """Throughput at a round trip of 100 ms. Ideally, each client completes one write per round trip."""
    leader = cluster.create(LONG_TIMEOUTS, [1, 2, 3], round_trip_ms=100)
    figures = "writes/s", clients * 10, cluster.writes_per_second(leader, clients)
    if cluster.status(leader)["state"] != "Leader":
        raise Failure("the leader has changed")
    yield at_least(ratio, *figures) if ratio else Result(*figures)


def return_under_load(cluster, mib):
    """Measures how fast a follower that is far behind catches up while clients write at half the maximum rate."""
    leader = cluster.create(LONG_TIMEOUTS)
    offered = cluster.writes_per_second(leader, 64) / 2
    cluster.kill(3)
    cluster.fill(leader, mib)
    leader = cluster.leader()
    cluster.start_load(leader, 64, 3600, "--rate", offered, "--warmup", 0)
    time.sleep(2)
    started, committed = time.monotonic(), cluster.status(leader)["commit_index"]
    cluster.start(3)
    # Under load, node 3 always lags a little. It counts as caught up once it is less than 0.2 s behind the leader.
    wait_for("node 3 to keep up", lambda: cluster.catch_up(leader, 180) < 0.2, 180)
    seconds = time.monotonic() - started
    yield Result("s", 0, seconds, "<= 60 s", seconds <= 60)
    yield at_least(0.95, "writes/s", offered, (cluster.status(leader)["commit_index"] - committed) / seconds)


ROWS = {
    "tcp-20MiB/s-100ms": (plain_copy, 100, 20, 100),
    "entries-0.5MiB/s": (lagging_follower, "entries", 20, 0.5, 0, 1.3),
    "entries-2MiB/s": (lagging_follower, "entries", 20, 2, 0, 1.3),
    "entries-8MiB/s": (lagging_follower, "entries", 20, 8, 0, 1.3),
    "snapshot-2MiB/s": (lagging_follower, "snapshot", 100, 2, 0, 1.3),
    "snapshot-20MiB/s": (lagging_follower, "snapshot", 100, 20, 0, 1.3),
    "snapshot-20MiB/s-100ms": (lagging_follower, "snapshot", 100, 20, 100, 1.5),
    "entries-20MiB/s-100ms": (lagging_follower, "entries", 20, 20, 100, 1.5),
    "large-values": (large_values,),
    "regions-64-clients": (three_regions, 64, 0.9),
    # None means that any throughput passes: with this many clients, the CPU may be the bottleneck.
    "regions-1024-clients": (three_regions, 1024, None),
    "return-under-load": (return_under_load, 1024),
}
LINE = "{:<24}{:>10}{:>10}  {:<14}{:>6}  {:<11}{}"


def run_row(name, options):
    """Runs the measurement `name`, prints its results, and returns whether they meet the requirements."""
    measure, *arguments = ROWS[name]
    met = True
    try:
        with Cluster(options) as cluster:
            for result in measure(cluster, *arguments):
                ideal = f"{result.ideal:.5g}" if result.ideal else "-"
                ratio = f"{result.measured / result.ideal:.2f}" if result.ideal else "-"
                print(LINE.format(name, ideal, f"{round(result.measured, 2):.5g}", result.unit, ratio, result.required,
                                  "ok" if result.met else "MISSED"))
                met &= result.met
    except (Failure, OSError) as error:
        print(f"{name:<24}FAILED: {error}")
        return False
    return met


def main():
    parser = argparse.ArgumentParser(description=__doc__, epilog="rows: " + " ".join(ROWS))
    parser.add_argument("words", nargs="*", help="run only the rows whose names contain one of these words")
    parser.add_argument("--bin", type=Path, default=TOOLS, help="directory of the raftly-server to measure")
    parser.add_argument("--scale", type=float, default=1, help="factor for sizes and durations, for a quick trial")
    parser.add_argument("--port", type=int, default=24100, help="the servers use the 13 ports after this one")
    options = parser.parse_args()
    names = [name for name in ROWS if any(word in name for word in options.words or [""])]
    if not names:
        parser.error("no such row; choose from " + " ".join(ROWS))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # unwinds the stack, which ends the servers
    sys.stdout.reconfigure(line_buffering=True)
    print(LINE.format("row", "ideal", "measured", "unit", "ratio", "required", ""))
    return 0 if all([run_row(name, options) for name in names]) else 1


if __name__ == "__main__":
    sys.exit(main())
