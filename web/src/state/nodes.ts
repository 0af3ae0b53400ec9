import type { Health, NodeHealth, Problem } from "@/api/health";
import type { ChaosState, Cluster, ClusterNode, MemberRole, Members, NodeState } from "@/api/types";
import { isPartitioned } from "@/state/links";
import { roleOf } from "@/state/members";

// Selects how a node is drawn. "down" is a node that the page's server cannot reach, and that is not known to answer
// the leader, or a node with one of the DISABLING_PROBLEMS. "partitioned" is a running node that an injected fault
// isolates, or that has lost contact with the leader. "leaving" is a follower that is being removed from the cluster.
// "candidate" includes pre-candidates.
export type NodeStatus = "leader" | "follower" | "learner" | "leaving" | "candidate" | "down" | "partitioned";

export interface NodeView {
  node: ClusterNode;
  status: NodeStatus;
  // Text to display, such as "Leader" or "Unreachable". For a partitioned node, this is still its Raft role.
  label: string;
  role: MemberRole;
  // The server's assessment of the node; undefined if there is no current assessment.
  health: NodeHealth | undefined;
  problems: Problem[];
}

// The kinds of problems that keep a node out of the cluster although the network works, with the node's label.
export const DISABLING_PROBLEMS: Partial<Record<string, string>> = {
  directory_lost: "Directory lost",
  bootstrap_blocked: "Bootstrap blocked",
  address_wrong: "Address wrong",
};

export function nodeViews(
  cluster: Cluster | null,
  chaos: ChaosState | null,
  members: Members | null,
  health: Health | null,
): NodeView[] {
  if (!cluster) return [];
  const ids = cluster.nodes.map((node) => node.id);
  return cluster.nodes.map((node) => {
    const role = roleOf(members, node.id);
    const assessed = health?.nodes.find(({ id }) => id === node.id);
    const problems = health?.problems.filter((problem) => problem.node === node.id) ?? [];
    const trouble = !assessed?.acknowledging && problems.map(({ kind }) => DISABLING_PROBLEMS[kind]).find(Boolean);
    if (trouble) return { node, status: "down", label: trouble, role, health: assessed, problems };
    const { status, label } =
      !node.reachable && assessed?.acknowledging
        ? appearanceOf({ ...node, state: node.id === health?.leader_id ? "Leader" : "Follower" }, role, node.id)
        : appearanceOf(node, role, cluster.leader_id);
    // A node that still follows the leader is not cut off, even if a slow disk keeps it from acknowledging.
    const silent = assessed?.acknowledging === false && !!health?.leader_id && node.leader_id !== health.leader_id;
    const cutOff = status !== "down" && (silent || isPartitioned(chaos, node.id, ids));
    return { node, status: cutOff ? "partitioned" : status, label, role, health: assessed, problems };
  });
}

function appearanceOf({ id, state }: ClusterNode, role: MemberRole, leader_id: string) {
  if (state === "Down") return { status: "down", label: "Unreachable" } as const;
  if (state === "Leader" && id !== leader_id) return { status: "leader", label: "Leader (deposed)" } as const;
  return state === "Follower" ? FOLLOWERS[role] : STATES[state];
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
