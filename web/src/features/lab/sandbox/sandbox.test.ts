import { describe, expect, it } from "vitest";
import type { Verdict } from "@/api/story";
import type { TraceEvent } from "@/api/traceEvents";
import { compress } from "@/features/lab/address/link";
import { lookOf } from "@/features/lab/player/marks";
import { fieldsOf } from "@/features/lab/sandbox/fields";
import { Recording } from "@/features/lab/sandbox/recording";
import {
  durationFor,
  END_MS,
  experimentOf,
  FIRST_SETUP,
  formatFragment,
  parseFragment,
  storyOf,
  withActionsAt,
  type UntimedAction,
} from "@/features/lab/sandbox/setup";
import { clickOn, linkFaultsAt, nextWrite, separatedAt, type Tool } from "@/features/lab/sandbox/tools";

const NODES = ["n1", "n2", "n3"];
const start = (node: string, t = 0): TraceEvent => ({
  t,
  e: "recovered",
  node,
  term: 0,
  voted_for: "",
  base: [0, 0],
  entries: [],
});
const elect = (node: string, term: number, t: number): TraceEvent => ({ t, e: "role", node, role: "Leader", term });
const send = (t: number, n: number, fields: Partial<TraceEvent<"sent">> = {}): TraceEvent<"sent"> => ({
  ...{ t, e: "sent", n, from: "n1", to: "n2", kind: "heartbeat" },
  ...fields,
});
const record = (events: TraceEvent[], verdicts: Verdict[] = []) =>
  new Recording({
    experiment: experimentOf(FIRST_SETUP, 4000),
    nodes: NODES,
    events: [...NODES.map((node) => start(node)), ...events],
    summary: {},
    verdicts,
  });

describe("a setup", () => {
  const early = withActionsAt(FIRST_SETUP, 100.0004, [{ do: "isolate", node: "n1" }]);
  const both = withActionsAt(early, 900, [{ do: "heal" }]);

  it("gets a new action just after the current time", () =>
    expect(both.actions.map(({ at_ms }) => at_ms)).toEqual([100.001, 900.001]));

  it("loses its later actions when the user goes back and acts", () =>
    expect(withActionsAt(both, 500, [{ do: "start" }]).actions.map((action) => action.do)).toEqual([
      "isolate",
      "start",
    ]));

  it("is simulated at least 2 s ahead, but never beyond the engine's limit", () =>
    expect([0, 1999, 2000, END_MS].map(durationFor)).toEqual([4000, 4000, 6000, 60_000]));

  it("survives a round trip through a link", async () =>
    expect(await parseFragment(await formatFragment(both, 950.5))).toEqual({ setup: both, t: 950.5 }));

  it("is rejected if its link is cut off or has a field of the wrong type", async () => {
    await expect(parseFragment((await formatFragment(both, 0)).slice(0, -9))).rejects.toThrow();
    const wrong = await compress(JSON.stringify({ ...both, actions: [{ do: "heal", at_ms: "soon" }] }));
    await expect(parseFragment(`#setup=${wrong}`)).rejects.toThrow();
  });

  it("becomes a story that includes all actions, and compares the disabled protections", () =>
    expect(storyOf({ ...both, off: ["pre_vote"] }, 300)).toMatchObject({
      compare: ["pre_vote"],
      experiment: { off: [], duration_ms: 901, actions: both.actions },
    }));
});

describe("a recording", () => {
  it("shows the deadline and the progress that the trace reports, and forgets both at a restart", () => {
    const recording = record([
      { t: 1, e: "core", node: "n1", voted_for: "", deadline: 212.5 },
      { t: 250, e: "core", node: "n1", voted_for: "n1", progress: { n2: [3, 1] } },
      start("n1", 300),
    ]);
    const at = (t: number) => recording.sceneAt(t).nodes[0];
    expect(at(100)).toMatchObject({ deadline: 212.5, progress: undefined });
    expect(at(250)).toMatchObject({ vote: "n1", deadline: undefined, progress: { n2: [3, 1] } });
    expect(at(300)).toMatchObject({ deadline: undefined, progress: undefined });
  });

  it("lists the running leaders, the newest first", () => {
    const crash: TraceEvent = { t: 30, e: "process", node: "n2", what: "power_lost" };
    const recording = record([elect("n1", 1, 10), elect("n2", 2, 20), crash]);
    const leaders = (t: number) => recording.sceneAt(t).leaders.map(({ id }) => id);
    expect([5, 25, 35].map(leaders)).toEqual([[], ["n2", "n1"], ["n1"]]);
  });

  it("moves a message from its sender to its receiver", () => {
    const recording = record([send(10, 1), { t: 30, e: "arrived", n: 1 }]);
    const progress = (t: number) => recording.flightsAt(t).map((flight) => flight.progress);
    expect([9, 10, 25, 30].map(progress)).toEqual([[], [0], [0.75], []]);
  });

  it("stops a dropped message at the place where the user dropped it", () => {
    const drop: TraceEvent = { t: 15, e: "action", action: 0, do: "drop_message", number: 1 };
    const recording = record([send(10, 1), drop, { t: 30, e: "lost", n: 1, why: "dropped" }]);
    expect(recording.flightsAt(14)).toMatchObject([{ lost: false }]);
    expect(recording.flightsAt(19)).toMatchObject([{ lost: true, progress: 0.25 }]);
    expect(recording.flightsAt(29)).toEqual([]);
  });

  it("steps forward and back through the same moments", () => {
    const recording = record([send(10, 1), send(10.05, 2), { t: 30, e: "arrived", n: 1 }]);
    expect(recording.stepFrom(0, 1)).toBeCloseTo(10.2);
    expect(recording.stepFrom(10.2, 1)).toBeCloseTo(30.2);
    expect(recording.stepFrom(30.2, -1)).toBeCloseTo(10.25);
    expect(recording.stepFrom(10.25, -1)).toBe(0);
  });

  it("does not step to the repairs at the end of the experiment", () =>
    expect(record([send(4000, 1)]).stepFrom(100, 1)).toBe(110));

  it("shows a violation only once its evidence has happened", () => {
    const finding: TraceEvent = { t: 50, e: "finding", checker: "raft-safety", text: "two leaders" };
    const recording = record(
      [send(10, 1), finding, send(90, 2)],
      [
        { checker: "raft-safety", rule: "", holds: false, events: [4] },
        { checker: "durability", rule: "", holds: false, events: [5, 3] },
        { checker: "agreement", rule: "", holds: false, events: [] },
        { checker: "availability", rule: "", holds: true },
      ],
    );
    const checkers = (t: number) => recording.violationsAt(t).map(({ checker }) => checker);
    expect(checkers(49)).toEqual([]);
    expect(checkers(89)).toEqual(["raft-safety"]);
    expect(checkers(90)).toEqual(["raft-safety", "durability"]);
    expect(checkers(END_MS)).toEqual(["raft-safety", "durability", "agreement"]);
  });

  it("names each broken safety rule, and falls back to the checker's general rule", () => {
    const properties = ["election_safety", "gravity"];
    const recording = record(
      properties.map((property) => ({ t: 50, e: "finding", checker: "raft-safety", text: "a report", property })),
      [{ checker: "raft-safety", rule: "all rules hold", holds: false }],
    );
    expect(recording.violationsAt(50).map(({ rule }) => rule)).toEqual([
      "a term has at most one leader",
      "all rules hold",
    ]);
  });

  it("tells only the commits of leaders, and nothing from the future", () => {
    const commit = (node: string, t: number): TraceEvent => ({ t, e: "commit", node, index: 1 });
    const stepDown: TraceEvent = { t: 40, e: "role", node: "n1", role: "Follower", term: 2, why: "higher term seen" };
    const recording = record([elect("n1", 1, 10), commit("n1", 20), commit("n2", 30), stepDown]);
    const lines = (t: number) => recording.sceneAt(t).journal.map(({ text }) => text);
    expect(lines(39)).toEqual(["n1 becomes the leader of term 1.", "n1 commits its log up to index 1."]);
    expect(lines(40).at(-1)).toBe("n1 steps down: higher term seen.");
  });
});

describe("a message", () => {
  const append = send(0, 1, {
    kind: "append",
    term: 2,
    prev: [4, 1],
    entries: [[5, 2, "put x=1", "write", "x=1"]],
    commit: 0,
  });

  it("has the field names of the Raft paper", () =>
    expect(fieldsOf({ event: append, request: undefined })).toEqual([
      "term: 2",
      "prevLogIndex: 4",
      "prevLogTerm: 1",
      "entries: [x=1]",
      "leaderCommit: 0",
    ]));

  it("is named after its request if it is a reply", () => {
    const reply = { event: send(1, 2, { kind: "mismatch", term: 2 }), request: append };
    expect(lookOf(reply)).toEqual({ name: "AppendEntries reply", family: "append", accepts: false });
    expect(fieldsOf(reply)).toEqual(["term: 2", "success: false"]);
  });

  it("does not look like an election if it is a check at startup", () =>
    expect(lookOf({ event: send(0, 1, { kind: "identify" }), request: undefined }).family).toBe("other"));
});

describe("a click on a node", () => {
  const scene = record([elect("n1", 1, 1), { t: 2, e: "process", node: "n2", what: "power_lost" }]).sceneAt(5);
  const clicks = (tool: Tool, firstEnd?: string, pending: UntimedAction[] = []) =>
    scene.nodes.map((node) => {
      const { actions } = clickOn(node, {
        tool,
        size: 3,
        separated: [],
        linkFaults: [],
        pending,
        firstEnd,
        write: (id) => nextWrite(FIRST_SETUP, 0, id),
      });
      return actions.map((action) => action.do).join();
    });

  it("crashes or restarts it", () => expect(clicks("crash")).toEqual(["power_loss", "start", "power_loss"]));
  // Clicks on nodes with the tool Partition, one per millisecond. Returns the sides and the faults after each click.
  const partition = (indexes: number[], earlier: UntimedAction[] = []) => {
    let setup = withActionsAt(FIRST_SETUP, 0, earlier);
    return indexes.map((index, before) => {
      const t = before + 1;
      const context = { tool: "partition" as const, pending: [], firstEnd: undefined, write: () => ({ do: "put" }) };
      const network = { size: 3, separated: separatedAt(setup, t), linkFaults: linkFaultsAt(setup, t) };
      setup = withActionsAt(setup, t, clickOn(scene.nodes[index]!, { ...context, ...network }).actions);
      return { side: separatedAt(setup, t + 1), faults: linkFaultsAt(setup, t + 1) };
    });
  };
  it("moves it to the other side of a partition, and back", () =>
    expect(partition([0, 1, 0, 1]).map(({ side }) => side)).toEqual([["n1"], ["n1", "n2"], ["n2"], []]));
  it("ends a partition when the last node joins the others", () =>
    expect(partition([0, 1, 2]).at(-1)!.side).toEqual([]));
  it("keeps the faults of its links when it changes sides, unless they were repaired", () => {
    const faults = [
      { do: "cut", from: "n1", to: "n2" },
      { do: "delay", from: "n2", to: "n3", ms: 30 },
    ];
    expect(partition([1, 1], faults).at(-1)).toEqual({ side: [], faults });
    expect(partition([1, 1], [...faults, { do: "heal" }]).at(-1)!.faults).toEqual([]);
  });
  it("undoes an earlier click that the engine has not simulated yet", () => {
    expect(clicks("crash", undefined, [{ do: "power_loss", node: "n1" }])).toEqual(["start", "start", "power_loss"]);
  });
  it("times out neither a leader nor a crashed node", () => expect(clicks("timeout")).toEqual(["", "", "time_out"]));
  it("cuts both directions of a link once two nodes are chosen", () => {
    expect(clicks("cut")).toEqual(["", "", ""]);
    expect(clicks("cut", "n1")).toEqual(["", "cut,cut", "cut,cut"]);
  });
});
