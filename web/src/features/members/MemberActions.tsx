import { useState } from "react";
import { transferLeadership, promoteMember, removeMember } from "@/api/members";
import type { Member } from "@/api/types";
import { Button } from "@/components/Button";
import { useShortName } from "@/components/useShortName";
import type { MembershipChange } from "@/features/members/useMembershipChange";

interface MemberActionsProps {
  member: Member;
  isLeader: boolean;
  permissionError: string | undefined;
  change: MembershipChange;
  onReplace(): void;
}

export function MemberActions({ member, isLeader, permissionError, change, onReplace }: MemberActionsProps) {
  const [confirming, setConfirming] = useState(false);
  const shortName = useShortName(24);
  const { id, role, becomes_voter } = member;
  const common = { disabled: permissionError !== undefined || change.busy, title: permissionError, small: true };
  const remove = () => {
    setConfirming(false);
    void change.run(() => removeMember(id));
  };
  return (
    <div className="flex flex-wrap items-center gap-1.5">
      {role === "voter" && !isLeader && (
        <Button {...common} onClick={() => void change.run(() => transferLeadership(id))}>
          Make leader
        </Button>
      )}
      {role === "learner" && becomes_voter === false && (
        <Button {...common} onClick={() => void change.run(() => promoteMember(id))}>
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
