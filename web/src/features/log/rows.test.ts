import { expect, it } from "vitest";
import type { NodeLog } from "@/api/types";
import { indexLabel, progressOf, ROWS, rowsOf, type Row } from "@/features/log/rows";
import { entry, nodeLog } from "@/test/fixtures";

const entries = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => entry(from + i));
const dataOf = (row: Row | undefined) => row?.sides.map(({ data }) => data).join(" / ");
const statuses = (row: Row | undefined) => row?.cells.map(({ status }) => status);

it("shows the latest indexes, newest first", () => {
  const rows = rowsOf({ nodes: [nodeLog("node1", entries(1, 30), 30)] });
  expect(rows).toHaveLength(ROWS);
  expect(rows.map(({ index }) => index)).toEqual([30, 29, 28, 27, 26, 25, 24, 23, 22, 21]);
  expect(dataOf(rows[0])).toBe("put k30=v");
});

it("distinguishes committed, replicated, absent and unknown entries", () => {
  const rows = rowsOf({
    nodes: [
      nodeLog("node1", [entry(1), entry(2, { committed: false })], 1),
      nodeLog("node2", [entry(1)], 1),
      { ...nodeLog("node3", [], 0), error: "rejected" },
    ],
  });
  expect(statuses(rows[0])).toEqual(["replicated", "absent", "unknown"]);
  expect(statuses(rows[1])).toEqual(["committed", "committed", "unknown"]);
});

it("marks an index at which terms differ, and shows both entries", () => {
  const [row] = rowsOf({
    nodes: [
      nodeLog("node1", [entry(1, { term: 2, committed: false, data: "put old=1" })], 0),
      nodeLog("node2", [entry(1, { term: 3, data: "put new=1" })], 1),
    ],
  });
  expect(dataOf(row)).toBe("put new=1 / put old=1");
  expect(row?.cells).toEqual([
    { status: "conflicting", term: 2 },
    { status: "committed", term: 3 },
  ]);
});

it("treats entries up to the commit index as committed, even if the node no longer sends them", () => {
  const rows = rowsOf({ nodes: [nodeLog("node1", entries(1, 30), 30), nodeLog("node2", entries(3, 22), 22)] });
  expect(statuses(rows[0])).toEqual(["committed", "absent"]);
  expect(statuses(rows[9])).toEqual(["committed", "committed"]);
});

it("describes entries without a command", () => {
  const [newest, older] = rowsOf({
    nodes: [nodeLog("node1", [entry(1, { data: "" }), entry(2, { type: "config", data: "" })])],
  });
  expect([newest, older].map(dataOf)).toEqual(["configuration", "no-op of a new leader"]);
});

it("shows the members in a configuration entry, and never raw JSON", () => {
  const data = JSON.stringify({
    members: { voters: ["node2", "node4"], outgoing: ["node1", "node2"], learners: ["node5"], known: {} },
  });
  const identity = '{"cluster_id":"c1"}';
  const [cut, other, members] = rowsOf({
    nodes: [
      nodeLog("node1", [
        entry(1, { type: "config", data }),
        entry(2, { type: "config", data: identity }),
        entry(3, { type: "config", data: data.slice(0, 20) }),
      ]),
    ],
  });
  expect(dataOf(members)).toBe("members: node2, node4; outgoing: node1, node2; learners: node5");
  expect([other, cut].map(dataOf)).toEqual(["cluster id: c1", "configuration"]);
});

it("names the members only in an entry that is known to change them", () => {
  const log = [["a"], ["a"], ["a", "b"]].map((voters, i) =>
    entry(7 + i, { type: "config", data: JSON.stringify({ members: { voters } }) }),
  );
  const texts = rowsOf({ nodes: [nodeLog("node1", log, 9)] }).map(dataOf);
  expect(texts).toEqual(["members: a, b", "bookkeeping of the leader", "configuration"]);
});

it("has no rows without entries", () => {
  expect(rowsOf(null)).toEqual([]);
  expect(rowsOf({ nodes: [nodeLog("node1", [], 0)] })).toEqual([]);
});

it("measures progress by the highest commit index and the longest log", () => {
  expect(progressOf({ nodes: [nodeLog("node1", entries(1, 12), 9), nodeLog("node2", entries(1, 9), 10)] })).toEqual({
    commit_index: 10,
    last_index: 12,
  });
});

const lease = (index: number, term = 3) => entry(index, { term, kind: "lease", data: "revoke lease 1" });
const table = (...nodes: NodeLog[]) => rowsOf({ nodes }).map((row) => [indexLabel(row), dataOf(row)]);

it("folds consecutive internal entries, including the clock entries that the server leaves out", () => {
  const log = { ...nodeLog("node1", [lease(1), entry(2), lease(5), lease(6), entry(40)], 90), last_index: 90 };
  expect(table(log)).toEqual([
    ["41–90", "50 internal: clock"],
    ["40", "put k40=v"],
    ["3–39", "37 internal: clock, lease"],
    ["2", "put k2=v"],
    ["1", "revoke lease 1"],
  ]);
  expect(rowsOf({ nodes: [log] })[2]?.sides[0]?.details).toContain("\n5: revoke lease 1\n6: revoke lease 1");
});

it("does not fold entries of different terms, or entries that different nodes have", () => {
  const all = [lease(1, 2), lease(2), lease(3), lease(4), lease(5)];
  const rows = table(nodeLog("node1", all, 5), nodeLog("node2", all.slice(0, 3), 3));
  expect(rows.map(([indexes]) => indexes)).toEqual(["4–5", "2–3", "1"]);
});

it("adds no row for a clock entry that is still on its way", () => {
  const log = (id: string, last_index: number) => ({ ...nodeLog(id, [lease(1)], last_index), last_index });
  expect(table(log("node1", 4), log("node2", 3))).toEqual([["1–3", "3 internal: lease, clock"]]);
});

it("never presents the overwritten entry of a deposed leader as committed", () => {
  const lost = entry(5, { term: 2, committed: false, data: "put lost=1" });
  const rows = rowsOf({ nodes: [nodeLog("node1", [lost], 4), nodeLog("node2", [entry(50)], 50)] });
  expect(rows.map(({ index }) => index)).toEqual([50]);
});

it("folds each side of a conflict if both are internal", () => {
  const lost = [1, 2].map((index) => ({ ...lease(index, 2), committed: false }));
  const log = { ...nodeLog("node2", [entry(1, { kind: "noop", data: "" })], 2), last_index: 2 };
  expect(table(nodeLog("node1", lost, 0), log)).toEqual([["1–2", "2 internal: no-op, clock / 2 internal: lease"]]);
});

it("does not give up on an entry that only lags behind the commit index of the others", () => {
  const late = nodeLog("node1", [entry(1, { term: 2, committed: false })], 0);
  const rows = rowsOf({ nodes: [late, nodeLog("node2", [entry(1, { term: 2 }), entry(2)], 2)] });
  expect(statuses(rows[1])).toEqual(["replicated", "committed"]);
});
