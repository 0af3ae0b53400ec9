"""Describes the public interfaces of the current build as sets of facts. `make freeze` records these facts."""

import re
import sys
import urllib.request

from support import ROOT, TIMEOUT, Cluster, eventually, program, run

import raftly

GOLDEN = ROOT / "tests/golden/v1"


def wire():
    return set(run(program("print_interface"), "wire").splitlines())


def http(specification=ROOT / "server/api/openapi.yaml"):
    return set(run(program("print_interface"), "http", specification).splitlines())


def command_line_facts(name):
    """Returns the flags, commands and exit statuses in a program's help, and the defaults that are single words."""
    facts = set()
    for term, description in re.findall(r"^  (\S+(?: \S+)*)(.*(?:\n   +.*)*)", run(program(name), "-h"), re.M):
        command = re.match(r"(?:[a-z][a-z-]* ?)*", term)[0].strip()
        subject = f"{name} {command}".strip()
        if term.isdigit():
            facts.add(f"{name} exits with {term}")
        elif command:
            facts.add(subject)
        for flag, value in re.findall(r"(?<![\w-])(-[a-z][a-z-]*)( [A-Z])?", term):
            facts.add(f"{subject} {flag}{' VALUE' if value else ''}")
        if default := re.search(r"\(default\s+(\w+)[,;)]", description):
            facts.add(f"{name} {command or re.match(r'[a-z-]+', term)[0]}: default {default[1]}")
    return facts


def flags():
    return command_line_facts("raftly-server") | command_line_facts("raftly-client")


def metrics_page(address):
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=TIMEOUT) as response:
        return response.read().decode()


def problems(address):
    return [line for line in metrics_page(address).splitlines() if line.startswith("raftly_health_problem{")]


def metrics():
    """Returns the names, types and labels of the metrics of a cluster that serves requests and then loses a node."""
    with Cluster() as cluster:
        for address in cluster.addresses:
            with raftly.Client([address], deadline=TIMEOUT) as client:
                client.put("key", "value")
                client.get("key")
        text = "".join(metrics_page(address) for address in cluster.addresses)
        # The labels of raftly_health_problem appear only while the cluster has a problem.
        cluster.kill(2)
        assert eventually(lambda: 'member="node2"' in "".join(problems(cluster.addresses[0])))
        text += "\n".join(problems(cluster.addresses[0]))
    facts = {f"{name}: {kind}" for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", text, re.M)}
    for name, labels in re.findall(r"^(\w+){(.*)}", text, re.M):
        facts |= {f"{name}: label {label}" for label in re.findall(r'(\w+)="', labels) if label != "le"}
    return facts


def frozen(interface):
    """Returns the recorded facts for one of the functions wire, http, flags and metrics."""
    path = GOLDEN / f"{interface.__name__}.txt"
    return set(path.read_text().splitlines())


def freeze():
    """Adds new facts to the recorded ones, and never removes any. Returns whether all recorded facts are still true."""
    compatible = True
    for interface in (wire, http, flags, metrics):
        old, new = frozen(interface), interface()
        (GOLDEN / f"{interface.__name__}.txt").write_text("".join(fact + "\n" for fact in sorted(old | new)))
        print(f"{interface.__name__}: {len(old | new)} facts, {len(new - old)} added")
        for fact in sorted(old - new):
            print("  INCOMPATIBLE, no longer true:", fact)
            compatible = False
    return compatible


if __name__ == "__main__":
    sys.exit(0 if freeze() else "Restore these facts. tests/compatibility/README.md describes the exceptions.")
