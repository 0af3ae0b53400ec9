import { useState } from "react";
import { replaceMember } from "@/api/members";
import type { Member } from "@/api/types";
import { ActionMessage } from "@/components/ActionMessage";
import { classNames } from "@/components/classNames";
import { STATUS_COLOR, StateGlyph } from "@/components/StateGlyph";
import { useAction } from "@/components/useAction";
import { JoinCommand } from "@/features/members/JoinCommand";
import { MemberActions } from "@/features/members/MemberActions";
import { NewMemberForm } from "@/features/members/NewMemberForm";
import { ReplicationProgress } from "@/features/members/ReplicationProgress";
import type { NodeStatus } from "@/state/nodes";

interface MemberRowProps {
  member: Member;
  status: NodeStatus;
  isLeader: boolean;
  // Last index of the leader's log.
  last_index: number;
}

export function MemberRow({ member, status, isLeader, last_index }: MemberRowProps) {
  const [replacing, setReplacing] = useState(false);
  const change = useAction("members", { input: replacing });
  const { id, role, grpc, http, version, error } = member;
  return (
    <li
      data-member={id}
      data-role={role}
      className={classNames(
        "space-y-1 rounded-md border px-2 py-1.5",
        role === "voter" ? "border-line" : "border-dashed border-muted",
      )}
    >
      <div className={classNames("flex items-center gap-1.5", STATUS_COLOR[status])}>
        <StateGlyph status={status} />
        <span className="min-w-0 font-semibold wrap-anywhere text-ink">{id}</span>
        <span className="shrink-0 text-xs">{isLeader ? `leader, ${role}` : role}</span>
        <span className="ml-auto shrink-0 text-2xs text-muted" title="Server version">
          {version && `v${version}`}
        </span>
      </div>
      <p className="font-mono text-xs wrap-anywhere text-muted *:inline-block">
        <span title="gRPC, for peers">{grpc || "—"}</span> · <span title="HTTP, for clients">{http || "—"}</span>
      </p>
      <ReplicationProgress member={member} last_index={last_index} />
      {role === "learner" && <p className="text-xs text-delayed">{plansOf(member)}</p>}
      {role === "learner" && !member.incarnation && <JoinCommand member={member} />}
      {error && <p className="text-xs break-words text-down">{error}</p>}
      {replacing ? (
        <NewMemberForm
          title={`Replace ${id}`}
          action="Replace"
          id={id}
          change={change}
          onSubmit={async (node) => {
            const done = await change.run(`Replace ${id} with ${node.id}`, () => replaceMember(id, node));
            if (done) setReplacing(false);
            return done;
          }}
          onCancel={() => setReplacing(false)}
        />
      ) : (
        role !== "leaving" && (
          <>
            <MemberActions member={member} isLeader={isLeader} change={change} onReplace={() => setReplacing(true)} />
            <ActionMessage action={change} explained />
          </>
        )
      )}
    </li>
  );
}

// Describes whether and when a learner will become a voter.
function plansOf({ caught_up, becomes_voter, replaces }: Member): string {
  if (becomes_voter === undefined) return "Does not vote";
  if (!becomes_voter) return "Read replica: stays a learner";
  const suffix = replaces ? `, replacing ${replaces}` : "";
  return caught_up ? `Caught up, about to become a voter${suffix}` : `Catching up, then becomes a voter${suffix}`;
}
