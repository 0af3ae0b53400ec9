// The events that this page creates, newest first. The cluster's events come from the server (state/history.ts).
import type { Health, Problem } from "@/api/health";
import type { Action, LocalKind } from "@/state/actions";
import type { Connection } from "@/state/connection";

export interface TimelineEvent {
  id: number;
  at: number;
  kind: LocalKind;
  title: string;
  detail?: string;
}

export type SeenProblem = Problem & { foundAt: number; endedAt?: number };

export interface Timeline {
  events: TimelineEvent[];
  // The problems that the banner has shown, with their ends. The server's history omits the shortest ones.
  problems: SeenProblem[];
  nextId: number;
}

export const emptyTimeline: Timeline = { events: [], problems: [], nextId: 1 };
export const TIMELINE_LIMIT = 300;

export function reduceTimeline(
  timeline: Timeline,
  action: Action,
  before: Connection,
  previous: Health | null,
): Timeline {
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
    case "frame":
      return action.frame.type === "health" ? healthChanged(timeline, action.frame.data, previous) : timeline;
    default:
      return timeline;
  }
}

function healthChanged(
  timeline: Timeline,
  { problems: current, timestamp }: Health,
  previous: Health | null,
): Timeline {
  const isSame = (a: SeenProblem, b: Problem) => !a.endedAt && a.kind === b.kind && a.node === b.node;
  // A node that has just joined or started answers HTTP requests a moment before the leader reaches it. It has not lost
  // contact. If its silence lasts, the server's history records that.
  const isArriving = ({ kind, node }: Problem) =>
    kind === "not_acknowledging" && previous?.nodes.every(({ id, acknowledging }) => id !== node || !acknowledging);
  const began = current.filter(
    (problem) => !isArriving(problem) && !timeline.problems.some((seen) => isSame(seen, problem)),
  );
  const hasEnded = (seen: SeenProblem) => !seen.endedAt && !current.some((problem) => isSame(seen, problem));
  if (began.length === 0 && !timeline.problems.some(hasEnded)) return timeline;
  const earlier = timeline.problems.map((seen) => (hasEnded(seen) ? { ...seen, endedAt: timestamp } : seen));
  const found = began.map((problem) => ({ ...problem, foundAt: timestamp }));
  return { ...timeline, problems: [...earlier, ...found].slice(-TIMELINE_LIMIT) };
}

function addEvent(timeline: Timeline, event: Omit<TimelineEvent, "id">): Timeline {
  const events = [{ id: timeline.nextId, ...event }, ...timeline.events].slice(0, TIMELINE_LIMIT);
  return { ...timeline, events, nextId: timeline.nextId + 1 };
}

// Adds a timeline entry when the event stream disconnects or reconnects. A stream that was never open, for example
// because the token is refused, gets no entry.
function connectionChanged(
  timeline: Timeline,
  { status, at }: { status: Connection["status"]; at: number },
  before: Connection,
): Timeline {
  if (status === before.status) return timeline;
  if (status === "reconnecting" && before.status === "open")
    return addEvent(timeline, { kind: "stream", at, title: "Event stream lost" });
  if (status !== "open" || before.status !== "reconnecting") return timeline;
  if (!timeline.events.some(({ kind }) => kind === "stream")) return timeline;
  const gap = ((at - before.since) / 1000).toFixed(1);
  return addEvent(timeline, { kind: "stream", at, title: "Event stream restored", detail: `lost for ${gap} s` });
}
