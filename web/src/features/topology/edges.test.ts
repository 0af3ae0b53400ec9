import { expect, it } from "vitest";
import { edgesOf } from "@/features/topology/edges";
import { nodeViews } from "@/state/nodes";
import { cluster, down, health, isolated, problem, rulesOn, silentNode3 } from "@/test/fixtures";
import type { ChaosState, Cluster } from "@/api/types";

const kinds = (clusterState: Cluster, chaos: ChaosState | null, assessment = health()) =>
  Object.fromEntries(
    edgesOf(nodeViews(clusterState, chaos, null, assessment), chaos, clusterState.leader_id).map(({ a, b, kind }) => [
      `${a}/${b}`,
      kind,
    ]),
  );

it("connects every pair once: 21 edges for seven nodes", () => {
  expect(Object.keys(kinds(cluster(7), null))).toHaveLength(21);
});

it("distinguishes replication from links between followers", () => {
  expect(kinds(cluster(), null)).toEqual({
    "node1/node2": "replication",
    "node1/node3": "replication",
    "node2/node3": "follower",
  });
});

it("shows only the edges of an isolated node as partitioned", () => {
  expect(kinds(cluster(), isolated("node3"))).toEqual({
    "node1/node2": "replication",
    "node1/node3": "partitioned",
    "node2/node3": "partitioned",
  });
});

it.each([
  ["runs", cluster(3, { node3: { leader_id: "" } })],
  ["is down", cluster(3, { node3: down("node3") })],
])("shows no replication to a node that %s and does not acknowledge", (_, nodes) => {
  expect(kinds(nodes, null, silentNode3())).toEqual({
    "node1/node2": "replication",
    "node1/node3": "silent",
    "node2/node3": "down",
  });
});

it("keeps the other links of a node that is cut only from the leader", () => {
  const chaos = rulesOn("node1", [{ id: "d", to_node: "node3", action: "drop" }]);
  expect(kinds(cluster(3, { node3: { leader_id: "" } }), chaos, silentNode3())).toMatchObject({
    "node1/node3": "partitioned",
    "node2/node3": "follower",
  });
});

it("describes the faults of both directions in words", () => {
  const chaos = rulesOn("node1", [{ id: "l", to_node: "node2", action: "loss", params: { loss_rate: 0.3 } }]);
  const [edge] = edgesOf(nodeViews(cluster(), chaos, null, health()), chaos, "node1");
  expect(edge).toMatchObject({ kind: "lossy", label: "30%", direction: { from: "node1", to: "node2" } });
  expect(edge?.title).toBe("node1 → node2: 30% loss, node2 → node1: no fault");
});

it("shows the progress and the direction of a snapshot transfer", () => {
  const clusterState = cluster(3, { node1: { snapshot_transfers: [{ to: "node3", percent: 37 }] } });
  const edges = edgesOf(nodeViews(clusterState, null, null, health()), null, "node1");
  expect(edges.map(({ label }) => label)).toEqual(["", "37%", ""]);
  expect(edges[1]).toMatchObject({ kind: "replication", direction: { from: "node1", to: "node3" } });
  expect(edges[1]?.title).toBe("node1 is sending a snapshot to node3: 37%");
});

it("shows a link's fault rather than a snapshot transfer", () => {
  const clusterState = cluster(3, { node1: { snapshot_transfers: [{ to: "node2", percent: 5 }] } });
  const chaos = rulesOn("node1", [{ id: "l", to_node: "node2", action: "loss", params: { loss_rate: 0.3 } }]);
  expect(edgesOf(nodeViews(clusterState, chaos, null, health()), chaos, "node1")[0]).toMatchObject({
    kind: "lossy",
    label: "30%",
  });
});

it("claims no missing acknowledgements of a node that the page's node cannot check", () => {
  const unchecked = { node1: { reachable: false }, node3: { reachable: false, acknowledging: false } };
  const problems = [problem("no_report", "node1"), problem("no_report", "node3")];
  const nodes = { ...cluster(3, { node1: down("node1"), node3: down("node3") }), leader_id: "node1" };
  expect(kinds(nodes, null, health(3, { problems }, unchecked))).toMatchObject({
    "node1/node2": "replication",
    "node1/node3": "unknown",
  });
});
