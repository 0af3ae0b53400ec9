// Arranges the latest entries of all logs in a table: one column per node, and one row per index. Consecutive internal
// entries share a row.
import type { ClusterLog, LogEntry, NodeLog } from "@/api/types";
import { shortIndex } from "@/components/shortIndex";
import { describeEntry, describeInternal, isInternal, withClockEntries } from "@/features/log/entries";

// One cell of the log table: one node's entry at one index. "conflicting" means that a different entry was committed at
// this index, so this one will be overwritten.
export interface Cell {
  status: "committed" | "replicated" | "conflicting" | "absent" | "unknown";
  term: number;
}

export interface Row {
  index: number;
  // The lowest index of the row. It is less than `index` if the row stands for several internal entries.
  firstIndex: number;
  internal: boolean;
  // Describes the entry at this index. If nodes have different entries there, describes the one with the highest term.
  data: string;
  // Like `data`, but lists the entries of a row that has several.
  details: string;
  conflict: boolean;
  cells: Cell[];
}

export const ROWS = 10;

// The entries of all nodes at one index. `entry` is the one with the highest term.
interface Position {
  entry: LogEntry;
  text: string;
  conflict: boolean;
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
  const present = entries.filter((entry) => entry !== undefined);
  const committed = present.find((entry) => entry.committed);
  const newest = present.reduce((best, entry) => (entry.term >= best.term ? entry : best));
  return {
    entry: newest,
    text: describeEntry(newest, nodes[entries.indexOf(newest)]!.entries),
    conflict: new Set(present.map(({ term }) => term)).size > 1,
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

// The cells of a row must be true for each of its entries.
function canShareRow(newer: Position, older: Position): boolean {
  return (
    isInternal(newer.entry) &&
    isInternal(older.entry) &&
    older.entry.index === newer.entry.index - 1 &&
    newer.cells.every(({ status, term }, i) => status === older.cells[i]!.status && term === older.cells[i]!.term)
  );
}

function rowOf(group: readonly Position[]): Row {
  const { entry, text, conflict, cells } = group[0]!;
  const entries = group.map((position) => position.entry).reverse();
  const data = entries.length > 1 ? describeInternal(entries) : text;
  const listed = group
    .filter((each) => each.entry.kind !== "clock")
    .map((each) => `${each.entry.index}: ${each.text}`)
    .reverse();
  const details = entries.length > 1 ? [data, ...listed].join("\n") : data;
  const { index } = entry;
  return { index, firstIndex: index - entries.length + 1, internal: isInternal(entry), data, details, conflict, cells };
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
