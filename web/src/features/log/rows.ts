// Arranges the latest entries of all logs in a table: one column per node, and one row per index. Consecutive internal
// entries share a row.
import type { ClusterLog, LogEntry, NodeLog } from "@/api/types";
import { shortIndex } from "@/components/shortIndex";
import { describeEntry, describeInternal, isInternal, withClockEntries } from "@/features/log/entries";

// One cell of the log table: one node's entry at one index. "conflicting" means that the entry contradicts a committed
// one, so it will be overwritten.
export interface Cell {
  status: "committed" | "replicated" | "conflicting" | "absent" | "unknown";
  term: number;
}

// What the nodes with the same term in their cells hold.
export interface Side {
  term: number;
  internal: boolean;
  conflicting: boolean;
  data: string;
  // Like `data`, but lists the entries of a row that has several.
  details: string;
}

export interface Row {
  index: number;
  // The lowest index of the row. It is less than `index` if the row stands for several internal entries.
  firstIndex: number;
  // More than one if the logs conflict. The highest term comes first.
  sides: Side[];
  cells: Cell[];
}

export const ROWS = 10;

// The entries of all nodes at one index.
interface Position {
  index: number;
  // One entry for each term, highest term first.
  entries: { entry: LogEntry; text: string; conflicting: boolean }[];
  cells: Cell[];
}

// Returns the rows for the latest log entries, newest first.
export function rowsOf(log: ClusterLog | null): Row[] {
  const nodes = log?.nodes ?? [];
  const logs = nodes.map(withClockEntries);
  const groups: Position[][] = [];
  for (const index of shownIndexes(log, logs)) {
    const position = positionOf(index, nodes, logs);
    const group = groups.at(-1);
    if (group && canShareRow(group.at(-1)!, position)) group.push(position);
    else if (groups.length < ROWS) groups.push([position]);
    else break;
  }
  return groups.map(rowOf);
}

function shownIndexes(log: ClusterLog | null, logs: readonly Map<number, LogEntry>[]): number[] {
  const { commit_index } = progressOf(log);
  const entries = logs.flatMap((byIndex) => [...byIndex.values()]);
  const committed = new Set(entries.flatMap((entry) => (entry.committed ? [entry.index] : [])));
  // A deposed leader may hold an entry at an index where the cluster has committed a different entry. If the page does
  // not know the committed entry, a row for that index would present the deposed leader's entry as committed.
  const shown = entries.filter((entry) => entry.index > commit_index || committed.has(entry.index));
  // The latest clock entry appears only once all nodes have committed it. Otherwise the table would jump every second.
  const nodes = log?.nodes.filter(({ error }) => !error) ?? [];
  const top = Math.max(
    Math.min(...nodes.map((node) => node.commit_index)),
    ...nodes.map((node) => node.entries.at(-1)?.index ?? 0),
  );
  return [...new Set(shown.map(({ index }) => index))].filter((index) => index <= top).sort((a, b) => b - a);
}

function positionOf(index: number, nodes: readonly NodeLog[], logs: readonly Map<number, LogEntry>[]): Position {
  const entries = logs.map((byIndex) => byIndex.get(index));
  const cells = nodes.map((node, i): Cell => {
    const entry = entries[i];
    if (node.error) return { status: "unknown", term: 0 };
    if (!entry) return { status: index <= node.commit_index ? "committed" : "absent", term: 0 };
    if (entry.committed) return { status: "committed", term: entry.term };
    return { status: willBeOverwritten(entry, nodes, logs) ? "conflicting" : "replicated", term: entry.term };
  });
  const terms = [...new Set(entries.flatMap((entry) => entry?.term ?? []))].sort((a, b) => b - a);
  return {
    index,
    entries: terms.map((term) => {
      const i = entries.findLastIndex((entry) => entry?.term === term);
      const entry = entries[i]!;
      return { entry, text: describeEntry(entry, nodes[i]!.entries), conflicting: cells[i]!.status === "conflicting" };
    }),
    cells,
  };
}

// An entry is lost once a different one is committed at its index. Terms never decrease along a log, so it is also lost
// once an entry with a higher term is committed at a lower index.
function willBeOverwritten(
  { index, term }: LogEntry,
  nodes: readonly NodeLog[],
  logs: readonly Map<number, LogEntry>[],
): boolean {
  return logs.some((byIndex, i) => {
    const other = byIndex.get(Math.min(index, nodes[i]!.commit_index));
    return other?.committed && (other.index === index ? other.term !== term : other.term > term);
  });
}

// The cells of a row must be true for each of its entries.
function canShareRow(newer: Position, older: Position): boolean {
  return (
    [...newer.entries, ...older.entries].every(({ entry }) => isInternal(entry)) &&
    older.index === newer.index - 1 &&
    newer.cells.every(({ status, term }, i) => status === older.cells[i]!.status && term === older.cells[i]!.term)
  );
}

function rowOf(group: readonly Position[]): Row {
  const { index, entries, cells } = group[0]!;
  const sides = entries.map((_, i) => sideOf(group.flatMap((position) => position.entries[i] ?? []).reverse()));
  return { index, firstIndex: group.at(-1)!.index, sides, cells };
}

// `entries` are consecutive entries of one term, oldest first.
function sideOf(entries: Position["entries"]): Side {
  const { entry, text, conflicting } = entries[0]!;
  const side = { term: entry.term, internal: isInternal(entry), conflicting };
  if (entries.length === 1) return { ...side, data: text, details: text };
  const data = describeInternal(entries.map((each) => each.entry));
  const listed = entries
    .filter((each) => each.entry.kind !== "clock")
    .map((each) => `${each.entry.index}: ${each.text}`);
  return { ...side, data, details: [data, ...listed].join("\n") };
}

// Returns the text for the row's indexes, such as "27" or "28–31".
export function indexLabel({ firstIndex, index }: Row, format: (index: number) => string = shortIndex): string {
  return firstIndex < index ? `${format(firstIndex)}–${format(index)}` : format(index);
}

// Returns the highest commit index of all nodes, and the last index of the longest log.
export function progressOf(log: ClusterLog | null): { commit_index: number; last_index: number } {
  const nodes = log?.nodes ?? [];
  return {
    commit_index: Math.max(0, ...nodes.map((node) => node.commit_index)),
    last_index: Math.max(0, ...nodes.map((node) => node.last_index)),
  };
}
