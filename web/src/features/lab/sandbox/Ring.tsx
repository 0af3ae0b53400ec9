// Draws the nodes on a ring, with their links and the messages in flight. A transparent button covers each node.
import { useState } from "react";
import { classNames } from "@/components/classNames";
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { MessageMark } from "@/features/lab/sandbox/MessageMark";
import { lookOf } from "@/features/lab/sandbox/messages";
import { NODE_RADIUS, NodeMark, roleOf } from "@/features/lab/sandbox/NodeMark";
import type { Flight, Scene } from "@/features/lab/sandbox/recording";
import { prefersReducedMotion } from "@/features/lab/sandbox/useSandbox";

interface RingProps {
  scene: Scene;
  flights: Flight[];
  t: number;
  selectedNode: string | undefined;
  selectedMessage: number | undefined;
  labelOf: (node: ReplayedNode) => string;
  onNode: (node: ReplayedNode) => void;
  onMessage: (number: number) => void;
}

type Point = [x: number, y: number];

const WIDTH = 520;
const HEIGHT = 500;
const RING_RADIUS = 192;
// The distance between a message and its link. Messages keep right, so a request and a reply do not cover each other.
const LANE = 8;

const translate = ([x, y]: Point) => `translate(${x} ${y})`;
const percent = (share: number) => `${share * 100}%`;

// Returns the centres of the nodes. The first node is at the top, and the group is centred vertically.
function placeNodes(count: number): Point[] {
  const angles = Array.from({ length: count }, (_, index) => (2 * Math.PI * index) / count);
  const middle = (1 + Math.min(...angles.map(Math.cos))) / 2;
  return angles.map((a) => [WIDTH / 2 + RING_RADIUS * Math.sin(a), HEIGHT / 2 - RING_RADIUS * (Math.cos(a) - middle)]);
}

function placeMessage([x1, y1]: Point, [x2, y2]: Point, progress: number): Point {
  const length = Math.hypot(x2 - x1, y2 - y1);
  const [dx, dy] = [(x2 - x1) / length, (y2 - y1) / length];
  const margin = NODE_RADIUS + 6;
  const distance = margin + progress * (length - 2 * margin);
  return [x1 + dx * distance - dy * LANE, y1 + dy * distance + dx * LANE];
}

export function Ring({ scene, flights, t, selectedNode, selectedMessage, labelOf, onNode, onMessage }: RingProps) {
  const { nodes, isCut } = scene;
  const points = placeNodes(nodes.length);
  const [still] = useState(prefersReducedMotion);
  return (
    <div role="group" aria-label="Nodes" className="relative mx-auto w-full select-none">
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} aria-hidden="true" className="w-full overflow-visible">
        {nodes.flatMap((a, i) =>
          nodes.slice(0, i).map((b, j) => {
            const cut = isCut(a.id, b.id) || isCut(b.id, a.id);
            return (
              <path
                key={a.id + b.id}
                d={`M${points[i]}L${points[j]}`}
                strokeWidth={1.5}
                strokeDasharray={cut ? "3 7" : undefined}
                className={cut ? "stroke-down" : "stroke-line"}
              />
            );
          }),
        )}
        {nodes.map((node, index) => (
          <g key={node.id} transform={translate(points[index]!)}>
            <NodeMark node={node} votes={scene.votesOf(node)} t={t} labelAbove={points[index]![1] < HEIGHT / 2} />
          </g>
        ))}
        {flights.map((flight) => {
          const { event, from, to, progress, lost } = flight;
          const look = lookOf(flight);
          const restingPlace = look.accepts === undefined ? 0.3 : 0.6;
          return (
            <g
              key={event.n}
              data-message={look.name}
              transform={translate(placeMessage(points[from]!, points[to]!, still ? restingPlace : progress))}
              className={lost ? "pointer-events-none" : "cursor-pointer"}
              onPointerDown={() => onMessage(event.n!)}
            >
              <circle
                r={17}
                strokeWidth={2}
                className={classNames("fill-transparent", event.n === selectedMessage && "stroke-accent")}
              />
              <MessageMark {...look} entries={(event.entries as unknown[] | undefined)?.length} lost={lost} />
            </g>
          );
        })}
      </svg>
      {nodes.map((node, index) => (
        <button
          key={node.id}
          type="button"
          title={labelOf(node)}
          aria-label={`${labelOf(node)} (${roleOf(node)}, term ${node.term})`}
          onClick={() => onNode(node)}
          // A mouse click must not focus a node, or else the space bar would click the node again instead of pausing.
          onMouseDown={(event) => event.preventDefault()}
          style={{
            left: percent(points[index]![0] / WIDTH),
            top: percent(points[index]![1] / HEIGHT),
            width: percent((2 * NODE_RADIUS + 4) / WIDTH),
          }}
          className={classNames(
            "absolute aspect-square -translate-1/2 rounded-full hover:bg-ink/8",
            node.id === selectedNode && "ring-3 ring-accent",
          )}
        />
      ))}
    </div>
  );
}
