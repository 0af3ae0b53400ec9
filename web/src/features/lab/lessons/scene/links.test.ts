import { expect, it } from "vitest";
import { linksOf, sidesOf } from "@/features/lab/lessons/scene/links";
import { nodeOf } from "@/test/labStory";

// `cuts` maps each node to the peers that its messages do not reach.
const cluster = (cuts: Record<string, string>) =>
  Object.entries(cuts).map(([id, cut]) => nodeOf(id, [], { cut: [...cut] }));
const names = (cuts: Record<string, string>) => sidesOf(cluster(cuts)).map((side) => side.map(({ id }) => id).join(""));

it("the servers of one side stand together, and have no links to the other side", () => {
  const divided = { a: "bc", b: "ad", c: "ad", d: "bc" };
  expect(names(divided)).toEqual(["ad", "bc"]);
  expect(linksOf(sidesOf(cluster(divided)))).toEqual([
    { from: 0, to: 1, state: "working" },
    { from: 2, to: 3, state: "working" },
  ]);
});

it("servers that reach each other through a third one are on the same side", () => {
  expect(names({ a: "bc", b: "a", c: "a", d: "" })).toEqual(["abcd"]);
});

it("a one-way link points in the direction that works", () => {
  expect(linksOf([cluster({ a: "b", b: "" })])).toEqual([{ from: 1, to: 0, state: "one-way" }]);
  expect(linksOf([cluster({ a: "", b: "a" })])).toEqual([{ from: 0, to: 1, state: "one-way" }]);
});
