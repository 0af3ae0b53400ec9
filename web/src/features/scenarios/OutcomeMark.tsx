import { classNames } from "@/components/classNames";
import type { Outcome } from "@/state/run";

export const OUTCOMES: Record<Outcome, { glyph: string; text: string; color: string }> = {
  passed: { glyph: "✓", text: "as expected", color: "text-leader" },
  unexpected: { glyph: "!", text: "not as expected", color: "text-candidate" },
  inconclusive: { glyph: "?", text: "inconclusive", color: "text-muted" },
  cancelled: { glyph: "◼", text: "cancelled", color: "text-muted" },
  failed: { glyph: "✕", text: "failed", color: "text-down" },
};

export function OutcomeMark({ outcome }: { outcome: Outcome }) {
  const { glyph, text, color } = OUTCOMES[outcome];
  return (
    <span className={classNames("text-xs", color)} title={`Last run: ${text}`}>
      {glyph}
      <span className="sr-only"> last run: {text}</span>
    </span>
  );
}
