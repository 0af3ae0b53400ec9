// The keys that the dashboard has loaded so far, kept up to date with the changes that the server reports.
import type { KeyEntry, KeyPage } from "@/api/keys";
import type { KeyChange } from "@/api/watch";

export interface Row extends KeyEntry {
  // Whether this key was created or changed after its part of the list was first loaded.
  changed: boolean;
}

export interface KeyList {
  // Sorted by key, in byte order.
  rows: readonly Row[];
  // The key ranges loaded so far, in key order. `until` is the last key of a range (null if no more keys follow), and
  // `index` is the log index at which the range was read.
  spans: readonly { until: string | null; index: number }[];
}

export const EMPTY_KEY_LIST: KeyList = { rows: [], spans: [] };

// Keys are loaded in pages. Returns the key after which to request the next page; null if there is no next page.
export function getNextCursor({ spans }: KeyList): string | null {
  return spans.at(-1)?.until ?? null;
}

// Returns the log index at which the first page of keys was read. Later pages are at least as recent, so watching for
// changes after this index misses nothing.
export function oldestIndex({ spans }: KeyList): number {
  return spans[0]?.index ?? 0;
}

export function appendPage({ rows, spans }: KeyList, { keys, next, index }: KeyPage): KeyList {
  return {
    rows: [...rows, ...keys.map((entry) => ({ ...entry, changed: false }))],
    spans: [...spans, { until: next, index }],
  };
}

// Marks the rows that are new or have changed since the list was last read (`before`).
export function markChangedRows(before: KeyList, now: KeyList): KeyList {
  const known = new Map(before.rows.map((row) => [row.key, row]));
  return {
    ...now,
    rows: now.rows.map((row) => {
      const old = known.get(row.key);
      return old?.version === row.version ? old : { ...row, changed: true };
    }),
  };
}

// Keys are loaded in ranges. Returns the range that covers `key`, or undefined if that range is not loaded yet.
export function findSpan({ spans }: KeyList, key: string) {
  return spans.find(({ until }) => until === null || compareKeys(key, until) <= 0);
}

// Returns the list with the changes applied. Skips a change if the list already reflects it, or if its key belongs to a
// part of the list that has not been fetched from the server yet.
export function applyChanges(list: KeyList, changes: Iterable<KeyChange>): KeyList {
  const relevant = [...changes].filter(({ key, version }) => version > (findSpan(list, key)?.index ?? Infinity));
  if (relevant.length === 0) return list;
  const rows = new Map(list.rows.map((row) => [row.key, row]));
  let added = false;
  for (const { op, ...entry } of relevant) {
    const { key, version } = entry;
    const before = rows.get(key);
    const sameValue = op === "put" && entry.value === before?.value && entry.value_base64 === before?.value_base64;
    // Skip a change that is outdated or already applied.
    if (before && (version < before.version || (version === before.version && sameValue))) continue;
    if (op === "delete") rows.delete(key);
    else rows.set(key, { ...entry, changed: true });
    added ||= op === "put" && !before;
  }
  const sorted = [...rows.values()];
  if (added) sorted.sort((a, b) => compareKeys(a.key, b.key));
  return { ...list, rows: sorted };
}

// Compares keys in UTF-8 byte order, as the server does. JavaScript's default UTF-16 order is different.
export function compareKeys(a: string, b: string): number {
  for (let i = 0; i < a.length && i < b.length; ++i) {
    if (a.charCodeAt(i) !== b.charCodeAt(i)) return a.codePointAt(i)! - b.codePointAt(i)!;
  }
  return a.length - b.length;
}
