// Draws messages as lines from the sender to the receiver.
import type { Message } from "@/features/lab/diagram/diagramData";
import { isVisible, laneOf, xOf, type Frame } from "@/features/lab/diagram/geometry";
import type { Scene } from "@/features/lab/diagram/scene";

// The line of a lost message ends this many pixels before the line of its receiver.
const LOST_GAP = 11;
// A click selects a message if the click is at most this many pixels away from the message's line.
export const CLICK_TOLERANCE = 5;
// A diagram labels its messages only if it shows at most this many.
const MAX_LABELLED_MESSAGES = 24;

export function lineOf(message: Message, frame: Frame) {
  const [x1, y1] = [xOf(message.sent, frame), laneOf(message.from)];
  const [x2, y2] = [xOf(message.until, frame), laneOf(message.to)];
  if (message.lost === undefined) return { x1, y1, x2, y2 };
  return { x1, y1, x2: Math.max(x2, x1 + 4), y2: y2 - Math.sign(y2 - y1) * LOST_GAP };
}

export function messageAt(messages: Message[], frame: Frame, x: number, y: number): Message | undefined {
  let nearest: Message | undefined;
  let best = CLICK_TOLERANCE;
  for (const message of messages) {
    if (!isVisible(message.sent, message.until, frame)) continue;
    const { x1, y1, x2, y2 } = lineOf(message, frame);
    const length = (x2 - x1) ** 2 + (y2 - y1) ** 2;
    const along = length === 0 ? 0 : Math.min(Math.max(((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length, 0), 1);
    const distance = Math.hypot(x - x1 - along * (x2 - x1), y - y1 - along * (y2 - y1));
    if (distance < best) [nearest, best] = [message, distance];
  }
  return nearest;
}

// The ways to draw a message. Later styles are drawn on top of earlier ones.
const STYLES = {
  lostHeartbeat: { colour: "muted", alpha: 0.16, width: 1 },
  heartbeat: { colour: "muted", alpha: 0.3, width: 1 },
  ordinary: { colour: "muted", alpha: 1, width: 1 },
  election: { colour: "candidate", alpha: 1, width: 1 },
  lost: { colour: "down", alpha: 0.7, width: 1 },
  highlighted: { colour: "accent", alpha: 1, width: 2.5 },
} as const;

export function styleOf({ heartbeat, lost, kind }: Message): keyof typeof STYLES {
  if (heartbeat) return lost === undefined ? "heartbeat" : "lostHeartbeat";
  if (lost !== undefined) return "lost";
  return /vote|granted/.test(kind) ? "election" : "ordinary";
}

function traceMessage(ctx: CanvasRenderingContext2D, message: Message, frame: Frame): void {
  const { x1, y1, x2, y2 } = lineOf(message, frame);
  ctx.moveTo(x1, y1);
  ctx.lineTo(x2, y2);
  if (message.lost === undefined) return;
  ctx.moveTo(x2 - 3, y2 - 3);
  ctx.lineTo(x2 + 3, y2 + 3);
  ctx.moveTo(x2 + 3, y2 - 3);
  ctx.lineTo(x2 - 3, y2 + 3);
}

// Draws all messages of one style as a single path, because a diagram may show thousands of messages.
export function drawMessages(ctx: CanvasRenderingContext2D, scene: Scene): void {
  const visible = scene.diagram.messages.filter(({ sent, until }) => isVisible(sent, until, scene));
  const styles = visible.map((message) =>
    scene.highlighted.has(message.event) || message.number === scene.chosenMessage ? "highlighted" : styleOf(message),
  );
  for (const [name, { colour, alpha, width }] of Object.entries(STYLES)) {
    ctx.strokeStyle = scene.palette[colour];
    ctx.globalAlpha = alpha;
    ctx.lineWidth = width;
    ctx.beginPath();
    visible.forEach((message, index) => styles[index] === name && traceMessage(ctx, message, scene));
    ctx.stroke();
  }
  ctx.globalAlpha = 1;
  if (visible.length > MAX_LABELLED_MESSAGES) return;
  ctx.fillStyle = scene.palette.muted;
  for (const message of visible) {
    const { x1, y1, x2, y2 } = lineOf(message, scene);
    ctx.fillText(message.kind, (2 * x1 + x2) / 3 + 4, (2 * y1 + y2) / 3 + 4);
  }
}
