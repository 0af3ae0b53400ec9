// The JSON that the lab's engine reads and writes: experiments, incidents and traces (see lab/README.md).
import type { TraceEvent } from "@/api/traceEvents";

export interface Action {
  at_ms: number;
  do: string;
  node?: string;
  from?: string;
  to?: string;
  nodes?: string[];
  // The next five fields describe a membership change.
  // Nodes to add as learners.
  learn?: string[];
  // Whether the nodes in `learn` become voters once they have caught up with the leader.
  promote?: boolean;
  // Nodes that become voters.
  vote?: string[];
  // Nodes to remove.
  leave?: string[];
  // A member that lost its data directory and has to be replaced.
  replace?: string;
  key?: string;
  value?: string;
  number?: number;
  ms?: number;
  percent?: number;
  ppm?: number;
  timeout_ms?: number;
  full?: boolean;
  torn?: boolean;
  text?: string;
  retries?: number;
}

// The page passes on further fields unchanged. chaos/trace/experiment.h describes them.
export interface Experiment {
  format: number;
  incident?: string;
  nodes: number;
  non_members?: number;
  // Number of extra nodes outside the cluster, with no data. The experiment can start them and add them as members.
  spares?: number;
  // Whether the experiment may change the cluster's membership. Implied if the experiment has spare nodes.
  members_change?: boolean;
  seed: number;
  duration_ms: number;
  timings?: { election_timeout_ms: number; heartbeat_ms: number };
  // Extra time that every message takes to arrive.
  latency_ms?: number;
  // Whether the trace reports election timers, nextIndex and matchIndex.
  trace_cores?: boolean;
  entries_per_append?: number;
  appends_in_flight?: number;
  // If set, the simulator adds random clients and faults to the run, and generates them from this seed.
  swarm?: number;
  off: string[];
  actions: Action[];
}

export interface Question {
  text: string;
  choices: string[];
  // The index of the correct answer in `choices`.
  answer: number;
  // For each choice, why that choice is right or wrong.
  feedback?: string[];
}

// The pictures of the lessons show a concept once a screen has introduced it; disks and tickets only in that lesson.
export type Concept =
  | "leader"
  | "committed"
  | "follower"
  | "candidate"
  | "votes"
  | "heartbeats"
  | "timers"
  | "terms"
  | "disks"
  | "tickets"
  | "protections";

// An explanatory sentence that the author of an experiment has attached to one step of the simulation.
export interface Screen {
  run: RunName;
  // The key or the kind of the step, such as "op:1" or "election".
  step: string;
  // Words from the text of the step. Only tests read them.
  says?: string;
  introduces?: Concept[];
  text: string;
  question?: Question;
}

// An experiment can be simulated twice, to show the effect of protections (rules that keep Raft correct). The
// protections in `LabDocument.compare` are enabled in the run "on" and disabled in the run "off".
export type RunName = "on" | "off";

// An experiment with its title and its explanation. Incidents, links and saved pages all contain such a document.
export interface LabDocument {
  title?: string;
  // The protections that are off in a second run. If the list is empty, the experiment runs only once.
  compare: string[];
  // The checker whose verdict comes first.
  checker?: string;
  // The number of the client whose write the story highlights.
  focus?: number;
  screens?: Screen[];
  experiment: Experiment;
}

const sortFields = (_: string, value: unknown) =>
  value?.constructor === Object
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

export const isSameDocument = (a: LabDocument, b: LabDocument | undefined): boolean =>
  JSON.stringify(a, sortFields) === JSON.stringify(b, sortFields);

export interface Incident {
  name: string;
  row: number;
  title: string;
  // Whether the failure is documented for a real system. Otherwise the incident is a constructed example.
  real: boolean;
  // Names the victim and the cost, whereas `title` names the mechanism.
  headline: string;
  happened: string;
  // One sentence on how the simulation differs from what happened.
  differs: string;
  sources: string[];
  systems: string[];
  rule: string;
  paper: string[];
  keywords: string[];
  document: LabDocument;
  // With its protection switched off, the incident violates Raftly's TLA+ specification. This field describes the first
  // violation since the first action: when it happens, what happens, and which rule is broken.
  forbidden?: { at_ms: number; step: string; rule: string };
}

export interface Protection {
  name: string;
  words: string;
  group: string;
  explanation: string;
}

export interface Trace {
  experiment: Experiment;
  nodes: string[];
  events: TraceEvent[];
  // The log entries that a node has treated as committed before a majority had stored them. Such an entry really is
  // committed after `until` events, or else never.
  beliefs?: { index: number; term: number; until?: number }[];
  summary: Record<string, number | boolean | null>;
}
