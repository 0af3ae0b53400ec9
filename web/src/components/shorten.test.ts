import { expect, it } from "vitest";
import { shorten, shortNames } from "@/components/shorten";

it("removes the middle of text that is too long", () => {
  expect(shorten("node1", 5)).toBe("node1");
  expect(shorten("abcdefghij", 7)).toBe("abc…hij");
});

it("does not change short names", () => {
  expect(shortNames(["node1", "node2"], 8)).toEqual(["node1", "node2"]);
});

it("removes first what all names have in common", () => {
  const names = ["kv-prod-eu-replica-1.example", "kv-prod-eu-replica-2.example"];
  expect(shortNames(names, 12)).toEqual(["…replica-1…", "…replica-2…"]);
  expect(shortNames(names, 6)).toEqual(["…1…", "…2…"]);
});

it("keeps a common prefix that fits", () => {
  expect(shortNames(["raft-alpha-primary", "raft-beta-primary"], 14)).toEqual(["raft-alph…", "raft-bet…"]);
});

it.each([4, 6, 9, 12, 16])("keeps names distinct, and within %i characters", (length) => {
  const names = Array.from({ length: 7 }, (_, i) => `a-rather-long-name-of-replica-number-${i}-in-a-zone`);
  const short = shortNames(names, length);
  expect(new Set(short).size).toBe(7);
  expect(Math.max(...short.map((name) => name.length))).toBeLessThanOrEqual(length);
});

it("handles a single name, equal names and no names", () => {
  expect(shortNames(["a-very-long-name"], 7)).toEqual(["a-v…ame"]);
  expect(shortNames(["same-same-same", "same-same-same"], 7).every((name) => name.length <= 7)).toBe(true);
  expect(shortNames([], 7)).toEqual([]);
});

it.each([
  [["kv-eu-west-replica-1-zone-a", "kv-eu-west-replica-2-zone-a", "kv-us-east-replica-1-zone-b"]],
  [["alpha-storage-1-primary", "alpha-storage-2-primary", "omega-storage-1-standby"]],
  [["aaaaaaaaaa1aaaaaaaaaaaaaaaaaaa", "aaaaaaaaaa2aaaaaaaaaaaaaaaaaaa", "b", "aaaaaaaaaa2aaaaaaaaaaaa3aaaaaa"]],
  [["rack-1-host-2-of-frankfurt", "rack-2-host-1-of-frankfurt", "node3"]],
])("keeps names distinct that differ in several places: %j", (names) => {
  for (const length of [6, 8, 10, 14, 18]) {
    const short = shortNames(names, length);
    expect(new Set(short).size).toBe(names.length);
    expect(Math.max(...short.map((name) => name.length))).toBeLessThanOrEqual(length);
  }
});
