// Derives from the state of the nodes how the picture of a lesson shows the network.
import type { StepNode } from "@/api/story";

export interface Link {
  // The positions of two servers in the picture. A one-way link lets messages pass only from `from` to `to`.
  from: number;
  to: number;
  state: "working" | "one-way" | "cut";
}

// Up to this number of servers, a cross on each cut link is easy to read.
const MAX_SERVERS_WITHOUT_WALLS = 3;

const isSevered = (a: StepNode, b: StepNode) => a.cut.includes(b.id) && b.cut.includes(a.id);

// Groups the nodes into sides between which no message passes. Returns one side if the picture needs no walls.
export function sidesOf(nodes: StepNode[]): StepNode[][] {
  if (nodes.length <= MAX_SERVERS_WITHOUT_WALLS) return [nodes];
  const sides: StepNode[][] = [];
  for (const node of nodes) {
    if (sides.flat().includes(node)) continue;
    // A loop over a set also visits the elements that are added during the loop.
    const side = new Set([node]);
    for (const member of side) nodes.filter((peer) => !isSevered(member, peer)).forEach((peer) => side.add(peer));
    sides.push(nodes.filter((peer) => side.has(peer)));
  }
  return sides;
}

// Returns the links within each side. Positions refer to `sides.flat()`.
export function linksOf(sides: StepNode[][]): Link[] {
  const nodes = sides.flat();
  const linkOf = (a: StepNode, b: StepNode): Link => {
    const [from, to] = a.cut.includes(b.id) ? [b, a] : [a, b];
    const state = isSevered(a, b) ? "cut" : to.cut.includes(from.id) ? "one-way" : "working";
    return { from: nodes.indexOf(from), to: nodes.indexOf(to), state };
  };
  return sides.flatMap((side) => side.flatMap((a, index) => side.slice(index + 1).map((b) => linkOf(a, b))));
}
