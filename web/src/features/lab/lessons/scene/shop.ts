// Reads from a run's events what the shop has asked and what the servers have answered. The shop stands for all clients.
import type { TraceEvent } from "@/api/lab";

export interface Exchange {
  // Undefined if the shop has found no leader to ask.
  server: string | undefined;
  request: string;
  outcome: "waiting" | "answered" | "failed";
  answer: string;
}

// Turns "k=v" into "k = v". A line may break before the sign, but not after it.
export const spaced = (write: string): string => write.replace(/\+?=/, " $&\u00a0");

function requestOf({ do: verb, key, value }: TraceEvent): string {
  if (verb === "get") return `What is ${key}?`;
  if (verb === "put") return spaced(`Store ${key}=${value}`);
  return verb === "delete" ? `Delete ${key}` : `Add ${value} to ${key}`;
}

function answerOf(call: TraceEvent, answer: TraceEvent | undefined): Pick<Exchange, "outcome" | "answer"> {
  if (!answer) return { outcome: "waiting", answer: "No answer yet" };
  if (!call.node) return { outcome: "failed", answer: "No leader found" };
  if (answer.outcome !== "ok")
    return { outcome: "failed", answer: answer.outcome === "unknown" ? "No answer" : "Failed" };
  return { outcome: "answered", answer: call.do === "get" ? (answer.value ?? "Not found") : "OK" };
}

const callOf = (events: TraceEvent[], op: number | undefined) =>
  events.findLast((event) => event.e === "call" && event.op === op);

// Returns the request that was sent or answered last in `events`.
export function exchangeOf(events: TraceEvent[]): Exchange | undefined {
  const last = events.findLast(({ e }) => e === "call" || e === "answer");
  const call = last && callOf(events, last.op);
  return call && { server: call.node, request: requestOf(call), ...answerOf(call, last === call ? undefined : last) };
}

// Returns the writes that were answered with OK in `events`.
export function receiptsOf(events: TraceEvent[]): string[] {
  return events
    .filter(({ e, outcome }) => e === "answer" && outcome === "ok")
    .map(({ op }) => callOf(events, op)!)
    .filter((call) => call.do !== "get")
    .map((call) => requestOf(call).replace(/^Store /, ""));
}
