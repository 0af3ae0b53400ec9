// Draws a message of the sandbox around the origin. A request is a filled circle, and a reply is a ring with a sign.
import { StatePath } from "@/components/StateGlyph";
import type { Family, MessageLook } from "@/features/lab/sandbox/messages";

const COLOURS: Record<Family, string> = {
  vote: "text-candidate",
  append: "text-delayed",
  heartbeat: "text-leader",
  other: "text-muted",
};

interface MessageMarkProps extends Omit<MessageLook, "name"> {
  entries?: number | undefined;
  lost?: boolean;
}

export function MessageMark({ family, accepts, entries, lost }: MessageMarkProps) {
  if (lost) {
    return (
      <g className="text-down">
        <StatePath status="down" />
      </g>
    );
  }
  const radius = family === "vote" || family === "append" ? 9 : 6;
  const arm = radius / 2;
  return (
    <g className={COLOURS[family]} stroke="currentColor" strokeWidth={1.8} strokeLinecap="round">
      <circle r={radius} className={accepts === undefined ? "fill-current" : "fill-panel"} />
      {accepts !== undefined && <path d={`M${-arm} 0H${arm}${accepts ? `M0 ${-arm}V${arm}` : ""}`} />}
      <text y={4} textAnchor="middle" fontSize={12} fontWeight={700} stroke="none" className="fill-panel">
        {entries}
      </text>
    </g>
  );
}
