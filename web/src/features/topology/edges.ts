import type { ChaosState, ClusterNode } from "@/api/types";
import { edgeFaultOf, edgeLabelOf, type LinkFault, type NodeFault } from "@/state/links";
import type { NodeView } from "@/state/nodes";

export interface EdgeView {
  a: string;
  b: string;
  // Selects the line style. A link without an injected fault is "down" if either node is down, "replication" if either
  // node is the leader, and "follower" otherwise.
  kind: "down" | "partitioned" | "lossy" | "delayed" | "replication" | "follower";
  // The fault of the link, or the progress of a snapshot transfer. Empty if there is neither.
  label: string;
  // Set if the label applies to one direction only.
  direction?: { from: string; to: string };
  title: string;
}

// Returns an edge for every pair of nodes. Edge labels omit the faults in `faulty`, which are shown on the nodes.
export function edgesOf(
  views: readonly NodeView[],
  chaos: ChaosState | null,
  leader_id: string,
  faulty: ReadonlyMap<string, NodeFault> = new Map(),
): EdgeView[] {
  return views.flatMap((a, i) => views.slice(i + 1).map((b) => edgeOf(a, b, chaos, leader_id, faulty)));
}

function edgeOf(
  a: NodeView,
  b: NodeView,
  chaos: ChaosState | null,
  leader_id: string,
  faulty: ReadonlyMap<string, NodeFault>,
): EdgeView {
  const ends = { a: a.node.id, b: b.node.id };
  const { kind, forward, backward } = edgeFaultOf(chaos, ends.a, ends.b);
  if (kind !== "healthy") {
    const title = [`${ends.a} → ${ends.b}: ${describe(forward)}`, `${ends.b} → ${ends.a}: ${describe(backward)}`].join(
      ", ",
    );
    return { ...ends, kind, ...edgeLabelOf(chaos, ends.a, ends.b, faulty), title };
  }
  if (a.status === "down" || b.status === "down") return { ...ends, kind: "down", label: "", title: "one end is down" };
  const leads = ends.a === leader_id || ends.b === leader_id;
  if (!leads) return { ...ends, kind: "follower", label: "", title: "between followers" };
  const sending = snapshotBetween(a.node, b.node);
  return sending
    ? {
        ...ends,
        kind: "replication",
        label: `${sending.percent}%`,
        direction: { from: sending.from, to: sending.to },
        title: `${sending.from} is sending a snapshot to ${sending.to}: ${sending.percent}%`,
      }
    : { ...ends, kind: "replication", label: "", title: "replication" };
}

function snapshotBetween(a: ClusterNode, b: ClusterNode): { from: string; to: string; percent: number } | undefined {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    const snapshot = from.snapshot_transfers?.find((each) => each.to === to.id);
    if (snapshot) return { from: from.id, ...snapshot };
  }
  return undefined;
}

function describe({ dropped, loss_rate, delay_ms, jitter_ms }: LinkFault): string {
  if (dropped) return "all messages dropped";
  const parts = [
    loss_rate > 0 && `${Math.round(loss_rate * 100)}% loss`,
    delay_ms > 0 && `${delay_ms} ± ${jitter_ms} ms delay`,
  ].filter(Boolean);
  return parts.join(" and ") || "no fault";
}
