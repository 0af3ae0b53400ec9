// The switches for the protections of the sandbox's cluster.
import { memo, useEffect, useState } from "react";
import { getProtections } from "@/api/engine";
import type { Protection } from "@/api/lab";
import { Button } from "@/components/Button";
import { Panel } from "@/components/Panel";
import { ProtectionSwitches } from "@/features/lab/editor/Protections";
import { Problem } from "@/features/lab/tasks/TaskStatus";
import { messageOf } from "@/features/lab/tasks/useTask";

// The protections from Ongaro's thesis that change elections. Without them, elections follow the Raft paper.
const THESIS_ADDITIONS = ["pre_vote", "stickiness", "check_quorum"];

export const Rules = memo(function Rules({ off, onChange }: { off: string[]; onChange: (off: string[]) => void }) {
  const [protections, setProtections] = useState<Protection[]>([]);
  const [failure, setFailure] = useState<string>();
  useEffect(() => void getProtections().then(setProtections, (error) => setFailure(messageOf(error))), []);
  return (
    <Panel title="Protections">
      <div className="px-3">
        <p className="text-muted">
          A protection is a rule that keeps Raft correct or available. When you switch one, the sandbox repeats your
          actions from the start under the new rules. With all protections on, a node whose timer runs out cannot depose
          a working leader. In the Raft paper, it can.
        </p>
        <div className="my-3 flex flex-wrap gap-2">
          <Button onClick={() => onChange([])}>Switch all on</Button>
          <Button onClick={() => onChange([...new Set([...off, ...THESIS_ADDITIONS])])}>Elect as in the paper</Button>
        </div>
        {failure && <Problem>{failure}</Problem>}
        <ProtectionSwitches
          protections={protections}
          noteOf={(name) => off.includes(name) && "Off."}
          onSwitch={(name, on) => onChange(on ? off.filter((other) => other !== name) : [...off, name])}
        />
      </div>
    </Panel>
  );
});
