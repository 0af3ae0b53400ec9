// Looks up the roles of cluster members.
import type { Cluster, ClusterNode, MemberRole, Members } from "@/api/types";

// Returns the role of a node. Until the members are known, every node counts as a voter.
export function roleOf(members: Members | null, id: string): MemberRole {
  return members?.members.find((member) => member.id === id)?.role ?? "voter";
}

// Returns the nodes that vote. During a membership change, this includes leaving members.
export function votersOf(cluster: Cluster, members: Members | null): ClusterNode[] {
  return cluster.nodes.filter(({ id }) => roleOf(members, id) !== "learner");
}
