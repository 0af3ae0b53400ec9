// Names the messages of a trace with the words of Figure 2 of the Raft paper, and chooses their marks in the picture.
import type { TraceEvent } from "@/api/traceEvents";

// The event that sent a message. For a reply, `request` is the event that sent the request.
export interface Sent {
  event: TraceEvent<"sent">;
  request: TraceEvent<"sent"> | undefined;
}

export interface Mark {
  text: string;
  tone: Family | "yes" | "no" | "client";
}

export interface Flight extends Mark {
  key: number;
  // The ids of two nodes. Undefined stands for the client.
  from: string | undefined;
  to: string | undefined;
  // How far the message has travelled, from 0 to 1. A message without progress rests near its sender.
  progress: number | undefined;
  // Whether the message will be lost, whether that happens halfway, and whether it has happened.
  fails?: boolean;
  doomed?: boolean;
  lost: boolean;
}

type Family = "vote" | "append" | "heartbeat" | "other";

interface MessageLook {
  name: string;
  family: Family;
  // Whether a reply accepts its request. Undefined for a request.
  accepts?: boolean;
}

const REQUESTS: Record<string, [name: string, family: Family]> = {
  pre_vote: ["PreVote", "vote"],
  vote: ["RequestVote", "vote"],
  append: ["AppendEntries", "append"],
  heartbeat: ["Heartbeat", "heartbeat"],
  identify: ["Identify", "other"],
};
const REFUSALS = ["not_granted", "mismatch", "refused"];

export function lookOf({ event, request }: Sent): MessageLook {
  const { kind } = request ?? event;
  const [name, family] = REQUESTS[kind] ?? [kind, "other" as const];
  if (event.kind === "refused") return { name: "Error", family: "other", accepts: false };
  if (!request) return { name, family };
  return { name: `${name} reply`, family, accepts: !REFUSALS.includes(event.kind) };
}

// `labels` are the texts of the message's entries. An append whose entries the picture leaves out looks like a heartbeat.
export function markOf(message: Sent, labels: string[]): Mark {
  const { name, family, accepts } = lookOf(message);
  const { event } = message;
  if (event.kind === "refused" && !event.down) return { text: "refused", tone: "no" };
  if (accepts !== undefined) {
    const [yes, no] = family === "vote" ? ["yes", "no"] : ["✓", "✕"];
    return { text: accepts ? yes : no, tone: family === "other" ? family : accepts ? "yes" : "no" };
  }
  if (family === "vote") return { text: event.kind === "pre_vote" ? "pre-vote?" : "vote?", tone: family };
  if (family === "other") return { text: event.kind === "identify" ? "?" : name.replaceAll("_", " "), tone: family };
  if (labels.length === 0) return { text: "♥", tone: "heartbeat" };
  return { text: labels.length > 1 ? `${labels.length} entries` : labels[0]!, tone: "append" };
}
