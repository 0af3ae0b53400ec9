// Tests the data and the geometry of the lab's space-time diagram.
import { describe, expect, it } from "vitest";
import type { TraceEvent } from "@/api/traceEvents";
import { diagramOf, inFlight, type Call } from "@/features/lab/diagram/diagramData";
import { placeCalls } from "@/features/lab/diagram/drawCalls";
import { placeFaultLabels } from "@/features/lab/diagram/drawFaultLabels";
import { lineOf, messageAt, styleOf } from "@/features/lab/diagram/drawMessages";
import { laneOf, moved, timeOf, viewAround, xOf, zoomed } from "@/features/lab/diagram/geometry";
import { TraceReplay } from "@/features/lab/diagram/traceReplay";
import { traceOf } from "@/test/labStory";

const frame = { width: 1046, height: 300, view: { begin: 0, end: 100 } };
const trace = traceOf([
  { t: 0, e: "recovered", node: "n1", term: 0, voted_for: "", base: [0, 0], entries: [] },
  { t: 0, e: "recovered", node: "n2", term: 3, voted_for: "n2", base: [4, 2], entries: [[5, 3, "put k=v"]] },
  { t: 10, e: "sent", n: 1, from: "n1", to: "n2", kind: "vote" },
  { t: 11, e: "role", node: "n1", role: "Leader", term: 4 },
  { t: 12, e: "arrived", n: 1 },
  { t: 13, e: "sent", n: 2, from: "n1", to: "n2", kind: "append" },
  { t: 14, e: "lost", n: 2, why: "cut" },
  { t: 15, e: "log", node: "n1", entries: [[1, 4, "put k=new"]] },
  { t: 16, e: "disk", node: "n1", what: "synced", bytes: 40 },
  { t: 17, e: "commit", node: "n1", index: 1 },
  { t: 18, e: "apply", node: "n1", index: 1, term: 4, key: "k", value: "new" },
  { t: 20, e: "call", op: 0, client: 0, attempt: 1, node: "n1", do: "get", key: "k", text: "get k" },
  { t: 25, e: "answer", op: 0, outcome: "ok", value: "new", text: "new" },
  { t: 30, e: "process", node: "n1", what: "killed" },
  { t: 40, e: "cut", node: "n2", from: 5, entries: 1, leader: "n1" },
  { t: 50, e: "apply", node: "n2", index: 5, term: 3, key: "k", value: null },
]);

describe("a diagram", () => {
  const diagram = diagramOf(trace);
  it("contains every message, delivered or lost", () => {
    expect(diagram.messages).toMatchObject([
      { number: 1, from: 0, to: 1, sent: 10, until: 12 },
      { number: 2, sent: 13, until: 14, lost: "cut" },
    ]);
    expect(diagram.messages[0]).not.toHaveProperty("lost");
  });
  it("contains the period of each lasting fault", () => {
    const done = (t: number, action: number, what: string, ...nodes: string[]): TraceEvent => ({
      t,
      e: "action",
      action,
      do: what,
      nodes,
    });
    const faults = traceOf([
      done(10, 0, "isolate", "n2"),
      done(20, 1, "slow_disk", "n1"),
      done(30, 2, "heal"),
      done(40, 3, "slow_disk", "n1"),
      done(50, 4, "cut", "n1", "n2"),
      done(60, 5, "heal", "n1"),
      { t: 60, e: "links", cut: [] },
      { t: 90, e: "closing" },
    ]);
    faults.experiment = {
      ...faults.experiment,
      actions: [
        { at_ms: 10, do: "isolate", node: "n2" },
        { at_ms: 20, do: "slow_disk", node: "n1", ms: 5 },
        { at_ms: 30, do: "heal" },
        { at_ms: 40, do: "slow_disk", node: "n1", ms: 0 },
        { at_ms: 50, do: "cut", from: "n1", to: "n2" },
      ],
    };
    expect(diagramOf(faults).faultIntervals).toEqual([
      { begin: 10, end: 30, node: 1 },
      { begin: 20, end: 40, node: 0 },
      { begin: 50, end: 60, node: 0 },
      { begin: 50, end: 60, node: 1 },
    ]);
  });
  it("finds the messages in flight at a given time", () => {
    expect(inFlight(diagram, 11).map(({ number }) => number)).toEqual([1]);
    expect(inFlight(diagram, 12)).toEqual([]);
  });
  it("finds the message nearest to a click", () => {
    const y = (laneOf(0) + laneOf(1)) / 2;
    expect(messageAt(diagram.messages, frame, xOf(11, frame), y)?.number).toBe(1);
    expect(messageAt(diagram.messages, frame, xOf(60, frame), y)).toBeUndefined();
  });
  it("contains the roles of each node without gaps", () => {
    expect(diagram.roleIntervals[0]!.map(({ begin, end, role }) => [begin, end, role])).toEqual([
      [0, 11, "Follower"],
      [11, 30, "Leader"],
      [30, 100, "down"],
    ]);
  });
  it("contains every attempt of a client, also one that found no leader", () => {
    const retried = traceOf([
      { t: 1, e: "call", op: 0, client: 0, attempt: 1, do: "put", key: "k", text: "put k=v" },
      { t: 1, e: "answer", op: 0, outcome: "refused", text: "refused" },
      { t: 5, e: "call", op: 0, client: 0, attempt: 2, node: "n2", do: "put", key: "k", text: "put k=v" },
      { t: 7, e: "answer", op: 0, outcome: "ok", text: "OK" },
    ]);
    expect(diagramOf(retried).calls).toMatchObject([
      { node: -1, label: "put k=v → refused" },
      { node: 1, label: "put k=v → OK" },
    ]);
  });
  it("fades lost heartbeats and their lost responses, but no other lost messages", () => {
    const lost = traceOf([
      { t: 1, e: "sent", n: 1, from: "n1", to: "n2", kind: "heartbeat" },
      { t: 2, e: "sent", n: 2, from: "n2", to: "n1", kind: "appended", answers: 1 },
      { t: 3, e: "sent", n: 3, from: "n1", to: "n2", kind: "append" },
      ...[1, 2, 3].map((n): TraceEvent => ({ t: 4, e: "lost", n, why: "cut" })),
    ]);
    expect(diagramOf(lost).messages.map(styleOf)).toEqual(["lostHeartbeat", "lostHeartbeat", "lost"]);
  });
  it("contains client calls from request to response", () => {
    expect(diagram.calls).toMatchObject([{ begin: 20, end: 25, outcome: "ok", label: "get k → new" }]);
  });
});

describe("a replayed trace", () => {
  const replay = new TraceReplay(trace);
  it("returns the state of every node at a given time", () => {
    expect(replay.after(replay.count(14))[0]).toMatchObject({ role: "Leader", term: 4, log: [], commit: 0 });
    expect(replay.after(replay.count(18))[0]).toMatchObject({
      synced: 1,
      commit: 1,
      applied: 1,
      registers: { k: "new" },
    });
    expect(replay.after(replay.count(100))[0]).toMatchObject({ up: false });
    expect(replay.after(replay.count(39))[1]).toMatchObject({ base: 4, log: [[5, 3, "put k=v"]], vote: "n2" });
    expect(replay.after(replay.count(40))[1]).toMatchObject({ log: [], synced: 4 });
  });
  it("returns the same state from any checkpoint", () => {
    const many = traceOf(Array.from({ length: 2000 }, (_, i) => ({ t: i, e: "commit", node: "n1", index: i + 1 })));
    const long = new TraceReplay(many);
    for (const t of [0, 499, 500, 501, 1999]) expect(long.after(long.count(t))[0]!.commit).toBe(t + 1);
    expect(long.after(long.count(-1))[0]!.commit).toBe(0);
  });
});

describe("the geometry of a diagram", () => {
  it("converts between time and position", () => {
    for (const t of [100, 250, 600]) expect(timeOf(xOf(t, frame), frame)).toBeCloseTo(t);
  });
  it("ends a lost message near its receiver, and never on the line of a node", () => {
    const nodes = [0, 1, 2, 3, 4, 5, 6];
    for (const from of nodes) {
      for (const to of nodes.filter((node) => node !== from)) {
        const { y2 } = lineOf({ ...diagramOf(trace).messages[1]!, from, to }, frame);
        const distances = nodes.map((node) => Math.abs(laneOf(node) - y2));
        expect(distances[to]).toBe(Math.min(...distances));
        expect(distances[to]).toBeGreaterThan(8);
      }
    }
  });
  it("labels calls in separate rows, and omits a label that would overlap another", () => {
    const call = (begin: number): Call => ({
      op: 0,
      node: 0,
      begin,
      end: begin + 1,
      outcome: "ok",
      label: "",
      event: 0,
    });
    const placed = placeCalls([10, 11, 12, 13, 50, 99].map(call), frame, () => 100);
    expect(placed.map(({ row, labelX }) => labelX && row)).toEqual([0, 1, 2, undefined, 0, 0]);
    expect(placed.at(-1)!.labelX).toBe(frame.width - 100);
  });
  it("zooms around the middle if the cursor is out of view", () => {
    expect(zoomed({ begin: 400, end: 600 }, 100, 2, 1000)).toEqual({ begin: 300, end: 700 });
    expect(zoomed({ begin: 400, end: 600 }, 900, 0.5, 1000)).toEqual({ begin: 450, end: 550 });
  });
  it("gives close faults one label that names them all", () => {
    const labels = (...times: number[]) =>
      placeFaultLabels(
        times.map((t, index) => ({ t, number: index + 1, fault: `crash n${index + 1}` })),
        frame,
        (text) => text.length * 10,
      ).map(({ text }) => text);
    expect(labels(10, 11, 60)).toEqual(["crash n1, then crash n2", "crash n3"]);
    expect(labels(85, 99)).toEqual(["crash n1, then crash n2"]);
    expect(labels(10, 11, 12, 13, 14)).toEqual(["steps 1 to 5"]);
  });
  it("shows all evidence with a margin", () => {
    expect(viewAround([700, 2700], 2800)).toEqual({ begin: 400, end: 2800 });
  });
  it("zooms around the pointer, and pans only within the trace", () => {
    expect(zoomed({ begin: 0, end: 1000 }, 500, 0.5, 1000)).toEqual({ begin: 250, end: 750 });
    expect(zoomed({ begin: 250, end: 750 }, 500, 10, 1000)).toEqual({ begin: 0, end: 1000 });
    expect(zoomed({ begin: 500, end: 502 }, 501, 0.1, 1000)).toEqual({ begin: 500, end: 502 });
    expect(moved({ begin: 100, end: 200 }, -500, 1000)).toEqual({ begin: 0, end: 100 });
    expect(moved({ begin: 100, end: 200 }, 5000, 1000)).toEqual({ begin: 900, end: 1000 });
  });
});
