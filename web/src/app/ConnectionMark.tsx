import { classNames } from "@/components/classNames";
import { useShortName } from "@/components/useShortName";
import type { StreamStatus } from "@/api/eventStream";
import { useSelector } from "@/state/hooks";
import { streamRefusal } from "@/state/state";

const STYLES: Record<StreamStatus | "refused", { glyph: string; text: string; color: string }> = {
  connecting: { glyph: "○", text: "connecting", color: "text-muted" },
  open: { glyph: "●", text: "live", color: "text-leader" },
  reconnecting: { glyph: "◌", text: "reconnecting", color: "text-candidate" },
  refused: { glyph: "✕", text: "refused", color: "text-down" },
};

export function ConnectionMark() {
  const { status, servedBy } = useSelector((state) => state.connection);
  const refusal = useSelector(streamRefusal);
  const shortName = useShortName(20);
  const { glyph, text, color } = STYLES[refusal ? "refused" : status];
  return (
    <p className="flex min-w-0 gap-1.5 text-xs text-muted" data-stream={status}>
      <span className={classNames("whitespace-nowrap", color)}>
        <span aria-hidden="true">{glyph}</span> {text}
      </span>
      {servedBy && (
        <span className="max-lg:hidden" title={servedBy}>
          served by {shortName(servedBy)}
        </span>
      )}
    </p>
  );
}
