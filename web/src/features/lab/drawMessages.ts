// Draws messages as lines from the sender to the receiver.
import { laneOf, xOf, type Frame, type Palette } from "@/features/lab/geometry";
import type { Message, DiagramData } from "@/features/lab/diagramData";

// Returns the start and the end of a message's line. If the network lost the message, the line stops half-way. If the
// message was lost because the receiver was down, the line reaches the receiver.
export function lineOf(
  message: Message,
  diagram: DiagramData,
  frame: Pick<Frame, "width" | "height" | "view" | "vertical">,
) {
  const y1 = laneOf(message.from, diagram.nodes.length, frame.height, frame.vertical);
  const y2 = laneOf(message.to, diagram.nodes.length, frame.height, frame.vertical);
  const x1 = xOf(message.sent, frame);
  const x2 = xOf(message.until, frame);
  if (message.lost === undefined || message.lost === "down") return { x1, y1, x2, y2 };
  return { x1, y1, x2: Math.max(x2, x1 + 4), y2: (y1 + y2) / 2 };
}

const messageColour = (message: Message, palette: Palette): string => {
  if (message.lost !== undefined) return palette.failure;
  if (message.kind.includes("vote") || message.kind.includes("granted")) return palette.Candidate;
  return message.kind === "heartbeat" ? palette.line : palette.muted;
};

// Draws the messages. Those with the same style are drawn together as one path, because there may be thousands.
export function drawMessages(
  ctx: CanvasRenderingContext2D,
  messages: Message[],
  diagram: DiagramData,
  frame: Frame,
  palette: Palette,
): void {
  const looks = new Map<string, Message[]>();
  for (const message of messages) {
    const width = frame.evidence.has(message.event) || message.number === frame.chosen ? 2.5 : 1;
    const style = `${width} ${message.number === frame.chosen ? palette.accent : messageColour(message, palette)}`;
    const alike = looks.get(style);
    if (alike) alike.push(message);
    else looks.set(style, [message]);
  }
  for (const [style, alike] of looks) {
    const space = style.indexOf(" ");
    ctx.lineWidth = Number(style.slice(0, space));
    ctx.strokeStyle = style.slice(space + 1);
    ctx.beginPath();
    for (const message of alike) {
      const { x1, y1, x2, y2 } = lineOf(message, diagram, frame);
      ctx.moveTo(x1, y1);
      ctx.lineTo(x2, y2);
      if (message.lost === undefined) continue;
      ctx.moveTo(x2 - 3, y2 - 3);
      ctx.lineTo(x2 + 3, y2 + 3);
      ctx.moveTo(x2 + 3, y2 - 3);
      ctx.lineTo(x2 - 3, y2 + 3);
    }
    ctx.stroke();
  }
}
