#!/usr/bin/env python3
"""Runs every query of the Grafana dashboard and of the alerting rules against a real Prometheus and three real nodes.

    docker/check-queries.py [--bin build/release/bin] [--ports 27000] [--keep]

Needs Debian's packages python3 and prometheus. These ports must be free, relative to --ports: +1 to +3 (gRPC), +11 to
+13 (HTTP) and +20 (Prometheus).

The script uses the configuration, rules and dashboard of this folder and replaces only the addresses. It checks that
every query returns at least one number while clients write and read. Then it kills the leader: only RaftlyNodeDown may
fire, and it must stop after the node has restarted. The last line of the output is "N passed, N failed".
"""
import argparse
import http.client
import json
import math
import pathlib
import re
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
postponed = []  # queries for problems; they return data only while a node is down
results = {"passed": 0, "failed": 0}


def verdict(good, what, detail=""):
    results["passed" if good else "failed"] += 1
    print(f"{'ok    ' if good else 'FAILED'} {what}{': ' + detail if detail else ''}", flush=True)


def start(name, command):
    log = open(work / f"{name}.log", "ab")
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
        config = config.replace(f'"{node}:8001"', f'"{web[node]}"')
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


def clients(stop, node):
    """Writes and reads through one node in a loop, and ignores errors."""
    i = 0
    while not stop.is_set():
        i += 1
        try:
            connection = http.client.HTTPConnection(web[node], timeout=6)
            for method, path, body in (("PUT", f"/keys/{node}/{i % 100}", json.dumps({"value": "v" * 100})),
                                       ("GET", f"/keys/{node}/{i % 100}", None), ("GET", "/status", None)):
                connection.request(method, path, body)
                connection.getresponse().read()
        except (OSError, http.client.HTTPException):
            time.sleep(0.1)
        finally:
            connection.close()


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
    start_node(victim)
    if wait_for("RaftlyNodeDown stops after the node has restarted", lambda: not firing(), 90):
        verdict(True, "no alert fires after the node has restarted")


stop = threading.Event()
threads = [threading.Thread(target=clients, args=(stop, node), daemon=True) for node in NODES]
threads.append(threading.Thread(target=listen, args=(stop,), daemon=True))
try:
    for thread in threads:
        thread.start()
    run()
finally:
    stop.set()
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
