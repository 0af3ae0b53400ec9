// Merges the cluster's events from the server's history with the events that this page has created.
import type { History, HistoryEvent } from "@/api/health";
import { SEVERITY_STYLES } from "@/components/healthStyles";
import type { TimelineEvent } from "@/state/timeline";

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
const STYLES: Partial<Record<string, typeof PLAIN>> = {
  leader_elected: { glyph: "★", color: "text-leader" },
  problem_ended: { glyph: "✓", color: "text-leader" },
  node_started: { glyph: "↑", color: "text-follower" },
  members_changed: { glyph: "+", color: "text-accent" },
  scenario: { glyph: "▸", color: "text-delayed" },
};

// Returns the entries of the timeline, newest first.
export function entriesOf(history: History | null, own: readonly TimelineEvent[]): Entry[] {
  const responding = history?.nodes.filter(({ error }) => !error).length ?? 0;
  return [
    ...(history?.events ?? []).map((event) => fromCluster(event, responding)).reverse(),
    ...own.map(fromPage),
  ].sort((a, b) => b.at - a.at);
}

function fromCluster(event: HistoryEvent, respondingNodes: number): Entry {
  const { timestamp, type, node_id, kind, severity, text, reported_by } = event;
  const isProblem = type.startsWith("problem_");
  const { glyph, color } =
    severity === "info" || type === "problem_ended"
      ? (STYLES[type] ?? PLAIN)
      : { glyph: SEVERITY_STYLES[severity].glyph, color: SEVERITY_STYLES[severity].text };
  // A node that is cut off sees problems that the others do not see. So unless most of the responding nodes report a
  // problem, the timeline says which nodes reported it.
  const disputed = isProblem && reported_by.length <= respondingNodes / 2;
  return {
    key: [timestamp, type, node_id, kind, text].join("/"),
    at: timestamp,
    kind: type,
    group: isProblem || severity !== "info" ? "problems" : "cluster",
    glyph,
    color,
    title: text,
    detail: disputed ? `reported only by ${reported_by.join(", ")}` : undefined,
  };
}

function fromPage({ id, at, kind, title, detail }: TimelineEvent): Entry {
  return { key: String(id), at, kind, group: "page", title, detail, ...(STYLES[kind] ?? PLAIN) };
}
