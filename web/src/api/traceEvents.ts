// The events of a simulated run, with one type for each. chaos/trace/trace.h says what the fields mean, and
// tests/lab/trace_event_test.cc checks that this file agrees with the engine. The fields `why` and `text` are for
// people, so code must not decide by their wording.

type EntryKind = "write" | "no_op" | "clock" | "members" | "joint_members";

// An entry without a kind is a client's write.
export type LogEntry =
  | [index: number, term: number, command: string, kind?: "write", label?: string]
  | [index: number, term: number, command: string, kind: Exclude<EntryKind, "write">, voters?: string[]];

type IndexAndTerm = [index: number, term: number];

export type Outcome = "ok" | "refused" | "rejected" | "unknown";

export type Cause = "other" | "shutdown" | "disk_full" | "disk_error" | "corrupt_data";

export type VoteRejection =
  | "non_member"
  | "invalid_message"
  | "leader_alive"
  | "old_term"
  | "no_voting_right"
  | "log_behind"
  | "voted_for_other"
  | "disk_busy";

type RoleReason =
  | "election_timeout"
  | "pre_vote_won"
  | "election_won"
  | "higher_term"
  | "leader_found"
  | "cluster_found"
  | "lost_quorum"
  | "replication_stalled"
  | "no_space"
  | "disk_stalled"
  | "disk_lags"
  | "apply_lags"
  | "network_slow"
  | "corrupt_data"
  | "removed"
  | "leadership_transfer";

type ProcessChange =
  | "started"
  | "killed"
  | "power_lost"
  | "paused"
  | "resumed"
  | "refused_to_start"
  | "aborted"
  | "lost_directory";

interface FieldsByType {
  action: {
    action: number;
    do: string;
    why?: string;
    nodes?: string[];
    learn?: string[];
    promote?: boolean;
    vote?: string[];
    leave?: string[];
    replace?: string;
    key?: string;
    number?: number;
    percent?: number;
    ppm?: number;
    ms?: number;
    full?: boolean;
  };
  links: { cut: [from: string, to: string][] };
  health: { nodes: string[] };
  process: { node: string; what: ProcessChange; why?: string; cause?: Cause };
  recovered: {
    node: string;
    term: number;
    voted_for: string;
    base: IndexAndTerm;
    entries: LogEntry[];
    torn_bytes?: number;
  };
  sent: {
    n: number;
    from: string;
    to: string;
    answers?: number;
    kind: string;
    leadership_transfer?: boolean;
    term?: number;
    last?: IndexAndTerm;
    prev?: IndexAndTerm;
    entries?: LogEntry[];
    commit?: number;
    offset?: number;
    bytes?: number;
    size?: number;
    first?: number;
    proof?: IndexAndTerm;
    commands?: number;
    conflict?: IndexAndTerm;
    why?: string;
    down?: boolean;
    rejection?: VoteRejection;
  };
  arrived: { n: number; what?: "late" | "duplicate"; from?: string; to?: string; kind?: string; ms?: number };
  lost: { n: number; why: string };
  role: { node: string; role: string; term: number; why?: string; reason?: RoleReason };
  term: { node: string; term: number };
  transfer: { node: string; to: string; why: string; reason: RoleReason };
  leader: { node: string; leader: string; term: number };
  campaign: { node: string; role: string; term: number };
  vote: { node: string; for: string; term: number };
  no_vote: { node: string; for: string; term: number; pre_vote: boolean; why: string; rejection: VoteRejection };
  log: { node: string; entries: LogEntry[] };
  cut: { node: string; from: number; entries: number; leader?: string };
  base: { node: string; index: number; term: number };
  durable: { node: string; index: number; term: number; voted_for: string };
  core: {
    node: string;
    voted_for: string;
    deadline?: number;
    progress?: Record<string, [next: number, match: number]>;
  };
  commit: { node: string; index: number };
  apply: {
    node: string;
    index: number;
    term: number;
    key?: string;
    value?: string | null;
    state?: Record<string, string>;
  };
  loaded: { node: string; index: number; term: number; state: Record<string, string> };
  snapshot: { node: string; what: "taken" | "sends" | "installed" | "own"; index: number; term: number; to?: string };
  repair: { node: string; what: "found" | "waits" | "done"; place: "memory" | "disk"; text: string };
  disk: { node: string; what: "synced" | "sync_failed" | "found_unsynced"; bytes: number };
  members: { node: string; at: number; voters: string[]; outgoing?: string[]; learners?: string[] };
  change: { action: number; node: string; outcome: Outcome; why?: string; index?: number; term?: number };
  note: { node: string; text: string };
  call: {
    op: number;
    client: number;
    attempt: number;
    node?: string;
    do: string;
    key: string;
    value?: string;
    lease?: number;
    if_version?: number;
    text: string;
    label?: string;
  };
  answer: {
    op: number;
    outcome: Outcome;
    text: string;
    value?: string | null;
    why?: string;
    down?: boolean;
    index?: number;
    term?: number;
    retry?: boolean;
    by?: string;
    version?: number;
  };
  fault: { what: string; number?: number; ends?: boolean };
  finding: { checker: string; text: string; property?: string };
  adapter: {};
  closing: {};
}

export type EventType = keyof FieldsByType;

// An event at the time `t`. `TraceEvent<"call">` is an event of one type, and `TraceEvent` is one of any type.
export type TraceEvent<Type extends EventType = EventType> = {
  [Name in EventType]: { t: number; e: Name } & FieldsByType[Name];
}[Type];

export const eventsOfType = <Type extends EventType>(events: TraceEvent[], type: Type): TraceEvent<Type>[] =>
  events.filter(({ e }) => e === type) as TraceEvent<Type>[];

// Returns the node at which the event happens, if there is one.
export const nodeOfEvent = (event: TraceEvent | undefined): string | undefined =>
  event && "node" in event ? event.node : undefined;

// Returns the short name of a write, such as "k=v".
export const writeLabel = ({ label, text }: { label?: string | undefined; text: string }): string => label ?? text;

export const entryLabel = ([, , text, kind, label]: LogEntry): string =>
  kind === "no_op" ? "no-op" : writeLabel({ text, label: kind === "write" ? label : undefined });
