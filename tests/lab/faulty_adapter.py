"""The plain Raft with one defect or peculiarity that its own switches lack: faulty_adapter.py CLASS [GREETING]

GREETING is a JSON object that replaces fields of the greeting.
"""

import json
import os
import pathlib
import random
import signal
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "examples/adapters"))
from lab_adapter import serve
from plain_raft import PlainRaft


class Aborts(PlainRaft):
    def on_appended(self, follower, index):
        raise ValueError("no disk space")


class LeadsTooSoon(PlainRaft):
    """A voter believes that it has won the election as well."""

    def follow(self):
        self.role = "leader"


class CommitsAlone(PlainRaft):
    def propose(self, command):
        super().propose(command)
        if self.role == "leader":
            self.commit_through(self.last_index())


class DoublesWrites(PlainRaft):
    def propose(self, command):
        super().propose(command)
        super().propose(command)


class InventsCommands(PlainRaft):
    def propose(self, command):
        super().propose(command or 999)


class NeedsAllNodes(PlainRaft):
    def is_majority(self, count):
        return count > len(self.peers) if self.role == "leader" else super().is_majority(count)


class HalfIsMajority(PlainRaft):
    def is_majority(self, count):
        return 2 * count >= len(self.peers) + 1


class FollowerAppends(PlainRaft):
    def propose(self, command):
        super().propose(command)
        if self.role != "leader":
            self.stored.entries.append((self.stored.term, command))


class AbortsOnDuplicate(PlainRaft):
    def send(self, peer, message, text):
        super().send(peer, (self.cluster.sent, message), text)

    def receive(self, sender, message):
        assert message[0] not in self.disk, "received twice"
        self.disk[message[0]] = True
        super().receive(sender, message[1])


class ReloadsSnapshot(PlainRaft):
    """Is correct. It loads a snapshot again if the leader repeats it. Only n1 starts elections."""

    def on_snapshot(self, leader, snapshot):
        if snapshot[0] == self.commit == self.base():
            self.load_snapshot()
        super().on_snapshot(leader, snapshot)

    def campaign(self):
        if self.name == "n1":
            super().campaign()


class AbortsAtOnce(PlainRaft):
    """Makes each seed fail at once, so that the lab saves its script."""

    def tick(self):
        raise ValueError()


class VotesTwice(PlainRaft):
    def on_request_vote(self, candidate, last):
        super().on_request_vote(candidate, last)
        self.report_changes()
        self.stored.vote = self.name


class ChangesCommand(PlainRaft):
    def on_append(self, leader, entries, **fields):
        super().on_append(leader, entries=[(term, 99) for term, _ in entries], **fields)


class AppendsAfterAnyEntry(PlainRaft):
    """Only leaders apply entries, so that the logs show the defect first."""

    bug = "skip-term-check"

    def on_mismatch(self, follower, retry_at):
        super().on_mismatch(follower, self.next_index[follower] - 1)

    def commit_through(self, index):
        self.cluster.snapshot_every = 0
        if self.role == "leader":
            super().commit_through(index)


class LosesWriteInSnapshot(PlainRaft):
    def store_snapshot(self, snapshot):
        super().store_snapshot((*snapshot[:2], snapshot[2][:-1]))


class RepeatsSnapshot(PlainRaft):
    def on_snapshot(self, leader, snapshot):
        self.follow()
        self.emit("restore", index=snapshot[0], commands=snapshot[2])
        self.tell(leader, "mismatch", retry_at=0)


class NeverRejoins(PlainRaft):
    def __init__(self, cluster, name):
        self.has_restarted = name in cluster.disks
        super().__init__(cluster, name)

    def tick(self):
        if not self.has_restarted:
            super().tick()

    def receive(self, sender, message):
        if not self.has_restarted:
            super().receive(sender, message)


class LosesLastEntry(PlainRaft):
    def crash(self):
        self.stored.entries.pop()


class LosesLogAfterSnapshot(PlainRaft):
    def crash(self):
        if self.base() > 0:
            self.stored.entries = []


class AbortsAfterSnapshot(PlainRaft):
    def load_snapshot(self):
        super().load_snapshot()
        raise ValueError()


class PrintsEffectiveMessages(PlainRaft):
    """Prints the label of each message that changes a node, and aborts after a second. It repeats all its reports."""

    def send(self, peer, message, text):
        label = f"m{self.cluster.sent}"
        super().send(peer, (label, message), label)

    def receive(self, sender, message):
        before = self.state(), self.log()
        super().receive(sender, message[1])
        if (self.state(), self.log()) != before:
            print(message[0], file=sys.stderr)
        self.reported_state = self.reported_log = None

    def tick(self):
        assert self.cluster.now_ms < 1000
        super().tick()


class LoadsSnapshotSilently(PlainRaft):
    def emit(self, event, **fields):
        if event != "restore":
            super().emit(event, **fields)


class HidesOwnEntries(PlainRaft):
    """Is correct. It reports no "apply" for a no-op, and a follower compacts each entry as soon as it is committed."""

    def emit(self, event, **fields):
        if event != "apply" or fields["command"]:
            super().emit(event, **fields)

    def state(self):
        return super().state() | ({} if "commit" in greeting["reports"] else {"commit": None})

    def commit_through(self, index):
        super().commit_through(index)
        if self.role == "follower" and self.commit > self.base():
            self.store_snapshot((self.commit, self.term_at(self.commit), list(self.commands)))


class ReportsNoCommit(PlainRaft):
    def state(self):
        return super().state() | {"commit": 0}


class ReportsLittle(PlainRaft):
    def state(self):
        return {"term": self.stored.term, "role": self.role}

    def log(self):
        return None


class ReportsLittleAndVotesForAnyLog(ReportsLittle):
    bug = "vote-for-any-log"


class ForgetsVoteAndDiffers(PlainRaft):
    bug = "forget-vote"

    def send(self, peer, message, text):
        super().send(peer, message, str(random.SystemRandom().random()))


class CountsRuns(PlainRaft):
    run = 0

    def __init__(self, cluster, name):
        if not cluster.disks:
            CountsRuns.run += 1
            self.on_new_run()
        super().__init__(cluster, name)

    def on_new_run(self):
        print(f"This is run {self.run}.", file=sys.stderr)


class AbortsAtWrite(CountsRuns):
    def propose(self, command):
        assert command is None, f"in run {self.run}"
        super().propose(command)


class InterruptsShrinking(AbortsAtWrite):
    def on_new_run(self):
        if self.run == 2:
            os.kill(os.getppid(), signal.SIGTERM)


class IsSlowToShrink(AbortsAtWrite):
    """Its second run takes at least a second, and it refuses a third run."""

    def on_new_run(self):
        if self.run == 3:
            sys.exit(1)
        time.sleep(self.run - 1)


class FailsInManyWays(CountsRuns):
    """The first two runs of a process abort, the third invents a command, the fourth passes, and the fifth exits."""

    def propose(self, command):
        assert self.run > 2
        if self.run == 5:
            sys.exit(1)
        super().propose(999 if self.run == 3 else command)


class NeedsOrderedConnections(PlainRaft):
    """Aborts if the lab breaks a promise of the network "connections", or injects a fault that "can" excludes."""

    def __init__(self, cluster, name):
        assert name not in cluster.disks and cluster.snapshot_every == 0
        self.last_sent, self.last_received = {}, {}
        super().__init__(cluster, name)

    def link(self, peer, up):
        assert up != (peer in self.last_received)
        self.last_sent[peer] = self.last_received[peer] = 0
        if not up:
            del self.last_received[peer]

    def send(self, peer, message, text):
        self.last_sent[peer] = self.last_sent.get(peer, 0) + 1
        super().send(peer, (self.last_sent[peer], message), text)

    def receive(self, sender, message):
        self.last_received[sender] += 1
        assert message[0] == self.last_received[sender]
        super().receive(sender, message[1])


greeting = dict(network="messages", election_ms=300, can=["restart", "snapshots"], reports=["vote", "commit", "log"])
greeting |= json.loads(sys.argv[2] if sys.argv[2:] else "{}")
serve(globals()[sys.argv[1]], tick_ms=20, **greeting)
