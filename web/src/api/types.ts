// Types of the server's API, with the field names that the server uses.
import type { Health } from "@/api/health";

export type NodeState = "Follower" | "Candidate" | "PreCandidate" | "Leader" | "Down";

export interface ClusterNode {
  id: string;
  state: NodeState;
  term: number;
  leader_id: string;
  commit_index: number;
  last_applied: number;
  first_index?: number;
  log_bytes?: number;
  // The memory that the stored data needs, and its limit. Both are absent if the node has no limit.
  memory_bytes?: number;
  memory_limit_bytes?: number;
  // Index of the last log entry that the latest snapshot contains; 0 if there is no snapshot.
  snapshot_index?: number;
  // The snapshots that this node, as leader, is currently sending to other nodes.
  snapshot_transfers?: { to: string; percent: number }[];
  reachable: boolean;
  // Why the node does not work. Reported by the node itself, or by another node that could not reach it.
  error?: string;
}

// Response to GET /api/cluster, and the data of a `status` event in the event stream. Nodes are sorted by id.
export interface Cluster {
  nodes: ClusterNode[];
  leader_id: string;
  term: number;
  timestamp: number;
}

export type RuleAction = "drop" | "delay" | "loss";

// A fault that affects messages from one node to another. A missing `from_node` or `to_node` stands for every node.
export interface Rule {
  id: string;
  from_node?: string;
  to_node?: string;
  action: RuleAction;
  params?: { delay_ms?: number; jitter_ms?: number; loss_rate?: number };
  // When the node removes the rule. Absent if the rule stays until somebody heals it.
  expires_at?: number;
}

// The fault rules that are installed on one node.
export interface PeerRules {
  node: string;
  rules: Rule[];
  error?: string;
}

// Response to GET /api/cluster/chaos/state, and the data of a `chaos` event in the event stream.
export interface ChaosState {
  peers: PeerRules[];
}

export interface LogEntry {
  index: number;
  term: number;
  type: "normal" | "config";
  // The purpose of the entry: "write", "lease", "clock", "noop" or "config". A newer server may have other kinds.
  kind: string;
  committed: boolean;
  applied: boolean;
  data: string;
}

// The latest entries of one node's log. If `error` is set, all fields except `node` are empty.
export interface NodeLog {
  node: string;
  last_index: number;
  commit_index: number;
  last_applied: number;
  entries: LogEntry[];
  error?: string;
}

// Response to GET /api/cluster/log, and the data of a `commands` event in the event stream.
export interface ClusterLog {
  nodes: NodeLog[];
}

// A leaving member is being removed. It still votes until the change is complete.
export type MemberRole = "voter" | "learner" | "leaving";

export interface Member {
  id: string;
  grpc: string;
  http: string;
  role: MemberRole;
  incarnation: string;
  // Last log index known to be replicated on this member. Only the leader reports `match_index`, `progress` and
  // `version`.
  match_index?: number;
  progress?: "probe" | "replicate" | "snapshot";
  version?: string;
  // For learners: whether the node has caught up with the leader.
  caught_up?: boolean;
  becomes_voter?: boolean;
  replaces?: string;
  // Set if the leader has received nothing from the member for longer than an election timeout.
  error?: string;
}

// Response to GET /api/cluster/members, and the data of a `members` event in the event stream. Members are sorted by
// id.
export interface Members {
  cluster_id: string;
  // Index of the log entry that contains this list of members.
  index: number;
  joint: boolean;
  members: Member[];
}

// How many messages one node has sent to another since the server's previous traffic report (a `links` event).
export interface LinkTraffic {
  from: string;
  to: string;
  appends: number;
  votes: number;
  losses: number;
}

interface FrameOf<Type extends string, Data> {
  type: Type;
  timestamp: number;
  node_id?: string;
  data: Data;
}

// An event of the stream GET /api/events?include=chaos,commands,health,links,members.
export type Frame =
  | FrameOf<"status", Cluster>
  | FrameOf<"leader_change", { from: string; to: string }>
  | FrameOf<"term_change", { from: number; to: number }>
  | FrameOf<"node_down", { id: string }>
  | FrameOf<"node_up", { id: string }>
  | FrameOf<"chaos", ChaosState>
  | FrameOf<"commands", ClusterLog>
  | FrameOf<"health", Health>
  | FrameOf<"members", Members>
  | FrameOf<"links", { links: LinkTraffic[] }>;

export interface NodeConfig {
  node: string;
  election_timeout_ms: number;
  heartbeat_ms: number;
  error?: string;
}

// Response to GET and POST /api/cluster/config.
export interface ClusterConfig {
  nodes: NodeConfig[];
}

// Response to a request that injects a fault (isolate, partition, delay or loss): one result for each node.
export interface ChaosResult {
  action: string;
  results: { node: string; installed?: string[]; error?: string }[];
}

// Response to POST /api/cluster/chaos/heal: "ok" or an error message for each node.
export interface HealResult {
  healed: Record<string, string>;
}
