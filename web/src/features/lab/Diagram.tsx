// An interactive space-time diagram of one simulated run. Dragging or the arrow keys move the time cursor, the mouse
// wheel zooms, and Shift-dragging pans.
import { useEffect, useMemo, useRef, type KeyboardEvent, type PointerEvent } from "react";
import { useSize } from "@/components/useSize";
import { draw, drawCursor } from "@/features/lab/draw";
import { lineOf } from "@/features/lab/drawMessages";
import { timeOf, setOrientation, type Frame, type Palette, type View } from "@/features/lab/geometry";
import { usePalette } from "@/features/lab/palette";
import type { Message, DiagramData } from "@/features/lab/diagramData";

interface DiagramProps {
  diagram: DiagramData;
  name: string;
  view: View;
  // Whether time runs downwards instead of to the right.
  vertical: boolean;
  cursor: number;
  evidence: ReadonlySet<number>;
  difference?: number | undefined;
  chosen?: number | undefined;
  onMessage: (number: number | undefined) => void;
  onCursor: (t: number) => void;
  onView: (view: View) => void;
}

const MIN_VIEW_MS = 2;

export function zoomed(view: View, at: number, factor: number, end: number): View {
  const begin = Math.max(0, at - (at - view.begin) * factor);
  const until = Math.min(end, at + (view.end - at) * factor);
  return until - begin < MIN_VIEW_MS ? view : { begin, end: until };
}

export function moved(view: View, by: number, end: number): View {
  const shift = Math.min(Math.max(by, -view.begin), end - view.end);
  return { begin: view.begin + shift, end: view.end + shift };
}

// A click may miss a message's line by this much and still select it. Also the distance after which a drag begins.
const CLICK_TOLERANCE_PX = 5;

export function messageAt(
  diagram: DiagramData,
  frame: Omit<Frame, "evidence">,
  x: number,
  y: number,
): Message | undefined {
  let nearest: Message | undefined;
  let best = CLICK_TOLERANCE_PX;
  for (const message of diagram.messages) {
    if (message.until < frame.view.begin || message.sent > frame.view.end) continue;
    const { x1, y1, x2, y2 } = lineOf(message, diagram, frame);
    const length = (x2 - x1) ** 2 + (y2 - y1) ** 2;
    const along = length === 0 ? 0 : Math.min(Math.max(((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length, 0), 1);
    const distance = Math.hypot(x - x1 - along * (x2 - x1), y - y1 - along * (y2 - y1));
    if (distance < best) [nearest, best] = [message, distance];
  }
  return nearest;
}

// Adjusts the resolution of the canvas to its size on the screen, then runs the drawing callback.
function paint(
  canvas: HTMLCanvasElement | null,
  frame: Frame,
  palette: Palette,
  what: (ctx: CanvasRenderingContext2D, frame: Frame, palette: Palette) => void,
): void {
  const ctx = canvas?.getContext("2d");
  if (!canvas || !ctx || frame.width === 0) return;
  const scale = window.devicePixelRatio || 1;
  const [along, across] = [Math.round(frame.width * scale), Math.round(frame.height * scale)];
  const [width, height] = frame.vertical ? [across, along] : [along, across];
  if (canvas.width !== width || canvas.height !== height) {
    canvas.width = width;
    canvas.height = height;
  }
  setOrientation(ctx, scale, frame.vertical);
  what(ctx, frame, palette);
}

export function Diagram(props: DiagramProps) {
  const { diagram, name, view, vertical, cursor, evidence, difference, chosen, onMessage, onCursor, onView } = props;
  const [box, measured] = useSize<HTMLDivElement>();
  const size = useMemo(
    () => ({
      width: vertical ? measured.height : measured.width,
      height: vertical ? measured.width : measured.height,
      vertical,
    }),
    [measured, vertical],
  );
  const below = useRef<HTMLCanvasElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const drag = useRef<{ x: number; view: View; moved: boolean } | undefined>(undefined);
  const palette = usePalette();
  const frame = { ...size, view };
  const positionOf = ({ offsetX, offsetY }: MouseEvent): [number, number] =>
    vertical ? [offsetY, offsetX] : [offsetX, offsetY];

  useEffect(() => {
    const whole = { ...size, view, evidence, difference, chosen };
    paint(below.current, whole, palette, (ctx, at, colours) => draw(ctx, diagram, at, colours));
  }, [diagram, view, evidence, difference, chosen, size, palette]);
  useEffect(() => {
    const whole = { ...size, view, evidence };
    paint(canvas.current, whole, palette, (ctx, at, colours) => drawCursor(ctx, cursor, at, colours));
  }, [view, cursor, evidence, size, palette]);

  // React's own wheel listeners cannot prevent the page from scrolling, so add the listener directly.
  useEffect(() => {
    const element = canvas.current;
    const onWheel = (event: WheelEvent) => {
      event.preventDefault();
      const at = timeOf(vertical ? event.offsetY : event.offsetX, { width: size.width, view });
      onView(zoomed(view, at, event.deltaY > 0 ? 1.25 : 0.8, diagram.end));
    };
    element?.addEventListener("wheel", onWheel, { passive: false });
    return () => element?.removeEventListener("wheel", onWheel);
  }, [view, vertical, size.width, diagram.end, onView]);

  const clamp = (t: number) => Math.min(Math.max(t, 0), diagram.end);
  const onDown = (event: PointerEvent<HTMLCanvasElement>) => {
    event.currentTarget.setPointerCapture(event.pointerId);
    const [x] = positionOf(event.nativeEvent);
    drag.current = { x, view, moved: false };
    if (!event.shiftKey) onCursor(clamp(timeOf(x, frame)));
  };
  const onMove = (event: PointerEvent<HTMLCanvasElement>) => {
    if (!drag.current || event.buttons === 0) return;
    const [x] = positionOf(event.nativeEvent);
    if (Math.abs(x - drag.current.x) > CLICK_TOLERANCE_PX) drag.current.moved = true;
    if (!event.shiftKey) return onCursor(clamp(timeOf(x, frame)));
    const perPixel = (drag.current.view.end - drag.current.view.begin) / size.width;
    onView(moved(drag.current.view, (drag.current.x - x) * perPixel, diagram.end));
  };
  const onUp = (event: PointerEvent<HTMLCanvasElement>) => {
    const clicked = drag.current && !drag.current.moved && !event.shiftKey;
    drag.current = undefined;
    if (clicked) onMessage(messageAt(diagram, frame, ...positionOf(event.nativeEvent))?.number);
  };
  const onKey = (event: KeyboardEvent<HTMLCanvasElement>) => {
    const step = ((view.end - view.begin) / 100) * (event.shiftKey ? 5 : 1);
    const to: Record<string, () => void> = {
      ArrowLeft: () => onCursor(clamp(cursor - step)),
      ArrowRight: () => onCursor(clamp(cursor + step)),
      ...(vertical && {
        ArrowUp: () => onCursor(clamp(cursor - step)),
        ArrowDown: () => onCursor(clamp(cursor + step)),
      }),
      Home: () => onCursor(0),
      End: () => onCursor(diagram.end),
      "+": () => onView(zoomed(view, cursor, 0.8, diagram.end)),
      "-": () => onView(zoomed(view, cursor, 1.25, diagram.end)),
      "0": () => onView({ begin: 0, end: diagram.end }),
    };
    if (!to[event.key]) return;
    event.preventDefault();
    to[event.key]!();
  };

  return (
    <div ref={box} className="relative h-full min-h-0 w-full">
      <canvas ref={below} aria-hidden className="absolute inset-0 block h-full w-full" />
      <canvas
        ref={canvas}
        role="slider"
        tabIndex={0}
        aria-label={`${name}: time of the cursor`}
        aria-orientation={vertical ? "vertical" : "horizontal"}
        aria-valuemin={0}
        aria-valuemax={Math.round(diagram.end)}
        aria-valuenow={Math.round(cursor)}
        aria-valuetext={`${cursor.toFixed(1)} ms`}
        onPointerDown={onDown}
        onPointerMove={onMove}
        onPointerUp={onUp}
        onKeyDown={onKey}
        className="absolute inset-0 block h-full w-full touch-none"
      />
    </div>
  );
}
