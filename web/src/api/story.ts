// The story that the lab's engine derives from a document: the steps of both runs, aligned in rows.
import type { LabDocument, RunName, Trace } from "@/api/lab";

export interface StepEntry {
  index: number;
  term: number;
  // The entry's command in a few characters. The text of a no-op is empty.
  text: string;
  // Whether the entry holds the write that the story is about.
  focus?: boolean;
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
  faults: string[];
  // The last index that the node's snapshot covers.
  base: number;
  commit: number;
  durable: number;
  last: number;
  // The node's last entries, and the highlighted entry. The indexes may have a gap.
  log: StepEntry[];
  // The entries that the node has deleted or lost in this step.
  removed?: StepEntry[];
}

export interface Step {
  key: string;
  kind: string;
  // A step begins at the time `t`, and its effects are complete at the time `until`.
  t: number;
  until: number;
  bad?: boolean;
  // The name of the step in the Raft paper, such as "(a)".
  label?: string;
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
  // The evidence for a violation, as positions in the run's trace and in the run's steps.
  events?: number[];
  steps?: number[];
}

export interface Run {
  trace: Trace;
  outcome: { text: string; bad: boolean };
  verdicts: Verdict[];
  steps: Step[];
}

// A row holds the position of at most one step from each run. `same` says whether both steps have the same text.
export type Row = Partial<Record<RunName, number>> & { same: boolean };

export interface Story {
  document: LabDocument;
  on: Run;
  off?: Run;
  rows: Row[];
  // The first row in which the runs differ.
  first_difference?: number;
  // The moment that decides the outcome, and the period that a diagram should show around that moment.
  decisive?: { row: number; t: number; from: number; to: number };
  // The row of each of the document's sentences. A sentence has no row if its step did not occur.
  screens: { run: RunName; text: string; row?: number }[];
}
