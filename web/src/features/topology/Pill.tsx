import { EDGE_STYLES } from "@/features/topology/Edge";
import type { EdgeView } from "@/features/topology/edges";
import { LABEL_HEIGHT, widthOf } from "@/features/topology/labels";

interface PillProps {
  // The node or the edge to which the label belongs, for example "node1" or "node1/node2".
  of: string;
  kind: EdgeView["kind"];
  text: string;
  x: number;
  y: number;
}

// A rounded label on an edge or a node of the topology drawing. It usually describes a fault.
export function Pill({ of, kind, text, x, y }: PillProps) {
  const width = widthOf(text);
  return (
    <g className={EDGE_STYLES[kind].color} data-label={of} pointerEvents="none">
      <rect
        x={x - width / 2}
        y={y - LABEL_HEIGHT / 2}
        width={width}
        height={LABEL_HEIGHT}
        rx={LABEL_HEIGHT / 2}
        className="fill-panel"
        stroke="currentColor"
      />
      <text x={x} y={y + 4} textAnchor="middle" className="fill-current text-[11px] font-semibold">
        {text}
      </text>
    </g>
  );
}
