import { addMember, type NewMember } from "@/api/members";
import type { MemberRole, Members } from "@/api/types";
import { classNames } from "@/components/classNames";
import { CutOffNote } from "@/components/CutOffNote";
import { Explainer } from "@/components/Explainer";
import { useAction } from "@/components/useAction";
import { EXPLAINERS } from "@/features/members/explainers";
import { MemberRow } from "@/features/members/MemberRow";
import { NewMemberForm } from "@/features/members/NewMemberForm";
import { useNodeViews, useSelector } from "@/state/hooks";

export function MembersTab() {
  const { cluster, members } = useSelector((state) => state.clusterState);
  const servedBy = useSelector((state) => state.connection.servedBy);
  const views = useNodeViews();
  const change = useAction("members");
  const list = members?.members ?? [];
  const leader = list.find(({ id }) => id === cluster?.leader_id);
  const outside = servedBy !== "" && list.length > 0 && list.every(({ id }) => id !== servedBy);
  const add = (node: NewMember) =>
    change.run(
      `Add ${node.id}`,
      () => addMember(node),
      (now) => !!now.members?.members.some(({ id }) => id === node.id),
    );
  return (
    <>
      <div className="space-y-3 p-3">
        {change.forbidden && <p className="text-xs text-muted">{change.forbidden}</p>}
        {outside ? (
          <p className="text-down">{servedBy}, which serves this page, is no longer a member.</p>
        ) : (
          <CutOffNote />
        )}
        {list.length === 0 ? (
          <p className="text-muted">Waiting for data from the cluster.</p>
        ) : (
          <MembershipSummary members={members!} />
        )}
        <ul aria-label="Members" className="space-y-1.5">
          {list.map((member) => (
            <MemberRow
              key={member.id}
              member={member}
              status={views.find(({ node }) => node.id === member.id)?.status ?? "down"}
              isLeader={member === leader}
              last_index={leader?.match_index ?? 0}
            />
          ))}
        </ul>
        <NewMemberForm title="Add a node" action="Add" replica change={change} onSubmit={add} />
      </div>
      <Explainer {...EXPLAINERS.members} />
    </>
  );
}

// Summarizes the members in a single line. The line is always present, so that the layout does not move when a
// membership change begins or ends.
function MembershipSummary({ members: { joint, members } }: { members: Members }) {
  const count = (role: MemberRole) => members.filter((member) => member.role === role).length;
  const counted = (role: MemberRole) => `${count(role)} ${role}${count(role) === 1 ? "" : "s"}`;
  const words = joint
    ? "◎ Membership change in progress: needs both majorities"
    : `The cluster has ${counted("voter")}${count("learner") > 0 ? ` and ${counted("learner")}` : ""}.`;
  return (
    <p role="status" title={words} className={classNames("truncate text-xs", joint ? "text-accent" : "text-muted")}>
      {words}
    </p>
  );
}
