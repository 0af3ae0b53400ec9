#!/usr/bin/env python3
"""Measures how long a real failure takes to appear in the health API, in raftly-client health and in the metrics.

Three servers with the default timeouts run in network namespaces of their own, and nftables drops their packets. The
script must run as root, and needs iproute2 and nftables. It exits with status 1 if a failure takes more than 2 s.
"""
import argparse
import concurrent.futures
import contextlib
import ctypes
import json
import os
import pathlib
import random
import signal
import statistics
import subprocess
import tempfile
import time
import urllib.request

NODES = ("node1", "node2", "node3")
ADDRESS = {node: f"10.77.0.{i + 1}" for i, node in enumerate(NODES)}
LIMIT_SECONDS = 2
CLONE_NEWNET = 0x40000000

parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--bin", default=str(pathlib.Path(__file__).resolve().parents[2] / "build/release/bin"))
parser.add_argument("--times", type=int, default=5, help="how often to cause each failure")
args = parser.parse_args()
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
namespaces = {}  # for each node, the id of a process in the node's network namespace
servers = {}


def run(command, node=None, **options):
    prefix = ["nsenter", "-n", "-t", str(namespaces[node])] if node else []
    subprocess.run(prefix + command.split(), check=True, text=True, **options)


def get(node, path):
    with opener.open(f"http://{ADDRESS[node]}:8001{path}", timeout=5) as response:
        return response.read().decode()


def health(node):
    return json.loads(get(node, "/api/cluster/health"))


def wait_for(condition, pause=0.02):
    """Returns the time at which the condition became true."""
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if condition():
                return time.monotonic()
        time.sleep(pause)
    raise SystemExit("a condition was not met within a minute")


def spawn(stack, command, **options):
    process = subprocess.Popen(command, **options)
    stack.callback(process.wait)
    stack.callback(process.kill)
    return process


def start_cluster(stack, directory):
    # The script moves into a network namespace of its own, so that it leaves no bridge behind.
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        raise SystemExit("cannot create a network namespace: run this script as root")
    for command in ("link add switch type bridge", "address add 10.77.0.9/24 dev switch", "link set switch up"):
        run(f"ip {command}")
    for node in NODES:
        pid = namespaces[node] = spawn(stack, ["unshare", "-n", "sleep", "infinity"]).pid
        wait_for(lambda: os.readlink(f"/proc/{pid}/ns/net") != os.readlink("/proc/self/ns/net"))
        run(f"ip link add {node} master switch up type veth peer name eth0 netns {pid}")
        for command in (f"address add {ADDRESS[node]}/24 dev eth0", "link set eth0 up", "link set lo up"):
            run(f"ip {command}", node)
    for node in NODES:
        servers[node] = spawn(stack, [
            "nsenter", "-n", "-t", str(namespaces[node]), f"{args.bin}/raftly-server", f"-id={node}",
            f"-grpc-addr={ADDRESS[node]}:7001", f"-http-addr={ADDRESS[node]}:8001", f"-data-dir={directory}/{node}",
            "-peers=" + ",".join(f"{other}={ADDRESS[other]}:7001" for other in NODES if other != node),
            "-http-peers=" + ",".join(f"{other}={ADDRESS[other]}:8001" for other in NODES)], stderr=subprocess.DEVNULL)


@contextlib.contextmanager
def dropping(victim, ports):
    """Drops the packets between the victim and its peers that have one of the TCP ports as source or destination."""
    peers = ", ".join(ADDRESS[node] for node in NODES if node != victim)
    chains = "".join(
        f"chain {hook} {{ type filter hook {hook} priority 0\n"
        + "".join(f"ip {side} {{ {peers} }} tcp {port} {{ {ports} }} drop\n" for port in ("sport", "dport")) + "}\n"
        for hook, side in (("input", "saddr"), ("output", "daddr")))
    run("nft -f -", victim, input=f"table ip cut {{\n{chains}}}\n")
    yield NODES
    run("nft delete table ip cut", victim)


@contextlib.contextmanager
def suspended(victim):
    servers[victim].send_signal(signal.SIGSTOP)
    yield [node for node in NODES if node != victim]
    servers[victim].send_signal(signal.SIGCONT)


FAILURES = {
    "all packets dropped": lambda victim: dropping(victim, "7001, 8001"),
    "gRPC packets dropped": lambda victim: dropping(victim, "7001"),
    "SIGSTOP": suspended,
}
# The problems that reveal a partition. frequent_elections is left out, because earlier rounds can cause it.
SYMPTOMS = ("no_quorum", "node_unreachable", "not_acknowledging")


def shows_failure(assessment):
    return any(problem["kind"] in SYMPTOMS for problem in assessment["problems"])


def client_shows_failure(node):
    result = subprocess.run([f"{args.bin}/raftly-client", "-json", f"{ADDRESS[node]}:8001", "health"], capture_output=True)
    return result.returncode in (7, 8) and shows_failure(json.loads(result.stdout))


def metrics_show_failure(node):
    metrics = get(node, "/metrics")
    return any(f'raftly_health_problem{{kind="{kind}"' in metrics for kind in SYMPTOMS)


# The ways to notice a failure. Each has a check and the pause between two checks, in seconds. The client's pause is
# longer, because starting the client is expensive.
CHANNELS = {"API": (lambda node: shows_failure(health(node)), 0.02), "client": (client_shows_failure, 0.1),
            "metrics": (metrics_show_failure, 0.05)}


def measure(failure, role):
    """Causes the failure once. Returns for each channel how long the slowest node needed to show the failure."""
    wait_for(lambda: all(h["leader_id"] and h["voters_available"] == 3 and not shows_failure(h) for h in map(health, NODES)))
    time.sleep(1 + random.random())  # lets the cluster settle, and varies the time until the next assessment
    leader = health(NODES[0])["leader_id"]
    victim = leader if role == "leader" else random.choice([node for node in NODES if node != leader])
    with concurrent.futures.ThreadPoolExecutor(9) as threads, failure(victim) as asked:
        began = time.monotonic()
        waits = {name: [threads.submit(wait_for, lambda test=test, node=node: test(node), pause) for node in asked]
                 for name, (test, pause) in CHANNELS.items()}
        return {name: max(one.result() for one in futures) - began for name, futures in waits.items()}


with tempfile.TemporaryDirectory() as data, contextlib.ExitStack() as processes:
    start_cluster(processes, data)
    print("Seconds until every node that can be asked shows the failure: median / maximum")
    print(f"{'failure':<22}{'of the':<10}" + "".join(f"{name:>14}" for name in CHANNELS))
    slowest = 0
    for failure_name, cause in FAILURES.items():
        for victim_role in ("follower", "leader"):
            rounds = [measure(cause, victim_role) for _ in range(args.times)]
            columns = [[one[name] for one in rounds] for name in CHANNELS]
            slowest = max(slowest, *map(max, columns))
            print(f"{failure_name:<22}{victim_role:<10}"
                  + "".join(f"{statistics.median(c):>7.2f} / {max(c):.2f}" for c in columns), flush=True)
raise SystemExit(slowest > LIMIT_SECONDS)
