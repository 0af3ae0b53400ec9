"""Checks the specification itself, with the bounds of RaftModel.cfg or with variants of them."""
import collections
import re

import tlc

# `violates` names the invariant that TLC must find violated, or is None if the model must be safe.
Model = collections.namedtuple("Model", "name constants violates", defaults=[None])

TWO_SERVERS = {"Server": "{a, b}", "InitialMembers": "{a, b}"}
# An initial member loses its data directory before the leader of term 1 knows its incarnation.
UNNAMED = {"NamedFromTheStart": "FALSE", "MaxWipes": 1, "WipeAfter": 2}

EXHAUSTIVE = [
    Model("3 servers, 2 terms, 1 entry", {}),
    Model("3 servers, 2 terms, 1 entry, 1 lost directory", UNNAMED),
    Model("3 servers, 1 term, 1 entry, 1 restart, snapshots",
          {"Features": '{"snapshots"}', "MaxTerm": 1, "MaxWrites": 2, "MaxRestarts": 1}),
    Model("2 servers, 2 terms, 1 entry, 1 restart, snapshots",
          {**TWO_SERVERS, "Features": '{"snapshots"}', "MaxWrites": 2, "MaxRestarts": 1}),
]

# Each of these models switches off one rule, and TLC must find a violation. If it finds none, either the rule is
# unnecessary or the invariant is too weak.
BROKEN = [
    Model("without one_vote_per_term", {"Off": '{"one_vote_per_term"}', "MaxTerm": 1}, "ElectionSafety"),
    Model("without sync_before_send", {"Off": '{"sync_before_send"}', "MaxTerm": 1, "MaxLog": 0, "MaxRestarts": 1},
          "ElectionSafety"),
    Model("without quorum_commit", {**TWO_SERVERS, "Off": '{"quorum_commit"}', "MaxRestarts": 1}, "LeaderCompleteness"),
    Model("without election_restriction", {"Off": '{"election_restriction"}'}, "LeaderCompleteness"),
    Model("without only_voters_confirm", {**UNNAMED, "Off": '{"only_voters_confirm"}'}, "StateMachineSafety"),
    Model("without no_op_before_read", {**TWO_SERVERS, "Off": '{"no_op_before_read"}', "MaxReads": 1}, "NoStaleRead"),
]

RANDOM = Model("random walks", {
    "Server": "{a, b, c, d}", "Features": '{"pre_vote", "transfer", "snapshots", "members"}',
    "Rarity": 30, "MaxTerm": 5, "MaxLog": 10, "MaxWrites": 3, "MaxReads": 2, "MaxRestarts": 2, "MaxWipes": 1})


def run(model, *arguments, java=()):
    """Returns TLC's output, and the violated invariant or None."""
    with tlc.directory() as where:
        text = (where / "RaftModel.cfg").read_text()
        for name, value in model.constants.items():
            text, count = re.subn(rf"(?m)^  {name} = .*$", f"  {name} = {value}", text)
            assert count == 1, name
        (where / "RaftModel.cfg").write_text(text)
        output = tlc.run(where, "-workers", 1, *arguments, "RaftModel", java=["-Xmx3g", *java])
    if violation := re.search(r"Invariant (\w+) is violated", output):
        return output, violation[1]
    if "Error" in output or "Finished in" not in output:
        raise tlc.failure(output)
    return output, None


def verdict(model, output, violated, extent):
    """Returns whether the model behaves as expected, and a report."""
    if violated == model.violates:
        steps = len(re.findall(r"(?m)^State \d+:", output)) - 1
        return True, f"{model.name}: " + (f"violates {violated} after {steps} steps" if violated else f"safe, {extent}")
    if not violated:
        return False, f"{model.name}: TLC should have found a violation of {model.violates}"
    log = tlc.WORK / (re.sub(r"\W+", "-", model.name) + ".log")
    log.write_text(output)
    return False, f"{model.name}: violates {violated}; the steps are in {log}"


def search(model):
    output, violated = run(model)
    states = re.findall(r"(\d+) distinct states found", output)[-1]
    return [verdict(model, output, violated, f"{int(states):,} states")]


def walk(seconds):
    output, violated = run(RANDOM, "-simulate", "-depth", 600, java=[f"-Dtlc2.TLC.stopAfter={seconds}"])
    states = max(map(int, re.findall(r"(\d+) states checked", output)), default=0)
    return [verdict(RANDOM, output, violated, f"{states:,} states")]
