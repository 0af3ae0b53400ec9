"""Says in words which step of a trace the specification has rejected, and why."""
import textwrap

import tlc
import translate

# Plain words for TLA+ actions; {0}, {1}, ... are the action's arguments. Other actions are described by their names.
STEPS = {
    "Campaign": "starts an election",
    "GrantPreVote": "grants {0[from]} a pre-vote for term {0[term]}",
    "Vote": "votes for {0[from]} in term {0[term]}",
    "AdoptTerm": "adopts term {0[term]} from {sender}",
    "BecomeLeader": "becomes leader",
    "Propose": "appends an entry in term {0.term}",
    "Propose change": "appends a new configuration in term {0.term}",
    "FollowLeader": "follows {0[from]} in term {0[term]}",
    "AcceptEntries": "accepts an append from {0[from]} that continues after index {0[prev].index}",
    "Commit": "commits its log up to index {0}",
    "InstallSnapshot": "installs a snapshot that ends at index {0.index}",
    "ServeRead": "serves a read of the state at index {1}",
    "ServeReadAsFollower": "serves a read of the state at index {2}",
    "Restart": "restarts in term {0}, with a log that ends at index {length}",
    "Reincarnate": "has lost data, and starts again as a new incarnation",
    "HasState": "is a {3} in term {0}, with a log that ends at index {4.index} (term {4.term})",
    "HasInstalled": "installs a snapshot, and then has a log that ends at index {0.index}",
    "HasWritten": "changes its term or vote without writing the change to its disk",
    "CountsAsDurable": "counts its log as durable up to index {0}",
    "UsesConfiguration": "uses a configuration with the voters {voters}",
    "ConfirmsWrite": "tells a client that its write is committed at index {0.index}",
    "Send vote": "asks {0[to]} for its vote in term {0[term]}",
    "Send granted": "sends its vote in term {0[term]} to {0[to]}",
    "Send append": "sends {0[to]} an append with commit index {0[commit]}",
    "Send ack": "acknowledges the log up to index {0[last].index} to {0[to]}",
}


def step(line):
    action, arguments = line.action, line.arguments
    details = {}
    if action == "Send":
        action += " " + arguments[0]["kind"]
    elif action == "Propose" and arguments[0].config:
        action += " change"
    elif action == "AdoptTerm":
        details["sender"] = "the candidate " + arguments[0]["from"] if "from" in arguments[0] else "a reply"
    elif action == "Restart":
        details["length"] = arguments[4].index + len(arguments[5])
    elif action == "UsesConfiguration":
        details["voters"] = ", ".join(sorted(arguments[0]))
    return f"{line.node} {STEPS.get(action, 'takes the step ' + action).format(*arguments, **details)}."


def condition(sentence):
    """Returns the place and the formula of the rule with this sentence."""
    for module in ("Raft.tla", "RaftTrace.tla"):
        before, found, after = (tlc.HERE / module).read_text().partition(f'"{sentence}",')
        depth = 0
        for length, character in enumerate(after):
            depth += (character == "(") - (character == ")")
            if depth < 0:
                return f"tests/tla/{module}:{before.count(chr(10)) + 1}", " ".join(after[:length].split())
    raise tlc.Error(f"the specification has no rule that says: {sentence}")


def rejection(found):
    line = found.line
    place, formula = condition(found.sentence)
    arguments = ",".join(map(translate.literal, (line.node, *line.arguments)))
    arguments = textwrap.shorten(arguments.replace(",", ", "), 300)
    parts = {"line": f"{found.number}, at {line.t:.3f} ms", "step": step(line), "action": f"{line.action}({arguments})",
             "rule": f"{found.rule}: {found.sentence}", "fails": formula, "see": place}
    return "\n".join(textwrap.fill(text, 80, initial_indent=f"  {label:8}", subsequent_indent=" " * 10)
                     for label, text in parts.items())
