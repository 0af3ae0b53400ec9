// Draws the diagram: a line for each node along the time axis, and messages as slanted lines between them.
//
// All coordinates assume that time runs to the right. If it runs downwards, the axes of the canvas are swapped
// (geometry.ts), and only text needs special handling.
import {
  bottomMargin,
  CLIENT_HEIGHT,
  CLIENTS,
  laneOf,
  LEFT_MARGIN,
  topMargin,
  drawText,
  xOf,
  type Frame,
  type Palette,
} from "@/features/lab/geometry";
import { drawMessages } from "@/features/lab/drawMessages";
import type { DiagramData } from "@/features/lab/diagramData";

// Minimum distance between two labels on the time axis, in pixels.
const MIN_LABEL_SPACING = 66;
// Messages have labels only if at most this many are visible.
const MAX_LABELLED_MESSAGES = 40;

const SIGNS: Record<string, string> = { finding: "▼", cut: "✂", again: "↻", members: "◆", lost_directory: "∅" };
const GOOD = new Set(["resumed", "started", "again", "members"]);

const roleColour = (palette: Palette, role: string): string => {
  if (role === "Leader") return palette.Leader;
  if (role === "Candidate" || role === "PreCandidate") return palette.Candidate;
  if (role === "down" || role === "paused") return palette.line;
  return palette.Follower;
};

const outcomeColour = (palette: Palette, outcome: string): string =>
  ({ ok: palette.Leader, failed: palette.muted, unknown: palette.Candidate })[outcome] ?? palette.Candidate;

function drawTime(ctx: CanvasRenderingContext2D, frame: Frame, palette: Palette): void {
  const perPixel = (frame.view.end - frame.view.begin) / (frame.width - LEFT_MARGIN);
  const steps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 20000];
  const step = steps.find((one) => one / perPixel >= MIN_LABEL_SPACING) ?? 60000;
  ctx.fillStyle = palette.muted;
  ctx.strokeStyle = palette.line;
  ctx.lineWidth = 1;
  for (let t = Math.ceil(frame.view.begin / step) * step; t <= frame.view.end; t += step) {
    const x = xOf(t, frame);
    ctx.globalAlpha = 0.5;
    ctx.beginPath();
    ctx.moveTo(x, topMargin(frame.vertical) - 6);
    ctx.lineTo(x, frame.height - bottomMargin(frame.vertical));
    ctx.stroke();
    ctx.globalAlpha = 1;
    if (x + MIN_LABEL_SPACING * 0.7 < frame.width || frame.vertical) {
      drawText(ctx, frame.vertical, `${t} ms`, [x, frame.height], [2, -5], [2 - bottomMargin(true), 4]);
    }
  }
}

function drawLanes(ctx: CanvasRenderingContext2D, diagram: DiagramData, frame: Frame, palette: Palette): void {
  diagram.roleIntervals.forEach((roleIntervals, node) => {
    const y = laneOf(node, diagram.nodes.length, frame.height, frame.vertical);
    for (const roleInterval of roleIntervals) {
      if (roleInterval.end < frame.view.begin || roleInterval.begin > frame.view.end) continue;
      const x1 = Math.max(xOf(roleInterval.begin, frame), LEFT_MARGIN);
      const x2 = Math.min(xOf(roleInterval.end, frame), frame.width);
      ctx.strokeStyle = roleColour(palette, roleInterval.role);
      ctx.lineWidth = roleInterval.role === "Leader" ? 6 : roleInterval.nonVoterRole ? 1.5 : 3;
      ctx.setLineDash(roleInterval.role === "down" || roleInterval.role === "paused" ? [2, 4] : []);
      ctx.beginPath();
      ctx.moveTo(x1, y);
      ctx.lineTo(x2, y);
      ctx.stroke();
      ctx.setLineDash([]);
      const leads = roleInterval.role === "Leader";
      const up = roleInterval.role !== "down" && roleInterval.role !== "paused";
      const text = leads ? `leader, term ${roleInterval.term}` : up ? (roleInterval.nonVoterRole ?? "") : "";
      const needed = frame.vertical ? 14 : ctx.measureText(text).width + 6;
      if (text && needed < x2 - x1) {
        ctx.fillStyle = roleColour(palette, roleInterval.role);
        // In a vertical diagram, put the label to the right of the node's line, or to the left if it does not fit.
        const width = ctx.measureText(text).width;
        drawText(ctx, frame.vertical, text, [x1, y], [3, -7], [y + 5 + width > frame.height ? -6 - width : 5, 11]);
      }
    }
    ctx.fillStyle = palette.panel;
    ctx.fillRect(0, y - 9, LEFT_MARGIN - 4, 18);
    ctx.fillStyle = palette.ink;
    drawText(ctx, frame.vertical, diagram.nodes[node]!, [0, y], [6, 4], [-7, 20]);
  });
}

function drawClients(ctx: CanvasRenderingContext2D, diagram: DiagramData, frame: Frame, palette: Palette): void {
  for (const call of diagram.calls) {
    if (call.end < frame.view.begin || call.begin > frame.view.end) continue;
    const y = topMargin(frame.vertical) + (call.op % CLIENTS) * CLIENT_HEIGHT;
    const x1 = Math.max(xOf(call.begin, frame), LEFT_MARGIN);
    const x2 = Math.max(Math.min(xOf(call.end, frame), frame.width), x1 + 3);
    const colour = outcomeColour(palette, call.outcome);
    const proves = frame.evidence.has(call.event) || (call.answer !== undefined && frame.evidence.has(call.answer));
    ctx.fillStyle = proves ? palette.failure : colour;
    ctx.fillRect(x1, y, x2 - x1, CLIENT_HEIGHT - 3);
    ctx.strokeStyle = proves ? palette.failure : colour;
    ctx.lineWidth = proves ? 2 : 0.75;
    ctx.setLineDash([1, 3]);
    ctx.beginPath();
    ctx.moveTo(x1, y + CLIENT_HEIGHT - 3);
    ctx.lineTo(x1, laneOf(call.node, diagram.nodes.length, frame.height, frame.vertical) - 4);
    ctx.stroke();
    ctx.setLineDash([]);
  }
  ctx.fillStyle = palette.panel;
  ctx.fillRect(0, topMargin(frame.vertical) - 2, LEFT_MARGIN - 1, CLIENTS * CLIENT_HEIGHT);
  ctx.fillStyle = palette.muted;
  drawText(ctx, frame.vertical, "clients", [0, topMargin(frame.vertical)], [0, 14], [-4, 20]);
}

function drawMarks(ctx: CanvasRenderingContext2D, diagram: DiagramData, frame: Frame, palette: Palette): void {
  for (const mark of diagram.marks) {
    if (mark.t < frame.view.begin || mark.t > frame.view.end) continue;
    const x = xOf(mark.t, frame);
    const y =
      mark.node < 0
        ? topMargin(frame.vertical) - 8
        : laneOf(mark.node, diagram.nodes.length, frame.height, frame.vertical);
    if (mark.what === "synced") {
      ctx.fillStyle = palette.ink;
      ctx.fillRect(x - 0.5, y + 4, 1.5, 4);
      continue;
    }
    const bad = !GOOD.has(mark.what);
    ctx.fillStyle = bad ? palette.failure : palette.Leader;
    drawText(ctx, frame.vertical, SIGNS[mark.what] ?? (bad ? "✖" : "●"), [x, y], [-5, 5], [-5, 5]);
  }
}

// Shades the line of a node for as long as a fault affects it.
function drawSpans(ctx: CanvasRenderingContext2D, diagram: DiagramData, frame: Frame, palette: Palette): void {
  ctx.fillStyle = palette.delayed;
  ctx.globalAlpha = 0.16;
  for (const span of diagram.faultIntervals) {
    if (span.end < frame.view.begin || span.begin > frame.view.end) continue;
    const x1 = Math.max(xOf(span.begin, frame), LEFT_MARGIN);
    const x2 = Math.min(xOf(span.end, frame), frame.width);
    ctx.fillRect(x1, laneOf(span.node, diagram.nodes.length, frame.height, frame.vertical) - 9, x2 - x1, 18);
  }
  ctx.globalAlpha = 1;
}

function drawUpright(ctx: CanvasRenderingContext2D, t: number, frame: Frame, colour: string, dash: number[]): void {
  ctx.strokeStyle = colour;
  ctx.lineWidth = 1.5;
  ctx.setLineDash(dash);
  ctx.beginPath();
  ctx.moveTo(xOf(t, frame), 0);
  ctx.lineTo(xOf(t, frame), frame.height - bottomMargin(frame.vertical));
  ctx.stroke();
  ctx.setLineDash([]);
}

// Marks each action of the experiment, such as a crash, with a labelled line. Omits labels that would overlap.
function drawActions(ctx: CanvasRenderingContext2D, diagram: DiagramData, frame: Frame, palette: Palette): void {
  let free = 0;
  for (const action of diagram.actions) {
    if (action.t < frame.view.begin || action.t > frame.view.end) continue;
    drawUpright(ctx, action.t, frame, palette.delayed, [2, 3]);
    const long = frame.vertical ? 8 : ctx.measureText(action.label).width;
    const x = Math.min(xOf(action.t, frame) + 3, frame.width - long - 2);
    if (x < free) continue;
    ctx.fillStyle = palette.delayed;
    drawText(ctx, frame.vertical, action.label, [x, 0], [0, 10], [2, 8]);
    free = x + long + 6;
  }
}

// Draws everything except the line at the selected time (the cursor).
export function draw(ctx: CanvasRenderingContext2D, diagram: DiagramData, frame: Frame, palette: Palette): void {
  ctx.clearRect(0, 0, frame.width, frame.height);
  ctx.font = "11px ui-sans-serif, system-ui, sans-serif";
  ctx.textBaseline = "alphabetic";
  drawTime(ctx, frame, palette);
  drawSpans(ctx, diagram, frame, palette);
  const seen = diagram.messages.filter((m) => m.until >= frame.view.begin && m.sent <= frame.view.end);
  drawMessages(ctx, seen, diagram, frame, palette);
  if (seen.length <= MAX_LABELLED_MESSAGES) {
    ctx.fillStyle = palette.muted;
    for (const message of seen) {
      const y =
        (laneOf(message.from, diagram.nodes.length, frame.height, frame.vertical) * 2 +
          laneOf(message.to, diagram.nodes.length, frame.height, frame.vertical)) /
        3;
      drawText(
        ctx,
        frame.vertical,
        `${message.number} ${message.kind}`,
        [xOf(message.sent, frame), y],
        [4, 0],
        [2, 12],
      );
    }
  }
  drawLanes(ctx, diagram, frame, palette);
  drawClients(ctx, diagram, frame, palette);
  drawMarks(ctx, diagram, frame, palette);
  drawActions(ctx, diagram, frame, palette);
  if (frame.difference !== undefined) drawUpright(ctx, frame.difference, frame, palette.Candidate, [6, 4]);
}

// Draws the cursor, a line at the selected time. It has its own canvas, so that moving it does not redraw the diagram.
export function drawCursor(ctx: CanvasRenderingContext2D, cursor: number, frame: Frame, palette: Palette): void {
  ctx.clearRect(0, 0, frame.width, frame.height);
  drawUpright(ctx, cursor, frame, palette.accent, []);
}
