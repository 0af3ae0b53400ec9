// Names the messages of a trace and their fields with the words of Figure 2 of the Raft paper.
import type { LogEntry } from "@/api/lab";
import { commandText } from "@/features/lab/sandbox/journal";
import type { Flight } from "@/features/lab/sandbox/recording";

export type Family = "vote" | "append" | "heartbeat" | "other";

export interface MessageLook {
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
};
const REFUSALS = ["not_granted", "mismatch", "refused"];

export function lookOf({ event, request }: Pick<Flight, "event" | "request">): MessageLook {
  const { kind = "", term } = request ?? event;
  // A node that starts asks its peers what they know about its data directory. That request is a pre-vote for term 0.
  const isCheck = kind === "pre_vote" && term === 0;
  const [name, family] = isCheck ? ["Startup check", "other" as const] : (REQUESTS[kind] ?? [kind, "other" as const]);
  if (event.kind === "refused") return { name: "Error", family: "other", accepts: false };
  if (!request) return { name, family };
  return { name: `${name} reply`, family, accepts: isCheck || !REFUSALS.includes(event.kind!) };
}

export function fieldsOf(flight: Pick<Flight, "event" | "request">): string[] {
  const { term, last, prev, entries, commit, conflict, why } = flight.event;
  const { family, accepts } = lookOf(flight);
  const list = (entries as LogEntry[] | undefined)?.map(([, , command]) => commandText(command)) ?? [];
  const fields = {
    term,
    lastLogIndex: last?.[0],
    lastLogTerm: last?.[1],
    prevLogIndex: prev?.[0],
    prevLogTerm: prev?.[1],
    entries: prev && `[${list.join(", ")}]`,
    leaderCommit: commit,
    [family === "vote" ? "voteGranted" : "success"]: family === "other" ? undefined : accepts,
    conflictIndex: conflict?.[0],
    conflictTerm: conflict?.[1] || undefined,
    reason: why,
  };
  return Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : `${name}: ${value}`));
}
