// Chooses the messages that the picture shows during a step.
import type { Step } from "@/api/story";
import type { LogEntry } from "@/api/traceEvents";
import type { Details } from "@/features/lab/player/details";
import { callOf, labelOf } from "@/features/lab/player/entries";
import { entriesIn, type History, type Message } from "@/features/lab/player/history";
import { markOf, type Mark } from "@/features/lab/player/marks";

// Returns the messages that a step shows. It shows each kind of message only once on each link.
export function messagesOf(history: History, details: Details, step: Step): (Message & Mark)[] {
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
    if (event.position < step.cause || event.position >= step.end) return [];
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
