import { describe, expect, it } from "vitest";
import { problemPeriods, uncoveredParts } from "@/features/history/periods";
import { axisTop, pathOf, rangeOf, seriesPerNode, sumOverNodes } from "@/features/history/series";
import { health, history, historyEvent, problem, sample } from "@/test/fixtures";

describe("charts", () => {
  it("add up the requests that the nodes served at the same time", () => {
    const writes = (time: number, writes_per_s: number) => sample(time, { writes_per_s });
    const both = history([], { node1: [writes(5_000, 3), writes(10_000, 4)], node2: [writes(10_000, 20)] });
    expect(Object.fromEntries(sumOverNodes(both, (each) => each.writes_per_s))).toEqual({ 5_000: 3, 10_000: 24 });
  });

  it("leave a gap where a node has no samples", () => {
    const samples = [0, 5_000, 20_000].map((time) => sample(time, { lag: 5 }));
    const [line] = seriesPerNode(history([], { node1: samples }), ({ lag }) => lag);
    expect(pathOf(line!, { from: 0, to: 20_000, step: 5_000 }, 10)).toBe("M0.00 50.00h0L25.00 50.00M100.00 50.00h0");
  });

  it.each([
    [0, 1],
    [443, 600],
    [1_000, 1_000],
  ])("end the axis for the value %i at %i", (value, top) => {
    expect(axisTop([{ name: "", color: "", values: new Map([[0, value]]) }])).toBe(top);
  });

  it.each([
    [990_000, 2],
    [750_000, 5],
    [95_000, 15],
  ])("with samples since %i cover %i minutes", (oldest, minutes) => {
    const { from, to } = rangeOf(history([], { node2: [sample(oldest)] }));
    expect(to - from).toBe(minutes * 60_000);
  });
});

describe("the periods of problems", () => {
  const spans = (...args: Parameters<typeof problemPeriods>) =>
    problemPeriods(...args).map(({ from, to }) => [from, to]);
  const began = (time: number) => historyEvent(time, "problem_began", { kind: "lagging", severity: "warning" });
  const ended = (time: number) => historyEvent(time, "problem_ended", { kind: "lagging" });

  it("pair each beginning with its end, and extend to the edges of the window", () => {
    const now = health(3, { problems: [problem("lagging", "node3", { since: 400 })] });
    expect(spans(history([ended(100), began(200), ended(300), began(400)]), now)).toEqual([
      [0, 100],
      [200, 300],
      [400, 1_000_000],
    ]);
  });

  it("begin when the problem began, not when it was found", () => {
    expect(spans(history([{ ...began(200), since: 150 }, ended(300)]), health())).toEqual([[150, 300]]);
  });

  it("include a current problem that is older than the history", () => {
    expect(spans(history([]), health(3, { problems: [problem("two_voters", "")] }))).toEqual([[1_000, 1_000_000]]);
  });

  it("leave out what only another node has reported", () => {
    expect(spans(history([{ ...began(200), reported_by: ["node3"] }]), health())).toEqual([]);
  });
});

it("gives each moment of a bar to one problem, so that no label covers another", () => {
  const period = (from: number, to: number) =>
    ({ kind: "no_leader", node: "", severity: "warning", from, to }) as const;
  const parts = uncoveredParts([period(0, 10), period(2, 4), period(8, 12)]);
  expect(parts.map(({ part, period: whole }) => [part.from, part.to, whole.from])).toEqual([
    [0, 2, 0],
    [4, 8, 0],
    [2, 4, 2],
    [8, 12, 8],
  ]);
});
