"""Translates the output of record_steps into lines for RaftTrace.tla, and writes these as module TraceData.

The translation judges nothing. For each step of a Raft core, it names the actions that would explain what the core did.
TLC then checks that the specification allows these actions, and that they lead to the state that the core reports.
"""
import bisect
import collections
import json
import re

Line = collections.namedtuple("Line", "t node action arguments")
# The lines of a run. All of them may break the rules in `waived`, and the first `unjudged` lines may break any rule.
Trace = collections.namedtuple("Trace", "waived unjudged lines")
Position = collections.namedtuple("Position", "term index")
Entry = collections.namedtuple("Entry", "term data config")
Configuration = collections.namedtuple("Configuration", "voters outgoing learners named")
START = Position(0, 0)
UNKNOWN = 0

# Repeating one of these actions has no effect and gives the same verdict, unless another action came in between.
# Leaving out such repetitions removes most heartbeats from a trace.
IDEMPOTENT = {"Send", "CountAck", "FollowLeader", "GrantPreVote", "Addresses", "Applies", "ConfirmsWrite", "HasState",
              "CountsAsDurable", "HasWritten"}


class Message(dict):
    def __hash__(self):
        return hash(frozenset(self.items()))


def reach(request):
    if request["kind"] == "snapshot":
        return request["last"]
    prev, entries = request["prev"], request["entries"]
    return Position(entries[-1].term, prev.index + len(entries)) if entries else prev


class Translation:
    """The lines of one run. TLC's integers have 32 bits, so commands and incarnations get small numbers."""

    def __init__(self, records):
        self.lines = []
        self.commands = {}
        self.incarnations = collections.defaultdict(lambda: {"": UNKNOWN})
        self.nodes = {}
        for record in records:
            name = record["node"]
            node = self.nodes.get(name) or self.nodes.setdefault(name, Node(self, name))
            node.t = record["t"]
            getattr(node, "on_" + record["e"])(record)

    def command(self, data):
        return self.commands.setdefault(data, len(self.commands))

    def incarnation(self, node, text):
        known = self.incarnations[node]
        return known.setdefault(text, len(known))

    def entries(self, entries):
        return tuple(Entry(e["term"], self.command(e["data"]), self.configuration(e.get("config"))) for e in entries)

    def configuration(self, config):
        if config is None:
            return None
        named = frozenset((node, self.incarnation(node, text)) for node, text in config["incarnations"].items() if text)
        return Configuration(*sets_of(config), named)

    def request(self, request, sender, receiver):
        message = Message(request, **{"from": sender, "to": receiver})
        for field in message.keys() & {"last", "prev"}:
            message[field] = Position(*message[field])
        if "entries" in message:
            message["entries"] = self.entries(message["entries"])
        return message


def sets_of(config):
    return tuple(frozenset(config[part]) for part in ("voters", "outgoing", "learners"))


class Node:
    """Remembers what connects the records of one node, such as the request that a reply answers."""

    def __init__(self, run, name):
        self.run, self.name, self.t = run, name, 0
        self.repeated = set()
        self.own_incarnations = set()
        self.reads = 0

    def emit(self, action, *arguments):
        if action not in IDEMPOTENT:
            self.repeated.clear()
        elif (action, arguments) in self.repeated:
            return
        self.repeated.add((action, arguments))
        self.run.lines.append(Line(self.t, self.name, action, arguments))

    def on_start(self, record):
        state = self.state = record["state"]
        self.incarnation = self.run.incarnation(self.name, record["incarnation"])
        is_new = bool(self.own_incarnations) and self.incarnation not in self.own_incarnations
        self.own_incarnations.add(self.incarnation)
        self.calls = {}  # open requests to peers, by call id
        self.requests = {}  # requests from peers, by call id
        self.read_numbers = {}  # the number of each open read, by the id of the client's or follower's request
        self.leader_contact = None
        self.written = (state["term"], state["vote"])
        self.has_voted_or_changed_term = False  # since the last output
        self.images = []  # the term of each version of the persistent state (Image in Raft.tla) since this start
        self.synced = 0  # how many entries of `images` are durable
        self.campaigns = {}  # by term: how many of `images` must be durable before the node requests votes
        self.answered_after = {}  # by call id of an append: how many of `images` must be durable before the reply
        self.writes = collections.deque()
        if record["damaged_snapshot"]:
            self.emit("LoseSnapshot")
        action = "RestoreOldCopy" if record["old_copy"] else "Reincarnate" if is_new else "Restart"
        self.emit(action, state["term"], state["vote"], state["may_vote"], self.incarnation, Position(*record["base"]),
                  self.run.entries(record["entries"]), state["commit"], frozenset(record["initial_members"]))
        self.emit("UsesConfiguration", *sets_of(state["config"]), "snapshot" if state["commit"] else "start")

    def on_addressed(self, record):
        self.emit("Addresses", record["to"], self.run.incarnation(record["to"], record["incarnation"]))

    def on_confirmed(self, record):
        self.emit("ConfirmsWrite", Position(*record["at"]), self.run.command(record["data"]))

    def on_output(self, record):
        self.on_step(record)
        if write := record.get("write"):
            messages = [(self.outgoing(item), self.image_for(item)) for item in write["send"]]
            self.writes.append((write["id"], len(self.images), messages))
            self.written = tuple(write.get("vote", self.written))
        if self.has_voted_or_changed_term:
            self.emit("HasWritten", *self.written)
            self.has_voted_or_changed_term = False
        if record["applied"]:
            self.emit("Applies", record["applied_from"], self.run.entries(record["applied"]))

    def image_for(self, item):
        """The number of the image that was the latest when the core created the message `item`."""
        if "request" in item:
            return self.campaigns[item["request"]["term"]]
        last_of_term = bisect.bisect_right(self.images, item["reply"]["term"]) if item["reply"] else 0
        return self.answered_after.get(item["call"], last_of_term)

    def on_step(self, record):
        step = Step(record, self.state, record["state"], {event["is"]: event for event in record["events"]})
        self.now = record.get("now")
        incarnation = self.incarnation
        self.state = step.new
        if step.changes("term") or step.changes("vote"):
            self.has_voted_or_changed_term = True
            self.repeated.clear()
        if step.input:
            getattr(self, "handle_" + step.input["is"])(step.input, step)
        self.explain_changes(step)
        if any(map(step.changes, ("term", "vote", "may_vote", "last"))) or incarnation != self.incarnation:
            self.images.append(step.new["term"])
        if "campaign" in step.events:
            self.campaigns[step.new["term"]] = len(self.images)
        self.observe_log(step)
        if step.input and step.input["is"] == "request" and (step.input["request"] or {}).get("kind") == "append":
            self.answered_after[step.input["call"]] = len(self.images)
        self.explain_output(step)
        # A leader can commit entries and serve reads in the very step in which it steps down.
        if step.changes("role") and step.new["role"] == "Follower":
            self.calls.clear()
            self.emit("StepDown")
        self.observe_state(step)

    # ---- Inputs ----

    def handle_request(self, given, step):
        if given["request"] is None or "rejected" in step.events:
            return
        m = self.requests[given["call"]] = self.run.request(given["request"], given["from"], self.name)
        m.update(incarnation=self.run.incarnation(self.name, given["incarnation"]), held=Position(*given["held"]),
                 proven=given["proven"])
        if m["kind"] == "read":
            self.count_read("follower", given["call"])
            self.emit("ReceiveReadIndex", Message(m, round=0))
        elif m["kind"] in ("append", "snapshot") and m["term"] >= step.old["term"]:
            self.leader_contact = (m["from"], self.now)
            if m["kind"] == "append" and (step.changes("last") or step.changes("commit")):
                step.has_new_configuration = any(entry.config for entry in m["entries"])
                step.commit_is_explained = True
                self.emit("AcceptEntries", m, step.new["commit"])
            else:
                self.emit("FollowLeader", m)
        elif "vote" in step.events:
            self.emit("Vote", m, self.has_live_leader())
        elif m["kind"] == "timeout_now" and "campaign" in step.events:
            step.campaign_is_explained = True
            self.emit("TakeOver", m)
        elif step.changes("term"):
            self.emit("AdoptTerm", m, self.has_live_leader())

    def handle_reply(self, given, step):
        asked, reply = self.calls.pop(given["call"], None), given["reply"]
        if reply is None or "rejected" in step.events:
            return
        if step.changes("term") and "campaign" not in step.events:
            self.emit("AdoptTerm", Message(kind="reply", term=reply["term"]), False)
        if asked is None:
            return
        m = Message({"from": asked["to"], "term": asked["term"]})
        if asked["kind"] == "read":
            step.read_index = Message(m, round=asked["round"], commit=reply["commit"])
        elif reply["term"] > step.old["term"]:
            return
        elif asked["kind"] in ("append", "snapshot"):
            last = reach(asked) if reply["ok"] else START
            # The core does not know which incarnation of the peer it asked. The TLA+ action Addresses checks that.
            m.update(last=last, round=asked["round"], incarnation=UNKNOWN, mayVote=reply.get("may_vote", False))
            self.emit("CountAck", m)
        elif asked["kind"] == "pre_vote" and reply["ok"] and step.old["role"] == "PreCandidate":
            self.emit("CountPreVote", m)
        elif asked["kind"] == "vote" and reply["ok"] and asked["term"] == step.old["term"]:
            self.emit("CountVote", m)

    def handle_write_done(self, given, step):
        """One write can combine several images. Its messages leave as if the images had been written one by one."""
        while self.writes and self.writes[0][0] <= given["id"]:
            _, last_image, messages = self.writes.popleft()
            for m, image in messages:
                if m:
                    self.sync(image)
                    self.emit("Send", m)
            self.sync(last_image)

    def sync(self, image):
        if image > self.synced:
            self.emit("Sync", image - self.synced)
            self.synced = image

    def handle_read(self, given, step):
        self.count_read("client", given["id"])
        self.emit("ReceiveRead")

    def count_read(self, *key):
        self.reads += 1
        self.read_numbers[key] = self.reads

    def handle_snapshot_taken(self, given, step):
        self.emit("TakesSnapshot", Position(*given["last"]))

    def handle_suspicion(self, given, step):
        if self.leader_contact and self.leader_contact[0] == given["peer"]:
            self.leader_contact = None

    def handle_incarnation(self, given, step):
        self.incarnation = self.run.incarnation(self.name, given["id"])
        self.own_incarnations.add(self.incarnation)
        self.emit("LoseVotingRight", self.incarnation)

    def has_live_leader(self):
        """Whether the node has heard from a leader within an election timeout, according to its own clock."""
        return self.leader_contact is not None and self.now < self.leader_contact[1] + self.state["timeout"]

    # ---- Effects ----

    def explain_changes(self, step):
        if step.changes("may_vote") and step.new["may_vote"]:
            self.emit("GainVotingRight")
        elif step.changes("may_vote"):
            self.emit("LoseVotingRight", self.incarnation)
        if "pre_vote" in step.events:
            self.calls = {call: m for call, m in self.calls.items() if m["kind"] != "pre_vote"}
            self.emit("StartPreVote")
        if "campaign" in step.events:
            self.calls.clear()
            if not step.campaign_is_explained:
                self.emit("Campaign")
        if step.changes("role") and step.new["role"] == "Leader":
            self.calls.clear()
            self.leader_contact = None
            self.emit("BecomeLeader")
        if installed := step.events.get("installed"):
            self.emit("InstallSnapshot", Position(*installed["last"]), step.old["corrupt"])
            self.emit("HasInstalled", Position(*step.new["last"]))
            return
        for entry in self.run.entries(step.record.get("proposed", ())):
            self.emit("Propose", entry)
            if entry.config:
                step.has_new_configuration = True
                members = entry.config.voters | entry.config.outgoing | entry.config.learners
                self.calls = {call: m for call, m in self.calls.items() if m["to"] in members}
        if step.changes("commit") and not step.commit_is_explained:
            self.emit("Commit", step.new["commit"])

    def explain_output(self, step):
        for outcome in step.record["outcomes"]:
            number = self.read_numbers.pop(("client", outcome["id"]))
            if step.read_index:
                self.emit("ServeReadAsFollower", number, step.read_index, outcome["index"])
            else:
                self.emit("ServeRead", number, outcome["index"])
        for item in step.record["send"]:
            if m := self.outgoing(item):
                self.emit("Send", m)

    def outgoing(self, item):
        """Returns the message that the specification must allow, or None if `item` promises nothing."""
        if "request" in item:
            if item["request"] is None:
                return None
            m = self.run.request(item["request"], self.name, item["to"])
            self.calls[item["call"]] = Message(m, round=self.reads)
            return m
        asked, reply = self.requests.pop(item["call"], None), item["reply"]
        if asked is None or reply is None:
            return None
        m = Message({"from": self.name, "to": asked["from"], "term": asked["term"]})
        if asked["kind"] in ("append", "snapshot") and reply["term"] <= asked["term"]:
            last = reach(asked) if reply["ok"] else START
            return Message(m, kind="ack", last=last, mayVote=reply.get("may_vote", False))
        if asked["kind"] == "vote" and reply["ok"]:
            return Message(m, kind="granted")
        if asked["kind"] == "pre_vote" and reply["ok"]:
            self.emit("GrantPreVote", asked, self.has_live_leader())
        if asked["kind"] == "read" and reply["ok"]:
            self.emit("ServeRead", self.read_numbers.pop(("follower", item["call"])), reply["commit"])
        return None

    def observe_state(self, step):
        new = step.new
        if any(map(step.changes, ("term", "vote", "may_vote", "role", "last", "commit"))) or step.cause != "other":
            self.emit("HasState", new["term"], new["vote"], new["may_vote"], new["role"].lower(),
                      Position(*new["last"]), new["commit"])

    def observe_log(self, step):
        if step.changes("config") or step.has_new_configuration or step.cause != "other":
            self.emit("UsesConfiguration", *sets_of(step.new["config"]), step.cause)
        if step.changes("stable") or step.cause != "other":
            self.emit("CountsAsDurable", step.new["stable"])


class Step:
    """One step of a core: its input, the states before and after, and what the translation has found out so far."""

    def __init__(self, record, old, new, events):
        self.record, self.input, self.old, self.new, self.events = record, record.get("input"), old, new, events
        self.commit_is_explained = self.campaign_is_explained = self.has_new_configuration = False
        self.read_index = None
        self.cause = "snapshot" if "installed" in events else "truncation" if "truncated" in events else "other"

    def changes(self, field):
        return self.old[field] != self.new[field]


# ---- TLA+ ----

def literal(value):
    match value:
        case bool():
            return str(value).upper()
        case int():
            return str(value)
        case str():
            return json.dumps(value)
        case Position(term, index):
            return f"P({term},{index})"
        case Entry(term, data, None):
            return f"E({term},{data})"
        case Entry(term, data, config):
            return f"Entry({term},{data},Configuration({','.join(map(literal, config))}))"
        case frozenset():
            return "{" + ",".join(sorted(map(literal, value))) + "}"
        case dict():
            return "[" + ",".join(f"{field}|->{literal(item)}" for field, item in value.items()) + "]"
    return "<<" + ",".join(map(literal, value)) + ">>"


def write_module(file, traces):
    """`traces` is a list of Trace."""
    nodes = set()
    file.write("---- MODULE TraceData ----\nEXTENDS Logs\n"
               "P(term, index) == Position(term, index)\nE(term, data) == Entry(term, data, NoConfiguration)\n")
    for number, (waived, unjudged, lines) in enumerate(traces):
        rows = ",\n".join(literal((line.action, line.node, *line.arguments)) for line in lines)
        nodes.update(re.findall(r'"(n\d+)"', rows))
        file.write(f"T{number} == [waived |-> {literal(frozenset(waived))}, unjudged |-> {unjudged},\n"
                   f"lines |-> <<\n{rows}>>]\n")
    file.write(f"Nodes == {literal(frozenset(nodes))}\n")
    file.write(f"Traces == <<{', '.join(f'T{number}' for number in range(len(traces)))}>>\n====\n")
