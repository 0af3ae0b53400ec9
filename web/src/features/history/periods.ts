// Converts the server's history into periods for the bars that show each node's health over time.
import type { Health, History, Problem } from "@/api/health";
import type { Period } from "@/components/time";

export type ProblemPeriod = Period & Pick<Problem, "kind" | "node" | "severity">;

// Returns the problems that the node serving this page has seen, with critical ones last. The reports of other nodes
// are left out, because a node that is cut off reports that all its peers have failed.
export function problemPeriods(history: History, health: Health): ProblemPeriod[] {
  const periods: ProblemPeriod[] = [];
  const open = new Map<string, ProblemPeriod>();
  for (const { type, kind, node_id: node, severity, timestamp, since, reported_by } of history.events) {
    if (!reported_by.includes(health.assessed_by)) continue;
    const key = `${kind}/${node}`;
    if (type !== "problem_began" && type !== "problem_ended") continue;
    const earlier = open.get(key);
    open.delete(key);
    if (earlier) earlier.to = timestamp;
    // If the history has a problem's end but not its beginning, the problem began before the history starts.
    else if (type === "problem_ended") periods.push({ kind, node, severity: "warning", from: 0, to: timestamp });
    if (type === "problem_ended") continue;
    const period: ProblemPeriod = {
      kind,
      node,
      severity: severity === "critical" ? severity : "warning",
      from: since ?? timestamp,
      to: history.timestamp,
    };
    open.set(key, period);
    periods.push(period);
  }
  for (const { kind, node, severity, since } of health.problems) {
    if (!open.has(`${kind}/${node}`)) periods.push({ kind, node, severity, from: since, to: history.timestamp });
  }
  return periods.sort((a, b) => Number(a.severity === "critical") - Number(b.severity === "critical"));
}

// Returns the parts of each period that no later one in the list covers. A bar labels only these parts.
export function uncoveredParts(periods: readonly ProblemPeriod[]): { part: Period; period: ProblemPeriod }[] {
  return periods.reduce<ReturnType<typeof uncoveredParts>>((parts, period) => {
    const rest = parts.flatMap(({ part: { from, to }, period: covered }) =>
      [
        { from, to: Math.min(to, period.from) },
        { from: Math.max(from, period.to), to },
      ].flatMap((part) => (part.from < part.to ? [{ part, period: covered }] : [])),
    );
    return [...rest, { part: period, period }];
  }, []);
}

// Returns the time during which the node serving this page has been running. Nothing is known about earlier times.
export function observedPeriod(history: History, health: Health): Period {
  const first = history.nodes.find(({ node }) => node === health.assessed_by)?.samples[0]?.timestamp;
  return { from: first === undefined ? history.timestamp : first - history.sample_interval_ms, to: history.timestamp };
}
