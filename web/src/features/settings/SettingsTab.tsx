import { useEffect, useState, type FormEvent } from "react";
import { Button } from "@/components/Button";
import { Explainer } from "@/components/Explainer";
import { NumberField } from "@/components/NumberField";
import { classNames } from "@/components/classNames";
import { AutoHealField } from "@/features/settings/AutoHealField";
import { EXPLAINERS, type SettingId } from "@/features/settings/explainers";
import { NodeTimings } from "@/features/settings/NodeTimings";
import {
  DEFAULT_TIMINGS,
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
  const { nodes, busy, applied, apply, forgetApplied } = useTimings(active);
  // The user's edits to the election timeout and heartbeat. While undefined, the fields show the current values.
  const [draft, setDraft] = useState<TimingsDraft>();
  const inForce = nodes.find(({ error }) => !error);
  const shown = draft ?? draftOf(inForce ?? DEFAULT_TIMINGS);
  const timings = parseTimings(shown);
  const hint = typeof timings === "string" ? undefined : hintOf(timings);

  useEffect(() => {
    if (applied && !applied.failed) setDraft(undefined);
  }, [applied]);

  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (typeof timings !== "string") void apply(timings);
  };
  const edit = (edited: TimingsDraft) => {
    setDraft(edited);
    forgetApplied();
  };
  const reset = () => {
    edit(draftOf(DEFAULT_TIMINGS));
    dispatch({ type: "preferences", change: { autoHealMs: defaultPreferences.autoHealMs } });
  };

  return (
    <>
      <form onSubmit={submit} noValidate className="space-y-3 p-3">
        <div className="grid items-end gap-3 @sm:grid-cols-2">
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
          <AutoHealField onFocus={() => onSelect("auto-heal")} />
        </div>
        <p
          className={classNames("min-h-4 text-xs", typeof timings === "string" ? "text-down" : "text-candidate")}
          role="status"
        >
          {typeof timings === "string" ? timings : hint}
        </p>
        <div className="flex flex-wrap items-center gap-2">
          <Button type="submit" variant="primary" busy={busy} disabled={typeof timings === "string"}>
            Apply to all nodes
          </Button>
          <Button onClick={reset}>Reset</Button>
          {applied && (
            <p
              role="status"
              data-failed={applied.failed}
              className={classNames("text-xs", applied.failed ? "text-down" : "text-leader")}
            >
              {applied.message}
            </p>
          )}
        </div>
        <NodeTimings nodes={nodes} />
        <p className="text-xs text-muted">A restart resets the timings of a node to those of its flags.</p>
      </form>
      <Explainer {...EXPLAINERS[selected in EXPLAINERS ? (selected as SettingId) : "election-timeout"]} />
    </>
  );
}

function draftOf({ election_timeout_ms, heartbeat_ms }: Timings): TimingsDraft {
  return { electionTimeout: String(election_timeout_ms), heartbeat: String(heartbeat_ms) };
}
