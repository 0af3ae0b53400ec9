// Draws the diagram: a line for each node along the time axis, and messages as slanted lines between the nodes.
import { drawCalls } from "@/features/lab/diagram/drawCalls";
import { drawFaultLabels } from "@/features/lab/diagram/drawFaultLabels";
import { drawMessages } from "@/features/lab/diagram/drawMessages";
import {
  BOTTOM_MARGIN,
  CALL_HEIGHT,
  isVisible,
  laneOf,
  LEFT_MARGIN,
  TOP_MARGIN,
  xOf,
  type Frame,
} from "@/features/lab/diagram/geometry";
import { describeRole } from "@/features/lab/diagram/members";
import type { Palette } from "@/features/lab/diagram/palette";
import type { Scene } from "@/features/lab/diagram/scene";

// Minimum distance between two labels on the time axis, in pixels.
const MIN_LABEL_SPACING = 76;
const TICKS_MS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 20000];
const STEP_RADIUS = 8;

const SIGNS: Record<string, string> = { cut: "✂", members: "◆", lost_directory: "∅" };
const HARMLESS = new Set(["resumed", "started", "members"]);

const isRunning = (role: string) => !["absent", "down", "paused"].includes(role);

function roleColour(palette: Palette, role: string): string {
  if (role === "Leader") return palette.leader;
  if (role === "Candidate" || role === "PreCandidate") return palette.candidate;
  return isRunning(role) ? palette.follower : palette.muted;
}

function drawLine(ctx: CanvasRenderingContext2D, from: [number, number], to: [number, number], dash: number[] = []) {
  ctx.setLineDash(dash);
  ctx.beginPath();
  ctx.moveTo(...from);
  ctx.lineTo(...to);
  ctx.stroke();
  ctx.setLineDash([]);
}

function drawTimeAxis(ctx: CanvasRenderingContext2D, scene: Scene): void {
  const { view, width, height, palette } = scene;
  const perPixel = (view.end - view.begin) / (width - LEFT_MARGIN);
  const tick = TICKS_MS.find((ms) => ms / perPixel >= MIN_LABEL_SPACING) ?? 60000;
  ctx.fillStyle = palette.muted;
  for (let t = Math.ceil(view.begin / tick) * tick; t <= view.end; t += tick) {
    const x = xOf(t, scene);
    ctx.fillRect(x, height - 14, 1, 12);
    if (x + MIN_LABEL_SPACING * 0.7 < width) ctx.fillText(`${t} ms`, x + 4, height - 4);
  }
}

function drawLanes(ctx: CanvasRenderingContext2D, scene: Scene): void {
  scene.diagram.roleIntervals.forEach((intervals, node) => {
    const y = laneOf(node);
    for (const { begin, end, role, term, nonVoterRole } of intervals) {
      if (!isVisible(begin, end, scene)) continue;
      const x1 = Math.max(xOf(begin, scene), LEFT_MARGIN);
      const x2 = Math.min(xOf(end, scene), scene.width);
      ctx.strokeStyle = ctx.fillStyle = roleColour(scene.palette, role);
      ctx.lineWidth = role === "Leader" ? 5 : nonVoterRole || !isRunning(role) ? 1 : 2;
      drawLine(ctx, [x1, y], [x2, y], isRunning(role) ? [] : [2, 4]);
      const text = role === "Leader" ? `leader, term ${term}` : isRunning(role) ? nonVoterRole : describeRole(role);
      if (!text || ctx.measureText(text).width + 12 > x2 - x1) continue;
      ctx.strokeStyle = scene.palette.panel;
      ctx.lineWidth = 3;
      ctx.strokeText(text, x1 + 8, y - 7);
      ctx.fillText(text, x1 + 8, y - 7);
    }
  });
}

function drawNames(ctx: CanvasRenderingContext2D, { diagram, palette, height }: Scene): void {
  ctx.clearRect(0, 0, LEFT_MARGIN - 2, height);
  ctx.fillStyle = palette.ink;
  diagram.nodes.forEach((id, node) => ctx.fillText(id, 0, laneOf(node) + 4));
  ctx.fillStyle = palette.muted;
  ctx.fillText("clients", 0, TOP_MARGIN + CALL_HEIGHT - 6);
  ctx.fillText("steps", 0, height - BOTTOM_MARGIN + STEP_RADIUS + 4);
}

function drawMarks(ctx: CanvasRenderingContext2D, scene: Scene): void {
  for (const { t, node, what } of scene.diagram.marks) {
    if (!isVisible(t, t, scene)) continue;
    const [x, y] = [xOf(t, scene), laneOf(node)];
    const harmless = HARMLESS.has(what);
    ctx.fillStyle = what === "synced" || harmless ? scene.palette.ink : scene.palette.down;
    if (what === "synced") ctx.fillRect(x - 0.5, y + 4, 1.5, 4);
    else ctx.fillText(SIGNS[what] ?? (harmless ? "●" : "✖"), x - 5, y + 4);
  }
}

// Shades the line of a node for as long as a fault affects the node.
function drawFaults(ctx: CanvasRenderingContext2D, scene: Scene): void {
  ctx.fillStyle = scene.palette.delayed;
  ctx.globalAlpha = 0.14;
  for (const { begin, end, node } of scene.diagram.faultIntervals) {
    if (!isVisible(begin, end, scene)) continue;
    const x = Math.max(xOf(begin, scene), LEFT_MARGIN);
    ctx.fillRect(x, laneOf(node) - 9, xOf(end, scene) - x, 18);
  }
  ctx.globalAlpha = 1;
}

// The diagrams share their time axis, and the other run may last longer.
function drawEnd(ctx: CanvasRenderingContext2D, scene: Scene): void {
  const [text, x] = ["This run has ended.", Math.max(xOf(scene.diagram.end, scene), LEFT_MARGIN) + 8];
  ctx.fillStyle = scene.palette.muted;
  if (x + ctx.measureText(text).width <= scene.width) ctx.fillText(text, x, laneOf(0) + 4);
}

// Draws the step numbers above the time axis. Omits numbers that would overlap, but draws those of `bad` steps first.
function drawSteps(ctx: CanvasRenderingContext2D, scene: Scene): void {
  const y = scene.height - BOTTOM_MARGIN + STEP_RADIUS;
  const taken: number[] = [];
  ctx.textAlign = "center";
  for (const { t, number, bad } of [...scene.steps].sort((a, b) => Number(!!b.bad) - Number(!!a.bad))) {
    const x = xOf(t, scene);
    if (!isVisible(t, t, scene) || taken.some((other) => Math.abs(other - x) < 2 * STEP_RADIUS)) continue;
    taken.push(x);
    ctx.fillStyle = bad ? scene.palette.down : scene.palette.line;
    ctx.beginPath();
    ctx.arc(x, y, STEP_RADIUS, 0, 2 * Math.PI);
    ctx.fill();
    ctx.fillStyle = bad ? scene.palette.panel : scene.palette.ink;
    ctx.fillText(String(number), x, y + 4, 2 * STEP_RADIUS - 3);
  }
  ctx.textAlign = "start";
}

// Draws the whole diagram except the cursor.
export function draw(ctx: CanvasRenderingContext2D, scene: Scene): void {
  ctx.font = "11px ui-sans-serif, system-ui, sans-serif";
  const layers = [drawTimeAxis, drawFaults, drawMessages, drawLanes, drawFaultLabels, drawCalls, drawMarks];
  for (const drawLayer of [...layers, drawSteps, drawEnd, drawNames]) drawLayer(ctx, scene);
}

// Adapts the resolution of a canvas to the screen, clears the canvas, and returns its context.
export function prepareCanvas(canvas: HTMLCanvasElement, { width, height }: Frame): CanvasRenderingContext2D | null {
  const scale = window.devicePixelRatio || 1;
  canvas.width = Math.round(width * scale);
  canvas.height = Math.round(height * scale);
  const ctx = canvas.getContext("2d");
  ctx?.scale(scale, scale);
  return ctx;
}
