// Replays a trace, to get the state of every node at any time.
import type { Trace } from "@/api/lab";
import { nodeOfEvent, type LogEntry, type TraceEvent } from "@/api/traceEvents";
import { isSpare, EMPTY_CONFIGURATION } from "@/features/lab/diagram/members";
import { type Configuration, configurationOf } from "@/state/configuration";

export interface ReplayedNode {
  id: string;
  up: boolean;
  paused: boolean;
  role: string;
  term: number;
  vote: string;
  leader: string;
  base: number;
  log: LogEntry[];
  durable: number;
  commit: number;
  applied: number;
  registers: Record<string, string>;
  // The cluster's members as this node sees them; undefined until the trace reports them.
  members?: Configuration;
  // When the node's election timer runs out. Only an experiment with `trace_cores` reports this time.
  deadline?: TraceEvent<"core">["deadline"];
  // A leader's nextIndex and matchIndex for each peer. Only an experiment with `trace_cores` reports these indexes.
  progress?: TraceEvent<"core">["progress"];
}

const createNode = (id: string): ReplayedNode => ({
  id,
  up: false,
  paused: false,
  role: "Follower",
  term: 0,
  vote: "",
  leader: "",
  base: 0,
  log: [],
  durable: 0,
  commit: 0,
  applied: 0,
  registers: {},
});

const last = (node: ReplayedNode): number => node.log.at(-1)?.[0] ?? node.base;

function applyEvent(node: ReplayedNode, event: TraceEvent): void {
  switch (event.e) {
    case "recovered":
      Object.assign(node, createNode(node.id), {
        up: true,
        term: event.term,
        vote: event.voted_for,
        base: event.base[0],
        log: event.entries,
        deadline: undefined,
        progress: undefined,
        members: node.members === EMPTY_CONFIGURATION ? EMPTY_CONFIGURATION : undefined,
      });
      node.durable = last(node);
      break;
    case "process":
      if (event.what === "paused" || event.what === "resumed") node.paused = event.what === "paused";
      else if (event.what === "lost_directory") node.members = EMPTY_CONFIGURATION;
      else if (event.what !== "started" && event.what !== "aborted") node.up = false;
      break;
    case "members":
      node.members = configurationOf(event);
      break;
    case "role":
      if (event.term !== node.term) node.vote = "";
      node.role = event.role;
      node.term = event.term;
      break;
    case "leader":
      if (event.term !== node.term) node.vote = "";
      node.leader = event.leader;
      node.term = event.term;
      break;
    case "term":
      if (event.term !== node.term) node.vote = "";
      node.term = event.term;
      break;
    case "vote":
      node.vote = event.for;
      node.term = event.term;
      break;
    case "core":
      node.vote = event.voted_for;
      node.deadline = event.deadline;
      node.progress = event.progress;
      break;
    case "log":
      node.log = [...node.log, ...event.entries];
      break;
    case "cut":
      node.log = node.log.filter(([index]) => index < event.from);
      node.durable = Math.min(node.durable, last(node));
      break;
    case "base":
      node.base = event.index;
      node.log = node.log.filter(([index]) => index > event.index);
      break;
    case "durable":
      node.durable = event.index;
      break;
    case "commit":
      node.commit = event.index;
      break;
    case "apply":
      node.applied = event.index;
      node.registers = event.state ?? node.registers;
      if (event.key !== undefined) {
        const { [event.key]: _, ...others } = node.registers;
        node.registers = event.value == null ? others : { ...others, [event.key]: event.value };
      }
      break;
    case "loaded":
      node.applied = event.index;
      node.registers = event.state;
      break;
  }
}

// Number of events between two saved copies of the nodes' state. Seeking replays only the events since the last copy.
const CHECKPOINT_INTERVAL = 64;

// Computes the state of every node at any time of a trace. It stores checkpoints, so that at() does not replay the
// whole trace.
export class TraceReplay {
  private readonly checkpoints: ReplayedNode[][] = [];
  private readonly nodeIndex: Map<string, number>;

  constructor(private readonly trace: Trace) {
    this.nodeIndex = new Map(trace.nodes.map((id, index) => [id, index]));
    // In a trace that does not report how nodes start, all nodes run from the beginning.
    const up = !trace.events.some(({ e }) => e === "recovered");
    const nodes = trace.nodes.map((id, nodeIndex) => ({
      ...createNode(id),
      up,
      ...(isSpare(trace, nodeIndex) && { members: EMPTY_CONFIGURATION }),
    }));
    trace.events.forEach((event, index) => {
      if (index % CHECKPOINT_INTERVAL === 0) this.checkpoints.push(nodes.map((node) => ({ ...node })));
      this.applyEvent(nodes, event);
    });
  }

  // Returns the number of events up to and including time `t`.
  count(t: number): number {
    let low = 0;
    let high = this.trace.events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.trace.events[middle]!.t <= t) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  at(t: number): ReplayedNode[] {
    return this.after(this.count(t));
  }

  // Returns the state of the nodes after the first `count` events.
  after(count: number): ReplayedNode[] {
    const from = Math.min(Math.floor(count / CHECKPOINT_INTERVAL), this.checkpoints.length - 1);
    if (from < 0) return this.trace.nodes.map(createNode);
    const nodes = this.checkpoints[from]!.map((node) => ({ ...node }));
    for (let i = from * CHECKPOINT_INTERVAL; i < count; i++) this.applyEvent(nodes, this.trace.events[i]!);
    return nodes;
  }

  private applyEvent(nodes: ReplayedNode[], event: TraceEvent): void {
    const node = this.nodeIndex.get(nodeOfEvent(event) ?? "");
    if (node !== undefined) applyEvent(nodes[node]!, event);
  }
}
