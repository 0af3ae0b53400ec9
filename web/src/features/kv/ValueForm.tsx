import { useState, type FormEvent } from "react";
import type { KeyEntry } from "@/api/keys";
import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { TextField } from "@/components/TextField";
import { useLeaveWarning } from "@/components/useLeaveWarning";
import { ConflictBox } from "@/features/kv/ConflictBox";
import { EscapesChoice } from "@/features/kv/EscapesChoice";
import type { RowActions } from "@/features/kv/rowActions";
import { parseTtl } from "@/features/kv/ttl";
import { TtlField } from "@/features/kv/TtlField";
import { useEscapes } from "@/features/kv/useEscapes";
import { useLifetime } from "@/features/kv/useLifetime";
import { useWrite } from "@/features/kv/useWrite";

interface ValueFormProps {
  // The entry as it was when editing began. Saving fails if the key has changed since then.
  base: KeyEntry;
  // The key's current version; 0 if the key no longer exists.
  latestVersion: number;
  actions: RowActions;
}

export function ValueForm({ base, latestVersion, actions }: ValueFormProps) {
  const writing = useWrite(actions.applyLocalChange);
  const { texts, plain, setText, choice } = useEscapes({ value: base.value ?? "" });
  const value = plain("value");
  const [ttl, setTtl] = useState("");
  const ttl_ms = parseTtl(ttl);
  useLeaveWarning(() => value !== (base.value ?? "") || ttl !== "");
  const valid = value !== undefined && !Number.isNaN(ttl_ms);
  const { lease, expiresAt } = useLifetime(base.key, latestVersion);
  const gone = latestVersion === 0;
  const kept = gone
    ? undefined
    : lease !== undefined
      ? `lease ${lease}`
      : expiresAt !== undefined && "the remaining time";
  const newer = gone
    ? "This key no longer exists."
    : latestVersion > base.version && `This key has changed to version ${latestVersion}.`;

  const save = async (expectedVersion: number) => {
    if (!valid) return;
    if (await writing.send({ op: "put", key: base.key, value, expectedVersion, ttl_ms }))
      actions.edit(base.key, undefined);
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    void save(base.version);
  };
  const reload = () => {
    if (writing.conflict) actions.applyLocalChange({ op: "put", ...writing.conflict });
    // A text field cannot hold a binary value, so the form closes.
    actions.edit(base.key, writing.conflict?.value === undefined ? undefined : writing.conflict);
  };

  return (
    <form onSubmit={submit} className="space-y-2">
      <TextField
        label={`New value (replaces version ${base.version})`}
        text={texts.value}
        onChange={(text) => setText("value", text)}
        multiline
        rows={Math.min(8, Math.max(2, texts.value.split("\n", 8).length))}
        readOnly={writing.busy}
        autoFocus
      />
      <EscapesChoice {...choice} />
      {value === undefined && <p className="text-xs text-down">Invalid escape: write \\ for a backslash</p>}
      <TtlField
        text={ttl}
        onChange={setTtl}
        readOnly={writing.busy}
        hint={gone ? undefined : `empty: keep ${kept || "as it is"}; 0: never expires`}
      />
      {newer && !writing.busy && writing.conflict === undefined && <p className="text-xs text-candidate">{newer}</p>}
      <ActionMessage action={writing} explained />
      {writing.conflict !== undefined ? (
        <ConflictBox now={writing.conflict} onOverwrite={(version) => void save(version)} onReload={reload} />
      ) : (
        <div className="flex flex-wrap gap-2">
          <Button type="submit" variant="primary" busy={writing.busy} disabled={!valid || !!writing.forbidden}>
            Save
          </Button>
          <Button disabled={writing.busy} onClick={() => actions.edit(base.key, undefined)}>
            Cancel
          </Button>
        </div>
      )}
    </form>
  );
}
