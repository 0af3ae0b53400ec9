// Records the roles, faults and writes that the page has seen, for the picture in components/lanes. All times are from
// the browser's clock.
import { RequestError, type ApiResponse } from "@/api/request";
import type { ChaosState, ClusterNode, Frame } from "@/api/types";
import type { Action } from "@/state/actions";
import { activeFaults, type ActiveFault } from "@/state/faults";

// The term is 0 if it is unknown.
export type NodeRole = Pick<ClusterNode, "id" | "state" | "term">;

export interface SeenCluster {
  type: "cluster";
  at: number;
  nodes: NodeRole[];
  faults: Pick<ActiveFault, "action" | "text">[];
}

export type SeenWrite = Extract<Action, { type: "write" }>;

export type Seen = SeenCluster | SeenWrite;

export interface Lanes {
  // The last minute, oldest first.
  recent: Seen[];
  // The latest run of each scenario. Its record grows up to the time `until`, which is set when the run ends.
  runs: Readonly<Record<string, { seen: Seen[]; until?: number }>>;
}

export const emptyLanes: Lanes = { recent: [], runs: {} };

const RECENT_MS = 60_000;
// The record of a run includes this much time before and after it, so that its first and last roles are visible.
const RUN_MARGIN_MS = 2_700;

export function reduceLanes(lanes: Lanes, action: Action, chaos: ChaosState | null): Lanes {
  switch (action.type) {
    case "frame": {
      const nodes = rolesAfter(action.frame, lanes.recent);
      return nodes ? add(lanes, { type: "cluster", at: action.at, nodes, faults: activeFaults(chaos) }) : lanes;
    }
    case "stream":
      return action.status === "reconnecting"
        ? add(lanes, { type: "cluster", at: action.at, nodes: [], faults: [] })
        : lanes;
    case "write":
      return add(lanes, action);
    case "run_started": {
      const seen = lanes.recent.filter(({ at }) => at >= action.at - RUN_MARGIN_MS);
      return { ...lanes, runs: { ...lanes.runs, [action.scenario]: { seen } } };
    }
    case "run_ended": {
      const seen = lanes.runs[action.scenario]?.seen ?? [];
      const until = (seen.at(-1)?.at ?? 0) + RUN_MARGIN_MS;
      return { ...lanes, runs: { ...lanes.runs, [action.scenario]: { seen, until } } };
    }
    default:
      return lanes;
  }
}

// Returns undefined if the frame is about neither roles nor faults.
function rolesAfter(frame: Frame, recent: Seen[]): NodeRole[] | undefined {
  const before = recent.filter((seen) => seen.type === "cluster").at(-1)?.nodes;
  switch (frame.type) {
    case "status":
      return frame.data.nodes.map(({ id, state, term }) => ({ id, state, term }));
    case "chaos":
      return before;
    default:
      return undefined;
  }
}

function add(lanes: Lanes, seen: Seen): Lanes {
  let { runs } = lanes;
  for (const [scenario, run] of Object.entries(runs)) {
    if (seen.at <= (run.until ?? Infinity)) runs = { ...runs, [scenario]: { ...run, seen: [...run.seen, seen] } };
  }
  return { recent: [...lanes.recent.filter(({ at }) => at >= seen.at - RECENT_MS), seen], runs };
}

// Records the result of `write` when it ends. Returns `write`.
export function recordWrite<Data>(
  dispatch: (action: Action) => void,
  write: Promise<ApiResponse<Data>>,
): Promise<ApiResponse<Data>> {
  const record = ({ elapsedMs, status }: ApiResponse<Data> | RequestError) =>
    dispatch({ type: "write", at: Date.now(), elapsedMs, status });
  write.then(record, (error: unknown) => error instanceof RequestError && record(error));
  return write;
}
