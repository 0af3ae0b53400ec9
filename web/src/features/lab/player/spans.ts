// Divides the events of a run among its steps, and chooses the messages that explain each step.
import type { Step } from "@/api/story";
import { nodeOfEvent, type LogEntry } from "@/api/traceEvents";
import type { Details } from "@/features/lab/player/details";
import { callOf, labelOf } from "@/features/lab/player/entries";
import { entriesIn, type History, type Message, type PlacedEvent } from "@/features/lab/player/history";
import { markOf, type Mark } from "@/features/lab/player/marks";

// Positions in the trace. The events from `since` to `cause` only lead up to the step.
export interface Span {
  since: number;
  cause: number;
  end: number;
}

// A step lasts until the followers have seen its effects, unless the next one begins earlier (see chaos/story/story.cc).
const SETTLING_HEARTBEATS = 1.5;
const DEFAULT_HEARTBEAT_MS = 50;
// The time within which a node reacts to a message.
const REACTION_MS = 0.5;
const SHOWN_RETRIES = 2;

// Returns the position of the first event that belongs to the step: the campaign that a leader has won, or the request
// whose arrival or reply has caused the step.
function causeOf(history: History, { kind, events: [first = 0] }: Step): number {
  const { events } = history.trace;
  const [t, node] = [events[first]?.t ?? 0, nodeOfEvent(events[first])];
  const isTrigger = ({ event, fate }: Message) =>
    event.to === node && fate?.e === "arrived" && fate.position < first && fate.t >= t - REACTION_MS;
  const trigger =
    ["step_down", "truncate", "copy", "commit", "vote"].includes(kind) && history.messages.findLast(isTrigger);
  const campaign = kind === "election" && history.last("campaign", first, (event) => event.node === node);
  const cause = campaign || (trigger && (trigger.request ?? trigger.event));
  return events.findIndex((event) => event.t >= (cause ? cause.t : t));
}

// Returns when the step's effects are complete. A step about failed elections also shows that they are repeated.
function endOf(history: History, { kind, until, events: [first = 0] }: Step, next: number, isWon: boolean): number {
  const node = nodeOfEvent(history.trace.events[first]);
  const isRetry = (event: PlacedEvent<"campaign">) =>
    event.node === node && event.position > first && event.position < next;
  const retries = kind === "campaign" ? history.all("campaign").filter(isRetry) : [];
  // If an election follows, the last failure belongs to that step, because it explains who wins.
  if (isWon) retries.pop();
  return Math.max(until, ...retries.slice(0, SHOWN_RETRIES).map(({ t }) => t));
}

export function spansOf(history: History, steps: Step[]): Span[] {
  const settling = SETTLING_HEARTBEATS * (history.trace.experiment.timings?.heartbeat_ms ?? DEFAULT_HEARTBEAT_MS);
  const causes = steps.map((step) => causeOf(history, step));
  let end = 0;
  return steps.map((step, index) => {
    const [since, last] = [end, Math.max(-1, ...step.events)];
    const closing = history.all("closing").find(({ position }) => position > last)?.position;
    const until = endOf(history, step, causes[index + 1] ?? Infinity, steps[index + 1]?.kind === "election");
    const settled = Math.min(
      history.replay.count(until + settling),
      causes[index + 1] ?? Infinity,
      closing ?? Infinity,
    );
    end = Math.max(since, settled, Math.min(last, steps[index + 1]?.events[0] ?? last) + 1);
    return { since, cause: Math.min(end, Math.max(since, causes[index]!)), end };
  });
}

// Returns the messages that a step shows. It shows each kind of message only once on each link.
export function messagesOf(history: History, details: Details, step: Step, span: Span): (Message & Mark)[] {
  if (step.kind === "summary") return [];
  const first = history.trace.events[step.events[0] ?? -1];
  const isRead = first?.e === "call" && first.do === "get";
  // The marks of the messages that are shown, by their numbers.
  const shown = new Map<number | undefined, Mark>();
  const isWanted = ({ event, request }: Message, { tone }: Mark): boolean => {
    if (request) {
      // The reply to a heartbeat matters only if it confirms a read, or if its "no" causes the step.
      const matters = isRead || (tone === "no" && ["step_down", "truncate"].includes(step.kind));
      const asked = shown.get(request.n);
      return asked !== undefined && !event.down && (asked.tone !== "heartbeat" || matters);
    }
    if (event.kind === "pre_vote") return details.votes && tone === "vote" && step.kind === "campaign";
    return tone === "heartbeat"
      ? details.heartbeats
      : tone === "vote"
        ? details.votes
        : !["identify", "join"].includes(event.kind);
  };
  // A message has no room for the value of a write.
  const keyOf = (entry: LogEntry) => {
    const call = callOf(history, entry);
    return call && ["put", "add", "append"].includes(call.do) ? call.key : undefined;
  };
  const seen = new Set<string>();
  return history.messages.flatMap((message) => {
    const { event } = message;
    if (event.position < span.cause || event.position >= span.end) return [];
    const labels = entriesIn(event).flatMap((entry) => keyOf(entry) ?? labelOf({ history, details }, entry) ?? []);
    const mark = markOf(message, labels);
    // The lessons do not distinguish a pre-vote from a vote.
    if (details.shop && mark.tone === "vote") mark.text = "vote?";
    const key = `${event.from} ${event.to} ${mark.text}`;
    if (!isWanted(message, mark) || seen.has(key)) return [];
    seen.add(key);
    shown.set(event.n, mark);
    return { ...message, ...mark };
  });
}
