import type { FormEvent } from "react";
import type { KeyEntry } from "@/api/keys";
import { Button } from "@/components/Button";
import { TextField } from "@/components/TextField";
import { ConflictBox } from "@/features/kv/ConflictBox";
import { EscapesChoice } from "@/features/kv/EscapesChoice";
import type { RowActions } from "@/features/kv/rowActions";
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
  const expires = useLifetime(base.key, latestVersion).expiresAt !== undefined;
  const gone = latestVersion === 0;
  const newer = gone
    ? !expires && "Another client has deleted this key."
    : latestVersion > base.version && `Another client has written version ${latestVersion}.`;

  const save = async (expectedVersion: number) => {
    if (value === undefined) return;
    if (await writing.send({ op: "put", key: base.key, value, expectedVersion })) actions.edit(undefined);
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    void save(base.version);
  };
  const reload = () => {
    if (writing.conflict) actions.applyLocalChange({ op: "put", ...writing.conflict });
    // A text field cannot hold a binary value, so the form closes.
    actions.edit(writing.conflict?.value === undefined ? undefined : writing.conflict);
  };

  return (
    <form onSubmit={submit} className="space-y-2">
      <TextField
        label={`New value (replaces version ${base.version})`}
        text={texts.value}
        onChange={(text) => setText("value", text)}
        multiline
        rows={Math.min(8, Math.max(2, texts.value.split("\n", 8).length))}
        autoFocus
      />
      <EscapesChoice {...choice} />
      {value === undefined && <p className="text-xs text-down">Invalid escape: write \\ for a backslash</p>}
      {expires && (
        <p className="text-xs text-candidate">
          {gone
            ? "This key has expired or was deleted. If you create it again, it will not expire."
            : "This key expires. Saving keeps its remaining time."}
        </p>
      )}
      {newer && !writing.busy && writing.conflict === undefined && <p className="text-xs text-candidate">{newer}</p>}
      {writing.problem && (
        <p role="alert" className="text-down">
          {writing.problem}
        </p>
      )}
      {writing.conflict !== undefined ? (
        <ConflictBox now={writing.conflict} onOverwrite={(version) => void save(version)} onReload={reload} />
      ) : (
        <div className="flex flex-wrap gap-2">
          <Button type="submit" variant="primary" busy={writing.busy} disabled={value === undefined}>
            Save
          </Button>
          <Button disabled={writing.busy} onClick={() => actions.edit(undefined)}>
            Cancel
          </Button>
        </div>
      )}
    </form>
  );
}
