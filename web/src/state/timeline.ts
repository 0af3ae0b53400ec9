// The timeline, newest event first. It contains the events of the cluster, and those that this page creates.
import type { Frame } from "@/api/types";
import type { Action, LocalKind } from "@/state/actions";
import type { Connection } from "@/state/connection";
import { diffMembers } from "@/state/members";
import type { ClusterState } from "@/state/clusterState";

export type ClusterKind = "leader_change" | "term_change" | "node_down" | "node_up" | "member";

export interface TimelineEvent {
  id: number;
  at: number;
  kind: ClusterKind | LocalKind;
  title: string;
  detail?: string;
}

export interface Timeline {
  events: TimelineEvent[];
  nextId: number;
}

export const emptyTimeline: Timeline = { events: [], nextId: 1 };
export const TIMELINE_LIMIT = 300;

const CLUSTER_KINDS: ReadonlySet<string> = new Set<ClusterKind>([
  "leader_change",
  "term_change",
  "node_down",
  "node_up",
  "member",
]);

export function isClusterKind(kind: TimelineEvent["kind"]): kind is ClusterKind {
  return CLUSTER_KINDS.has(kind);
}

export function reduceTimeline(
  timeline: Timeline,
  action: Action,
  before: { connection: Connection; clusterState: ClusterState },
): Timeline {
  switch (action.type) {
    case "frame": {
      if (action.frame.type === "members") {
        const at = action.frame.timestamp;
        return diffMembers(before.clusterState.members, action.frame.data).reduce(
          (list, change) => addEvent(list, { kind: "member", at, ...change }),
          timeline,
        );
      }
      const text = describe(action.frame);
      return text ? addEvent(timeline, { ...text, at: action.frame.timestamp }) : timeline;
    }
    case "note":
      return addEvent(timeline, {
        kind: action.kind,
        at: action.at,
        title: action.title,
        ...(action.detail !== undefined && { detail: action.detail }),
      });
    case "stream":
      return connectionChanged(timeline, action, before.connection);
    case "timeline_cleared":
      return { ...timeline, events: [] };
    default:
      return timeline;
  }
}

function addEvent(timeline: Timeline, event: Omit<TimelineEvent, "id">): Timeline {
  const events = [{ id: timeline.nextId, ...event }, ...timeline.events].slice(0, TIMELINE_LIMIT);
  return { events, nextId: timeline.nextId + 1 };
}

function describe(frame: Frame): Pick<TimelineEvent, "kind" | "title" | "detail"> | undefined {
  switch (frame.type) {
    case "leader_change":
      return {
        kind: frame.type,
        title: `${frame.data.to} became leader`,
        detail: frame.data.from ? `previously ${frame.data.from}` : "first leader seen",
      };
    case "term_change":
      return { kind: frame.type, title: `Term ${frame.data.to}`, detail: `previously ${frame.data.from}` };
    case "node_down":
      return { kind: frame.type, title: `${frame.data.id} is down` };
    case "node_up":
      return { kind: frame.type, title: `${frame.data.id} is up` };
    default:
      return undefined;
  }
}

// Adds a timeline entry when the event stream disconnects or reconnects, to show where cluster events may be missing.
function connectionChanged(
  timeline: Timeline,
  { status, at }: { status: Connection["status"]; at: number },
  before: Connection,
): Timeline {
  if (status === before.status) return timeline;
  if (status === "reconnecting") return addEvent(timeline, { kind: "stream", at, title: "Event stream lost" });
  if (status !== "open" || before.status !== "reconnecting") return timeline;
  const gap = ((at - before.since) / 1000).toFixed(1);
  return addEvent(timeline, { kind: "stream", at, title: "Event stream restored", detail: `lost for ${gap} s` });
}
