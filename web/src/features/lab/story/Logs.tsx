// Draws the logs of all nodes after one step of a story.
import { memo } from "react";
import type { Step } from "@/api/story";
import { describeNodes, isRunning } from "@/features/lab/story/describeNodes";
import { EntryBox } from "@/features/lab/story/EntryBox";
import { BOX_HEIGHT, layoutLogs, type LogsLayout } from "@/features/lab/story/layoutLogs";

function LogRow({
  row: { node, notes, boxes, ellipses, lastLine },
  width,
}: {
  row: LogsLayout["rows"][number];
  width: number;
}) {
  const leads = node.role === "leader";
  const troubled = node.faults.length > 0 || !isRunning(node);
  const trouble = isRunning(node) ? "var(--delayed)" : "var(--muted)";
  return (
    <>
      {troubled && (
        <rect y={-2} width={width} height={lastLine + BOX_HEIGHT + 4} rx={5} fill={trouble} fillOpacity={0.11} />
      )}
      <text x={5} y={14} fontSize={12} fontWeight={leads ? 700 : 400} fill={leads ? "var(--leader)" : "var(--muted)"}>
        {leads ? `${node.id} ★` : node.id}
      </text>
      <g opacity={isRunning(node) ? 1 : 0.6}>
        {boxes.map((box) => (
          <g key={`${box.x} ${box.y}`} transform={`translate(0 ${box.y})`}>
            <EntryBox box={box} x={box.x} width={box.width} />
          </g>
        ))}
      </g>
      {ellipses.map((x) => (
        <text key={x} x={x} y={12} textAnchor="middle" fill="var(--muted)">
          …
        </text>
      ))}
      <text
        x={width - 6}
        y={lastLine + 14}
        textAnchor="end"
        fill={troubled ? trouble : leads ? "var(--leader)" : "var(--muted)"}
      >
        {notes}
      </text>
    </>
  );
}

interface LogsProps {
  step: Step;
  // The width of the picture in pixels. A picture whose most important entries need more room is scaled down.
  width: number;
  // Magnifies the picture without changing its layout.
  zoom?: number;
}

export const Logs = memo(function Logs({ step, width, zoom = 1 }: LogsProps) {
  const layout = layoutLogs(step, width);
  return (
    <svg
      role="img"
      aria-label={describeNodes(step)}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
      width={width * zoom}
      height={((layout.height * width) / layout.width) * zoom}
      fontSize={11}
    >
      {layout.columns.map(({ index, x, width }) => (
        <text key={index} x={x + width / 2} y={9} fontSize={10} textAnchor="middle" fill="var(--muted)">
          #{index}
        </text>
      ))}
      {layout.rows.map((row) => (
        <g key={row.node.id} transform={`translate(0 ${row.y + 1})`}>
          <LogRow row={row} width={layout.width} />
        </g>
      ))}
    </svg>
  );
});
