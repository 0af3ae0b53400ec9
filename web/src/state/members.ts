// Looks up the roles of cluster members, and detects membership changes.
import type { Cluster, ClusterNode, MemberRole, Members } from "@/api/types";

// Returns the role of a node. Until the members are known, every node counts as a voter.
export function roleOf(members: Members | null, id: string): MemberRole {
  return members?.members.find((member) => member.id === id)?.role ?? "voter";
}

// Returns the nodes that vote. During a membership change, this includes leaving members.
export function votersOf(cluster: Cluster, members: Members | null): ClusterNode[] {
  return cluster.nodes.filter(({ id }) => roleOf(members, id) !== "learner");
}

const ROLE_DESCRIPTIONS: Record<MemberRole, string> = {
  voter: "is a voter",
  learner: "is a learner",
  leaving: "is leaving",
};

export interface MemberChange {
  title: string;
  detail?: string;
}

// Lists the differences between two member lists. Returns an empty array if there is no earlier list.
export function diffMembers(before: Members | null, after: Members): MemberChange[] {
  if (!before) return [];
  const came = after.members.flatMap((member): MemberChange[] => {
    const known = before.members.find(({ id }) => id === member.id);
    if (known?.role === member.role && known.incarnation && known.incarnation !== member.incarnation) {
      return [{ title: `${member.id} has a new data directory` }];
    }
    if (known?.role === member.role) return [];
    const detail = member.replaces ? `replaces ${member.replaces}` : member.grpc;
    return [{ title: `${member.id} ${ROLE_DESCRIPTIONS[member.role]}`, ...(!known && detail && { detail }) }];
  });
  const left = before.members.filter(({ id }) => after.members.every((member) => member.id !== id));
  return [...came, ...left.map(({ id }) => ({ title: `${id} was removed` }))];
}
