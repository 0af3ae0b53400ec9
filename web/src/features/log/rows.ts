// Arranges the latest entries of all logs in a table: one row per index, and one column per node.
import type { ClusterLog, LogEntry } from "@/api/types";
import { type Configuration, configurationOf, formatConfiguration } from "@/state/configuration";

// One cell of the log table: one node's entry at one index. "conflicting" means that a different entry was committed at
// this index, so this one will be overwritten.
export interface Cell {
  status: "committed" | "replicated" | "conflicting" | "absent" | "unknown";
  term: number;
}

export interface Row {
  index: number;
  // Describes the entry at this index. If nodes have different entries there, describes the one with the highest term.
  data: string;
  conflict: boolean;
  cells: Cell[];
}

export const ROWS = 10;

// Returns one table row for each recent log entry, newest first. The indexes have gaps, because the server leaves out
// the entries that only advance the replicated clock.
export function rowsOf(log: ClusterLog | null): Row[] {
  const nodes = log?.nodes ?? [];
  const { commit_index } = progressOf(log);
  const entries = nodes.flatMap((node) => node.entries);
  const committed = new Set(entries.flatMap((entry) => (entry.committed ? [entry.index] : [])));
  // A deposed leader may hold an entry at an index where the cluster has committed a different entry. If the page does
  // not know the committed entry, a row for that index would present the deposed leader's entry as committed.
  const shown = entries.filter((entry) => entry.index > commit_index || committed.has(entry.index));
  return [...new Set(shown.map(({ index }) => index))]
    .sort((a, b) => b - a)
    .slice(0, ROWS)
    .map((index) => rowAt(index, nodes));
}

function describeEntry({ type, data }: LogEntry): string {
  if (type !== "config") return data || "no-op of a new leader";
  try {
    const { members } = JSON.parse(data) as { members?: Partial<Configuration> };
    return members ? `members: ${formatConfiguration(configurationOf(members))}` : data;
  } catch {
    // The server truncates long entries, so the data may not be valid JSON.
    return data || "configuration";
  }
}

function rowAt(index: number, nodes: ClusterLog["nodes"]): Row {
  const entries = nodes.map((node) => node.entries.find((entry) => entry.index === index));
  const committed = entries.find((entry) => entry?.committed);
  const terms = new Set(entries.flatMap((entry) => (entry ? [entry.term] : [])));
  const newest = entries.reduce<LogEntry | undefined>(
    (best, entry) => (entry && entry.term >= (best?.term ?? 0) ? entry : best),
    undefined,
  );
  return {
    index,
    data: newest ? describeEntry(newest) : "",
    conflict: terms.size > 1,
    cells: nodes.map((node, i) => {
      const entry = entries[i];
      if (node.error) return { status: "unknown", term: 0 };
      if (!entry) return { status: index <= node.commit_index ? "committed" : "absent", term: 0 };
      if (entry.committed) return { status: "committed", term: entry.term };
      const conflicting = committed !== undefined && committed.term !== entry.term;
      return { status: conflicting ? "conflicting" : "replicated", term: entry.term };
    }),
  };
}

// Returns the highest commit index of all nodes, and the last index of the longest log.
export function progressOf(log: ClusterLog | null): { commit_index: number; last_index: number } {
  const nodes = log?.nodes ?? [];
  return {
    commit_index: Math.max(0, ...nodes.map((node) => node.commit_index)),
    last_index: Math.max(0, ...nodes.map((node) => node.last_index)),
  };
}
