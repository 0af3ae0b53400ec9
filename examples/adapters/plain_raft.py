"""Raft as in Figures 2 and 13 of the paper, with six textbook bugs that can be switched on.

    raftly-lab test -- python3 plain_raft.py
    raftly-lab test -- python3 plain_raft.py --bug commit-old-term

To test your own Raft, copy this file and lab_adapter.py, and replace the methods of the class.
"""

import argparse
import random

from lab_adapter import Node, serve

BUGS = {
    "forget-vote": "a restart loses the vote",
    "count-old-votes": "a candidate counts votes from its earlier elections",
    "vote-for-any-log": "a node votes for a candidate whose log is behind",
    "skip-term-check": "a follower does not compare the term of the entry before the new ones",
    "commit-old-term": "a leader commits entries of earlier terms by counting copies",
    "commit-too-far": "a follower commits entries that it has not compared with the leader's",
}
ELECTION_TIMEOUT_MS = 200, 400
HEARTBEAT_MS = 80
MAX_ENTRIES_PER_MESSAGE = 2


class Stored:
    """The state that survives a crash. Every change counts as written to the disk at once."""

    def __init__(self):
        self.term = 0
        self.vote = None
        self.snapshot = 0, 0, []  # the last index, its term, and the commands up to there
        self.entries = []  # (term, command) for each index after the snapshot


class PlainRaft(Node):
    bug = None

    def __init__(self, cluster, name):
        super().__init__(cluster, name)
        self.stored = self.disk.setdefault("raft", Stored())
        if self.bug == "forget-vote":
            self.stored.vote = None
        self.role = "follower"
        self.commit = 0
        self.commands = []  # the state machine
        self.votes, self.next_index, self.match_index = set(), {}, {}
        self.restart_election_timer()
        if self.base() > 0:
            self.load_snapshot()

    # Reports for the lab

    def state(self):
        return {"term": self.stored.term, "role": self.role, "vote": self.stored.vote, "commit": self.commit}

    def log(self):
        return self.base() + 1, list(self.stored.entries)

    # The log

    def base(self):
        return self.stored.snapshot[0]

    def last_index(self):
        return self.base() + len(self.stored.entries)

    def term_at(self, index):
        return self.stored.snapshot[1] if index == self.base() else self.stored.entries[index - self.base() - 1][0]

    def last_position(self):
        return self.term_at(self.last_index()), self.last_index()

    def is_majority(self, count):
        return 2 * count > len(self.peers) + 1

    # Inputs

    def tick(self):
        if self.cluster.now_ms < self.deadline:
            return
        if self.role == "leader":
            self.replicate()
        else:
            self.campaign()

    def propose(self, command):
        if self.role == "leader":
            self.stored.entries.append((self.stored.term, command))
            self.replicate()

    def receive(self, sender, message):
        kind, term, fields = message
        if term > self.stored.term:
            if self.role == "leader":
                self.restart_election_timer()
            self.stored.term, self.stored.vote, self.role = term, None, "follower"
        if term == self.stored.term or (kind == "vote" and self.bug == "count-old-votes"):
            getattr(self, "on_" + kind)(sender, **fields)
        elif kind in ("append", "snapshot"):
            self.tell(sender, "outdated")

    def tell(self, peer, kind, **fields):
        self.send(peer, (kind, self.stored.term, fields), kind)

    def on_outdated(self, peer):
        """The term of this message has already deposed the leader."""

    # Elections (§5.2)

    def restart_election_timer(self):
        self.deadline = self.cluster.now_ms + random.uniform(*ELECTION_TIMEOUT_MS)

    def campaign(self):
        self.stored.term += 1
        self.stored.vote, self.role, self.votes = self.name, "candidate", {self.name}
        self.restart_election_timer()
        for peer in self.peers:
            self.tell(peer, "request_vote", last=self.last_position())

    def on_request_vote(self, candidate, last):
        up_to_date = last >= self.last_position() or self.bug == "vote-for-any-log"  # §5.4.1
        if up_to_date and self.stored.vote in (None, candidate):
            self.stored.vote = candidate
            self.restart_election_timer()
            self.tell(candidate, "vote")

    def on_vote(self, voter):
        self.votes.add(voter)
        if self.role == "candidate" and self.is_majority(len(self.votes)):
            self.role = "leader"
            self.next_index = dict.fromkeys(self.peers, self.last_index() + 1)
            self.match_index = dict.fromkeys(self.peers, 0)
            self.propose(None)  # An entry of the new term lets the leader commit the older ones.

    # Replication: the leader (§5.3)

    def replicate(self):
        self.deadline = self.cluster.now_ms + HEARTBEAT_MS
        for peer in self.peers:
            self.replicate_to(peer)

    def replicate_to(self, peer):
        previous = self.next_index[peer] - 1
        if previous < self.base():
            self.tell(peer, "snapshot", snapshot=self.stored.snapshot)
            return
        probes = previous > self.match_index[peer]  # The leader sends no entries until it knows where the logs match.
        entries = [] if probes else self.stored.entries[previous - self.base() :][:MAX_ENTRIES_PER_MESSAGE]
        self.tell(peer, "append", previous=previous, term=self.term_at(previous), entries=entries, commit=self.commit)

    def on_mismatch(self, follower, retry_at):
        if self.role == "leader" and retry_at < self.next_index[follower]:
            self.next_index[follower] = max(retry_at, self.match_index[follower] + 1)
            self.replicate_to(follower)

    def on_appended(self, follower, index):
        if self.role != "leader" or index <= self.match_index[follower]:
            return
        self.match_index[follower], self.next_index[follower] = index, index + 1
        copies = 1 + sum(match >= index for match in self.match_index.values())
        if index > self.commit and self.is_majority(copies):
            if self.term_at(index) == self.stored.term or self.bug == "commit-old-term":  # §5.4.2
                self.commit_through(index)
        if index < self.last_index():
            self.replicate_to(follower)

    # Replication: the follower (§5.3)

    def follow(self):
        self.role = "follower"
        self.restart_election_timer()

    def on_append(self, leader, previous, term, entries, commit):
        self.follow()
        if previous < self.base():  # The snapshot holds only committed entries.
            self.tell(leader, "appended", index=self.base())
            return
        if previous > self.last_index() or (self.term_at(previous) != term and self.bug != "skip-term-check"):
            self.tell(leader, "mismatch", retry_at=self.commit + 1)  # Committed entries match those of every leader.
            return
        for index, entry in enumerate(entries, previous + 1):
            if index > self.last_index() or self.term_at(index) != entry[0]:
                self.stored.entries[index - self.base() - 1 :] = [entry]
        matched = previous + len(entries)
        self.commit_through(min(commit, self.last_index() if self.bug == "commit-too-far" else matched))
        self.tell(leader, "appended", index=matched)

    # The state machine and snapshots (§7)

    def commit_through(self, index):
        while self.commit < index:
            self.commit += 1
            _, command = self.stored.entries[self.commit - self.base() - 1]
            if command is not None:
                self.commands.append(command)
            self.emit("apply", index=self.commit, command=command)
        if 0 < self.cluster.snapshot_every <= self.commit - self.base():
            self.store_snapshot((self.commit, self.term_at(self.commit), list(self.commands)))

    def on_snapshot(self, leader, snapshot):
        self.follow()
        if snapshot[0] > self.commit:
            self.store_snapshot(snapshot)
            self.load_snapshot()
        self.tell(leader, "appended", index=snapshot[0])

    def store_snapshot(self, snapshot):
        index, term, _ = snapshot
        matches = index <= self.last_index() and self.term_at(index) == term
        self.stored.entries = self.stored.entries[index - self.base() :] if matches else []
        self.stored.snapshot = snapshot

    def load_snapshot(self):
        self.commit, _, commands = self.stored.snapshot
        self.commands = list(commands)
        self.emit("restore", index=self.commit, commands=commands)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="A plain Raft for `raftly-lab test`.")
    parser.add_argument("--bug", choices=BUGS, metavar="BUG", help="; ".join(map(": ".join, BUGS.items())))
    PlainRaft.bug = parser.parse_args().bug
    serve(PlainRaft, tick_ms=20, network="messages", election_ms=300, can=["restart", "snapshots", "duplicates"],
          reports=["vote", "commit", "log"])
