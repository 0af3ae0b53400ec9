import type { ChaosState, ClusterNode } from "@/api/types";
import { edgeFaultOf, edgeLabelOf, type LinkFault, type NodeFault } from "@/state/links";
import type { NodeView } from "@/state/nodes";

export interface EdgeView {
  a: string;
  b: string;
  // Selects the line style. A link between the leader and another node is "replication" only if that node
  // acknowledges the leader's appends, "unknown" if the page's node cannot check that, and "silent" otherwise. An
  // injected fault takes precedence over all three.
  kind: "down" | "partitioned" | "lossy" | "delayed" | "replication" | "silent" | "unknown" | "follower";
  // The text on the line: an injected fault, "no acks", "unknown", or the progress of a snapshot transfer, if any.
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
  const follower = ends.a === leader_id ? b : ends.b === leader_id ? a : undefined;
  if (!follower?.health) {
    // If an injected fault explains why a running node has lost the leader, its other links still work.
    const isExplained = (end: NodeView) => edgeFaultOf(chaos, end.node.id, leader_id).kind !== "healthy";
    const isGone = (end: NodeView) => end.status === "down" || (isLost(end) && !isExplained(end));
    return isGone(a) || isGone(b)
      ? { ...ends, kind: "down", label: "", title: "one end is unreachable or cut off" }
      : { ...ends, kind: "follower", label: "", title: "no replication" };
  }
  if (!follower.health.acknowledging) {
    const unchecked = follower.problems.find((problem) => problem.kind === "no_report");
    if (unchecked) return { ...ends, kind: "unknown", label: "unknown", title: unchecked.title };
    return { ...ends, kind: "silent", label: "no acks", title: `${follower.node.id} does not acknowledge appends` };
  }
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

export function isLost({ status }: NodeView): boolean {
  return status === "down" || status === "partitioned";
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
