// The events that this page creates, newest first. The cluster's events come from the server (state/history.ts).
import type { Action, LocalKind } from "@/state/actions";
import type { Connection } from "@/state/connection";

export interface TimelineEvent {
  id: number;
  at: number;
  kind: LocalKind;
  title: string;
  detail?: string;
}

export interface Timeline {
  events: TimelineEvent[];
  nextId: number;
}

export const emptyTimeline: Timeline = { events: [], nextId: 1 };
export const TIMELINE_LIMIT = 300;

export function reduceTimeline(timeline: Timeline, action: Action, before: Connection): Timeline {
  switch (action.type) {
    case "note":
      return addEvent(timeline, {
        kind: action.kind,
        at: action.at,
        title: action.title,
        ...(action.detail !== undefined && { detail: action.detail }),
      });
    case "stream":
      return connectionChanged(timeline, action, before);
    default:
      return timeline;
  }
}

function addEvent(timeline: Timeline, event: Omit<TimelineEvent, "id">): Timeline {
  const events = [{ id: timeline.nextId, ...event }, ...timeline.events].slice(0, TIMELINE_LIMIT);
  return { events, nextId: timeline.nextId + 1 };
}

// Adds a timeline entry when the event stream disconnects or reconnects.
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
