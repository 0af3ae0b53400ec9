// A small story for the tests of the lab's page: an isolated leader confirms a write, and later deletes it.
import type { Incident, LabDocument, Protection, Trace } from "@/api/lab";
import type { Step, StepEntry, StepNode, Story } from "@/api/story";
import type { TraceEvent } from "@/api/traceEvents";

export const labDocument: LabDocument = {
  title: "A lost write",
  compare: ["quorum_commit"],
  focus: 1,
  screens: [
    {
      run: "off",
      step: "op:1",
      text: "The isolated leader confirms the write.",
    },
    { run: "off", step: "action:2", text: "The network is repaired." },
  ],
  experiment: {
    format: 1,
    incident: "lost",
    nodes: 2,
    seed: 1,
    duration_ms: 100,
    off: ["stickiness"],
    actions: [
      { at_ms: 20, do: "isolate", node: "L" },
      { at_ms: 30, do: "put", node: "L", key: "k", value: "v" },
      { at_ms: 60, do: "heal" },
    ],
  },
};

export const documentWithQuestion: LabDocument = {
  ...labDocument,
  screens: [
    {
      ...labDocument.screens![0]!,
      question: {
        text: "What does n1 say?",
        choices: ["OK", "Nothing"],
        answer: 0,
        feedback: ["Too early.", "It should."],
      },
    },
    ...labDocument.screens!.slice(1),
  ],
};

export const incident: Incident = {
  name: "lost",
  row: 2,
  title: "A lost write",
  real: true,
  headline: "The write that Somewhere lost",
  happened: "Somewhere (2018): it was lost.",
  differs: "The simulation has three nodes.",
  sources: ["https://example.org/report", "a mailing list"],
  systems: ["etcd"],
  rule: "Keep it.",
  paper: ["Raft 5.3"],
  keywords: ["split brain"],
  document: labDocument,
  forbidden: { at_ms: 700.5, step: "n1 commits alone.", rule: "A leader needs a quorum." },
};

export const protections: Protection[] = [
  { name: "pre_vote", words: "pre-vote", group: "Elections", explanation: "A node asks first." },
  { name: "stickiness", words: "leader stickiness", group: "Elections", explanation: "A node stays loyal." },
  { name: "quorum_commit", words: "commit by majority", group: "Replication", explanation: "A majority stores it." },
];

export const traceOf = (events: TraceEvent[]): Trace => ({
  experiment: labDocument.experiment,
  nodes: ["n1", "n2"],
  events,
  summary: { acknowledged: 1, lost: null, without_write_ms: 40.2 },
});

export function nodeOf(id: string, log: StepEntry[], fields: Partial<StepNode> = {}): StepNode {
  const last = log.at(-1)?.index ?? 0;
  const indexes = { base: 0, commit: last, last };
  return {
    id,
    role: "follower",
    term: 1,
    vote: "",
    member: "voter",
    cut: [],
    deaf: [],
    faults: [],
    ...indexes,
    log,
    ...fields,
  };
}

export function stepWith(t: number, text: string, nodes: StepNode[], key = `step:${t}`): Step {
  return {
    key,
    kind: "client",
    number: 1,
    t,
    cause: 0,
    end: Math.floor(t / 30) + 1,
    until: t + 1,
    text,
    events: [],
    nodes,
  };
}

const noOp = { index: 1, term: 1, text: "" };
const write = { index: 2, term: 1, text: "k=v", focus: true };
const follower = nodeOf("n2", [noOp]);
const isolated: Partial<StepNode> = { role: "leader", cut: ["n2"], deaf: ["n2"], faults: ["cut off"] };
const election = stepWith(10, "n1 is elected.", [nodeOf("n1", [noOp], { role: "leader" }), follower]);
const deletion = stepWith(60, "n1 deletes k=v.", [nodeOf("n1", [noOp], { removed: [write] }), follower]);
const trace = traceOf([10, 30, 60].map((t) => ({ t, e: "note", node: "n1", text: "" })));

export const story: Story = {
  document: labDocument,
  off: {
    trace,
    outcome: { text: "The confirmed write is gone.", bad: true },
    verdicts: [
      {
        checker: "durability",
        rule: "a write stays",
        holds: false,
        finding: "it is gone",
        events: [1, 2],
        steps: [1, 2],
      },
      { checker: "log-matching", rule: "logs agree", holds: true },
    ],
    steps: [
      election,
      { ...stepWith(30, "n1 answers OK.", [nodeOf("n1", [noOp, write], isolated), follower], "op:1"), number: 2 },
      { ...deletion, bad: true, number: 4 },
    ],
  },
  on: {
    trace,
    outcome: { text: "The write was never confirmed.", bad: false },
    verdicts: [{ checker: "durability", rule: "a write stays", holds: true }],
    steps: [
      election,
      stepWith(30, "n1 stays silent.", [nodeOf("n1", [noOp, write], { ...isolated, commit: 1 }), follower]),
      stepWith(50, "The client gives up.", [nodeOf("n1", [noOp, write], { ...isolated, commit: 1 }), follower]),
      deletion,
    ].map((step, row) => ({ ...step, number: row + 1 })),
  },
  rows: [
    { on: 0, off: 0, same: true },
    { on: 1, off: 1, same: false },
    { on: 2, same: false },
    { on: 3, off: 2, same: true },
  ],
  first_difference: 1,
  decisive: { row: 3, from: 20, to: 70 },
  screens: [
    { run: "off", text: "The isolated leader confirms the write.", row: 1 },
    { run: "off", text: "The network is repaired." },
  ],
};
