"""Tests `raftly-lab test` with the plain Raft of examples/adapters, and with adapters that misbehave."""

import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = pathlib.Path(os.environ.get("RAFTLY_BIN_DIR", ROOT / "bin")) / "raftly-lab"
PLAIN_RAFT = [sys.executable, str(ROOT / "examples/adapters/plain_raft.py")]
UNSHRUNK = "--shrink-time", "0"
FULLY_SHRUNK = "--shrink-time", "65535"  # The result must not depend on the speed of the machine.
GREETING = '{"protocol":1,"network":"messages","election_ms":300,"reports":["log"]}'


def faulty(name, **greeting):
    return [sys.executable, str(ROOT / "tests/lab/faulty_adapter.py"), name, json.dumps(greeting)]


def shell(script):
    return ["sh", "-c", script]


def replies(*lines):
    """Returns an adapter that answers "begin" correctly, the next requests with `lines`, and the rest with the last."""
    first = ('{"now_us":0,"events":[]}', *lines[:-1])
    script = "".join(f"read _; echo {shlex.quote(line)}; " for line in first)
    return shell(f"echo '{GREETING}'; {script} while read _; do echo {shlex.quote(lines[-1])}; done")


def events(*items):
    return json.dumps({"now_us": 0, "events": items})


def state(node="n1", **fields):
    return {"e": "state", "node": node, "term": 0, "role": "follower", **fields}


def put(at_ms, value, node="leader"):
    return {"at_ms": at_ms, "do": "put", "node": node, "key": "x", "value": str(value)}


class LabTest(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def lab(self, exit_code, command, *flags):
        """Returns the output as one line, and keeps its lines in self.output."""
        result = subprocess.run([LAB, "test", *flags, "--", *command], cwd=self.directory, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.output = result.stdout
        self.assertEqual(result.returncode, exit_code, self.output)
        return " ".join(self.output.split())

    def assert_fits_terminal(self):
        lines = [line for line in self.output.splitlines() if not line.startswith("    -- ")]  # the adapter's command
        self.assertLessEqual(max(map(len, lines)), 80, self.output)

    def script(self, actions, duration_ms, **settings):
        """Returns the flags that run these actions on three nodes."""
        experiment = {"format": 1, "nodes": 3, "seed": 1, "duration_ms": duration_ms, "actions": actions}
        path = self.directory / "script.json"
        defaults = {"snapshot_every": 4, "late_percent": 0, "late_ms": 0}
        path.write_text(json.dumps({**defaults, **settings, "experiment": experiment}))
        return "--experiment", path

    def saved(self, suffix):
        (path,) = self.directory.glob("raftly-pages/seed-*" + suffix)
        return path


class Violations(LabTest):
    def test_correct_raft_passes_with_all_checks(self):
        output = self.lab(0, PLAIN_RAFT, "--seeds", "1-40")
        self.assertRegex(output, r"No violation in 40 seeds, with \d{3} confirmed writes. This proves nothing")
        self.assertIn("All checks could run.", output)

    def test_own_entry_that_is_compacted_without_any_report_is_no_violation(self):
        # When the first leader returns, the no-op of the second leader replaces its write.
        script = self.script([{"at_ms": 600, "do": "isolate", "node": "leader"}, put(610, 1)], 1700)
        for reports in (["commit", "log", "vote"], ["log", "vote"]):
            with self.subTest(reports):
                self.lab(0, faulty("HidesOwnEntries", reports=reports), *script)

    def test_each_planted_bug_is_found_and_told_in_twelve_steps(self):
        bugs = {
            "forget-vote": "has forgotten its vote",
            "count-old-votes": "voted for it in that term",
            "vote-for-any-log": "has become leader without",
            "skip-term-check": "although it was never committed",
            "commit-old-term": "no majority has an entry of its own term",
            "commit-too-far": "although it was never committed",
        }
        for bug, words in bugs.items():
            with self.subTest(bug):
                output = self.lab(1, [*PLAIN_RAFT, "--bug", bug], "--seeds", "1-200", *FULLY_SHRUNK)
                self.assertIn(words, output)
                self.assertLessEqual(len(re.findall(r"^ +\d+ ms ", self.output, re.MULTILINE)), 12, self.output)
                self.assertNotRegex(output, "waiting for a majority|disk|harmless|not deterministic")
                self.assert_fits_terminal()

    def test_remaining_checks_find_their_defects(self):
        defects = {
            "Aborts": "aborts: ValueError('no disk space') in faulty_adapter.py",
            "LeadsTooSoon": "have both become leader of term",
            "CommitsAlone": "although only",
            "ChangesCommand": "Raft compares only indexes and terms",
            "AppendsAfterAnyEntry": "Raft assumes that logs with a common entry are equal",
            "DoublesWrites": "although it was already applied at index",
            "InventsCommands": "although no client has sent it",
            "NeedsAllNodes": "although a majority of the nodes is running and connected",
            "VotesTwice": "has voted twice",
            "LosesWriteInSnapshot": "which lacks the",
            "RepeatsSnapshot": "100 times, and does not catch up",
            "NeverRejoins": "ms since all faults ended. The last message of the leader",
            "LosesLastEntry": "lost it in a restart",
            "LoadsSnapshotSilently": "it applies a later entry without having applied this one",
        }
        # The first leader is cut off with a write, and later needs a snapshot. The second leader restarts.
        actions = [{"at_ms": 600, "do": "isolate", "node": "leader"}]
        actions += [put(at_ms, value) for value, at_ms in enumerate([610, 1500, 1510, 1520, 1530], 1)]
        actions += [{"at_ms": 1600, "do": "crash", "node": "leader"}]
        script = self.script(actions, 1700)
        self.lab(0, PLAIN_RAFT, *script)
        for defect, words in defects.items():
            with self.subTest(defect):
                self.assertIn(words, self.lab(1, faulty(defect), *script))

    def test_required_events_suffice_to_find_a_lost_write(self):
        output = self.lab(1, faulty("ReportsLittleAndVotesForAnyLog", reports=[]))
        self.assertNotIn("empty", output)
        self.assertIn("These checks could not run", output)

    def test_result_names_the_checks_that_could_not_run(self):
        output = self.lab(0, faulty("ReportsLittle", reports=[]), "--seeds", "1-3")
        self.assertEqual(re.findall(r"\(needs (.*?)\)", output), ["vote", "log", "vote", "log", "log", "commit and log"])

    def test_lab_injects_only_the_faults_that_the_adapter_allows(self):
        output = self.lab(0, faulty("NeedsOrderedConnections", network="connections", can=[]), "--seeds", "18-27")
        self.assertIn("The adapter excludes crashes, snapshots, duplicated messages, links that are cut in one "
                      "direction and messages that overtake others.", output)

    def test_runs_that_differ_are_reported_and_still_told(self):
        output = self.lab(1, faulty("ForgetsVoteAndDiffers"))
        self.assertIn("not deterministic", output)
        self.assertIn("has forgotten its vote", output)

    def test_saved_run_repeats_the_violation_until_the_bug_is_fixed(self):
        command = [*PLAIN_RAFT, "--bug", "forget-vote"]
        story = re.search("---- The run.*Violated", self.lab(1, command))[0]
        script = self.saved(".json")
        self.assertIn("has forgotten its vote", self.saved(".html").read_text())
        self.assertNotIn("plain_raft", script.read_text())
        self.assertIn(story, self.lab(1, command, "--experiment", script))
        self.assertIn("No violation", self.lab(0, PLAIN_RAFT, "--experiment", script))
        self.assertIn("cannot restart", self.lab(2, faulty("PlainRaft", can=["snapshots"]), "--experiment", script))

    def test_documented_story_is_the_real_one(self):
        self.lab(1, [*PLAIN_RAFT, "--bug", "forget-vote"], *FULLY_SHRUNK)
        quoted = (ROOT / "docs/other-libraries.md").read_text().split("```text\n")[1].partition("```")[0]
        self.assertIn(quoted, self.output)


class HelpAfterFailure(LabTest):
    def test_failure_is_printed_and_saved_before_shrinking(self):
        self.assertIn("in run 1", self.lab(-signal.SIGTERM, faulty("InterruptsShrinking")))
        self.assertIn("in run 1", self.saved(".html").read_text())
        self.lab(1, faulty("AbortsAtWrite"), "--experiment", self.saved(".json"))

    def test_shrinking_starts_no_run_after_its_time(self):
        output = self.lab(1, faulty("IsSlowToShrink"), "--shrink-time", "1")
        self.assertIn("The search has used up its time", output)
        self.assertNotIn("has exited", output)

    def test_saved_standard_error_belongs_to_the_run_of_the_story(self):
        output = self.lab(1, faulty("AbortsAtWrite"), *FULLY_SHRUNK)
        run = re.search(r"Outcome: .*?in run (\d+)", output)[1]
        self.assertEqual(self.saved(".log").read_text(), f"This is run {run}.\n")
        self.assertIn(self.saved(".log").name, output)

    def test_story_mentions_the_snapshots_that_a_node_loads(self):
        writes = [put(1200 + 20 * i, i) for i in range(1, 6)]
        script = self.script([*writes, {"at_ms": 1500, "do": "crash", "node": "n2"}], 1600)
        for defect in ("LosesLogAfterSnapshot", "AbortsAfterSnapshot"):
            self.assertIn("n2 loads its own snapshot, which ends at index 4.", self.lab(1, faulty(defect), *script))
        script = self.script([{"at_ms": 1, "do": "crash", "node": "n2"}, *writes], 1600)
        self.assertIn("n2 receives the leader's snapshot.", self.lab(1, faulty("AbortsAfterSnapshot"), *script))

    def test_story_mentions_exactly_the_late_messages_that_change_a_node(self):
        script = self.script([put(700 + i, i) for i in range(1, 6)], 1100, late_percent=100, late_ms=30)
        output = self.lab(1, faulty("PrintsEffectiveMessages"), *script)
        self.assertIn("acts on a late message", output)
        effective = (self.directory / "raftly-pages/script.log").read_text().split()
        self.assertCountEqual(re.findall(r'"(m\d+)" from', output), effective)
        self.assertNotIn("late message", self.lab(1, faulty("PrintsEffectiveMessages"), *self.script([], 1100)))

    def test_story_calls_a_second_copy_a_duplicate(self):
        script = self.script([], 1000, snapshot_every=0, duplicate_percent=100)
        output = self.lab(1, faulty("AbortsOnDuplicate", can=["duplicates"]), *script)
        self.assertIn('a duplicate of "request_vote" from', output)

    def test_keep_going_explains_each_kind_once_and_lists_its_seeds(self):
        output = self.lab(1, faulty("FailsInManyWays"), "--seeds", "1-6", "--keep-going", *UNSHRUNK)
        self.assertEqual(re.findall(r"Seed (\d) ", output), ["1", "3", "5"])
        self.assertIn("3 seeds (1, 2, 6) violated the guarantee that no node aborts.", output)
        self.assertIn("1 seed (3) violated the guarantee that nodes apply only commands", output)
        self.assertIn("1 seed (5) remained undecided", output)
        self.assert_fits_terminal()

    def test_keep_going_does_not_count_undecided_seeds_as_passed(self):
        self.assertIn("2 seeds (1, 2) remained undecided", self.lab(2, replies("{"), "--seeds", "1-2", "--keep-going"))


class Situations(LabTest):
    def generated_scripts(self, **greeting):
        """Returns each script's share of duplicates, and its actions."""
        for seed in range(21, 41):
            self.lab(1, faulty("AbortsAtOnce", **greeting), "--seeds", str(seed), *UNSHRUNK)
            script = json.loads((self.directory / f"raftly-pages/seed-{seed}.json").read_text())
            yield script["duplicate_percent"], script["experiment"]["actions"]

    def test_defects_that_need_a_rarer_situation_are_found(self):
        defects = {
            "HalfIsMajority": "a leader has the votes of a majority",
            "FollowerAppends": "Raft compares only indexes and terms",
            "AbortsOnDuplicate": "received twice",
        }
        for defect, words in defects.items():
            with self.subTest(defect):
                self.assertIn(words, self.lab(1, faulty(defect, can=["duplicates"]), "--seeds", "21-80", *UNSHRUNK))

    def test_only_adapters_that_allow_it_get_one_way_cuts_and_duplicates(self):
        for network in ("messages", "connections"):
            duplicates, actions = zip(*self.generated_scripts(network=network))
            self.assertFalse(any(duplicates))
            self.assertEqual(any(action["do"] == "cut" for action in sum(actions, [])), network == "messages")

    def test_runs_with_duplicates_send_writes_only_to_the_leader(self):
        actions = sum((actions for duplicates, actions in self.generated_scripts(can=["duplicates"]) if duplicates), [])
        self.assertEqual({action["node"] for action in actions if action["do"] == "put"}, {"leader"})

    def test_script_with_an_unfair_situation_is_rejected(self):
        script = self.script([put(600, 1, "n2")], 700, duplicate_percent=10)
        self.assertIn("unless all writes go to", self.lab(2, PLAIN_RAFT, *script))
        self.assertIn("cannot duplicate", self.lab(2, faulty("PlainRaft"), *script))
        script = self.script([{"at_ms": 600, "do": "cut", "from": "n1", "to": "n2"}], 700)
        self.assertIn("only one direction", self.lab(2, faulty("PlainRaft", network="connections"), *script))

    def test_minority_is_taken_away_only_after_the_last_late_message(self):
        self.lab(1, faulty("NeedsAllNodes"), *self.script([], 2000, late_percent=100, late_ms=20000))
        fault_ms = re.search(r"(\d+) ms +(n. crashes|The network cuts)", self.output)[1]
        self.assertGreater(int(fault_ms), 10000)  # One of the dozens of messages has half the maximum delay or more.

    def test_snapshot_that_is_repeated_because_replies_are_lost_is_no_violation(self):
        actions = [{"at_ms": 600, "do": "cut", "from": "n2", "to": "n1"}, *(put(700 + i, i) for i in range(1, 6))]
        self.lab(0, faulty("ReloadsSnapshot"), *self.script(actions, 12000))


class MisbehavingAdapters(LabTest):
    def assert_undecided(self, command, words, *flags):
        with self.subTest(words):
            output = self.lab(2, command, *flags)
            self.assertIn(words, output)
            self.assertNotIn("iolation", output)
            self.assertFalse((self.directory / "raftly-pages").exists())
            self.assert_fits_terminal()

    def test_adapter_that_ends_is_reported_with_its_last_output(self):
        self.assert_undecided(["no-such-adapter"], "cannot start: no-such-adapter")
        self.assert_undecided(shell("echo no module >&2; exit 7"), "greeting. Its standard error: no module")
        self.assert_undecided(shell(f"echo '{GREETING}'; read _; kill -KILL $$"), "ended by signal 9")
        self.assert_undecided(shell(r"printf '\033[2J\377' >&2"), r"\x1b[2J\xff")

    def test_adapter_that_hangs_is_killed_with_its_children(self):
        # The test would wait for the child's end of this pipe, if the child survived.
        reader, writer = os.pipe()
        command = [LAB, "test", "--timeout", "1", "--", *shell(f"echo '{GREETING}'; sleep 1000 & wait")]
        result = subprocess.run(command, pass_fds=[writer], capture_output=True, text=True)
        os.close(writer)
        with open(reader) as pipe:
            self.assertEqual(pipe.read(), "")
        self.assertEqual(result.returncode, 2)
        self.assertIn("has used up the 1 s", result.stderr)

    def test_adapter_that_floods_meets_a_limit(self):
        self.assert_undecided(["cat", "/dev/zero"], "a line of more than 1 MiB")
        self.assert_undecided(["yes"], "something else than one JSON object")
        self.assert_undecided(shell("yes >&2"), "has used up the 1 s", "--timeout", "1")
        starts = [events(state(node)) for node in ("n1", "n2", "n3")]
        self.assert_undecided(replies(*starts, events(*[state()] * 100)), "more than 200000 replies and events")

    def test_invalid_greeting_is_reported_with_its_field(self):
        self.assert_undecided(shell("echo Starting up"), "Other output must go to standard error")
        self.assert_undecided(shell("echo '{\"protocol\":2}'"), 'field "protocol" must be 1')
        self.assert_undecided(faulty("PlainRaft", can=["fly"]),
                              'field "can" may contain only restart, snapshots and duplicates')
        self.assert_undecided(faulty("PlainRaft", network="connections", can=["duplicates"]),
                              'duplicates only if the network is "messages"')

    def test_invalid_reply_is_reported_with_its_field(self):
        send = {"e": "send", "id": 1, "from": "n1", "to": "n2"}
        cases = {
            "{": "invalid reply: invalid JSON",
            '{"now_us":5,"events":[]}': 'only "wait" advances time',
            events(): 'has not reported the "state"',
            events({"e": "sing"}): 'e" must be one of send',
            events(state("n9")): 'node" must be one of n1',
            events(state("n2")): "names a node that is not running",
            events(state(term=-1)): 'term" must be',
            events(state(role="Leader")): 'role" must be one of follower',
            events(state(vote="n1")): 'the greeting does not list in "reports"',
            events(state(comit=1)): 'comit" is not expected',
            events(state(), send, send): "has used the id 1 for two messages",
            events({"e": "apply", "node": "n1", "index": 2**63}): 'index" must be from 1 to 10000',
            events({"e": "apply", "node": "n1", "index": 1, "command": 0}): "must be a proposed command",
            events(state(), {"e": "log", "node": "n1", "from": 3, "entries": []}): "event covers index 1",
        }
        for line, words in cases.items():
            self.assert_undecided(replies(line), words)

    def test_announced_report_that_never_comes_is_no_pass(self):
        self.assert_undecided(faulty("ReportsLittle", reports=["vote"]), 'lists "vote" in its greeting')
        self.assert_undecided(faulty("ReportsLittle", reports=["log"]), 'lists "log" in its greeting')
        self.assert_undecided(faulty("ReportsNoCommit"), 'lists "commit" in its greeting')

    def test_bad_usage_is_explained(self):
        self.assert_undecided([], 'command must follow "--"')
        self.assert_undecided(PLAIN_RAFT, "cannot be combined", "--seeds", "1", "--experiment", "x")
        self.assert_undecided(PLAIN_RAFT, "x: cannot read the file", "--experiment", "x")


if __name__ == "__main__":
    unittest.main()
