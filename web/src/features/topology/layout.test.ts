import { describe, expect, it } from "vitest";
import { nodeBoxes } from "@/features/topology/labels";
import { arrowOf, between, placeNodes } from "@/features/topology/layout";

describe.each([
  [430, 146],
  [430, 240],
  [374, 250],
  [640, 520],
])("placeNodes in %i x %i", (width, height) => {
  it.each([1, 2, 3, 4, 5, 6, 7])("keeps %i nodes inside the drawing and apart from each other", (count) => {
    const { positions, radius } = placeNodes(count, width, height);
    expect(positions).toHaveLength(count);
    for (const { x, y } of positions) {
      expect(x - radius).toBeGreaterThanOrEqual(0);
      expect(x + radius).toBeLessThanOrEqual(width);
      expect(y - radius).toBeGreaterThanOrEqual(0);
      expect(y + radius).toBeLessThanOrEqual(height);
    }
    for (const [i, a] of positions.entries()) {
      for (const b of positions.slice(i + 1)) expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(2 * radius);
    }
  });

  it.each([3, 4, 5, 6, 7])("keeps the fault labels of %i nodes inside the drawing", (count) => {
    const layout = placeNodes(count, width, height);
    for (let i = 0; i < count; i++) {
      const label = nodeBoxes({ name: "node1", state: "Leader", fault: "1000 ms" }, i, layout).at(-1)!;
      // The label's outline needs a pixel too.
      expect(label.y - label.height / 2).toBeGreaterThanOrEqual(1);
      expect(label.x - label.width / 2).toBeGreaterThanOrEqual(1);
      expect(label.x + label.width / 2).toBeLessThanOrEqual(width - 1);
    }
  });
});

it("puts the text beside the nodes, on the outside, where links would cross it below", () => {
  expect(placeNodes(3, 430, 240).positions.map(({ text }) => text)).toEqual(["right", "below", "below"]);
  expect(placeNodes(4, 430, 240).positions.map(({ text }) => text)).toEqual(["left", "right", "right", "left"]);
});

it("ends an edge before it reaches the nodes", () => {
  expect(between({ x: 0, y: 0 }, { x: 100, y: 0 }, 20)).toEqual([
    { x: 20, y: 0 },
    { x: 80, y: 0 },
  ]);
});

it.each([
  [10, 0, "→"],
  [0, 10, "↓"],
  [-10, 0, "←"],
  [0, -10, "↑"],
  [-10, -10, "↖"],
])("points to %i, %i with %s", (x, y, arrow) => {
  expect(arrowOf({ x: 0, y: 0 }, { x, y })).toBe(arrow);
});
