// Tests membership changes in diagrams and in the replay of traces.
import { expect, it } from "vitest";
import type { Trace } from "@/api/lab";
import type { TraceEvent } from "@/api/traceEvents";
import { formatConfiguration } from "@/state/configuration";
import { TraceReplay } from "@/features/lab/diagram/traceReplay";
import { diagramOf } from "@/features/lab/diagram/diagramData";

const traceOf = (events: TraceEvent[]): Trace => ({
  experiment: { format: 1, nodes: 1, spares: 1, seed: 1, duration_ms: 100, off: [], actions: [] },
  nodes: ["n1", "n2"],
  events,
  summary: {},
});

it("shows why a node does not vote", () => {
  const members = traceOf([
    { t: 0, e: "recovered", node: "n2", term: 0, voted_for: "", base: [0, 0], entries: [] },
    { t: 5, e: "action", action: 0, do: "member", nodes: ["n1"], learn: ["n2"], promote: true },
    { t: 10, e: "members", node: "n2", at: 2, voters: ["n1"], learners: ["n2"] },
    { t: 20, e: "members", node: "n2", at: 3, voters: ["n1", "n2"], outgoing: ["n1"] },
    { t: 30, e: "members", node: "n2", at: 4, voters: ["n1"], outgoing: ["n1", "n2"] },
    { t: 35, e: "change", action: 0, node: "n1", outcome: "refused", why: "another change is in progress" },
    { t: 40, e: "members", node: "n2", at: 5, voters: ["n1"] },
    { t: 50, e: "process", node: "n2", what: "lost_directory" },
    { t: 50, e: "recovered", node: "n2", term: 0, voted_for: "", base: [0, 0], entries: [] },
    { t: 50, e: "members", node: "n2", at: 0, voters: [] },
  ]);
  const drawn = diagramOf(members);
  expect(drawn.roleIntervals[1]!.map(({ begin, nonVoterRole }) => [begin, nonVoterRole])).toEqual([
    [0, "no configuration"],
    [10, "learner"],
    [20, undefined],
    [30, "leaving"],
    [40, "not a member"],
    [50, "no configuration"],
  ]);
  expect(drawn.marks.map(({ what }) => what)).toContain("no_change");
  const replay = new TraceReplay(members);
  expect(formatConfiguration(replay.after(replay.count(20))[1]!.members!)).toBe("n1, n2; outgoing: n1");
  expect(formatConfiguration(replay.after(replay.count(10))[1]!.members!)).toBe("n1; learners: n2");
  expect(formatConfiguration(replay.after(replay.count(60))[1]!.members!)).toBe("none");
});
