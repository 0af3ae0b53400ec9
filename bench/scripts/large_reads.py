#!/usr/bin/env python3
"""Measures how much clients that read large responses slow down a client that writes. Takes about 45 seconds.

One client writes small values to a single node, while four others read 4 MB again and again. The reference is four
clients that download as many bytes of a static file, which costs the server no encoding. The server embeds no file of
that size, so they ask for its largest script several times in one pipelined batch. The exit code is 1 if lists leave
the writer less than 90 % of its throughput beside the static file.
"""

import argparse
import http.client
import json
import multiprocessing
import pathlib
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time

READERS, ROUNDS, BYTES = 4, 3, 4_000_000


def free_ports():
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        return first.getsockname()[1], second.getsockname()[1]


def ask(client, method, target, value=None):
    client.request(method, target, None if value is None else json.dumps({"value": value}).encode())
    response = client.getresponse()
    body = response.read()
    if response.status != 200:
        raise OSError(f"{method} {target}: {response.status} {body}")
    return body


def connect(port):
    deadline = time.monotonic() + 30
    while True:
        try:
            client = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
            ask(client, "GET", "/readyz")
            return client
        except OSError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.05)


def read_forever(port, target, batch, received):
    connection = socket.create_connection(("127.0.0.1", port))
    responses = connection.makefile("rb")
    while True:
        connection.sendall(f"GET {target} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode() * batch)
        for _ in range(batch):
            if b" 200 " not in (status := responses.readline()):
                sys.exit(f"GET {target}: {status}")
            received.value += len(responses.read(int(http.client.parse_headers(responses)["Content-Length"])))


def measure(client, target, seconds):
    """Returns the writes per second and the readers' MB per second. There are no readers if `target` is None."""
    batch = max(1, round(BYTES / len(ask(client, "GET", target)))) if target else 0
    counters = [multiprocessing.RawValue("q") for _ in range(READERS if target else 0)]
    readers = [multiprocessing.Process(target=read_forever, args=(client.port, target, batch, counter), daemon=True)
               for counter in counters]
    for reader in readers:
        reader.start()
    writes, begin = 0, time.monotonic()
    while (elapsed := time.monotonic() - begin) < seconds:
        ask(client, "PUT", f"/keys/small{writes % 100}", "x" * 100)
        writes += 1
    for reader in readers:
        if not reader.is_alive():
            sys.exit("a reader has failed")
        reader.kill()
        reader.join()
    ask(client, "GET", "/keys?prefix=small")  # waits until the server has finished the readers' last requests
    return writes / elapsed, sum(counter.value for counter in counters) / elapsed / 1e6


def run(client, seconds):
    for i in range(40):
        ask(client, "PUT", f"/keys/plain{i}", "x" * (BYTES // 40))
        ask(client, "PUT", f"/keys/escaped{i}", "\x01" * (BYTES // 40))
    targets = {
        "nothing": None,
        "a static file": re.search(r"/assets/[^\"]+\.js", ask(client, "GET", "/").decode())[0],
        "lists of text": "/keys?prefix=plain",
        "lists of control characters": "/keys?prefix=escaped",
        "a value of control characters": "/keys/escaped0",
    }
    rounds = [{name: measure(client, target, seconds) for name, target in targets.items()} for _ in range(ROUNDS)]
    print(f"{'four clients read':30} {'writes/s':>9} {'x static':>9} {'read MB/s':>10}")
    static = statistics.median(one["a static file"][0] for one in rounds)
    met = True
    for name in targets:
        writes, read = map(statistics.median, zip(*(one[name] for one in rounds)))
        print(f"{name:30} {writes:9.0f} {writes / static:9.2f} {read:10.0f}")
        met &= not name.startswith("lists") or writes >= 0.9 * static
    return met


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin", nargs="?", default="bin", type=pathlib.Path, help="directory of raftly-server")
    parser.add_argument("--seconds", default=2.5, type=float, help="duration of each measurement")
    options = parser.parse_args()
    http_port, grpc_port = free_ports()
    with tempfile.TemporaryDirectory(prefix="raftly-bench-", dir=".") as directory:
        flags = ["-id", "solo", "-http-addr", f"127.0.0.1:{http_port}", "-grpc-addr", f"127.0.0.1:{grpc_port}",
                 "-data-dir", f"{directory}/data", "-log-level", "error"]
        with subprocess.Popen([options.bin.resolve() / "raftly-server", *flags]) as server:
            try:
                return 0 if run(connect(http_port), options.seconds) else 1
            finally:
                server.kill()


if __name__ == "__main__":
    sys.exit(main())
