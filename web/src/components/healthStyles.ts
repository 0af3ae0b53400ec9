import type { HealthState, Problem } from "@/api/health";

// How each state of health is shown. The word and the symbol are enough to distinguish the states without colours.
export const HEALTH_STYLES = {
  healthy: { word: "Healthy", glyph: "✓", text: "text-leader", box: "border-leader bg-healthy-tint" },
  degraded: { word: "Degraded", glyph: "▲", text: "text-candidate", box: "border-candidate bg-degraded-tint" },
  critical: { word: "Critical", glyph: "✕", text: "text-down", box: "border-down bg-critical-tint" },
  unknown: { word: "Unknown", glyph: "?", text: "text-ink", box: "border-muted bg-raised" },
} satisfies Record<HealthState | "unknown", unknown>;

export const SEVERITY_STYLES = { warning: HEALTH_STYLES.degraded, critical: HEALTH_STYLES.critical };

// Turns a name from the API into words: "disk_full" becomes "disk full".
export function wordsOf(kind: Problem["kind"]): string {
  return kind.replaceAll("_", " ");
}
