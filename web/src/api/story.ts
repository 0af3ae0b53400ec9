// A story is the result of simulating an experiment, told as a list of steps such as an election or a crash. If the
// experiment runs both with and without a protection, a table aligns the steps of the two runs in rows.
import type { LabDocument, RunName, Trace } from "@/api/lab";

export interface StepEntry {
  index: number;
  term: number;
  // The entry's command in a few characters. The text of a no-op is empty.
  text: string;
  // Whether the entry holds the client write that the experiment highlights.
  focus?: boolean;
  // Whether the node's disk lacks the entry.
  unsynced?: boolean;
  // Whether the node treats the entry as committed, although it is not. See `Trace.beliefs`.
  believed?: boolean;
}

// The state of a node after a step.
export interface StepNode {
  id: string;
  // A node is "absent" until it starts for the first time.
  role: "leader" | "candidate" | "follower" | "down" | "paused" | "absent";
  term: number;
  vote: string;
  member: "voter" | "learner" | "none";
  // The peers that the node's messages do not reach.
  cut: string[];
  // The peers whose messages do not reach the node.
  deaf: string[];
  faults: string[];
  // The last index that the node's snapshot covers.
  base: number;
  commit: number;
  last: number;
  // The last entries of the node's log, plus the entry of the highlighted write. The indexes may have a gap.
  log: StepEntry[];
  // The entries that the node has deleted or lost in this step.
  removed?: StepEntry[];
}

export interface Step {
  key: string;
  kind: string;
  // The step's row in `Story.rows`, counted from 1.
  number: number;
  t: number;
  // Every view shows the step as the state after `end` events of the trace, the last of which happens at `until`. The
  // events from the previous step's end up to `cause` only lead up to the step.
  cause: number;
  end: number;
  until: number;
  bad?: boolean;
  // The name of the step in the Raft paper, such as "(a)".
  label?: string;
  // Names the step's faults and repairs, such as "crash n1 and n2; heal".
  fault?: string;
  text: string;
  // The positions of the step's events in the trace.
  events: number[];
  nodes: StepNode[];
}

export interface Verdict {
  checker: string;
  rule: string;
  holds: boolean;
  finding?: string;
  // The evidence for a violation, as indexes into the run's `trace.events` and `steps`.
  events?: number[];
  steps?: number[];
}

export interface Run {
  trace: Trace;
  outcome: { text: string; bad: boolean };
  verdicts: Verdict[];
  steps: Step[];
}

// A row of the table that compares the runs with and without the protection. For each run that has a step in this row,
// it holds the index of that step. `same` says whether both steps have the same text.
export type Row = Partial<Record<RunName, number>> & { same: boolean };

export interface Story {
  document: LabDocument;
  on: Run;
  off?: Run;
  rows: Row[];
  // The index in `rows` at which the runs with and without the protection first differ.
  first_difference?: number;
  // The most important moment: the step that proves a violation, or else the first difference between the runs, or else
  // the last step. `from` and `to` are the period that a diagram should show around that moment.
  decisive?: { row: number; from: number; to: number };
  // For each explanatory sentence in `document.screens`, the index in `rows` of the step that the sentence describes.
  // `row` is missing if that step did not occur.
  screens: { run: RunName; text: string; row?: number }[];
}

// Describes a failing seed of a user's application, in addition to its story. chaos/runner/report.cc writes this JSON.
export interface Report {
  // The shell command that runs the seed again.
  replay: string;
  // A table with one column for each state of the application, and one row for each named value in those states.
  states: { columns: string[]; rows: { name: string; values: string[] }[] };
  // Paragraphs that say which part of the application may contain the bug.
  advice: string[];
}
