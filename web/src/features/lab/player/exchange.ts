// Reads from a trace what the clients have asked and what the nodes have answered. The picture draws them as one client.
import { writeLabel, type TraceEvent } from "@/api/traceEvents";
import type { PlacedEvent } from "@/features/lab/player/history";
import type { Moment } from "@/features/lab/player/moment";

export interface Exchange {
  // Undefined if the client has found no leader to ask.
  node: string | undefined;
  request: string;
  ticket: string | undefined;
  // The result of a read is "wrong" if it violates a guarantee, and so is an OK for a write that is already lost.
  outcome: "waiting" | "answered" | "wrong" | "failed";
  answer: string;
}

// Turns "k=v" into "k = v". A line may break before the sign, but not after it.
export const spaced = (label: string): string => label.replace(/\+?=/, " $&\u00a0");

function requestOf(call: TraceEvent<"call">): string {
  if (call.do === "get") return `What is ${call.key}?`;
  if (call.do === "put") return `Store ${spaced(writeLabel(call))}`;
  return call.do === "add" ? `Add ${call.value} to ${call.key}` : spaced(writeLabel(call));
}

export function answerOf(
  call: TraceEvent<"call">,
  answer: TraceEvent<"answer"> | undefined,
): Pick<Exchange, "outcome" | "answer"> {
  if (!answer) return { outcome: "waiting", answer: "No answer yet" };
  if (!call.node) return { outcome: "failed", answer: "No leader found" };
  if (answer.down) return { outcome: "failed", answer: "No connection" };
  if (answer.outcome !== "ok")
    return { outcome: "failed", answer: answer.outcome === "unknown" ? "No answer" : "Refused" };
  return { outcome: "answered", answer: call.do === "get" ? (answer.value ?? "Not found") : "OK" };
}

// A scripted client attaches a request id to each write that it may retry. Nodes ignore the id without deduplication.
export function ticketOf({ history, details }: Moment, call: PlacedEvent<"call"> | undefined): string | undefined {
  const { actions, off } = history.trace.experiment;
  if (!call || call.do === "get" || !details.tickets || off.includes("deduplication")) return undefined;
  const first = history.all("call").find(({ op }) => op === call.op)!;
  const cause = history.trace.events[first.position - 1];
  const retries = cause?.e === "action" && actions[cause.action]?.retries;
  return retries ? `${details.shop ? "ticket" : "request id"} ${call.op}` : undefined;
}

export function exchangeOf(moment: Moment, call: PlacedEvent<"call">, answer?: PlacedEvent<"answer">): Exchange {
  const result = answerOf(call, answer);
  const isLost = () =>
    moment.history.losses.some(({ entry, position }) => entry[2] === call.text && position < answer!.position);
  const isWrong =
    result.outcome === "answered" &&
    (call.do === "get" || isLost()) &&
    moment.step?.bad &&
    moment.step.events.includes(answer!.position);
  const outcome = isWrong ? "wrong" : result.outcome;
  return { node: call.node, request: requestOf(call), ticket: ticketOf(moment, call), ...result, outcome };
}

// Returns the request that the step tells of, or else the latest one, if it is still open or was answered in the step.
export function currentExchange(moment: Moment): Exchange | undefined {
  const { history, count, since, step } = moment;
  const latest = (test?: (event: PlacedEvent) => boolean) =>
    [history.last("call", count, test), history.last("answer", count, test)] as const;
  const told = latest(({ position }) => step?.kind === "client" && step.events.includes(position));
  const [call, answer] = told.some(Boolean) ? told : latest();
  // A checker looks into the nodes, so its report may be about another request, or precede the answer to the client.
  if (step?.kind === "violation" && !step.events.includes(answer?.position ?? -1)) return undefined;
  if (!answer || answer.position < (call?.position ?? -1)) return call && exchangeOf(moment, call);
  const answered = history.last("call", answer.position, ({ op }) => op === answer.op);
  const isCurrent = answer.position >= since || step?.events.includes(answer.position);
  return answered && isCurrent ? exchangeOf(moment, answered, answer) : undefined;
}

// Returns the writes that were answered with OK.
export function receiptsOf({ history, count }: Moment): string[] {
  const writes = new Map(history.all("call").map((call) => [call.op, call]));
  return history
    .all("answer")
    .filter(({ position, outcome }) => position < count && outcome === "ok")
    .flatMap(({ op }) => writes.get(op) ?? [])
    .flatMap((call) => (call.do === "get" ? [] : spaced(writeLabel(call))));
}
