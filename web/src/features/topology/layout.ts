// Computes the positions of nodes and edges in a drawing of a given size.

export interface Point {
  x: number;
  y: number;
}

// The position of a node's text, relative to its circle.
export type TextSide = "below" | "left" | "right";

export interface NodePosition extends Point {
  text: TextSide;
  // How far a caption beside the node is moved down, in unscaled pixels.
  shift: number;
}

export interface Layout {
  positions: NodePosition[];
  // Radius of a node in pixels, after scaling.
  radius: number;
  // Factor by which nodes and texts are enlarged in a large drawing.
  scale: number;
  // Maximum length of a node's name, in characters.
  nameLength: number;
}

const RADIUS = 21;
// Height of the two lines of text below a node.
const LINES_HEIGHT = 32;
// Margin above the topmost nodes, which leaves room for their fault labels. In unscaled pixels.
const TOP_MARGIN = 14;
// Distance from the top of a node's circle to the middle of its fault label.
const BADGE = 4;
// Captions beside the top and bottom nodes move outwards by this distance, so that the links pass them.
const MAX_SHIFT = 12;
// Left and right margin of the drawing if captions are below the nodes. Leaves room for half a caption's width.
const SIDE_BELOW = 70;
// Left and right margin of the drawing if captions are beside the nodes. Leaves room for a whole caption.
const SIDE_BESIDE = 108;

// Places the nodes on the corners of a regular polygon, stretched to fill the drawing. With more than three nodes,
// captions go beside the nodes, because there is no room below them. So does the top caption of a triangle, where
// the links would cross it.
export function placeNodes(count: number, width: number, height: number): Layout {
  const crowded = count > 3;
  const scale = Math.min(1.25, Math.max(1, Math.min(width / 430, height / 230)));
  const radius = (crowded ? RADIUS - 4 : RADIUS) * scale;
  const start = -Math.PI / 2 - (count % 2 === 0 ? Math.PI / count : 0);
  const corners = Array.from({ length: count }, (_, i): Point => {
    const angle = start + (2 * Math.PI * i) / count;
    return { x: Math.cos(angle), y: Math.sin(angle) };
  });
  const side = (crowded ? SIDE_BESIDE : SIDE_BELOW) * scale;
  const foot = crowded ? 12 : LINES_HEIGHT * scale;
  const xs = fill(
    corners.map(({ x }) => x),
    side,
    width - side,
  );
  const ys = fill(
    corners.map(({ y }) => y),
    radius + TOP_MARGIN * scale,
    height - radius - foot,
  );
  return {
    positions: corners.map((corner, i) => ({
      x: xs[i]!,
      y: ys[i]!,
      text: !crowded && (count < 3 || i > 0) ? "below" : corner.x < -1e-9 ? "left" : "right",
      shift: corner.y * MAX_SHIFT,
    })),
    radius,
    scale,
    nameLength: crowded ? 10 : 16,
  };
}

// Scales the values linearly to span the range from `low` to `high`. If all are equal, they map to the midpoint.
function fill(values: number[], low: number, high: number): number[] {
  const min = Math.min(...values);
  const span = Math.max(...values) - min;
  if (span < 1e-9) return values.map(() => (low + high) / 2);
  return values.map((value) => low + ((value - min) / span) * Math.max(0, high - low));
}

// Returns the ends of the line between two nodes, shortened by `gap` at both ends so that it does not cover the nodes.
export function between(a: Point, b: Point, gap: number): [Point, Point] {
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  if (length <= 2 * gap) return [a, b];
  return [along(a, b, gap / length), along(a, b, 1 - gap / length)];
}

export function along(a: Point, b: Point, part: number): Point {
  return { x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part };
}

// Returns the arrow character for the direction from one node to another.
export function arrowOf(from: Point, to: Point): string {
  const eighth = Math.round(Math.atan2(to.y - from.y, to.x - from.x) / (Math.PI / 4));
  return "→↘↓↙←↖↑↗"[(eighth + 8) % 8]!;
}

// Returns the position and the SVG text-anchor for the first line of a node's caption. The position is relative to the
// node's centre, in unscaled pixels.
export function textAt({ text, shift }: NodePosition, radius: number): Point & { anchor: "start" | "middle" | "end" } {
  switch (text) {
    case "below":
      return { anchor: "middle", x: 0, y: radius + 13 };
    case "left":
      return { anchor: "end", x: -radius - 6, y: shift - 1 };
    case "right":
      return { anchor: "start", x: radius + 6, y: shift - 1 };
  }
}

// Returns the middle of a node's fault label, in the same coordinates. The label keeps away from a raised caption.
export function badgeAt({ text, shift }: NodePosition, radius: number): Point {
  const away = { below: 0, left: 1, right: -1 }[text];
  return { x: away * Math.max(0, -shift), y: -radius - BADGE };
}
