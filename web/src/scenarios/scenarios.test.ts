import { describe, expect, it } from "vitest";
import { scenarios } from "@/scenarios";
import { median, formatMilliseconds, formatRange } from "@/scenarios/writes";

it("there are five scenarios in a fixed order", () => {
  expect(scenarios.map(({ title }) => title)).toEqual([
    "Happy path",
    "Leader crash",
    "Minority partition",
    "Packet loss",
    "Slow follower",
  ]);
});

describe.each(scenarios)("$title", ({ id, fault, steps, explainer }) => {
  it("has an id that is valid in a URL", () => expect(id).toMatch(/^[a-z-]+$/));

  it("has a step that heals, if and only if it injects a fault", () => {
    expect(steps.some((step) => step.endsWith("heal the fault"))).toBe(fault !== undefined);
  });

  it("has an explanation that cites a section", () => {
    expect(explainer.section).toMatch(/§\d/);
  });
});

it.each(["minority-partition", "packet-loss", "slow-follower"])(
  "%s credits pre-vote, because its follower times out at the default timings",
  (id) => expect(scenarios.find((scenario) => scenario.id === id)!.explainer.text).toContain("pre-vote"),
);

it("formats latencies, and computes their median", () => {
  expect([formatMilliseconds(1.234), formatMilliseconds(12.6)]).toEqual(["1.2 ms", "13 ms"]);
  expect([formatRange([2.26, 8]), formatRange([9, 30]), formatRange([])]).toEqual(["2.3–8.0 ms", "9–30 ms", "—"]);
  expect([median([5, 1, 3]), median([1, 2, 3, 10])]).toEqual([3, 2.5]);
});
