// Provides test data for a cluster, and renders components for tests.
import { act, render } from "@testing-library/react";
import type { ReactElement } from "react";
import type { Health, History, HistoryEvent, NodeHealth, Problem, Sample } from "@/api/health";
import type { Session } from "@/api/session";
import type { ChaosState, Cluster, ClusterNode, Frame, LogEntry, Member, Members, NodeLog, Rule } from "@/api/types";
import { RunnerContext } from "@/scenarios/hooks";
import type { ScenarioRunner } from "@/scenarios/runner";
import { StoreContext } from "@/state/hooks";
import { initialState, reduce, type AppStore, type State } from "@/state/state";
import { createStore } from "@/state/store";

export function node(id: string, change: Partial<ClusterNode> = {}): ClusterNode {
  return {
    id,
    state: "Follower",
    term: 3,
    leader_id: "node1",
    commit_index: 10,
    last_applied: 10,
    first_index: 0,
    snapshot_index: 0,
    log_bytes: 0,
    reachable: true,
    ...change,
  };
}

export function down(id: string): ClusterNode {
  return node(id, { state: "Down", term: 0, leader_id: "", commit_index: 0, last_applied: 0, reachable: false });
}

// Returns a cluster whose leader is node1, unless `changes` says otherwise.
export function cluster(count = 3, changes: Record<string, Partial<ClusterNode>> = {}): Cluster {
  const nodes = Array.from({ length: count }, (_, i) => {
    const id = `node${i + 1}`;
    return node(id, { ...(i === 0 && { state: "Leader" as const }), ...changes[id] });
  });
  const leaders = nodes
    .filter(({ reachable, state }) => reachable && state === "Leader")
    .sort((a, b) => b.term - a.term);
  const term = Math.max(...nodes.map((each) => each.term));
  return { nodes, leader_id: leaders[0]?.id ?? "", term, timestamp: 1_000 };
}

// Returns the rules that the server installs on all nodes to isolate `target`.
export function isolated(target: string, all = ["node1", "node2", "node3"]): ChaosState {
  const rules: Rule[] = [
    { id: `isolate-${target}-out`, from_node: target, action: "drop" },
    { id: `isolate-${target}-in`, to_node: target, action: "drop" },
  ];
  return { peers: all.map((id) => ({ node: id, rules })) };
}

export function rulesOn(owner: string, rules: Rule[], all = ["node1", "node2", "node3"]): ChaosState {
  return { peers: all.map((id) => ({ node: id, rules: id === owner ? rules : [] })) };
}

export function entry(index: number, change: Partial<LogEntry> = {}): LogEntry {
  const data = `put k${index}=v`;
  return { index, term: 3, type: "normal", kind: "write", committed: true, applied: true, data, ...change };
}

export function nodeLog(id: string, entries: LogEntry[], commit_index = 10): NodeLog {
  return { node: id, last_index: entries.at(-1)?.index ?? 0, commit_index, last_applied: commit_index, entries };
}

// Returns the members as node1 reports them. node1 is the leader, and its log has 10 entries.
export function members(list: (Partial<Member> & { id: string })[], change: Partial<Members> = {}): Members {
  const of = (each: Partial<Member> & { id: string }): Member => ({
    grpc: `${each.id}:7000`,
    http: `${each.id}:8000`,
    role: "voter",
    incarnation: `of-${each.id}`,
    match_index: 10,
    progress: "replicate",
    version: "0.1.0",
    ...each,
  });
  return { cluster_id: "c", index: 2, joint: false, members: list.map(of), ...change };
}

export function status(data: Cluster): Frame {
  return { type: "status", timestamp: data.timestamp, data };
}

// Returns the assessment of a healthy cluster whose leader is node1, unless `change` or `nodes` say otherwise.
export function health(
  count = 3,
  change: Partial<Health> = {},
  nodes: Record<string, Partial<NodeHealth>> = {},
): Health {
  const fine = { role: "voter", state: "healthy", reachable: true, acknowledging: true, available: true } as const;
  return {
    state: "healthy",
    summary: "All is well.",
    assessed_by: "node1",
    cluster_id: "",
    timestamp: 1_000,
    leader_id: "node1",
    term: 3,
    voters: count,
    voters_available: count,
    failures_tolerated: (count - 1) >> 1,
    problems: [],
    nodes: cluster(count).nodes.map(({ id }) => ({ id, ...fine, lag: 0, version: "0.1.0", ...nodes[id] })),
    clients: { active: false, requests_last_minute: 0, watchers: 0, leases: 0 },
    ...change,
  };
}

export function problem(kind: string, node: string, change: Partial<Problem> = {}): Problem {
  const texts = { title: `${node} is ill`, evidence: "Seen.", action: "Run `this`.", docs: "docs/a.md" };
  return { kind, node, severity: "warning", since: 1_000, ...texts, ...change };
}

// Returns the assessment of three nodes, of which node3 runs but has not acknowledged anything for 41 s.
export function silentNode3(): Health {
  const problems = [problem("not_acknowledging", "node3")];
  return health(
    3,
    { state: "degraded", timestamp: 42_000, voters_available: 2, failures_tolerated: 0, problems },
    { node3: { state: "degraded", acknowledging: false, available: false, lag: 443 } },
  );
}

export function historyEvent(timestamp: number, type: string, change: Partial<HistoryEvent> = {}): HistoryEvent {
  const reported_by = ["node1", "node2"];
  return { timestamp, type, node_id: "node3", severity: "info", kind: "", text: type, reported_by, ...change };
}

export function sample(timestamp: number, change: Partial<Sample> = {}): Sample {
  const idle = { lag: 0, reads_per_s: 0, writes_per_s: 0, errors_per_s: 0, write_ms: 0, sync_ms: 0 };
  return { timestamp, term: 3, commit_index: 10, ...idle, ...change };
}

export function history(events: HistoryEvent[], samples: Record<string, Sample[]> = {}): History {
  const nodes = cluster().nodes.map(({ id }) => ({ node: id, samples: samples[id] ?? [] }));
  return { timestamp: 1_000_000, window_ms: 900_000, sample_interval_ms: 5_000, events, nodes };
}

export function session(name: string, roles: Session["roles"], change: Partial<Session> = {}): Session {
  return { required: true, name, roles, encrypted: true, chaos: true, peer_tls: true, ...change };
}

// Returns a store whose event stream is open.
export function storeWith(clusterState: Partial<State["clusterState"]> = {}, rest: Partial<State> = {}): AppStore {
  return createStore(reduce, {
    ...initialState,
    connection: { ...initialState.connection, status: "open" },
    ...rest,
    clusterState: { ...initialState.clusterState, ...clusterState },
  });
}

// Applies an event to the state as if it came from the event stream.
export function send(store: AppStore, frame: Frame, at = frame.timestamp): void {
  act(() => store.dispatch({ type: "frame", frame, at }));
}

const idleRunner: ScenarioRunner = { run: () => Promise.resolve(), cancel: () => undefined };

export function renderWith(element: ReactElement, store: AppStore = storeWith(), runner: ScenarioRunner = idleRunner) {
  const view = render(
    <StoreContext.Provider value={store}>
      <RunnerContext.Provider value={runner}>{element}</RunnerContext.Provider>
    </StoreContext.Provider>,
  );
  return { store, ...view };
}

export const asksBeforeLeaving = (): boolean => !dispatchEvent(new Event("beforeunload", { cancelable: true }));
