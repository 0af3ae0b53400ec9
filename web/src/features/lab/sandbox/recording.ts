// Looks up the state of a simulated cluster at any time. All values come from the trace of the lab's engine.
import type { Trace } from "@/api/lab";
import type { Verdict } from "@/api/story";
import { entryLabel, eventsOfType, type EventType, type LogEntry, type TraceEvent } from "@/api/traceEvents";
import { isOnlyBelieved } from "@/features/lab/diagram/beliefs";
import { diagramOf, type DiagramData } from "@/features/lab/diagram/diagramData";
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { RAFT_DETAILS } from "@/features/lab/player/details";
import { entriesIn, History } from "@/features/lab/player/history";
import { markOf, type Flight as DrawnFlight, type Sent } from "@/features/lab/player/marks";
import { sceneOf, type Scene as DrawnScene } from "@/features/lab/player/scene";
import { SAFETY_RULES } from "@/features/lab/sandbox/guarantees";
import { journalOf, type JournalLine } from "@/features/lab/sandbox/journal";
import { END_MS, LATENCY_MS, REACTION_MS } from "@/features/lab/sandbox/setup";

export type CheckedTrace = Trace & { verdicts: Verdict[] };

export type Flight = DrawnFlight & Sent;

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
  isOnlyBelieved: (entry: LogEntry) => boolean;
  picture: DrawnScene;
  anyCut: boolean;
  journal: JournalLine[];
}

// How long a lost message stays visible at the place where it was lost.
const LOSS_SHOWN_MS = LATENCY_MS / 2;
const STEP_TYPES = new Set<EventType>(["action", "sent", "arrived", "lost", "role", "log", "commit", "answer"]);

// A violation is dated by the report of its checker. If the checker reports only at the end of the run, the violation
// is dated by its latest piece of evidence.
function violationsOf({ events, verdicts }: CheckedTrace): Violation[] {
  return verdicts.flatMap(({ checker, rule, holds, finding = "", events: evidence = [] }) => {
    if (holds) return [];
    const reports = eventsOfType(events, "finding").filter((event) => event.checker === checker);
    if (reports.length === 0) return { checker, rule, finding, t: events[Math.max(...evidence)]?.t ?? Infinity };
    return reports.map(({ t, text, property }) => ({
      checker,
      rule: SAFETY_RULES.get(property ?? "") ?? rule,
      finding: text,
      t,
    }));
  });
}

export class Recording {
  readonly diagram: DiagramData;
  readonly violations: Violation[];
  private readonly history: History;
  private readonly journal: JournalLine[];
  private readonly steps: number[];
  // Maps the number of each dropped message to the time of the action that dropped the message.
  private readonly dropTimes: Map<number | undefined, number>;

  constructor(readonly trace: CheckedTrace) {
    const { events } = trace;
    this.diagram = diagramOf(trace);
    this.violations = violationsOf(trace);
    this.history = new History(trace);
    this.journal = journalOf(events);
    // After the experiment's duration, the engine repairs all faults. Stepping must not jump to those repairs.
    const isStep = ({ e, t }: TraceEvent) => STEP_TYPES.has(e) && t < trace.experiment.duration_ms;
    this.steps = events.filter(isStep).map(({ t }) => t + REACTION_MS);
    this.dropTimes = new Map(
      eventsOfType(events, "action")
        .filter((event) => event.do === "drop_message")
        .map(({ number, t }) => [number, t]),
    );
  }

  // Returns the number of events up to time `t`. Two times with the same count have the same scene.
  count(t: number): number {
    return this.history.replay.count(t);
  }

  sceneAt(t: number): Scene {
    const count = this.count(t);
    const nodes = this.history.replay.after(count);
    const picture = sceneOf({ history: this.history, details: RAFT_DETAILS, count, since: count });
    return {
      nodes,
      leaders: nodes.filter(({ up, role }) => up && role === "Leader").sort((a, b) => b.term - a.term),
      isOnlyBelieved: (entry) => isOnlyBelieved(this.trace, entry, count),
      picture,
      anyCut: picture.cut.length > 0,
      journal: this.journal.filter((line) => line.t <= t),
    };
  }

  flightsAt(t: number): Flight[] {
    return this.history.messages.flatMap(({ event, request, fate }) => {
      const [sent, until, lost] = [event.t, fate?.t ?? this.diagram.end, fate?.e === "lost"];
      const end = lost ? Math.max(sent, Math.min(until, this.dropTimes.get(event.n) ?? until)) : until;
      if (t < sent || t >= end + (lost ? LOSS_SHOWN_MS : 0)) return [];
      const progress = until > sent ? (Math.min(t, end) - sent) / (until - sent) : 0;
      const labels = entriesIn(event).map(entryLabel);
      const ends = { from: event.from, to: event.to };
      return {
        key: event.n,
        event,
        request,
        ...ends,
        ...markOf({ event, request }, labels),
        progress,
        lost: t >= end,
      };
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
