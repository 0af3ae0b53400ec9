import { expect, it } from "vitest";
import { initialClusterState, PULSE_LIFETIME_MS, reduceClusterState } from "@/state/clusterState";
import type { Frame } from "@/api/types";
import { cluster, isolated, status } from "@/test/fixtures";

const after = (frames: Frame[], at = 0) =>
  frames.reduce(
    (clusterState, frame) => reduceClusterState(clusterState, { type: "frame", frame, at }),
    initialClusterState,
  );
const links = (appends: number): Frame => ({
  type: "links",
  timestamp: 0,
  data: { links: [{ from: "node1", to: "node2", appends, votes: 0, losses: 0 }] },
});

it("keeps the latest data of each kind", () => {
  const chaos = isolated("node2");
  const log = { nodes: [] };
  const clusterState = after([
    status(cluster(5)),
    status(cluster(3)),
    { type: "chaos", timestamp: 0, data: chaos },
    { type: "commands", timestamp: 0, data: log },
  ]);
  expect(clusterState.cluster?.nodes).toHaveLength(3);
  expect(clusterState.chaos).toBe(chaos);
  expect(clusterState.log).toBe(log);
});

it("takes roles and terms only from a status, so that all nodes are shown at the same moment", () => {
  const { cluster: seen } = after([
    status(cluster(3)),
    { type: "term_change", timestamp: 1, data: { from: 3, to: 4 } },
    { type: "leader_change", timestamp: 1, node_id: "node2", data: { from: "node1", to: "node2" } },
    { type: "node_down", timestamp: 1, node_id: "node1", data: { id: "node1" } },
  ]);
  expect(seen).toEqual(cluster(3));
});

it("ignores events before the first status frame", () => {
  expect(after([{ type: "term_change", timestamp: 1, data: { from: 3, to: 4 } }])).toEqual(initialClusterState);
});

it("numbers traffic frames, and removes them when their pulses have arrived", () => {
  const first = reduceClusterState(initialClusterState, { type: "frame", frame: links(1), at: 0 });
  const second = reduceClusterState(first, { type: "frame", frame: links(2), at: PULSE_LIFETIME_MS - 1 });
  expect(second.traffic.map(({ sequence }) => sequence)).toEqual([1, 2]);
  const third = reduceClusterState(second, { type: "frame", frame: status(cluster()), at: PULSE_LIFETIME_MS });
  expect(third.traffic.map(({ sequence }) => sequence)).toEqual([2]);
});

it("ignores frames of an unknown type", () => {
  const unknown = { type: "weather", timestamp: 1, data: {} } as unknown as Frame;
  expect(reduceClusterState(initialClusterState, { type: "frame", frame: unknown, at: 1 })).toBe(initialClusterState);
});
