// Looks up the state of a simulated cluster at any time. All values come from the trace of the lab's engine.
import type { Trace, TraceEvent } from "@/api/lab";
import type { Verdict } from "@/api/story";
import { diagramOf, type DiagramData } from "@/features/lab/diagram/diagramData";
import { TraceReplay, type ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { brokenGuarantee } from "@/features/lab/sandbox/guarantees";
import { journalOf, type JournalLine } from "@/features/lab/sandbox/journal";
import { END_MS, LATENCY_MS, REACTION_MS } from "@/features/lab/sandbox/setup";

export type CheckedTrace = Trace & { verdicts: Verdict[] };

export interface Flight {
  // The event that sent the message. For a reply, `request` is the event that sent the request.
  event: TraceEvent;
  request: TraceEvent | undefined;
  from: number;
  to: number;
  // How far the message has travelled, from 0 at the sender to 1 at the receiver.
  progress: number;
  lost: boolean;
}

export interface Violation {
  checker: string;
  rule: string;
  finding: string;
  t: number;
}

export interface Scene {
  nodes: ReplayedNode[];
  // The running nodes that believe that they lead, the one with the highest term first.
  leaders: ReplayedNode[];
  // Counts a candidate's own vote and the votes that have reached the candidate in its current term.
  votesOf: (candidate: ReplayedNode) => number;
  isCut: (from: string, to: string) => boolean;
  anyCut: boolean;
  journal: JournalLine[];
}

// How long a lost message stays visible at the place where it was lost.
const LOSS_SHOWN_MS = LATENCY_MS / 2;
const STEP_TYPES = new Set(["action", "sent", "arrived", "lost", "role", "log", "commit", "answer"]);

// A violation is dated by the report of its checker. If the checker reports only at the end of the run, the violation
// is dated by its latest piece of evidence.
function violationsOf({ events, verdicts }: CheckedTrace): Violation[] {
  return verdicts.flatMap(({ checker, rule, holds, finding = "", events: evidence = [] }) => {
    if (holds) return [];
    const reports = events.filter((event) => event.e === "finding" && event.checker === checker);
    const violation = (finding: string, t: number) => ({
      checker,
      rule: brokenGuarantee(checker, rule, finding),
      finding,
      t,
    });
    if (reports.length > 0) return reports.map(({ t, text }) => violation(text!, t));
    return violation(finding, events[Math.max(...evidence)]?.t ?? Infinity);
  });
}

// Returns the replies that grant a vote, but not those that grant a pre-vote. Each reply is dated by its arrival.
function receivedVotesOf(events: TraceEvent[]): TraceEvent[] {
  const sent = new Map(events.filter(({ e }) => e === "sent").map((event) => [event.n, event]));
  return events.flatMap(({ e, n, t }) => {
    const reply = e === "arrived" && sent.get(n);
    return reply && reply.kind === "granted" && sent.get(reply.answers)?.kind === "vote" ? { ...reply, t } : [];
  });
}

export class Recording {
  readonly diagram: DiagramData;
  readonly violations: Violation[];
  private readonly replay: TraceReplay;
  private readonly journal: JournalLine[];
  private readonly linkEvents: TraceEvent[];
  private readonly receivedVotes: TraceEvent[];
  private readonly steps: number[];
  // Maps the number of each dropped message to the time of the action that dropped the message.
  private readonly dropTimes: Map<number | undefined, number>;

  constructor(readonly trace: CheckedTrace) {
    const { events } = trace;
    this.diagram = diagramOf(trace);
    this.violations = violationsOf(trace);
    this.replay = new TraceReplay(trace);
    this.journal = journalOf(events);
    this.linkEvents = events.filter(({ e }) => e === "links");
    this.receivedVotes = receivedVotesOf(events);
    // After the experiment's duration, the engine repairs all faults. Stepping must not jump to those repairs.
    const isStep = ({ e, t }: TraceEvent) => STEP_TYPES.has(e) && t < trace.experiment.duration_ms;
    this.steps = events.filter(isStep).map(({ t }) => t + REACTION_MS);
    this.dropTimes = new Map(events.filter((event) => event.do === "drop_message").map(({ number, t }) => [number, t]));
  }

  // Returns the number of events up to time `t`. Two times with the same count have the same scene.
  count(t: number): number {
    return this.replay.count(t);
  }

  sceneAt(t: number): Scene {
    const nodes = this.replay.at(t);
    const cut = this.linkEvents.findLast((event) => event.t <= t)?.cut ?? [];
    return {
      nodes,
      leaders: nodes.filter(({ up, role }) => up && role === "Leader").sort((a, b) => b.term - a.term),
      votesOf: ({ id, term }) => {
        const votes = this.receivedVotes.filter((vote) => vote.t <= t && vote.to === id && vote.term === term);
        return 1 + new Set(votes.map(({ from }) => from)).size;
      },
      isCut: (from, to) => cut.some((link) => link[0] === from && link[1] === to),
      anyCut: cut.length > 0,
      journal: this.journal.filter((line) => line.t <= t),
    };
  }

  flightsAt(t: number): Flight[] {
    const { messages } = this.diagram;
    const eventOf = (number: number | undefined) => this.trace.events[messages[(number ?? 0) - 1]?.event ?? -1];
    return messages
      .filter(({ sent, until }) => sent <= t && t < until + LOSS_SHOWN_MS)
      .flatMap(({ number, from, to, sent, until, lost }) => {
        const end = lost ? Math.max(sent, Math.min(until, this.dropTimes.get(number) ?? until)) : until;
        if (t >= end + (lost ? LOSS_SHOWN_MS : 0)) return [];
        const event = eventOf(number)!;
        const progress = until > sent ? (Math.min(t, end) - sent) / (until - sent) : 0;
        return { event, request: eventOf(event.answers), from, to, progress, lost: t >= end };
      });
  }

  // Returns the latest violation of each rule up to time `t`. At the end of the sandbox's time, the result also has the
  // violations that show only after all faults are repaired.
  violationsAt(t: number): Violation[] {
    const happened = this.violations.filter((violation) => violation.t <= t || t >= END_MS);
    return [...new Map(happened.map((violation) => [violation.checker + violation.rule, violation])).values()];
  }

  // Returns the time just after the next event, or just after the previous event if `direction` is -1.
  stepFrom(t: number, direction: 1 | -1): number {
    if (direction > 0) return this.steps.find((step) => step > t + REACTION_MS) ?? t + LATENCY_MS;
    return this.steps.findLast((step) => step < t - REACTION_MS) ?? 0;
  }
}
