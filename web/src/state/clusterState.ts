// The state of the cluster according to the latest events of the event stream.
import type { Health } from "@/api/health";
import type { ChaosState, Cluster, ClusterLog, LinkTraffic, Members } from "@/api/types";
import type { Action } from "@/state/actions";

// The nodes regularly report how many messages they have sent to each other. This is one such report. The page keeps it
// until it has finished animating these messages.
export interface TrafficFrame {
  // Numbers the traffic reports in order of arrival, so that no report is animated or counted twice.
  sequence: number;
  at: number;
  links: LinkTraffic[];
}

export interface ClusterState {
  cluster: Cluster | null;
  chaos: ChaosState | null;
  log: ClusterLog | null;
  members: Members | null;
  traffic: TrafficFrame[];
  health: Health | null;
  // When the page last received a new assessment of the cluster's health, by the browser's clock.
  assessedAt: number;
  // True if status events keep arriving, but the server has stopped sending new assessments.
  assessmentOverdue: boolean;
}

export const initialClusterState: ClusterState = {
  cluster: null,
  chaos: null,
  log: null,
  members: null,
  traffic: [],
  health: null,
  assessedAt: 0,
  assessmentOverdue: false,
};

// The page stops trusting a health assessment after this time. The server normally sends about two per second.
const ASSESSMENT_TIMEOUT_MS = 5_000;

// Messages between nodes are animated as pulses. A pulse ends at most this long after its message was reported.
export const PULSE_LIFETIME_MS = 1_500;

export function reduceClusterState(clusterState: ClusterState, action: Action): ClusterState {
  if (action.type !== "frame") return clusterState;
  const { frame, at } = action;
  switch (frame.type) {
    case "status":
      return {
        ...clusterState,
        cluster: frame.data,
        traffic: withoutOld(clusterState.traffic, at),
        assessmentOverdue: at - clusterState.assessedAt > ASSESSMENT_TIMEOUT_MS,
      };
    case "health":
      if (frame.data.timestamp === clusterState.health?.timestamp) return clusterState;
      return {
        ...clusterState,
        health: frame.data,
        assessedAt: at,
        assessmentOverdue: false,
      };
    case "chaos":
      return { ...clusterState, chaos: frame.data };
    case "commands":
      return { ...clusterState, log: frame.data };
    case "members":
      return { ...clusterState, members: frame.data };
    case "links": {
      const sequence = (clusterState.traffic.at(-1)?.sequence ?? 0) + 1;
      const traffic = [...withoutOld(clusterState.traffic, at), { sequence, at, links: frame.data.links }];
      return { ...clusterState, traffic };
    }
    default:
      return clusterState;
  }
}

function withoutOld(traffic: TrafficFrame[], now: number): TrafficFrame[] {
  return traffic.every((frame) => now - frame.at < PULSE_LIFETIME_MS)
    ? traffic
    : traffic.filter((frame) => now - frame.at < PULSE_LIFETIME_MS);
}
