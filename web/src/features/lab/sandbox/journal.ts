// Describes the notable events of a trace, each in one sentence. Unlike a story, a sentence never mentions the future.
import { eventsOfType, nodeOfEvent, writeLabel, type TraceEvent } from "@/api/traceEvents";

export interface JournalLine {
  t: number;
  text: string;
  // The position of the event in the trace.
  event: number;
  byUser: boolean;
}

function describeAction(
  { do: kind, nodes = [] }: TraceEvent<"action">,
  dropped: TraceEvent<"sent"> | undefined,
): string | undefined {
  const [node, other] = nodes;
  return {
    power_loss: `${node} crashes.`,
    start: `${node} restarts.`,
    isolate: `The network cuts ${node} off.`,
    partition: `The network separates ${nodes.join(" and ")} from the other nodes.`,
    delay: `The network now delays messages from ${node} to ${other}.`,
    cut: `The network now loses messages from ${node} to ${other}.`,
    heal: node ? `The links of ${node} are repaired.` : "The network is repaired.",
    drop_message: dropped && `The network drops a message from ${dropped.from} to ${dropped.to}.`,
  }[kind];
}

function describeAnswer({ outcome, text, why }: TraceEvent<"answer">, call: TraceEvent<"call">): string {
  const request = call.do === "get" ? `the read of ${call.key}` : `the write ${writeLabel(call)}`;
  if (outcome === "unknown") return `The client does not learn the result of ${request}: ${why}.`;
  if (outcome !== "ok") return `${call.node ?? "The cluster"} refuses ${request}: ${why}.`;
  return call.do === "get" ? `${call.node} answers ${request}: ${text}.` : `${call.node} confirms ${request}.`;
}

export function journalOf(events: TraceEvent[]): JournalLine[] {
  const calls = new Map<number, TraceEvent<"call">>();
  const messages = new Map<number | undefined, TraceEvent<"sent">>(
    eventsOfType(events, "sent").map((event) => [event.n, event]),
  );
  const roles = new Map<string, string>();
  // For each pair of a leader and a follower, the prevLogIndex that the follower has last rejected.
  const rejected = new Map<string, number>();
  // A leader lowers nextIndex, sends entries and raises nextIndex in a single step. Only the journal can show the dip.
  const describeMessage = ({ from, to, prev, conflict, answers }: TraceEvent<"sent">): string | undefined => {
    const missing = conflict && messages.get(answers)?.prev;
    if (missing) {
      rejected.set(`${to} ${from}`, missing[0]);
      return `${from} rejects AppendEntries from ${to}: ${from} lacks entry ${missing[0]} of term ${missing[1]}.`;
    }
    if (!prev || prev[0] >= (rejected.get(`${from} ${to}`) ?? 0)) return undefined;
    rejected.delete(`${from} ${to}`);
    return `${from} moves nextIndex for ${to} back to ${prev[0] + 1}, and sends the entries from there on.`;
  };
  const describe = (event: TraceEvent): string | false | undefined => {
    const node = nodeOfEvent(event) ?? "";
    switch (event.e) {
      case "action":
        return describeAction(event, messages.get(event.number));
      case "sent":
        return describeMessage(event);
      case "recovered":
        roles.delete(node);
        return undefined;
      case "campaign":
        return event.role === "Candidate"
          ? `${node} starts an election for term ${event.term}.`
          : `The timer of ${node} runs out. ${node} asks whether it could win an election.`;
      case "role": {
        const wasLeader = roles.get(node) === "Leader";
        roles.set(node, event.role);
        if (event.role === "Leader") return `${node} becomes the leader of term ${event.term}.`;
        return wasLeader && `${node} steps down: ${event.why}.`;
      }
      case "vote":
        return `${node} votes for ${event.for} in term ${event.term}.`;
      case "no_vote":
        return `${node} denies ${event.for} ${event.pre_vote ? "a pre-vote" : "its vote"}: ${event.why}.`;
      case "commit":
        return roles.get(node) === "Leader" && `${node} commits its log up to index ${event.index}.`;
      case "cut":
        return `${node} deletes its entries from index ${event.from} on.`;
      case "call":
        calls.set(event.op, event);
        return event.do === "get"
          ? `A client asks ${node} for ${event.key}.`
          : `A client sends the write ${writeLabel(event)} to ${node}.`;
      case "answer":
        return describeAnswer(event, calls.get(event.op)!);
      case "process":
        return event.what === "aborted" && `${node} stops because of an error: ${event.why}.`;
    }
    return undefined;
  };
  return events.flatMap((event, index) => {
    const text = describe(event);
    return text ? { t: event.t, text, event: index, byUser: event.e === "action" || event.e === "call" } : [];
  });
}
