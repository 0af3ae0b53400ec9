// Sorts and groups the list of incidents (known failures of distributed systems) that the user can simulate.
import type { Incident, Protection } from "@/api/lab";

export type Order = "first" | "rule" | "system";

export const ORDERS: [Order, string][] = [
  ["first", "In order"],
  ["rule", "By rule"],
  ["system", "By system"],
];

const CONSTRUCTED = "Constructed examples";

// Returns the rules that prevent an incident, in the words of their switches.
export const rulesOf = ({ document }: Incident, protections: Protection[]): string[] =>
  protections.filter(({ name }) => document.compare.includes(name)).map(({ words }) => words);

// Returns [heading, incidents] pairs, grouped by Raft rule or by affected system. An incident can be in several groups.
// If `order` is "first" (the suggested reading order), there is one group, without a heading.
export function grouped(incidents: Incident[], protections: Protection[], order: Order): [string, Incident[]][] {
  if (order === "first") return [["", incidents]];
  const groups = new Map<string, Incident[]>();
  for (const incident of incidents) {
    const systems = incident.systems.length > 0 ? incident.systems : [CONSTRUCTED];
    for (const heading of order === "rule" ? rulesOf(incident, protections) : systems)
      groups.set(heading, [...(groups.get(heading) ?? []), incident]);
  }
  return [...groups].sort(
    ([a], [b]) => Number(a === CONSTRUCTED) - Number(b === CONSTRUCTED) || a.localeCompare(b, "en"),
  );
}
