// Completes and describes the log entries that the server sends.
import type { LogEntry, NodeLog } from "@/api/types";
import { type Configuration, configurationOf, formatConfiguration } from "@/state/configuration";

const KIND_NAMES: Partial<Record<string, string>> = { lease: "lease", clock: "clock", noop: "no-op", config: "config" };

export const isInternal = ({ kind }: LogEntry): boolean => kind in KIND_NAMES;

// Returns the node's entries by index, with the clock entries that the server leaves out. Each term begins with another
// kind of entry, so a clock entry has the term of the entry before it.
export function withClockEntries({ entries, last_index, commit_index }: NodeLog): Map<number, LogEntry> {
  const all = new Map<number, LogEntry>();
  entries.forEach((entry, i) => {
    all.set(entry.index, entry);
    const next = entries[i + 1]?.index ?? last_index + 1;
    for (let index = entry.index + 1; index < next; index++) {
      const committed = index <= commit_index;
      all.set(index, { ...entry, index, type: "normal", kind: "clock", committed, data: "clock for leases" });
    }
  });
  return all;
}

// `log` has the known entries of the same node, oldest first.
export function describeEntry(entry: LogEntry, log: readonly LogEntry[]): string {
  if (entry.type !== "config") return entry.data || "no-op of a new leader";
  const { members, cluster_id } = parseConfiguration(entry);
  if (!members) return cluster_id ? `cluster id: ${cluster_id}` : "configuration";
  // Most of these entries only record how much of the log each member has.
  const earlier = log.filter(({ type, index }) => type === "config" && index < entry.index);
  const before = earlier.flatMap((each) => parseConfiguration(each).members ?? []).at(-1);
  if (before === members) return "bookkeeping of the leader";
  return before || log[0]?.index === 1 ? `members: ${members}` : "configuration";
}

// Sums up internal entries, for example "4 internal: lease, clock".
export function describeInternal(entries: readonly LogEntry[]): string {
  return `${entries.length} internal: ${[...new Set(entries.map(({ kind }) => KIND_NAMES[kind]))].join(", ")}`;
}

function parseConfiguration({ data }: LogEntry): { members?: string | undefined; cluster_id?: string | undefined } {
  try {
    const { members, cluster_id } = JSON.parse(data) as { members?: Partial<Configuration>; cluster_id?: string };
    return { members: members && formatConfiguration(configurationOf(members)), cluster_id };
  } catch {
    // The server truncates long entries, so the data may not be valid JSON.
    return {};
  }
}
