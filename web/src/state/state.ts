import type { Health, HealthState } from "@/api/health";
import type { Action } from "@/state/actions";
import { initialConnection, reduceConnection, type Connection } from "@/state/connection";
import { initialClusterState, reduceClusterState, type ClusterState } from "@/state/clusterState";
import { activeFaults } from "@/state/faults";
import { initialHistory, reduceHistory, type HistoryState } from "@/state/history";
import { emptyLanes, reduceLanes, type Lanes } from "@/state/lanes";
import { installedRules } from "@/state/links";
import { nodeViews } from "@/state/nodes";
import { defaultPreferences, type Preferences } from "@/state/preferences";
import { initialRuns, reduceRuns, type Runs } from "@/state/run";
import type { Store } from "@/state/store";
import { emptyTimeline, reduceTimeline, type Timeline } from "@/state/timeline";

export interface State {
  connection: Connection;
  clusterState: ClusterState;
  history: HistoryState;
  timeline: Timeline;
  lanes: Lanes;
  runs: Runs;
  preferences: Preferences;
}

export type AppStore = Store<State, Action>;

export const initialState: State = {
  connection: initialConnection,
  clusterState: initialClusterState,
  history: initialHistory,
  timeline: emptyTimeline,
  lanes: emptyLanes,
  runs: initialRuns,
  preferences: defaultPreferences,
};

export function reduce(state: State, action: Action): State {
  const clusterState = reduceClusterState(state.clusterState, action);
  const next: State = {
    connection: reduceConnection(state.connection, action),
    clusterState,
    history: reduceHistory(state.history, action),
    timeline: reduceTimeline(state.timeline, action, state.connection, state.clusterState.health),
    lanes: reduceLanes(state.lanes, action, clusterState.chaos),
    runs: "scenario" in action ? reduceRuns(state.runs, action) : state.runs,
    preferences: action.type === "preferences" ? { ...state.preferences, ...action.change } : state.preferences,
  };
  const unchanged = (Object.keys(next) as (keyof State)[]).every((slice) => next[slice] === state[slice]);
  return unchanged ? state : next;
}

// Returns the server's assessment of the cluster. Returns null while the page receives no new assessments, because an
// old "healthy" says nothing about the present.
export function currentHealth({ connection, clusterState }: State): Health | null {
  return connection.status === "open" && !clusterState.assessmentOverdue ? clusterState.health : null;
}

// Returns why the node refuses the event stream, or "" if it does not. Browsers hide the response to a failed stream, so
// the reason comes from the request for the history, which needs the same permissions.
export function streamRefusal({ connection, history }: State): string {
  return connection.status === "reconnecting" && history.refused ? history.error : "";
}

export type ShownHealth = HealthState | "partitioned" | "unknown";

// Returns the word for the cluster's state. A degraded cluster is "partitioned" if an injected fault cuts a link, or if
// a running node has lost contact with the leader.
export function shownHealth(state: State): ShownHealth {
  const health = currentHealth(state);
  if (health?.state !== "degraded") return health?.state ?? "unknown";
  const { cluster, chaos, members } = state.clusterState;
  const partitioned =
    installedRules(chaos).some(({ action }) => action === "drop") ||
    nodeViews(cluster, chaos, members, health).some(({ status }) => status === "partitioned");
  return partitioned ? "partitioned" : "degraded";
}

// Whether the user must confirm a fault. Without a current assessment, the page assumes that the cluster has clients.
export function mustConfirmFaults(state: State): boolean {
  return currentHealth(state)?.clients.active ?? true;
}

// Returns a text that changes whenever the connection, the leader, the members, the faults or the problems change.
export function situationOf({ connection, clusterState: { cluster, health, members, chaos } }: State): string {
  return JSON.stringify([
    connection.status,
    health?.leader_id,
    health?.term,
    cluster?.nodes.map(({ reachable }) => reachable),
    members?.members.map(({ id, role, grpc, http }) => [id, role, grpc, http]),
    activeFaults(chaos),
    health?.problems.map(({ kind, node }) => [kind, node]),
  ]);
}
