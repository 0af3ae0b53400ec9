// Merges the cluster's events from the server's history with the events that this page has created.
import type { History, HistoryEvent } from "@/api/health";
import { isNodeLost, styleOfProblem } from "@/components/healthStyles";
import type { SeenProblem, Timeline, TimelineEvent } from "@/state/timeline";

export interface Entry {
  key: string;
  at: number;
  kind: string;
  // Decides which filter of the timeline shows the entry.
  group: "problems" | "cluster" | "page";
  glyph: string;
  color: string;
  title: string;
  detail: string | undefined;
}

const PLAIN = { glyph: "•", color: "text-muted" };
const NODE_UP = { glyph: "↑", color: "text-follower" };
const SCENARIO = { glyph: "▸", color: "text-delayed" };
const STYLES: Partial<Record<string, typeof PLAIN>> = {
  term_began: { glyph: "◆", color: "text-candidate" },
  leader_elected: { glyph: "★", color: "text-leader" },
  leader_stepped_down: { glyph: "↓", color: "text-candidate" },
  problem_ended: { glyph: "✓", color: "text-leader" },
  node_started: NODE_UP,
  members_changed: { glyph: "+", color: "text-accent" },
  scenario: SCENARIO,
  scenario_step: SCENARIO,
};

// Returns the entries of the timeline, newest first.
export function entriesOf(history: History | null, { problems, events: own }: Timeline): Entry[] {
  const responding = history?.nodes.filter(({ error }) => !error).length ?? 0;
  const recorded = history?.events ?? [];
  const cluster = [...recorded, ...unrecordedProblems(recorded, problems)]
    // The injection and the removal of a fault have events of their own.
    .filter(({ kind }) => kind !== "fault_injected")
    .map((event) => fromCluster(event, responding));
  return [...cluster.reverse(), ...own.map(fromPage)].sort((a, b) => b.at - a.at);
}

// The history learns of a problem seconds after the banner does, or never. Returns events for those that it lacks.
function unrecordedProblems(recorded: readonly HistoryEvent[], seen: readonly SeenProblem[]): HistoryEvent[] {
  return seen.flatMap(({ kind, node, severity, since, evidence, title, foundAt, endedAt }) => {
    const last = recorded.findLast((event) => event.kind === kind && event.node_id === node);
    if (last && (last.type === "problem_began" || last.timestamp > since)) return [];
    const about = { node_id: node, kind, reported_by: [] };
    const began: HistoryEvent = { ...about, timestamp: foundAt, type: "problem_began", severity, text: evidence };
    if (!endedAt) return [began];
    const text = `Resolved: ${title}.`;
    return [began, { ...about, timestamp: endedAt, type: "problem_ended", severity: "info", text }];
  });
}

function styleOf({ type, kind, severity }: HistoryEvent): typeof PLAIN {
  if (type === "problem_ended" && isNodeLost(kind)) return NODE_UP;
  if (severity === "info" || type === "problem_ended") return STYLES[type] ?? PLAIN;
  const { glyph, text } = styleOfProblem({ kind, severity });
  return { glyph, color: text };
}

function fromCluster(event: HistoryEvent, respondingNodes: number): Entry {
  const { timestamp, type, node_id, kind, severity, text, reported_by } = event;
  const isProblem = type.startsWith("problem_");
  // A node that is cut off sees problems that the others do not see. So unless most of the responding nodes report a
  // problem, the timeline says which nodes reported it.
  const disputed = isProblem && reported_by.length > 0 && reported_by.length <= respondingNodes / 2;
  return {
    key: [timestamp, type, node_id, kind || text].join("/"),
    at: timestamp,
    kind: type,
    group: isProblem || severity !== "info" ? "problems" : "cluster",
    ...styleOf(event),
    title: text,
    detail: disputed ? `reported only by ${reported_by.join(", ")}` : undefined,
  };
}

function fromPage({ id, at, kind, title, detail }: TimelineEvent): Entry {
  return { key: String(id), at, kind, group: "page", title, detail, ...(STYLES[kind] ?? PLAIN) };
}
