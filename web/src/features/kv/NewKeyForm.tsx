import { useState, type FormEvent } from "react";
import type { KeyChange } from "@/api/watch";
import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { TextField } from "@/components/TextField";
import { useLeaveWarning } from "@/components/useLeaveWarning";
import { ConflictBox } from "@/features/kv/ConflictBox";
import { EscapesChoice } from "@/features/kv/EscapesChoice";
import { MAX_KEY_BYTES, validateKey, byteLength } from "@/features/kv/key";
import { parseTtl } from "@/features/kv/ttl";
import { TtlField } from "@/features/kv/TtlField";
import { useEscapes } from "@/features/kv/useEscapes";
import { useWrite } from "@/features/kv/useWrite";

interface NewKeyFormProps {
  // Initial text of the field for the key.
  prefix: string;
  applyLocalChange(change: KeyChange): void;
  // `key` is the key to show next: the one that the form has `created`, or the existing one that was in its way.
  onClose(key?: string, created?: boolean): void;
}

// Creates a key. If it exists already, the user decides whether to overwrite it.
export function NewKeyForm({ prefix, applyLocalChange, onClose }: NewKeyFormProps) {
  const writing = useWrite(applyLocalChange);
  const { texts, plain, setText, choice } = useEscapes({ key: prefix, value: "" });
  const key = plain("key");
  const value = plain("value");
  const [ttl, setTtl] = useState("");
  const ttl_ms = parseTtl(ttl) ?? 0;
  useLeaveWarning(() => (key !== "" && key !== prefix) || value !== "" || ttl !== "");
  const wrong = key === undefined || value === undefined;
  const problem = wrong ? "Invalid escape: write \\\\ for a backslash" : validateKey(key);

  const save = async (expectedVersion: number) => {
    if (wrong || problem || Number.isNaN(ttl_ms)) return;
    if (await writing.send({ op: "put", key, value, expectedVersion, ttl_ms })) onClose(key, true);
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    void save(0);
  };
  const reload = () => {
    if (writing.conflict) applyLocalChange({ op: "put", ...writing.conflict });
    onClose(writing.conflict?.key);
  };
  const change = (name: "key" | "value") => (text: string) => {
    writing.reset();
    setText(name, text);
  };

  return (
    <form
      onSubmit={submit}
      aria-label="Create a key"
      className="space-y-2 rounded-md border border-line bg-raised p-2.5"
    >
      <TextField
        label="New key"
        text={texts.key}
        onChange={change("key")}
        hint={`${byteLength(key ?? "")} of ${MAX_KEY_BYTES} bytes`}
        readOnly={writing.busy}
        autoFocus
      />
      <TextField
        label="Initial value"
        text={texts.value}
        onChange={change("value")}
        readOnly={writing.busy}
        multiline
      />
      <EscapesChoice {...choice} />
      <TtlField text={ttl} onChange={setTtl} readOnly={writing.busy} />
      <ActionMessage action={writing} explained />
      {writing.conflict !== undefined ? (
        <ConflictBox now={writing.conflict} onOverwrite={(version) => void save(version)} onReload={reload} />
      ) : (
        <div className="flex flex-wrap items-center gap-2">
          <Button
            type="submit"
            variant="primary"
            busy={writing.busy}
            disabled={problem !== undefined || Number.isNaN(ttl_ms) || !!writing.forbidden}
          >
            Create
          </Button>
          <Button disabled={writing.busy} onClick={() => onClose()}>
            Cancel
          </Button>
          {problem && texts.key !== "" && <p className="text-xs text-down">{problem}</p>}
        </div>
      )}
    </form>
  );
}
