// An interactive space-time diagram of one simulated run. Dragging or the arrow keys move the time cursor. The mouse
// wheel zooms while Ctrl is held, and dragging with Shift pans.
import { useEffect, useMemo, useRef, type KeyboardEvent, type PointerEvent } from "react";
import { useSize } from "@/components/useSize";
import { draw, prepareCanvas } from "@/features/lab/diagram/draw";
import { CLICK_TOLERANCE, messageAt } from "@/features/lab/diagram/drawMessages";
import { BOTTOM_MARGIN, heightFor, isVisible, moved, timeOf, xOf, zoomed } from "@/features/lab/diagram/geometry";
import type { View } from "@/features/lab/diagram/geometry";
import { usePalette } from "@/features/lab/diagram/palette";
import type { Scene } from "@/features/lab/diagram/scene";

interface DiagramProps extends Omit<Scene, "width" | "height" | "palette"> {
  name: string;
  cursor: number;
  // The latest time that the cursor can reach.
  end: number;
  onMessage: (number: number | undefined) => void;
  onCursor: (t: number) => void;
  onView: (view: View) => void;
}

export function Diagram(props: DiagramProps) {
  const { diagram, steps, highlighted, chosenMessage, name, view, cursor, end, onMessage, onCursor, onView } = props;
  const [box, { width }] = useSize<HTMLDivElement>();
  const height = heightFor(diagram.nodes.length);
  const frame = useMemo(() => ({ width, height, view }), [width, height, view]);
  const canvas = useRef<HTMLCanvasElement>(null);
  const drag = useRef<{ x: number; view: View; moved: boolean }>();
  const palette = usePalette();

  useEffect(() => {
    const ctx = frame.width > 0 && prepareCanvas(canvas.current!, frame);
    if (ctx) draw(ctx, { ...frame, diagram, steps, highlighted, chosenMessage, palette });
  }, [frame, diagram, steps, highlighted, chosenMessage, palette]);

  // React's own wheel listeners cannot prevent the browser from zooming the page, so add the listener directly.
  useEffect(() => {
    const element = canvas.current!;
    const onWheel = (event: WheelEvent) => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      onView(zoomed(frame.view, timeOf(event.offsetX, frame), event.deltaY > 0 ? 1.25 : 0.8, end));
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => element.removeEventListener("wheel", onWheel);
  }, [frame, end, onView]);

  const moveCursor = (t: number) => onCursor(Math.min(Math.max(t, 0), end));
  const onDown = (event: PointerEvent<HTMLCanvasElement>) => {
    event.currentTarget.setPointerCapture(event.pointerId);
    const x = event.nativeEvent.offsetX;
    drag.current = { x, view, moved: false };
    if (!event.shiftKey) moveCursor(timeOf(x, frame));
  };
  const onMove = (event: PointerEvent<HTMLCanvasElement>) => {
    if (!drag.current || event.buttons === 0) return;
    const x = event.nativeEvent.offsetX;
    if (Math.abs(x - drag.current.x) > CLICK_TOLERANCE) drag.current.moved = true;
    if (event.shiftKey) onView(moved(drag.current.view, timeOf(drag.current.x, frame) - timeOf(x, frame), end));
    else moveCursor(timeOf(x, frame));
  };
  const onUp = ({ shiftKey, nativeEvent: { offsetX, offsetY } }: PointerEvent<HTMLCanvasElement>) => {
    const clicked = drag.current && !drag.current.moved && !shiftKey;
    drag.current = undefined;
    if (clicked) onMessage(messageAt(diagram.messages, frame, offsetX, offsetY)?.number);
  };
  const onKey = (event: KeyboardEvent<HTMLCanvasElement>) => {
    const distance = ((view.end - view.begin) / 100) * (event.shiftKey ? 5 : 1);
    const command = {
      ArrowLeft: () => moveCursor(cursor - distance),
      ArrowRight: () => moveCursor(cursor + distance),
      Home: () => moveCursor(0),
      End: () => moveCursor(end),
      "+": () => onView(zoomed(view, cursor, 0.8, end)),
      "-": () => onView(zoomed(view, cursor, 1.25, end)),
      "0": () => onView({ begin: 0, end }),
    }[event.key];
    if (!command || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    command();
  };

  return (
    <div ref={box} className="relative w-full" style={{ height }}>
      <canvas
        ref={canvas}
        role="slider"
        tabIndex={0}
        aria-label={`${name}: time of the cursor`}
        aria-valuemin={0}
        aria-valuemax={Math.round(end)}
        aria-valuenow={Math.round(cursor)}
        aria-valuetext={`${cursor.toFixed(1)} ms`}
        onPointerDown={onDown}
        onPointerMove={onMove}
        onPointerUp={onUp}
        onKeyDown={onKey}
        className="absolute inset-0 size-full cursor-crosshair touch-pan-y"
      />
      {isVisible(cursor, cursor, frame) && (
        <div
          data-cursor
          className="pointer-events-none absolute top-0 w-0.5 -translate-x-full bg-accent"
          style={{ left: xOf(cursor, frame) + 1, bottom: BOTTOM_MARGIN }}
        />
      )}
    </div>
  );
}
