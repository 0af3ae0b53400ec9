// Draws each client call as a bar from the request to the answer, with a label such as "put k=v → OK".
import type { Call } from "@/features/lab/diagram/diagramData";
import {
  CALL_HEIGHT,
  CALL_ROWS,
  isVisible,
  laneOf,
  LEFT_MARGIN,
  TOP_MARGIN,
  xOf,
  type Frame,
} from "@/features/lab/diagram/geometry";
import type { Scene } from "@/features/lab/diagram/scene";

interface PlacedCall {
  call: Call;
  row: number;
  x1: number;
  x2: number;
  // The position of the call's label, or undefined if no row has room for the label.
  labelX: number | undefined;
}

// Distributes the visible calls over rows so that no labels overlap. Earlier elements of `calls` have priority.
export function placeCalls(calls: Call[], frame: Frame, widthOf: (text: string) => number): PlacedCall[] {
  const taken: [number, number][][] = Array.from({ length: CALL_ROWS }, () => []);
  return calls
    .filter(({ begin, end }) => isVisible(begin, end, frame))
    .map((call) => {
      const x1 = Math.max(xOf(call.begin, frame), LEFT_MARGIN);
      const x2 = Math.max(Math.min(xOf(call.end, frame), frame.width), x1 + 4);
      const width = widthOf(call.label);
      const labelX = Math.max(LEFT_MARGIN, Math.min(x1, frame.width - width));
      const right = Math.max(x2, labelX + width) + 8;
      const row = taken.findIndex((spans) => spans.every(([from, to]) => to <= labelX || from >= right));
      if (row < 0) return { call, row: call.op % CALL_ROWS, x1, x2, labelX: undefined };
      taken[row]!.push([labelX, right]);
      return { call, row, x1, x2, labelX };
    });
}

export function drawCalls(ctx: CanvasRenderingContext2D, scene: Scene): void {
  const { palette, highlighted, diagram } = scene;
  const isHighlighted = (call: Call) => highlighted.has(call.event) || highlighted.has(call.answer ?? -1);
  const calls = [...diagram.calls].sort((a, b) => Number(isHighlighted(b)) - Number(isHighlighted(a)));
  for (const { call, row, x1, x2, labelX } of placeCalls(calls, scene, (text) => ctx.measureText(text).width)) {
    const y = TOP_MARGIN + (row + 1) * CALL_HEIGHT - 3;
    const colour = isHighlighted(call) ? palette.accent : call.outcome === "ok" ? palette.leader : palette.candidate;
    ctx.fillStyle = colour;
    ctx.fillRect(x1, y, x2 - x1, 3);
    if (call.node >= 0 && call.begin >= scene.view.begin) {
      ctx.globalAlpha = 0.35;
      ctx.fillRect(x1, y, 1, laneOf(call.node) - y);
      ctx.globalAlpha = 1;
    }
    if (labelX !== undefined) ctx.fillText(call.label, labelX, y - 3);
  }
}
