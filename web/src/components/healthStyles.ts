import type { Problem } from "@/api/health";
import { DISABLING_PROBLEMS } from "@/state/nodes";
import type { ShownHealth } from "@/state/state";

// How each state of health is shown. The word and the symbol are enough to distinguish the states without colours.
export const HEALTH_STYLES = {
  healthy: { word: "Healthy", glyph: "✓", text: "text-leader", box: "border-leader bg-healthy-tint" },
  degraded: { word: "Degraded", glyph: "▲", text: "text-candidate", box: "border-candidate bg-degraded-tint" },
  partitioned: { word: "Partitioned", glyph: "⊘", text: "text-down", box: "border-down bg-critical-tint" },
  critical: { word: "Critical", glyph: "✕", text: "text-down", box: "border-down bg-critical-tint" },
  unknown: { word: "Unknown", glyph: "?", text: "text-ink", box: "border-muted bg-raised" },
} satisfies Record<ShownHealth, unknown>;

export const SEVERITY_STYLES = { warning: HEALTH_STYLES.degraded, critical: HEALTH_STYLES.critical };

// Whether a problem of this kind means that a node takes no part in the cluster.
export function isNodeLost(kind: Problem["kind"]): boolean {
  return kind === "node_unreachable" || kind === "not_acknowledging" || kind in DISABLING_PROBLEMS;
}

// A lost node is red, as in the topology, although it is only a warning for the cluster.
export function styleOfProblem({ kind, severity }: Pick<Problem, "kind" | "severity">) {
  return SEVERITY_STYLES[isNodeLost(kind) ? "critical" : severity];
}

// Turns a name from the API into words: "disk_full" becomes "disk full".
export function wordsOf(kind: Problem["kind"]): string {
  return kind.replaceAll("_", " ");
}
