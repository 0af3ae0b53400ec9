import { expect, it } from "vitest";
import type { TraceEvent } from "@/api/lab";
import { entriesOf } from "@/features/lab/lessons/scene/entries";
import { nodeOf, stepWith } from "@/test/labStory";

const KNOWS = {
  leader: true,
  follower: true,
  candidate: true,
  committed: true,
  votes: true,
  terms: false,
  disks: true,
};
const WRITE = { index: 1, term: 1, text: "k=v" };

function entryAfter(disk: string[], peerLog = [WRITE], peerReceived = peerLog) {
  const past: TraceEvent[] = [
    { t: 0, e: "log", node: "n1", entries: [[1, 1, "put k=v"]] },
    { t: 0, e: "log", node: "n2", entries: peerReceived.map(({ index, term }) => [index, term, "put k=v"]) },
    ...disk.map((what) => ({ t: 1, e: "disk", node: "n1", what })),
  ];
  const nodes = [nodeOf("n1", [WRITE]), nodeOf("n2", peerLog)];
  return entriesOf(nodes[0]!, stepWith(1, "", nodes), past, KNOWS)[0];
}

it("an entry is on disk only if the first sync after its arrival has succeeded", () => {
  expect(entryAfter(["synced"])).toMatchObject({ state: "committed", notes: ["on disk"] });
  expect(entryAfter([])).toMatchObject({ state: "unsafe", notes: ["only in memory"] });
  expect(entryAfter(["sync_failed", "synced"])).toMatchObject({ state: "unsafe", notes: ["only in memory"] });
});

it("a committed entry stays committed when another server loses its copy", () => {
  expect(entryAfter(["synced"], [], [WRITE])).toMatchObject({ state: "committed" });
});

it("a committed entry that has never reached another server is unsafe", () => {
  expect(entryAfter(["synced"], [])).toMatchObject({ state: "unsafe" });
  expect(entryAfter(["synced"], [{ ...WRITE, term: 2 }])).toMatchObject({ state: "unsafe" });
});
