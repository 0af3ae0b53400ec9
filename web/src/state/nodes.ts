import type { ChaosState, Cluster, ClusterNode, MemberRole, Members, NodeState } from "@/api/types";
import { isPartitioned } from "@/state/links";
import { roleOf } from "@/state/members";

// Selects how a node is drawn. A node that is "down" or "partitioned" has that status whatever its Raft role is.
// "leaving" is a follower that is being removed from the cluster. "candidate" includes pre-candidates.
export type NodeStatus = "leader" | "follower" | "learner" | "leaving" | "candidate" | "down" | "partitioned";

export interface NodeView {
  node: ClusterNode;
  status: NodeStatus;
  // Text to display, such as "Leader" or "Down". For a partitioned node, this is still its Raft role.
  label: string;
  role: MemberRole;
}

export function nodeViews(
  cluster: Cluster | null,
  chaos: ChaosState | null,
  members: Members | null = null,
): NodeView[] {
  const ids = cluster?.nodes.map((node) => node.id) ?? [];
  return (cluster?.nodes ?? []).map((node) =>
    viewOf(node, isPartitioned(chaos, node.id, ids), cluster?.leader_id ?? "", roleOf(members, node.id)),
  );
}

function viewOf(node: ClusterNode, partitioned: boolean, leader_id: string, role: MemberRole): NodeView {
  if (!node.reachable || node.state === "Down") return { node, status: "down", label: "Down", role };
  const { status, label } = node.state === "Follower" ? FOLLOWERS[role] : STATES[node.state];
  if (partitioned) return { node, status: "partitioned", label, role };
  return { node, status, label: status === "leader" && node.id !== leader_id ? "Leader (deposed)" : label, role };
}

const FOLLOWERS: Record<MemberRole, { status: NodeStatus; label: string }> = {
  voter: { status: "follower", label: "Follower" },
  learner: { status: "learner", label: "Learner" },
  leaving: { status: "leaving", label: "Leaving" },
};

const STATES: Record<Exclude<NodeState, "Down" | "Follower">, { status: NodeStatus; label: string }> = {
  Leader: { status: "leader", label: "Leader" },
  Candidate: { status: "candidate", label: "Candidate" },
  PreCandidate: { status: "candidate", label: "Pre-candidate" },
};
