import { describe, expect, it } from "vitest";
import { cursorOf, selectRow, selectTime } from "@/features/lab/cursor";
import { notesOf } from "@/features/lab/story/describeNodes";
import { layoutLogs } from "@/features/lab/story/layoutLogs";
import { countSharedRows, needsPicture } from "@/features/lab/story/rows";
import { nodeOf, stepWith, story } from "@/test/labStory";

const entry = (index: number, focus = false) => ({ index, term: 1, text: `key=value${index}`, focus });

describe("the picture of the logs", () => {
  it("puts entries with the same index into one column", () => {
    const step = stepWith(0, "", [
      nodeOf("n1", [{ index: 1, term: 2, text: "" }, entry(2)]),
      nodeOf("n2", [entry(1), entry(2)]),
    ]);
    const [first, second] = layoutLogs(step, 500).rows.map(({ boxes }) => boxes.map(({ x, width }) => [x, width]));
    expect(first).toEqual(second);
  });
  it("leaves out the oldest entries in a narrow window, but never the highlighted entry", () => {
    const step = stepWith(0, "", [nodeOf("n1", [entry(1), entry(2, true), entry(3), entry(4), entry(5)])]);
    const { rows, width } = layoutLogs(step, 300);
    expect(rows[0]!.boxes.map(({ index }) => index)).toEqual([2, 5]);
    expect(rows[0]!.ellipses).toHaveLength(2);
    expect(width).toBe(300);
  });
  it("keeps the end of a short log in a narrow window", () => {
    const step = stepWith(0, "", [
      nodeOf("n1", [entry(1)]),
      nodeOf(
        "n2",
        [1, 2, 3, 4].map((index) => entry(index)),
      ),
    ]);
    expect(layoutLogs(step, 300).columns.map(({ index }) => index)).toEqual([1, 4]);
  });
  it("keeps the write that a client's step tells of in a narrow window", () => {
    const nodes = [nodeOf("n1", [entry(1), entry(2)]), nodeOf("n2", [entry(1), entry(2), entry(3, true)])];
    const step = { ...stepWith(0, "Client 2 sends the write key=value2 to n1.", nodes), kind: "client" as const };
    expect(layoutLogs(step, 200).columns.map(({ index }) => index)).toEqual([2, 3]);
  });
  it("shows a deleted entry after the entry that has replaced it", () => {
    const step = stepWith(0, "", [nodeOf("n1", [entry(1)], { removed: [entry(1)] })]);
    const [kept, deleted] = layoutLogs(step, 500).rows[0]!.boxes;
    expect(deleted!.state).toBe("removed");
    expect(deleted!.x).toBeGreaterThan(kept!.x + kept!.width);
  });
  it("tells snapshots, committed, uncommitted and unsynced entries apart", () => {
    const step = stepWith(0, "", [
      nodeOf("n1", [entry(8), entry(9), { ...entry(10), unsynced: true }], { base: 7, commit: 8 }),
    ]);
    const states = layoutLogs(step, 900).rows[0]!.boxes.map(({ state }) => state);
    expect(states).toEqual(["snapshot", "committed", "uncommitted", "unsynced"]);
  });
});

it("the runs share their beginning only while their logs are equal as well", () => {
  expect(countSharedRows(story)).toBe(1);
  expect(countSharedRows({ ...story, rows: story.rows.map((row) => ({ ...row, same: true })) })).toBe(1);
});

it("a row that changes no node has no picture", () => {
  expect(story.rows.map((_, row) => needsPicture(story, row))).toEqual([true, true, false, true]);
});

it("a leader's note names its broken links, except those to nodes that are cut off anyway", () => {
  const leader = nodeOf("n1", [], { role: "leader", cut: ["n2", "n3"] });
  const step = stepWith(0, "", [leader, nodeOf("n2", []), nodeOf("n3", [], { cut: ["n1", "n2"], deaf: ["n1", "n2"] })]);
  expect(notesOf(leader, step)).toBe("leader, no link to n2");
});

describe("the cursor", () => {
  it("stands at the decisive moment at first, and if the selected step does not exist", () => {
    expect(cursorOf(story, {})).toMatchObject({ row: 3, t: 61, run: "off" });
    expect(cursorOf(story, { row: 99 })).toMatchObject({ row: 3, t: 61, run: "off" });
  });
  it("follows a selected row to the run that has a step there", () => {
    expect(cursorOf(story, selectRow(2, "off"))).toMatchObject({ row: 2, t: 51, run: "on" });
  });
  it("selects the last step that has begun at a time", () => {
    expect([5, 30, 55].map((t) => selectTime(story, t, "off").row)).toEqual([undefined, 1, 1]);
  });
});
