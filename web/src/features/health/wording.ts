import type { Health, Problem } from "@/api/health";

// Returns the problem's title with a capital first letter, unless the title begins with a node's id.
export function headingOf({ title, node }: Problem, { nodes }: Health): string {
  const ids = [node, ...nodes.map(({ id }) => id)];
  return ids.some((id) => title.startsWith(`${id} `)) ? title : title.charAt(0).toUpperCase() + title.slice(1);
}

// Returns the problems to show. The header names injected faults, so they are listed only if nothing else is wrong.
export function shownProblems({ problems }: Health): Problem[] {
  return problems.length > 1 ? problems.filter(({ kind }) => kind !== "fault_injected") : problems;
}

// Returns the text of the health banner. For a degraded cluster, the server's summary only says that writes work. The
// banner then begins with the title of the first problem.
export function bannerText(health: Health): string {
  const [first, ...others] = shownProblems(health);
  if (!first || health.state !== "degraded") return health.summary;
  const more =
    others.length === 0 ? "" : ` (and ${others.length} more ${others.length === 1 ? "problem" : "problems"})`;
  return `${headingOf(first, health)}${more}. ${health.summary}`;
}

// Counts the available voters. In a cluster that cannot elect a leader, no voter is available, so this function counts
// the reachable voters instead.
export function countVoters(health: Health): { adjective: string; fraction: string } {
  const { leader_id, failures_tolerated, voters, voters_available, nodes } = health;
  if (leader_id || failures_tolerated >= 0)
    return { adjective: "available", fraction: `${voters_available}/${voters}` };
  const reachable = nodes.filter((node) => node.role === "voter" && node.reachable).length;
  return { adjective: "reachable", fraction: `${reachable}/${voters}` };
}
