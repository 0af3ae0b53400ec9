import { useState, type FormEvent } from "react";
import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { Explainer } from "@/components/Explainer";
import { NumberField } from "@/components/NumberField";
import { classNames } from "@/components/classNames";
import { useLeaveWarning } from "@/components/useLeaveWarning";
import { AutoHealField } from "@/features/settings/AutoHealField";
import { EXPLAINERS, type SettingId } from "@/features/settings/explainers";
import { NodeTimings } from "@/features/settings/NodeTimings";
import {
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  hintOf,
  parseTimings,
  type TimingsDraft,
} from "@/features/settings/settings";
import { useTimings } from "@/features/settings/useTimings";
import { useDispatch } from "@/state/hooks";
import { defaultPreferences } from "@/state/preferences";
import type { Timings } from "@/api/config";

interface SettingsTabProps {
  selected: string;
  onSelect(id: SettingId): void;
  // Whether the tab is shown.
  active?: boolean;
}

export function SettingsTab({ selected, onSelect, active = true }: SettingsTabProps) {
  const dispatch = useDispatch();
  const { nodes, action, apply, reset } = useTimings(active);
  // The user's edits to the election timeout and heartbeat. While undefined, the fields show the current values.
  const [draft, setDraft] = useState<TimingsDraft>();
  const inForce = nodes.find(({ error }) => !error);
  const shown = draft ?? (inForce && draftOf(inForce));
  const timings = shown && parseTimings(shown);
  const valid = typeof timings === "object";
  useLeaveWarning(() => !!draft && JSON.stringify(draft) !== JSON.stringify(inForce && draftOf(inForce)));

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    if (valid && (await apply(timings))) setDraft(undefined);
  };
  const edit = (edited: TimingsDraft) => {
    setDraft(edited);
    action.clear();
  };
  const resetAll = () => {
    setDraft(undefined);
    dispatch({ type: "preferences", change: { autoHealMs: defaultPreferences.autoHealMs } });
    void reset();
  };

  return (
    <>
      <form onSubmit={(event) => void submit(event)} noValidate className="space-y-3 p-3">
        <div className="grid items-end gap-3 @sm:grid-cols-2">
          {shown && (
            <>
              <NumberField
                {...ELECTION_TIMEOUT_MS}
                label="Election timeout"
                unit="ms"
                text={shown.electionTimeout}
                onChange={(electionTimeout) => edit({ ...shown, electionTimeout })}
                onFocus={() => onSelect("election-timeout")}
              />
              <NumberField
                {...HEARTBEAT_MS}
                label="Heartbeat"
                unit="ms"
                text={shown.heartbeat}
                onChange={(heartbeat) => edit({ ...shown, heartbeat })}
                onFocus={() => onSelect("heartbeat")}
              />
            </>
          )}
          <AutoHealField onFocus={() => onSelect("auto-heal")} />
        </div>
        <p
          className={classNames("min-h-4 text-xs", typeof timings === "string" ? "text-down" : "text-candidate")}
          role="status"
        >
          {valid ? hintOf(timings) : (timings ?? "Waiting for the timings of the nodes.")}
        </p>
        <div className="flex flex-wrap items-center gap-2">
          <Button type="submit" variant="primary" busy={action.busy} disabled={!valid || !!action.forbidden}>
            Apply to all nodes
          </Button>
          <Button disabled={action.busy || !!action.forbidden} onClick={resetAll}>
            Reset
          </Button>
          <ActionMessage action={action} />
        </div>
        <NodeTimings nodes={nodes} />
        <p className="text-xs text-muted">Reset, or a restart, gives a node the timings of its flags again.</p>
      </form>
      <Explainer {...EXPLAINERS[selected in EXPLAINERS ? (selected as SettingId) : "election-timeout"]} />
    </>
  );
}

function draftOf({ election_timeout_ms, heartbeat_ms }: Timings): TimingsDraft {
  return { electionTimeout: String(election_timeout_ms), heartbeat: String(heartbeat_ms) };
}
