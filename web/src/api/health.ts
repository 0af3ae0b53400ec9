// The server's assessment of the cluster, and its history. The page never judges the cluster's health itself.
import { request } from "@/api/request";

export type HealthState = "healthy" | "degraded" | "critical";

export interface Problem {
  // The kind of problem, such as "disk_full". A newer server may report kinds that this page does not know.
  kind: string;
  severity: "warning" | "critical";
  // The id of the affected node; empty if the problem concerns the whole cluster.
  node: string;
  since: number;
  title: string;
  evidence: string;
  // Instructions for the operator. Commands are enclosed in backticks.
  action: string;
  // A shell command that cures the problem; absent if there is none.
  command?: string;
  // The page of the documentation that explains the problem, as a path in the repository.
  docs: string;
}

export interface NodeHealth {
  id: string;
  role: "voter" | "learner" | "leaving";
  state: HealthState;
  // Whether the node responds to HTTP requests from the node that made the assessment.
  reachable: boolean;
  // Whether the node responds to the leader's appends. True for the leader itself.
  acknowledging: boolean;
  // Whether the node can store a new entry without delay.
  available: boolean;
  // The number of committed entries that the node lacks; null if unknown.
  lag: number | null;
  version: string;
}

// Response to GET /api/cluster/health, and the data of a `health` event in the event stream.
export interface Health {
  state: HealthState;
  summary: string;
  assessed_by: string;
  timestamp: number;
  leader_id: string;
  term: number;
  voters: number;
  voters_available: number;
  // How many more voters may fail before writes stop; -1 if the assessing node sees no working majority.
  failures_tolerated: number;
  // Critical problems come first.
  problems: Problem[];
  nodes: NodeHealth[];
  clients: { active: boolean; requests_last_minute: number; watchers: number; leases: number };
}

export interface HistoryEvent {
  timestamp: number;
  type: string;
  node_id: string;
  severity: "info" | Problem["severity"];
  // The kind of problem, for events of the types problem_began and problem_ended.
  kind: string;
  text: string;
  // For problem_began: when the problem began. `timestamp` is the time at which it was found.
  since?: number;
  reported_by: string[];
}

// One node's measurements over one sample interval. Latencies are means, and are 0 if nothing was measured.
export interface Sample {
  timestamp: number;
  term: number;
  commit_index: number;
  lag: number;
  reads_per_s: number;
  writes_per_s: number;
  errors_per_s: number;
  write_ms: number;
  sync_ms: number;
}

// Response to GET /api/cluster/history. Events and samples are sorted oldest first.
export interface History {
  timestamp: number;
  window_ms: number;
  sample_interval_ms: number;
  events: HistoryEvent[];
  nodes: { node: string; samples: Sample[]; error?: string }[];
}

export async function readHistory(): Promise<History> {
  return (await request<History>("GET", "/api/cluster/history")).data;
}
