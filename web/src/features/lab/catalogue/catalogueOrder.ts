// Sorts and groups the list of incidents (known failures of distributed systems) that the user can simulate.
import type { Incident } from "@/api/lab";

export type Order = "first" | "rule" | "system";

export const ORDERS: [Order, string][] = [
  ["first", "In order"],
  ["rule", "By rule"],
  ["system", "By system"],
];

const CONSTRUCTED = "Constructed examples";
// The value of `Incident.paper` for a rule that neither the paper nor the thesis has.
const BEYOND_RAFT = "beyond Raft";

// Compares numbers by value, so that "Raft 5.4.2" comes before "Raft 10".
const collator = new Intl.Collator("en", { numeric: true });

// Returns [heading, incidents] pairs, grouped by Raft rule or by affected system. An incident can be in several groups.
// If `order` is "first" (the suggested reading order), there is one group, without a heading.
export function grouped(incidents: Incident[], order: Order): [string, Incident[]][] {
  if (order === "first") return [["", incidents]];
  const groups = new Map<string, Incident[]>();
  for (const incident of incidents) {
    const headings = order === "rule" ? incident.paper : incident.systems.length > 0 ? incident.systems : [CONSTRUCTED];
    for (const heading of headings) groups.set(heading, [...(groups.get(heading) ?? []), incident]);
  }
  const last = (heading: string) => heading === CONSTRUCTED || heading === BEYOND_RAFT;
  return [...groups].sort(([a], [b]) => Number(last(a)) - Number(last(b)) || collator.compare(a, b));
}
