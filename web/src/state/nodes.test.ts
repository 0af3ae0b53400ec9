import { expect, it } from "vitest";
import type { Health } from "@/api/health";
import type { ChaosState, Cluster } from "@/api/types";
import { nodeViews } from "@/state/nodes";
import { cluster, down, health, isolated, silentNode3 } from "@/test/fixtures";

const looks = (nodes: Cluster, chaos: ChaosState | null, assessment: Health | null = null) =>
  nodeViews(nodes, chaos, null, assessment).map(({ status, label }) => `${status}: ${label}`);

it("shows roles", () => {
  expect(looks(cluster(3, { node2: { state: "Candidate" }, node3: { state: "PreCandidate" } }), null)).toEqual([
    "leader: Leader",
    "candidate: Candidate",
    "candidate: Pre-candidate",
  ]);
});

it("shows a node as down or cut off, whatever state it reports", () => {
  expect(looks(cluster(3, { node3: down("node3") }), isolated("node1"))).toEqual([
    "partitioned: Leader",
    "follower: Follower",
    "down: Unreachable",
  ]);
});

it("distinguishes a deposed leader from the current one", () => {
  const two = cluster(3, { node2: { state: "Leader", term: 4 } });
  expect(looks(two, null).slice(0, 2)).toEqual(["leader: Leader (deposed)", "leader: Leader"]);
});

it("returns no nodes before the first report", () => {
  expect(nodeViews(null, null, null, null)).toEqual([]);
});

it("shows a running node as cut off if it neither acknowledges nor knows the leader", () => {
  expect(looks(cluster(3, { node3: { leader_id: "" } }), null, silentNode3())[2]).toBe("partitioned: Follower");
  expect(looks(cluster(), null, silentNode3())[2]).toBe("follower: Follower");
});

it("does not show a node as down while it acknowledges the leader", () => {
  expect(looks(cluster(3, { node3: down("node3") }), null, health())[2]).toBe("follower: Follower");
});
