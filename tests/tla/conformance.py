#!/usr/bin/env python3
"""Checks the code against the TLA+ specification. docs/conformance.md explains what the checks prove."""
import argparse
import collections
import concurrent.futures
import itertools
import json
import os
import re
import subprocess
import sys
import time

import explain
import models
import tlc
import translate

ROOT = tlc.HERE.parent.parent
INCIDENTS = ROOT / "lab" / "incidents"
SHORT_SEEDS = range(1, 9)
SHORT_SEED_MS = 8000
# Runs that the specification used to reject, until the flaw in Raftly was fixed.
CLOSED_HOLES = ["unnamed-initial-member-loses-directory", "last-write-is-damaged"]
# Starting TLC takes about as long as checking 5,000 lines, so one run of TLC checks several traces.
LINES_PER_RUN = 25_000
# At most this many lines of a trace are checked. TLC gets about 4 GB of memory for them.
MAX_LINES = 100_000

# A run of the simulator. `source` names an incident or an experiment, or is "seed N". The protections in `waived` are
# off in both the code and the specification; those in `off` are off only in the code. Steps before `from_ms` are
# not judged. The action `hidden` is left out of the trace.
Run = collections.namedtuple("Run", "source off waived until_ms from_ms hidden", defaults=[(), (), None, 0, None])
LOST_SNAPSHOT = Run("installed-snapshot-is-damaged")
UNEXPLAINED_LOSS = LOST_SNAPSHOT._replace(hidden="LoseSnapshot")


def output_of(program, *arguments, text=None):
    command = [ROOT / "build/release/bin" / program, *arguments]
    result = subprocess.run(command, input=text, capture_output=True, text=True)
    if result.returncode != 0:
        raise tlc.Error(f"{program} failed: {result.stderr.strip()}")
    return result.stdout


def experiment_of(source):
    if seed := re.fullmatch(r"(?:seed )?(\d+)", source):
        return json.loads(output_of("raftly-sim", "--seed", seed[1], "--experiment"))
    for path in (INCIDENTS / f"{source}.json", tlc.HERE / "experiments" / f"{source}.json", source):
        if os.path.isfile(path):
            with open(path) as file:
                document = json.load(file)
            return document.get("experiment", document)
    raise tlc.Error(f"{source} is neither a seed, nor an incident, nor a file")


def trace_of(run):
    experiment = experiment_of(run.source)
    waived = {*experiment.get("off", ()), *run.waived}
    experiment["off"] = sorted({*waived, *run.off})
    if run.until_ms:
        experiment["duration_ms"] = min(experiment["duration_ms"], run.until_ms)
    records = map(json.loads, output_of("record_steps", text=json.dumps(experiment)).splitlines())
    if run.until_ms:
        records = itertools.takewhile(lambda record: record["t"] <= run.until_ms, records)
    lines = [line for line in translate.Translation(records).lines if line.action != run.hidden][:MAX_LINES]
    if not lines:
        raise tlc.Error(f"the run of {run.source} has no steps")
    return translate.Trace(waived, sum(line.t < run.from_ms for line in lines), lines)


def check(runs):
    """Returns for each run the number of lines, and the tlc.Rejection or None."""
    results, batch = {}, {}
    for number, run in enumerate(runs, 1):
        batch[run] = trace_of(run)
        if number == len(runs) or sum(len(trace.lines) for trace in batch.values()) >= LINES_PER_RUN:
            for (checked, trace), rejection in zip(batch.items(), tlc.check_traces(list(batch.values()))):
                results[checked] = len(trace.lines), rejection
            batch = {}
    return results


class Report:
    def __init__(self):
        self.counts = collections.Counter()

    def add(self, passed, text):
        self.counts[passed] += 1
        print("ok    " if passed else "FAILED", text, flush=True)

    def finish(self):
        print(f"{self.counts[True]} passed, {self.counts[False]} failed")
        return 1 if self.counts[False] else 0


def outcome(result):
    lines, found = result
    return f"line {found.number} breaks {found.rule}" if found else f"{lines:,} lines accepted"


def expect_accepted(name, result):
    found = result[1]
    return not found, f"{name}: {outcome(result)}" + ("\n" + explain.rejection(found) if found else "")


# ---- Incidents ----

def incidents():
    """Yields each incident's file, its run with the protections, and its run without.

    The latter is judged from the incident's first action on. Without some protections, the cluster breaks a rule
    already when it elects its first leader, and that step explains nothing about the incident.
    """
    for path in sorted(INCIDENTS.glob("*.json")):
        incident = json.loads(path.read_text())
        first_action = incident["experiment"]["actions"][0]
        yield path, Run(path.stem), Run(path.stem, tuple(incident["compare"]), from_ms=first_action["at_ms"])


def expect_stored_finding(path, result, update):
    """The lab cannot run TLC, so each incident stores the first step that the specification rejects."""
    found = result[1]
    finding = found and {"at_ms": round(found.line.t, 3), "step": explain.step(found.line), "rule": found.sentence}
    text = path.read_text()
    if update:
        text = re.sub(r'(?m)^  "forbidden": .*\n', "", text)
        field = f'  "forbidden": {json.dumps(finding)},\n' if finding else ""
        text = text.replace('\n  "experiment":', f'\n{field}  "experiment":', 1)
        path.write_text(text)
    stored = json.loads(text).get("forbidden")
    report = f"{path.stem}, unprotected: {outcome(result)}"
    if stored == finding:
        return True, report
    details = explain.rejection(found) + "\n" if found else ""
    return False, (f"{report}\n{details}  lab/incidents/{path.name} expects {json.dumps(stored)}.\n"
                   "  If the new result is right, run `make conformance UPDATE=1`.")


# ---- Mutations ----

def mutations():
    """Reads the tables in mutations.md. Returns the expected rejections, and the protections that have none."""
    rejected, excused = [], []
    for row in re.findall(r"(?m)^\| (`.*) \|$", (tlc.HERE / "mutations.md").read_text()):
        cells = row.split(" | ")
        names = [re.findall(r"`([^`]+)`", cell) for cell in cells]
        if len(cells) == 2:
            excused += names[0]
            continue
        (protection,), (source, *waived), (action,), (rule,) = names
        seconds = re.search(r"first (\d+) s", cells[1])
        rejected.append((Run(source, (protection,), tuple(waived), seconds and 1000 * int(seconds[1])), action, rule))
    return rejected, excused


def expect_complete_tables(listed):
    struct = re.search(r"struct Protections \{.*?\n\};", (ROOT / "include/raftly/advanced/protections.h").read_text(), re.DOTALL)[0]
    wrong = set(listed) ^ set(re.findall(r"bool (\w+) =\s+true", struct))
    if wrong:
        return False, f"mutations.md and include/raftly/advanced/protections.h disagree about: {', '.join(sorted(wrong))}"
    return True, f"mutations.md lists all {len(listed)} protections"


def expect_rejected(run, action, rule, results):
    """The run must be accepted with the protection, and rejected without it by the expected rule."""
    name = f"without {run.off[0]}"
    protected, unprotected = results[run._replace(off=())], results[run]
    if protected[1]:
        return expect_accepted(f"{run.source}, which tests {run.off[0]}", protected)
    found = unprotected[1]
    if found and (found.line.action, found.rule) == (action, rule):
        return True, f"{name}: line {found.number}, {action}"
    return False, (f"{name}: {outcome(unprotected)}, but {action} should break {rule} in {run.source}"
                   + ("\n" + explain.rejection(found) if found else ""))


def expect_missed_snapshot(result):
    """Shows that the experiment really loses its snapshot, and that only damage excuses such a loss."""
    found = result[1]
    passed = bool(found) and found.rule == "snapshot_survives"
    return passed, f"a lost snapshot, with its damage hidden: {outcome(result)}"


# ---- Commands ----

def quick(options, pool, report):
    rejected, excused = mutations()
    seeds = [Run(f"seed {seed}", until_ms=SHORT_SEED_MS) for seed in SHORT_SEEDS]
    others = [*map(Run, CLOSED_HOLES), LOST_SNAPSHOT, *seeds]
    runs = [run for _, *both in incidents() for run in both] + others + [UNEXPLAINED_LOSS]
    runs = list(dict.fromkeys(runs + [run._replace(off=off) for run, _, _ in rejected for off in (run.off, ())]))
    results = {}
    for part in pool.map(check, [runs[job::options.jobs] for job in range(options.jobs)]):
        results.update(part)
    for path, protected, unprotected in incidents():
        report.add(*expect_accepted(path.stem, results[protected]))
        report.add(*expect_stored_finding(path, results[unprotected], options.update))
    for mutation in rejected:
        report.add(*expect_rejected(*mutation, results))
    report.add(*expect_complete_tables([run.off[0] for run, _, _ in rejected] + excused))
    report.add(*expect_missed_snapshot(results[UNEXPLAINED_LOSS]))
    for run in others:
        report.add(*expect_accepted(run.source, results[run]))


def check_seeds(seeds, deadline):
    verdicts = []
    for seed in itertools.takewhile(lambda _: time.time() < deadline, seeds):
        run = Run(f"seed {seed}")
        passed, text = expect_accepted(run.source, check([run])[run])
        print(f"{'' if passed else 'FAILED '}{text}", flush=True)
        verdicts.append(passed)
    failed = verdicts.count(False)
    return [(not failed, f"{len(verdicts)} seeds, {failed} rejected")]


def deep(options, pool, report):
    def run_all(jobs):
        for job in concurrent.futures.as_completed([pool.submit(*job) for job in jobs]):
            for verdict in job.result():
                report.add(*verdict)

    searches = [(models.search, model) for model in models.EXHAUSTIVE + models.BROKEN]
    run_all([(models.walk, 10 * options.minutes), *searches])
    deadline = time.time() + 60 * options.minutes
    run_all((check_seeds, range(options.first_seed + job, sys.maxsize, options.jobs), deadline)
            for job in range(options.jobs))


def one(options, pool, report):
    run = Run(options.source, tuple(filter(None, options.without.split(","))))
    report.add(*expect_accepted(run.source, check([run])[run]))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="how many checks run at the same time")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")
    command = commands.add_parser("quick", help="check the incidents, the mutations and a few seeds")
    command.add_argument("--update", action="store_true", help="store the rejected steps in lab/incidents")
    command.set_defaults(run=quick)
    command = commands.add_parser("deep", help="check the specification itself, and then many seeds")
    command.add_argument("--minutes", type=int, default=60, help="time for the seeds")
    command.add_argument("--first-seed", type=int, default=1)
    command.set_defaults(run=deep)
    command = commands.add_parser("one", help="check one run")
    command.add_argument("source", help="a seed, the name of an incident, or a file with an experiment")
    command.add_argument("--without", default="", metavar="A,B", help="switch these protections off in the code")
    command.set_defaults(run=one)
    options = parser.parse_args()
    report = Report()
    try:
        tlc.install()
        with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
            options.run(options, pool, report)
    except (tlc.Error, OSError, json.JSONDecodeError) as error:
        report.add(False, error)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
