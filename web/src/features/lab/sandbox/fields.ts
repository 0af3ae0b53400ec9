// Lists the fields of a message with the names from Figure 2 of the Raft paper.
import { entryLabel } from "@/api/traceEvents";
import { lookOf, type Sent } from "@/features/lab/player/marks";

export function fieldsOf(flight: Sent): string[] {
  const { term, last, prev, entries, commit, conflict, why } = flight.event;
  const { family, accepts } = lookOf(flight);
  const list = entries?.map(entryLabel) ?? [];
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
