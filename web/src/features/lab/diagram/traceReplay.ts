// Replays a trace, to get the state of every node at any time.
import type { Trace } from "@/api/lab";
import { nodeOfEvent, type LogEntry, type TraceEvent } from "@/api/traceEvents";
import { type Configuration, configurationOf } from "@/state/configuration";

export interface ReplayedNode {
  id: string;
  hasStarted: boolean;
  up: boolean;
  paused: boolean;
  role: string;
  term: number;
  vote: string;
  leader: string;
  base: number;
  log: LogEntry[];
  // The disk has finished syncing the log up to `synced`, but has dropped the entries at the indexes in `dropped`.
  synced: number;
  dropped: number[];
  commit: number;
  applied: number;
  registers: Record<string, string>;
  // The cluster's members as this node sees them.
  members: Configuration;
  // When the node's election timer runs out. Only an experiment with `trace_cores` reports this time.
  deadline?: TraceEvent<"core">["deadline"];
  // A leader's nextIndex and matchIndex for each peer. Only an experiment with `trace_cores` reports these indexes.
  progress?: TraceEvent<"core">["progress"];
}

// Returns the nodes before the first event. Spares begin with an empty data directory, and so without members.
export function initialNodes({ nodes, events, experiment }: Trace): ReplayedNode[] {
  // In a trace that does not report how nodes start, all nodes run from the beginning.
  const up = !events.some(({ e }) => e === "recovered" || e === "process");
  const isSpare = (position: number) => position >= experiment.nodes + (experiment.non_members ?? 0);
  return nodes.map((id, position) => ({
    id,
    hasStarted: up,
    up,
    paused: false,
    role: "Follower",
    term: 0,
    vote: "",
    leader: "",
    base: 0,
    log: [],
    synced: 0,
    dropped: [],
    commit: 0,
    applied: 0,
    registers: {},
    members: configurationOf({ voters: isSpare(position) ? [] : nodes.slice(0, experiment.nodes) }),
  }));
}

// Returns the node's role, such as "Leader", or else "absent" (not started yet), "down" or "paused".
export const shownRole = ({ hasStarted, up, paused, role }: ReplayedNode): string =>
  !up ? (hasStarted ? "down" : "absent") : paused ? "paused" : role;

// Whether the disk really has the entry, whatever the node believes.
export const isOnDisk = ({ synced, dropped }: ReplayedNode, [index]: LogEntry): boolean =>
  index <= synced && !dropped.includes(index);

const WITHOUT_PROCESS = {
  role: "Follower",
  leader: "",
  applied: 0,
  registers: {},
  deadline: undefined,
  progress: undefined,
};

const last = (node: ReplayedNode): number => node.log.at(-1)?.[0] ?? node.base;

// A failed sync drops its data, so a later sync does not help.
function endSync(node: ReplayedNode, succeeded: boolean): void {
  if (!succeeded)
    node.dropped = [...node.dropped, ...node.log.flatMap(([index]) => (index > node.synced ? index : []))];
  node.synced = last(node);
}

function truncate(node: ReplayedNode, from: number): void {
  node.log = node.log.filter(([index]) => index < from);
  node.dropped = node.dropped.filter((index) => index < from);
  node.synced = Math.min(node.synced, last(node));
  node.commit = Math.min(node.commit, last(node));
}

function applyProcess(node: ReplayedNode, { what }: TraceEvent<"process">): void {
  node.paused = what === "paused";
  if (what === "paused" || what === "resumed") return;
  node.hasStarted = true;
  node.up = what === "started";
  if (node.up) return;
  Object.assign(node, WITHOUT_PROCESS);
  if (what === "power_lost") endSync(node, false);
  if (what !== "lost_directory") return;
  Object.assign(node, { base: 0, term: 0, vote: "" });
  truncate(node, 0);
}

// Follows the same rules as chaos/trace/replayed_cluster.cc, from which the steps of a story get their nodes.
export function applyEvent(node: ReplayedNode, event: TraceEvent, { events }: Trace): void {
  switch (event.e) {
    case "recovered":
      Object.assign(node, { hasStarted: true, up: true, term: event.term, vote: event.voted_for });
      Object.assign(node, { base: event.base[0], commit: event.base[0], log: event.entries });
      Object.assign(node, WITHOUT_PROCESS, { synced: last(node), dropped: [] });
      break;
    case "process":
      applyProcess(node, event);
      break;
    case "members":
      node.members = configurationOf(event);
      break;
    case "role":
      if (event.term !== node.term) node.vote = "";
      node.role = event.role;
      node.term = event.term;
      break;
    case "campaign":
      if (event.role === "Candidate") Object.assign(node, { term: event.term, vote: node.id });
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
      // The disks of another library are unknown, so its entries count as stored at once.
      if (events[0]!.e === "adapter") endSync(node, true);
      break;
    case "cut":
      truncate(node, event.from);
      break;
    case "base":
      node.base = event.index;
      node.commit = Math.max(node.commit, event.index);
      node.log = node.log.filter(([index]) => index > event.index);
      break;
    case "disk":
      if (event.what !== "found_unsynced") endSync(node, event.what === "synced");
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

// Computes the state of every node at any time of a trace. It stores checkpoints, so that after() does not replay the
// whole trace.
export class TraceReplay {
  private readonly checkpoints: ReplayedNode[][] = [];
  private readonly nodeIndex: Map<string, number>;

  constructor(readonly trace: Trace) {
    this.nodeIndex = new Map(trace.nodes.map((id, index) => [id, index]));
    const nodes = initialNodes(trace);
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

  // Returns the state of the nodes after the first `count` events.
  after(count: number): ReplayedNode[] {
    const from = Math.min(Math.floor(count / CHECKPOINT_INTERVAL), this.checkpoints.length - 1);
    if (from < 0) return initialNodes(this.trace);
    const nodes = this.checkpoints[from]!.map((node) => ({ ...node }));
    for (let i = from * CHECKPOINT_INTERVAL; i < count; i++) this.applyEvent(nodes, this.trace.events[i]!);
    return nodes;
  }

  private applyEvent(nodes: ReplayedNode[], event: TraceEvent): void {
    const node = this.nodeIndex.get(nodeOfEvent(event) ?? "");
    if (node !== undefined) applyEvent(nodes[node]!, event, this.trace);
  }
}
