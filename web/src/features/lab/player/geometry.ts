// Places the nodes and their links. Nodes stand in a row if their logs hang below them, and otherwise on a ring. All
// lengths are in em.
import type { Scene } from "@/features/lab/player/scene";

export type Point = [x: number, y: number];
// A quadratic Bézier curve.
export type Curve = [from: Point, control: Point, to: Point];

export interface Geometry {
  width: number;
  height: number;
  radius: number;
  isRing: boolean;
  centres: Point[];
  // Returns the path of a message from one node to another. Undefined stands for the client.
  curveOf: (from: string | undefined, to: string | undefined) => Curve;
}

// Up to this number of nodes, the picture has room for a mark on every link.
export const FEW_NODES = 3;
// How far the control point of a link lies above the row, by the distance between the link's nodes.
const LIFTS = { few: [0, 0, 7.4], many: [0, 5.5, 9, 11.5] };

export function geometryOf({ nodes, client }: Scene, width: number, isDense = false): Geometry {
  const isRing = !nodes[0]?.entries && !client;
  const column = width / nodes.length;
  const radius = isRing ? 2.4 : Math.min(2.1, column * 0.36);
  const ring = width / 2 - 5;
  const angles = nodes.map((_, index) => (2 * Math.PI * index) / nodes.length);
  const depth = ring * (1 - Math.min(...angles.map(Math.cos)));
  const flatness = isDense ? 0.68 : 1;
  const row = flatness * (nodes.length > FEW_NODES ? 7.4 : 6.2);
  const centres = angles.map(
    (angle, index): Point =>
      isRing ? [width / 2 + ring * Math.sin(angle), 5.6 + ring * (1 - Math.cos(angle))] : [(index + 0.5) * column, row],
  );
  const curveOf = (from: string | undefined, to: string | undefined): Curve => {
    const [i, j] = [from, to].map((id) => nodes.findIndex((node) => node.id === id)) as [number, number];
    if (i < 0 || j < 0) {
      const [x] = centres[Math.max(i, j, 0)]!;
      const [top, control, tip]: Curve = [
        [width / 2, 0.2],
        [x, 0.2],
        [x, row - radius - 0.5],
      ];
      return i < 0 ? [top, control, tip] : [tip, control, top];
    }
    const [a, b] = [centres[i]!, centres[j]!];
    const lift = isRing ? 0 : (LIFTS[nodes.length > FEW_NODES ? "many" : "few"][Math.abs(i - j)] ?? 13.5);
    return [a, [(a[0] + b[0]) / 2, (a[1] + b[1]) / 2 - flatness * lift], b];
  };
  return { width, height: isRing ? depth + 11.2 : row + radius + 0.6, radius, isRing, centres, curveOf };
}

export const pathOf = ([from, control, to]: Curve): string => `M${from}Q${control} ${to}`;

// Returns the point at `share` of the curve, moved by `lane` to the right, and the curve's direction there in degrees.
export function along([a, b, c]: Curve, share: number, lane = 0): [x: number, y: number, degrees: number] {
  const at = (axis: 0 | 1) => (1 - share) ** 2 * a[axis] + 2 * share * (1 - share) * b[axis] + share ** 2 * c[axis];
  const slope = (axis: 0 | 1) => (1 - share) * (b[axis] - a[axis]) + share * (c[axis] - b[axis]);
  const angle = Math.atan2(slope(1), slope(0));
  return [at(0) - lane * Math.sin(angle), at(1) + lane * Math.cos(angle), (angle * 180) / Math.PI];
}

export const isCut = ({ cut }: Scene, from: string | undefined, to: string | undefined): boolean =>
  cut.some((link) => link[0] === from && link[1] === to);

// Returns the positions in a row of many nodes before which the network is cut through. One wall there is
// easier to read than a cross on each link.
export function wallsOf(scene: Scene, { isRing }: Geometry): number[] {
  const ids = scene.nodes.map(({ id }) => id);
  const divides = (wall: number) =>
    ids.slice(0, wall).every((a) => ids.slice(wall).every((b) => isCut(scene, a, b) && isCut(scene, b, a)));
  return isRing || ids.length <= FEW_NODES
    ? []
    : ids.map((_, index) => index).filter((wall) => wall > 0 && divides(wall));
}
