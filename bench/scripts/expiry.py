#!/usr/bin/env python3
"""Measures how late locks expire while many keys are overdue: expiry.py [KEYS]

Three nodes get KEYS keys (default: 1,000,000) that all expire within the same second. At that moment, locks with
different times to live are taken and abandoned.
"""
import concurrent.futures
import contextlib
import json
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path

BIN = Path(__file__).resolve().parents[2] / "build/release/bin"
PORTS = range(23960, 23963)
KEYS_PER_WRITE = 125
LOCK_SECONDS = (1, 10, 30)


def ask(method, path, body=None):
    """Returns the response, or None if the key does not exist."""
    request = urllib.request.Request(f"http://127.0.0.1:{PORTS[0]}{path}", body and json.dumps(body).encode(), method=method)
    try:
        with urllib.request.urlopen(request) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        if error.code != 404:
            raise
        return None


def start_cluster(stack):
    folder = stack.enter_context(tempfile.TemporaryDirectory(dir=BIN.parent))
    peers = ",".join(f"n{port}=127.0.0.1:{port + 10}" for port in PORTS)
    for port in PORTS:
        command = [BIN / "raftly-server", "-id", f"n{port}", "-data-dir", f"{folder}/{port}", "-peers", peers,
                   "-http-addr", f"127.0.0.1:{port}", "-grpc-addr", f"127.0.0.1:{port + 10}", "-log-level", "error"]
        stack.callback(stack.enter_context(subprocess.Popen(command)).kill)
    subprocess.run([BIN / "raftly-client", "-deadline", "30", f"127.0.0.1:{PORTS[0]}", "list"], check=True)


def time_left_ms():
    return ask("GET", "/keys/deadline")["remaining_ms"]


def write_keys(first):
    ttl_ms = time_left_ms()
    steps = [{"op": "put", "key": f"k{n:015}", "value": "v" * 100, "ttl_ms": ttl_ms} for n in range(first, first + KEYS_PER_WRITE)]
    ask("POST", "/api/txn", {"then": steps})


def seconds_until(condition, begin):
    while not condition():
        time.sleep(0.05)
    return time.monotonic() - begin


def abandon_lock(seconds):
    begin = time.monotonic()
    lease = ask("POST", "/api/leases", {"ttl_ms": 1000 * seconds})["id"]
    ask("PUT", f"/keys/lock{seconds}", {"value": "", "lease": lease})
    late = seconds_until(lambda: not ask("GET", f"/keys/lock{seconds}"), begin) - seconds
    return f"a lock of {seconds} s expired {late:.1f} s late"


def main():
    count = int(sys.argv[1]) if sys.argv[1:] else 1_000_000
    with contextlib.ExitStack() as stack:
        start_cluster(stack)
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(4))
        ask("PUT", "/keys/deadline", {"value": "", "ttl_ms": 10_000 + count // 20})
        list(pool.map(write_keys, range(0, count, KEYS_PER_WRITE)))
        seconds_until(lambda: time_left_ms() == 0, 0)
        begin = time.monotonic()
        locks = pool.map(abandon_lock, LOCK_SECONDS)
        all_gone = seconds_until(lambda: not ask("GET", "/keys?prefix=k&limit=1")["keys"], begin)
        print(f"{count:,} keys were deleted within {all_gone:.1f} s", *locks, sep="\n")


if __name__ == "__main__":
    main()
