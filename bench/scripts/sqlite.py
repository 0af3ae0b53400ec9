#!/usr/bin/env python3
"""Measures the disk space, restarts and snapshots of examples/sqlite with a large database: sqlite.py [MIB]

Three nodes receive the rows through their log. One of them restarts, and a fourth one joins.
Needs Linux, and six times the size of the database in TMPDIR.
"""
import contextlib
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[2] / "build/release/bin/sql-node"
MIB = 2**20
ROW_BYTES = 16 * 1024
ROWS_PER_WRITE = 16


class Node:
    def __init__(self, home, address, *arguments):
        self.directory = home / f"sql-{address}"
        self._command = [PROGRAM, address, *arguments]
        self.start()

    def start(self):
        self._process = subprocess.Popen(self._command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                         cwd=self.directory.parent)

    def kill(self):
        self._process.kill()
        self._process.wait()

    def ask(self, request):
        """Repeats a request until it succeeds, and returns the answer."""
        deadline = time.monotonic() + 600
        while True:
            print(request, file=self._process.stdin, flush=True)
            line = self._process.stdout.readline().strip()
            if line.startswith("ok"):
                return line[3:]
            if not line.startswith("failed") or time.monotonic() > deadline:
                sys.exit(f"{self.directory.name} cannot execute \"{request[:60]}\": {line or 'it has stopped'}")
            time.sleep(0.1)

    def write(self, statement):
        self.ask(f"once {self.ask('id')} {statement}")

    def counter(self, file, name):
        return int(re.search(rf"{name}:\s*(\d+)", Path(f"/proc/{self._process.pid}/{file}").read_text())[1])

    def reset_peak_memory(self):
        Path(f"/proc/{self._process.pid}/clear_refs").write_text("5")

    def disk_bytes(self, pattern="**/*"):
        total = 0
        for path in self.directory.glob(pattern):
            with contextlib.suppress(FileNotFoundError):
                total += path.stat().st_blocks * 512
        return total

    def transfer_bytes(self):
        """Returns the size of the snapshot files. A snapshot without the state needs only one block."""
        return self.disk_bytes("**/*.snap*") + self.disk_bytes("**/raftly-incoming")

    def disk_ratio(self):
        return self.disk_bytes() / (self.disk_bytes("state/db") + self.disk_bytes("raft*.wal"))


@contextlib.contextmanager
def peak_disk_bytes(nodes):
    """Yields a list that follows the largest size of each node's directory."""
    peaks, ended = [0] * len(nodes), threading.Event()

    def sample():
        peaks[:] = [max(peak, node.disk_bytes()) for peak, node in zip(peaks, nodes)]

    def keep_sampling():
        while not ended.wait(0.05):
            sample()

    sampler = threading.Thread(target=keep_sampling, daemon=True)
    sampler.start()
    yield peaks
    ended.set()
    sampler.join()
    sample()


def free_addresses(count):
    with contextlib.ExitStack() as stack:
        listeners = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return ["127.0.0.1:%d" % listener.getsockname()[1] for listener in listeners]


def report(name, value, unit):
    print(f"{name:<52}{value:>9.2f} {unit}", flush=True)


def measure(home, mib, nodes):
    *initial, fourth = free_addresses(4)
    nodes += [Node(home, address, *initial) for address in initial]
    nodes[0].write("CREATE TABLE t(value)")
    term = int(nodes[0].ask("term"))

    def report_elections(when):
        nonlocal term
        before, term = term, int(nodes[0].ask("term"))
        report(f"elections {when}", term - before, "")

    rows, row = 0, f"('{'x' * ROW_BYTES}')"
    began = time.monotonic()
    while rows * ROW_BYTES < mib * MIB:
        nodes[0].write("INSERT INTO t VALUES " + ",".join([row] * ROWS_PER_WRITE))
        rows += ROWS_PER_WRITE

    def wait_until_current(node):
        if node.ask("read SELECT max(rowid) FROM t") != str(rows):
            sys.exit(f"{node.directory.name} does not have {rows} rows")

    def wait_for_rest():
        deadline = time.monotonic() + 120
        while max(node.transfer_bytes() for node in nodes) > MIB and time.monotonic() < deadline:
            time.sleep(0.1)

    for node in nodes:
        wait_until_current(node)
    report("time to fill the database", time.monotonic() - began, "s")
    wait_for_rest()
    report_elections("while the database is filled")
    database = nodes[1].disk_bytes("state/db")
    report("database", database / MIB, "MiB")
    report("log", nodes[1].disk_bytes("raft*.wal") / MIB, "MiB")
    report("disk at rest / (database + log)", max(node.disk_ratio() for node in nodes), "x")

    nodes[1].kill()
    nodes[1].start()
    wait_until_current(nodes[1])
    read = nodes[1].counter("io", "rchar")
    report("read by a restart", read / MIB, "MiB")
    report("read by a restart / database", 100 * read / database, "%")
    report_elections("at the restart (1 if that node has led)")

    for node in nodes:
        node.reset_peak_memory()
    began = time.monotonic()
    at_rest = max(node.disk_bytes() for node in nodes)
    nodes.append(Node(home, fourth, "--join", *initial))
    with peak_disk_bytes(nodes) as disks:
        wait_until_current(nodes[3])
    report("time to join", time.monotonic() - began, "s")
    report("disk of an initial member at rest", at_rest / MIB, "MiB")
    report("peak disk of the three initial members", max(disks[:3]) / MIB, "MiB")
    report("peak disk of the receiver", disks[3] / MIB, "MiB")
    peaks = [node.counter("status", "VmHWM") / 1024 for node in nodes]
    report("peak memory of the three initial members", max(peaks[:3]), "MiB")
    report("peak memory of the receiver", peaks[3], "MiB")

    began = time.monotonic()
    wait_for_rest()
    report("time until the transfer's files are deleted", time.monotonic() - began, "s")
    report_elections("during and after the transfer")
    report("snapshot files that remain", max(node.transfer_bytes() for node in nodes) / MIB, "MiB")
    report("disk after the transfer / (database + log)", max(node.disk_ratio() for node in nodes), "x")


def main():
    nodes = []
    with tempfile.TemporaryDirectory(prefix="raftly-sqlite-") as home:
        try:
            measure(Path(home), int(sys.argv[1]) if len(sys.argv) > 1 else 1024, nodes)
        finally:
            for node in nodes:
                node.kill()


if __name__ == "__main__":
    main()
