import { useState } from "react";
import { transferLeadership, promoteMember, removeMember } from "@/api/members";
import type { Member } from "@/api/types";
import { Button } from "@/components/Button";
import type { UserAction } from "@/components/useAction";
import { useShortName } from "@/components/useShortName";
import { roleOf } from "@/state/members";

interface MemberActionsProps {
  member: Member;
  isLeader: boolean;
  change: UserAction;
  onReplace(): void;
}

export function MemberActions({ member, isLeader, change, onReplace }: MemberActionsProps) {
  const [confirming, setConfirming] = useState(false);
  const shortName = useShortName(24);
  const { id, role, becomes_voter } = member;
  const common = { disabled: !!change.forbidden || change.busy, title: change.forbidden, small: true };
  const remove = () => {
    setConfirming(false);
    void change.run(`Remove ${id}`, () => removeMember(id));
  };
  const makeLeader = () =>
    void change.run(
      `Make ${id} the leader`,
      () => transferLeadership(id),
      ({ cluster }) => cluster?.leader_id === id,
    );
  const promote = () =>
    void change.run(
      `Promote ${id}`,
      () => promoteMember(id),
      ({ members }) => roleOf(members, id) === "voter",
    );
  return (
    <div className="flex flex-wrap items-center gap-1.5">
      {role === "voter" && !isLeader && (
        <Button {...common} onClick={makeLeader}>
          Make leader
        </Button>
      )}
      {role === "learner" && becomes_voter === false && (
        <Button {...common} onClick={promote}>
          Promote
        </Button>
      )}
      <Button {...common} onClick={onReplace}>
        Replace…
      </Button>
      {/* "Remove…" turns into "Cancel", so the button keeps the focus and a double click removes nothing. */}
      <Button {...common} variant={confirming ? "plain" : "danger"} onClick={() => setConfirming(!confirming)}>
        {confirming ? "Cancel" : "Remove…"}
      </Button>
      {confirming && (
        <Button {...common} variant="danger" onClick={remove}>
          Remove {shortName(id)}
        </Button>
      )}
    </div>
  );
}
