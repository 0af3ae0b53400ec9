// Draws the messages in flight as labels on their links.
import { useState } from "react";
import { classNames } from "@/components/classNames";
import { along, wallsOf, type Geometry } from "@/features/lab/player/geometry";
import type { Flight, Mark } from "@/features/lab/player/marks";
import type { Scene } from "@/features/lab/player/scene";
import { prefersReducedMotion } from "@/features/lab/player/useClock";

const TONES: Record<Mark["tone"], string> = {
  client: "border-ink bg-ink text-panel",
  append: "border-delayed bg-delayed text-panel",
  vote: "border-candidate bg-candidate text-panel",
  heartbeat: "border-leader bg-leader text-panel",
  yes: "border-leader bg-panel text-leader",
  no: "border-down bg-down text-panel",
  other: "border-muted bg-panel text-muted",
};

// Messages keep to the right of their link, so that a request and a reply do not cover each other.
const LANE = 0.62;

export function MessageMark({ text, tone, lost }: Mark & { lost?: boolean }) {
  return (
    <span
      className={classNames(
        "block max-w-[9em] min-w-[1.7em] truncate rounded-full border-[0.12em] text-center small-80 leading-[1.46em] font-semibold",
        text.length > 1 && "px-[0.5em]",
        lost ? "border-dashed border-down bg-panel text-down line-through" : TONES[tone],
      )}
    >
      {text}
    </span>
  );
}

interface MessagesProps {
  scene: Scene;
  geometry: Geometry;
  flights: Flight[];
  selected: number | undefined;
  onSelect: ((key: number) => void) | undefined;
}

export function Messages({ scene, geometry, flights, selected, onSelect }: MessagesProps) {
  const [still] = useState(prefersReducedMotion);
  const walls = wallsOf(scene, geometry).map((wall) => (wall * geometry.width) / scene.nodes.length);
  const placeOf = ({ from, to, doomed, tone, ...flight }: Flight) => {
    const progress = still ? undefined : flight.progress;
    const curve = geometry.curveOf(from, to);
    if (tone === "client") return along(curve, progress ?? 0.5);
    const [[x1, y1], control, [x2, y2]] = curve;
    const margin = Math.min(0.32, (geometry.radius + 1) / Math.hypot(x2 - x1, y2 - y1 || 2 * (y1 - control[1])));
    const isArc = control[1] < Math.min(y1, y2);
    const barriers = walls.map((x) => (x - x1) / (x2 - x1)).filter((share) => share > 0 && share < 1);
    const end = doomed ? Math.min(...barriers, barriers.length > 0 ? 1 : isArc ? 0.36 : 0.5) - 0.06 : 1 - margin;
    const resting = Math.min(end, flight.text.length > 3 ? 0.56 : margin + 0.02);
    return along(curve, progress === undefined ? resting : margin + progress * (end - margin), LANE);
  };
  return flights.map((flight) => {
    const [x, y] = placeOf(flight);
    return (
      <div
        key={flight.key}
        aria-hidden="true"
        data-message={flight.tone}
        style={{ transform: `translate(${x}em, ${y}em) translate(-50%, -50%)` }}
        onPointerDown={() => onSelect?.(flight.key)}
        className={classNames(
          "absolute top-0 left-0 rounded-full p-[0.25em] will-change-transform",
          onSelect && !flight.lost ? "cursor-pointer" : "pointer-events-none",
          flight.progress === undefined && "appears",
          flight.tone !== "heartbeat" && "z-1",
          flight.key === selected && "ring-2 ring-accent",
        )}
      >
        <MessageMark {...flight} />
      </div>
    );
  });
}
