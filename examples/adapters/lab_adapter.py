"""Speaks the protocol of `raftly-lab test` for a library in Python. docs/other-libraries.md describes the protocol."""

import json
import os
import random
import sys
import traceback


class Node:
    """One life of a node. An adapter derives from this class, and overrides the methods that do nothing here."""

    def __init__(self, cluster, name):
        self.cluster = cluster
        self.name = name
        self.peers = [peer for peer in cluster.names if peer != name]
        self.disk = cluster.disks.setdefault(name, {})  # survives a crash
        self.reported_state = self.reported_log = None

    def tick(self):
        """Lets the node look at its timers. The time in milliseconds is self.cluster.now_ms."""

    def receive(self, sender, message):
        """Handles a message that a peer has passed to send()."""

    def propose(self, command):
        """Proposes an integer. The node may refuse it."""

    def link(self, peer, up):
        """Handles a new or broken connection, if the network is "connections"."""

    def crash(self):
        """Frees resources. It must not store anything."""

    def state(self):
        """Returns a dict with term and role, and with vote and commit if the greeting lists them."""

    def log(self):
        """Returns the index of the first entry and a new list of (term, command), if the greeting lists "log"."""

    def send(self, peer, message, text):
        """Sends any object, which must not change afterwards. The page labels the message with `text`."""
        self.cluster.sent += 1
        self.cluster.messages[self.cluster.sent] = self.name, message
        self.cluster.events.append({"e": "send", "id": self.cluster.sent, "from": self.name, "to": peer, "text": text})

    def emit(self, event, **fields):
        self.cluster.events.append({"e": event, "node": self.name, **fields})

    def report_changes(self):
        if (state := self.state()) != self.reported_state:
            self.reported_state = state
            self.emit("state", **state)
        if (log := self.log()) != self.reported_log:
            first, entries = self.reported_log = log
            entries = [{"term": term, "command": command} for term, command in entries]
            self.emit("log", **{"from": first, "entries": entries})


class Cluster:
    """The nodes, disks and messages of one run."""

    def __init__(self, begin, node_class, tick_ms):
        random.seed(begin["seed"])
        self.names = begin["nodes"]
        self.snapshot_every = begin["snapshot_every"]
        self.node_class = node_class
        self.tick_us = 1000 * tick_ms
        self.now_us = self.sent = 0
        self.nodes, self.disks, self.messages, self.events = {}, {}, {}, []

    @property
    def now_ms(self):
        return self.now_us / 1000

    def handle(self, request):
        name = request.get("node")
        match request["do"]:
            case "start":
                self.step(name, lambda: self.nodes.update({name: self.node_class(self, name)}))
            case "crash":
                self.nodes.pop(name).crash()
            case "deliver":
                self.step(name, self.nodes[name].receive, *self.messages[request["id"]])
                if not request.get("keep"):
                    del self.messages[request["id"]]
            case "lose":
                del self.messages[request["id"]]
            case "link":
                self.step(name, self.nodes[name].link, request["peer"], request["up"])
            case "propose":
                self.step(name, self.nodes[name].propose, request["command"])
            case "wait":
                self.wait(request["until_us"])

    def wait(self, until_us):
        while self.now_us < until_us and not self.events:
            self.now_us = min(until_us, (self.now_us // self.tick_us + 1) * self.tick_us)
            if self.now_us % self.tick_us == 0:
                for name, node in self.nodes.items():
                    self.step(name, node.tick)

    def step(self, name, function, *arguments):
        try:
            function(*arguments)
        except Exception as error:
            place = traceback.extract_tb(error.__traceback__)[-1]
            text = f"{error!r} in {os.path.basename(place.filename)}, line {place.lineno}"
            self.events.append({"e": "abort", "node": name, "text": text})
        else:
            self.nodes[name].report_changes()


def serve(node_class, tick_ms, **greeting):
    """Sends the greeting, and answers requests until the input ends."""
    replies = os.dup(1)
    os.dup2(2, 1)  # Whatever the library prints goes to standard error.
    with open(replies, "w", buffering=1) as output:
        output.write(json.dumps({"protocol": 1, **greeting}) + "\n")
        for request in map(json.loads, sys.stdin):
            if request["do"] == "begin":
                cluster = Cluster(request, node_class, tick_ms)
            cluster.handle(request)
            output.write(json.dumps({"now_us": cluster.now_us, "events": cluster.events}) + "\n")
            cluster.events.clear()
