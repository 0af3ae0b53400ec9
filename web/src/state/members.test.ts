import { expect, it } from "vitest";
import { roleOf, votersOf } from "@/state/members";
import { nodeViews } from "@/state/nodes";
import { cluster, down, isolated, members } from "@/test/fixtures";

it("treats every node as a voter until the members are known", () => {
  expect(roleOf(null, "node1")).toBe("voter");
  expect(votersOf(cluster(), null)).toHaveLength(3);
});

it("shows learners and leaving members, unless they are down or cut off", () => {
  const changing = members(
    [{ id: "node1" }, { id: "node2", role: "leaving" }, { id: "node3", role: "learner" }, { id: "node4" }],
    { joint: true },
  );
  const looks = nodeViews(cluster(4), null, changing, null).map(
    ({ status, label, role }) => `${status} ${label} ${role}`,
  );
  expect(looks).toEqual([
    "leader Leader voter",
    "leaving Leaving leaving",
    "learner Learner learner",
    "follower Follower voter",
  ]);
  expect(nodeViews(cluster(4, { node3: down("node3") }), null, changing, null)[2]).toMatchObject({
    status: "down",
    role: "learner",
  });
  const all = ["node1", "node2", "node3", "node4"];
  expect(nodeViews(cluster(4), isolated("node3", all), changing, null)[2]).toMatchObject({
    status: "partitioned",
    label: "Learner",
  });
});

it("does not count learners as voters", () => {
  const two = members([{ id: "node1" }, { id: "node2" }, { id: "node3", role: "learner" }]);
  expect(votersOf(cluster(), two).map(({ id }) => id)).toEqual(["node1", "node2"]);
});
