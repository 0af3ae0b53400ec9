#!/usr/bin/env python3
"""Runs every query of the Grafana dashboard and of the alerting rules against a real Prometheus and three real nodes.

    docker/check-queries.py [--bin build/release/bin] [--ports 27000] [--keep]

Needs Debian's packages python3 and prometheus. These ports must be free, relative to --ports: +1 to +3 (gRPC), +11 to
+13 (HTTP) and +20 (Prometheus).

The script uses the configuration, rules and dashboard of this folder and replaces only the addresses. It checks that
every query returns at least one number while a client writes and reads, and that each panel shows what the client, the
nodes and the kernel report. Then it kills the leader: only RaftlyNodeDown may fire, the panels must show the failure and
the lag of that node, and the alert must stop after the node has restarted. The last line of the output is
"N passed, N failed".
"""
import argparse
import http.client
import itertools
import json
import math
import os
import pathlib
import re
import resource
import shutil
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
NODES = ("node1", "node2", "node3")
LOAD_SECONDS = 90  # how long to run the load before querying, so that Prometheus has enough samples
ROUNDS_PER_SECOND = 10  # of the client; each round has one write
VALUE_BYTES = 8192
MIB = 1 << 20
# Matches the threshold at the end of an alert's expression, such as " > 0.5". The script strips the threshold, because
# the query would otherwise return no data for a healthy cluster.
COMPARISON = re.compile(r" (==|!=|<=|>=|<|>) [-+0-9.e]+$")
# Matches the selector for the kind of a problem. The script strips the selector, because it causes only one kind.
KIND = re.compile(r'\{kind=~?"([a-z_|]+)"\}')

args = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
args.add_argument("--bin", default=str(HERE.parent / "build/release/bin"), help="folder that contains raftly-server")
args.add_argument("--ports", type=int, default=27000, help="first port of the range to use")
args.add_argument("--keep", action="store_true", help="do not delete logs and data at the end")
args = args.parse_args()

work = pathlib.Path(tempfile.mkdtemp(prefix="raftly-queries-"))
grpc = {node: f"127.0.0.1:{args.ports + 1 + i}" for i, node in enumerate(NODES)}
web = {node: f"127.0.0.1:{args.ports + 11 + i}" for i, node in enumerate(NODES)}
prometheus = f"127.0.0.1:{args.ports + 20}"
running = {}
started = {}  # the time of the last start, by name
writes = []  # the time and the duration of each successful write
postponed = []  # queries for problems; they return data only while a node is down
results = {"passed": 0, "failed": 0}


def verdict(good, what, detail=""):
    results["passed" if good else "failed"] += 1
    print(f"{'ok    ' if good else 'FAILED'} {what}{': ' + detail if detail else ''}", flush=True)


def start(name, command):
    log = open(work / f"{name}.log", "ab")
    started[name] = time.time()
    running[name] = subprocess.Popen(command, stdout=log, stderr=log)


def start_node(node):
    peers = ",".join(f"{other}={grpc[other]}" for other in NODES if other != node)
    http_peers = ",".join(f"{other}={web[other]}" for other in NODES)
    start(node, [f"{args.bin}/raftly-server", f"-id={node}", f"-grpc-addr={grpc[node]}", f"-http-addr={web[node]}",
                 f"-data-dir={work / node}", f"-peers={peers}", f"-http-peers={http_peers}",
                 # Use long timeouts. Otherwise a busy machine could cause enough elections to fire an alert.
                 "-election-timeout=2000", "-heartbeat=200",
                 # A low limit, so that the nodes take snapshots during the test.
                 "-snapshot-log-mib=1", "-keep-log-mib=0"])


def start_prometheus():
    config = (HERE / "prometheus/prometheus.yml").read_text()
    for node in NODES:
        config = re.sub(f'"{node}:800."', f'"{web[node]}"', config)
    shutil.copy(HERE / "prometheus/rules.yml", work)
    (work / "prometheus.yml").write_text(config)
    start("prometheus", ["prometheus", f"--config.file={work}/prometheus.yml", f"--storage.tsdb.path={work}/tsdb",
                         f"--web.listen-address={prometheus}", "--log.level=warn"])


def get(host, path, **parameters):
    query = urllib.parse.urlencode(parameters)
    with urllib.request.urlopen(f"http://{host}{path}{'?' + query if query else ''}", timeout=10) as answer:
        return json.load(answer)


def wait_for(what, condition, seconds):
    end = time.time() + seconds
    while time.time() < end:
        try:
            if condition():
                return True
        except (OSError, urllib.error.URLError, json.JSONDecodeError, http.client.HTTPException):
            pass
        time.sleep(0.5)
    verdict(False, what, f"not within {seconds} s")
    return False


def write(node, key, size):
    began = time.time()
    request = urllib.request.Request(f"http://{web[node]}/keys/{key}", json.dumps({"value": "v" * size}).encode(), method="PUT")
    urllib.request.urlopen(request, timeout=6).close()
    writes.append((began, time.time() - began))


def client(stop):
    """Writes and reads 100 keys at a steady rate, through each node in turn. Ignores errors."""
    for i in itertools.count():
        if stop.wait(-time.time() % (1 / ROUNDS_PER_SECOND)):
            return
        node = NODES[i % len(NODES)]
        try:
            write(node, i % 100, VALUE_BYTES)
            get(web[node], f"/keys/{i % 100}")
        except (OSError, http.client.HTTPException):
            pass


def listen(stop):
    """Keeps an event stream open, so that the metric for event streams is not zero."""
    while not stop.is_set():
        try:
            with urllib.request.urlopen(f"http://{web['node1']}/api/events", timeout=2) as stream:
                while not stop.is_set() and stream.readline():
                    pass
        except OSError:
            time.sleep(0.5)


def numbers(expression):
    answer = get(prometheus, "/api/v1/query", query=expression)["data"]["result"]
    return [float(series["value"][1]) for series in answer if math.isfinite(float(series["value"][1]))], len(answer)


def check(what, expression):
    if "health_problem" in expression:
        postponed.append((what, KIND.sub("", expression)))
    else:
        check_now(what, expression)


def check_now(what, expression):
    try:
        found, series = numbers(expression)
    except urllib.error.HTTPError as error:
        verdict(False, what, f"{json.load(error).get('error')}\n         {expression}")
        return
    detail = f"{len(found)} of {series} series, {min(found):.6g} to {max(found):.6g}" if found else f"no number in {series} series\n         {expression}"
    verdict(bool(found), what, detail)


def substitute(expression):
    for name, value in (("$__rate_interval", "20s"), ("$cluster", "raftly"), ("$node", ".*")):
        expression = expression.replace(name, value)
    return expression


def check_dashboard(path):
    dashboard = json.loads(path.read_text())
    for variable in dashboard["templating"]["list"]:
        if variable["type"] != "query":
            continue
        selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", substitute(variable["query"]["query"])).groups()
        values = get(prometheus, f"/api/v1/label/{label}/values", **{"match[]": selector})["data"]
        verdict(bool(values), f"{path.name}: variable {variable['name']}", " ".join(values))
    for panel in dashboard["panels"]:
        for target in panel.get("targets", []):
            check(f"{path.name}: {panel['title']} {target['refId']}", substitute(target["expr"]))


def panels():
    dashboard = json.loads((HERE / "grafana/dashboards/raftly.json").read_text())
    return {panel["title"]: panel["targets"] for panel in dashboard["panels"] if "targets" in panel}


def shown(title):
    """Returns the numbers that a panel shows now, by their names in its legend."""
    values = {}
    for target in panels()[title]:
        for series in get(prometheus, "/api/v1/query", query=substitute(target["expr"]))["data"]["result"]:
            name = re.sub(r"{{(\w+)}}", lambda label: series["metric"].get(label[1], ""), target.get("legendFormat", ""))
            if math.isfinite(float(series["value"][1])):
                values[name] = float(series["value"][1])
    return values


def expect(panels_and_values):
    """Compares panels with the expected values, which are numbers or ranges. A name in the legend may be left out."""
    for title, expected in panels_and_values.items():
        values = shown(title)
        ranges = {name: value if isinstance(value, tuple) else (value, value) for name, value in expected.items()}
        good = all(low <= values.get(name, math.nan) <= high for name, (low, high) in ranges.items())
        good = good and bool(values) == bool(expected)
        detail = ", ".join(f"{name} {values.get(name, math.nan):.4g}".strip() for name in expected)
        verdict(good, f"panel {title}", detail if good else f"shows {values}, expected {expected}")


def about(value, share=0.25):
    return value * (1 - share), value * (1 + share)


def write_rate(seconds):
    return sum(began > time.time() - seconds for began, _ in writes) / seconds


def expected_of_the_process(node):
    """Returns what the panels must show about a node, according to the kernel."""
    process = pathlib.Path(f"/proc/{running[node].pid}")
    stat = (process / "stat").read_text().split()
    uptime = time.time() - started[node]
    cores = (int(stat[13]) + int(stat[14])) / os.sysconf("SC_CLK_TCK") / uptime
    descriptors = len(list((process / "fd").iterdir())) / resource.prlimit(running[node].pid, resource.RLIMIT_NOFILE)[0]
    disk = shutil.disk_usage(work)
    return {
        "CPU": {node: about(cores, 0.6)},
        "Memory": {node: about(int(stat[23]) * resource.getpagesize())},
        "File descriptors": {node: about(descriptors)},
        "Threads and uptime": {f"{node} threads": about(int(stat[19])), f"{node} uptime": (uptime - 10, uptime + 2)},
        "Disk free": {node: about(disk.free / disk.total, 0.05)},
        "Last recovery": {node: (1e-6, 10)},
    }


def expected_of_the_load(head, follower):
    """Returns what the panels must show while the client runs. `head` is the leader."""
    rate, data = about(write_rate(20)), 100 * VALUE_BYTES
    durations = [duration for began, duration in writes if began > time.time() - 25]
    within_a_write = (1e-7, 1.5 * sum(durations) / len(durations))
    index = (len(writes) - 7 * ROUNDS_PER_SECOND, len(writes) + 3 * ROUNDS_PER_SECOND)  # a scrape may be 5 s old
    written = len(writes) * VALUE_BYTES
    return {
        "Writes per second": {"committed": about(write_rate(60))},
        "Committed and applied index": {f"{node} {what}": index for node in NODES for what in ("committed", "applied")},
        "Entries per second": dict.fromkeys(NODES, rate),
        "Proposals by outcome": {"committed": rate, "timed_out": 0},
        "Proposal latency": {f"{head} mean": within_a_write},
        "Time to apply": {f"{head} mean": within_a_write},
        "Entries per disk batch": {f"{head} mean": (1, 1.1)},
        "Appends in flight": {f"{head} to {follower}": (0, 3), f"{follower} to {head}": 0},
        "Replication lag per peer": {f"{follower} behind {head}": (0, 3)},
        "WAL sync duration": {f"{head} mean": tuple(1000 * seconds for seconds in within_a_write)},
        "Syncs per second": {head: rate},
        "WAL size": {f"{head} used": (1, 1.1 * written)},
        "Log since the last snapshot": {head: (0, 2.1 * MIB), "limit": MIB},
        "Snapshots taken, sent and installed": {f"{head} taken": (written // (2.5 * MIB), written / MIB), f"{head} failed": 0},
        "Snapshot size and age": {f"{head} size": about(data), f"{head} age": (0, LOAD_SECONDS / 2)},
        "Snapshot duration": {f"{head} total, mean": (1e-5, 5)},
        "Requests by route and status": {"PUT /keys/ 200": rate, "GET /keys/ 200": rate},
        "Request duration, 99th percentile": {"/keys/": (1e-5, 3 * max(durations))},
        "Memory for data": {head: about(data)},
    }


def check_healthy_panels():
    head, term = leader(), get(web["node1"], "/status")["term"]
    follower = next(node for node in NODES if node != head)
    expected = expected_of_the_process(head) | expected_of_the_load(head, follower) | {
        "Health": {"": 0},
        "Failures tolerated": {"": 1},
        "Problems": {"none ": 0},
        "Leader": {head: 2},
        "Leaders": {"leaders": 1},
        "Nodes up": {"up": 3},
        "Current term": {"term": term},
        "Leader changes, 10 min": {"changes": 0},
        "Node state": {node: 2 if node == head else 0 for node in NODES},
        "Term": dict.fromkeys(NODES, term),
        "Leader changes and elections": {f"{head} leader changes": 0, f"{follower} elections started": 0},
        "RPC failures": {f"{head} to {follower} unreachable": 0},
        "Event streams": {"node1": 1, "node2": 0},
        "Unauthenticated connections to the gRPC port": {f"{head} open": 0, f"{head} evicted per second": 0},
    }
    verdict(expected.keys() == panels().keys(), "every panel has an expected value", " ".join(expected.keys() ^ panels().keys()))
    expect(expected)


def check_panels_without(victim):
    """Checks the panels while the former leader is down, and lets it fall 3,000 more entries behind."""
    survivors = [node for node in NODES if node != victim]
    head = get(web[survivors[0]], "/status")["leader_id"]
    [follower] = set(survivors) - {head}
    stop_client.set()
    client_thread.join()
    for _ in range(3000):
        write(head, "small", 1)
    time.sleep(12)  # two scrapes
    lag = shown("Replication lag per peer")
    verdict(len(lag) == 2, "only the leader shows a lag", " ".join(lag))
    members = {member["id"]: member for member in get(web[head], "/api/cluster/members")["members"]}
    # The new leader has never heard from the victim, so it counts from the start of its log at the election.
    behind = (3000, members[head]["match_index"] - members[victim].get("match_index", 0))
    expect({
        "Replication lag per peer": {f"{follower} behind {head}": 0, f"{victim} behind {head}": behind},
        "Health": {"": 1},
        "Failures tolerated": {"": 0},
        "Problems": {f"node_unreachable {victim}": 1},
        "Leader": {head: 2},
        "Nodes up": {"up": 2},
        "Leader changes, 10 min": {"changes": 1},
        "RPC failures": {f"{head} to {victim} unreachable": (0.01, math.inf), f"{head} to {follower} unreachable": 0},
    })


def check_rules():
    source = "".join(path.read_text() for path in (HERE.parent / "server/api/health").glob("*.cc"))
    for kind in sorted(set("|".join(KIND.findall((HERE / "prometheus/rules.yml").read_text())).split("|"))):
        verdict(f'"{kind}"' in source, f"the server knows the problem {kind}")
    for group in get(prometheus, "/api/v1/rules")["data"]["groups"]:
        for rule in group["rules"]:
            if rule["health"] != "ok":
                verdict(False, rule["name"], rule.get("lastError", rule["health"]))
            check(f"rule {rule['name']}", COMPARISON.sub("", rule["query"]) if rule["type"] == "alerting" else rule["name"])


def firing():
    return {alert["labels"]["alertname"] for alert in get(prometheus, "/api/v1/alerts")["data"]["alerts"]
            if alert["state"] == "firing"}


def leader():
    return get(web["node1"], "/status")["leader_id"] if running["node1"].poll() is None else ""


def run():
    for node in NODES:
        start_node(node)
    if not wait_for("a leader", leader, 20):
        return
    start_prometheus()
    began = time.time()
    if not wait_for("Prometheus answers", lambda: get(prometheus, "/api/v1/rules"), 30):
        return
    time.sleep(max(0, LOAD_SECONDS - (time.time() - began)))
    for path in sorted((HERE / "grafana/dashboards").glob("*.json")):
        check_dashboard(path)
    check_healthy_panels()
    check_rules()
    verdict(not firing(), "no alert fires while the cluster is healthy", " ".join(sorted(firing())))
    victim = leader()
    running[victim].kill()
    running[victim].wait()
    if wait_for(f"RaftlyNodeDown fires after the leader, {victim}, was killed", lambda: "RaftlyNodeDown" in firing(), 90):
        verdict(firing() == {"RaftlyNodeDown"}, "no other alert than RaftlyNodeDown fires", " ".join(sorted(firing())))
        check("raftly.json: annotation Alerts", 'ALERTS{alertname=~"Raftly.*",alertstate="firing",job="raftly"}')
        for what, expression in postponed:
            check_now(what, expression)
        check_panels_without(victim)
    start_node(victim)
    if wait_for("RaftlyNodeDown stops after the node has restarted", lambda: not firing(), 90):
        verdict(True, "no alert fires after the node has restarted")


stop = threading.Event()
stop_client = threading.Event()
client_thread = threading.Thread(target=client, args=(stop_client,), daemon=True)
threads = [client_thread, threading.Thread(target=listen, args=(stop,), daemon=True)]
try:
    for thread in threads:
        thread.start()
    run()
finally:
    stop.set()
    stop_client.set()
    for process in running.values():
        process.terminate()
    for process in running.values():
        process.wait()
    if args.keep:
        print(f"logs and data: {work}")
    else:
        shutil.rmtree(work)
print(f"{results['passed']} passed, {results['failed']} failed")
raise SystemExit(results["failed"] > 0 or results["passed"] == 0)
