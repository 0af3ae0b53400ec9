import { useId, useState, type FormEvent } from "react";
import { formatBytes } from "@/components/bytes";
import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { BinaryValue } from "@/features/kv/BinaryValue";
import { ConflictBox } from "@/features/kv/ConflictBox";
import { byteLength } from "@/features/kv/key";
import { KeyLifetime } from "@/features/kv/KeyLifetime";
import type { Row } from "@/features/kv/keyList";
import type { RowActions } from "@/features/kv/rowActions";
import { useWrite } from "@/features/kv/useWrite";
import { PrintableText } from "@/features/kv/PrintableText";

// Matches integers. The "Add" button appears only for such values, because the server cannot increment anything else.
const NUMBER = /^-?\d{1,19}$/;

export function KeyDetails({ row, actions }: { row: Row; actions: RowActions }) {
  const writing = useWrite(actions.applyLocalChange);
  // The key's version when the user clicked Delete; set while the page asks for confirmation. Only this version is
  // deleted, so a value that another client writes in the meantime is not lost.
  const [versionToDelete, setVersionToDelete] = useState<number>();
  const { key, value = "", value_base64, version } = row;

  const remove = async (expectedVersion: number) => {
    setVersionToDelete(undefined);
    if (await writing.send({ op: "delete", key, expectedVersion })) actions.onDeleted();
  };
  const reload = () => {
    if (writing.conflict) actions.applyLocalChange({ op: "put", ...writing.conflict });
    writing.reset();
  };

  return (
    <>
      <p className="font-mono font-medium break-all whitespace-pre-wrap">
        <PrintableText text={key} />
      </p>
      {value_base64 && <BinaryValue name={key} base64={value_base64} />}
      {value !== "" && (
        <pre
          tabIndex={0}
          aria-label="Value"
          className="max-h-48 overflow-y-auto font-mono break-all whitespace-pre-wrap"
        >
          <PrintableText text={value} lines />
        </pre>
      )}
      <p className="text-xs text-muted">
        Version {version} (log index of the latest change) ·{" "}
        {value_base64 ? "only text can be edited here" : value === "" ? "empty value" : formatBytes(byteLength(value))}
      </p>
      <div className="flex flex-wrap items-center gap-2">
        {!value_base64 && (
          <Button
            disabled={!!writing.forbidden || writing.busy}
            title={writing.forbidden}
            onClick={() => actions.edit(key, row)}
          >
            Edit
          </Button>
        )}
        {NUMBER.test(value) && (
          <AddForm
            disabled={!!writing.forbidden || writing.busy}
            onAdd={(amount) => void writing.send({ op: "add", key, amount })}
          />
        )}
        {/* "Delete…" turns into "Cancel", so the button keeps the focus and a double click deletes nothing. */}
        <Button
          variant={versionToDelete === undefined ? "danger" : "plain"}
          busy={writing.busy}
          disabled={!!writing.forbidden}
          title={writing.forbidden}
          onClick={() => setVersionToDelete(versionToDelete === undefined ? version : undefined)}
        >
          {versionToDelete === undefined ? "Delete…" : "Cancel"}
        </Button>
        {versionToDelete !== undefined && (
          <Button variant="danger" onClick={() => void remove(versionToDelete)}>
            Delete version {versionToDelete}
          </Button>
        )}
        <KeyLifetime name={key} version={version} />
      </div>
      <ActionMessage action={writing} explained />
      {writing.conflict !== undefined && (
        <ConflictBox
          now={writing.conflict}
          overwrite={writing.conflict && `Delete version ${writing.conflict.version}`}
          onOverwrite={() => void remove(writing.conflict?.version ?? 0)}
          onReload={reload}
        />
      )}
    </>
  );
}

function AddForm({ disabled, onAdd }: { disabled: boolean; onAdd(amount: number): void }) {
  const id = useId();
  const [text, setText] = useState("1");
  const amount = Number(text);
  const valid = /^[-+]?\d+$/.test(text.trim()) && Number.isSafeInteger(amount);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    onAdd(amount);
  };
  return (
    <form onSubmit={submit} className="flex items-center">
      <label htmlFor={id} className="sr-only">
        Number to add
      </label>
      <input
        id={id}
        inputMode="numeric"
        value={text}
        aria-invalid={!valid}
        disabled={disabled}
        onChange={(event) => setText(event.target.value)}
        className="w-16 rounded-l-md border border-r-0 border-line bg-page px-2 py-1.5 font-mono disabled:opacity-50"
      />
      <Button type="submit" disabled={disabled || !valid} className="rounded-l-none">
        Add
      </Button>
    </form>
  );
}
