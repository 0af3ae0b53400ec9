import { useEffect, useId, useMemo, useRef, useState } from "react";
import type { KeyEntry } from "@/api/keys";
import { Button } from "@/components/Button";
import { shorten } from "@/components/shorten";
import { TextField } from "@/components/TextField";
import { PAGE_SIZE } from "@/features/kv/keyWatcher";
import { compareKeys, getNextCursor, findSpan, type Row } from "@/features/kv/keyList";
import { KeyRow } from "@/features/kv/KeyRow";
import { KeysStatus } from "@/features/kv/KeysStatus";
import { NewKeyForm } from "@/features/kv/NewKeyForm";
import type { RowActions } from "@/features/kv/rowActions";
import { useKeys } from "@/features/kv/useKeys";
import { PrintableText } from "@/features/kv/PrintableText";
import { usePermissionError } from "@/state/session";

// How long the user must stop typing in the prefix field before the key list is reloaded.
const DEBOUNCE_MS = 250;

// Lists all keys, or only those with a prefix, and follows their changes.
export function KeysPanel({ active }: { active: boolean }) {
  const [typed, setTyped] = useState("");
  const prefix = useDebounced(typed);
  const { watchedKeys, loadMore, applyLocalChange } = useKeys(prefix, active);
  const permissionError = usePermissionError("write");
  const [creating, setCreating] = useState(false);
  const [open, setOpen] = useState<string>();
  const [edited, setEdited] = useState<KeyEntry>();
  // A key that the user just created but that the list does not show, for example because it is filtered out.
  const [unlistedKey, setUnlistedKey] = useState<string>();
  const list = useRef<HTMLUListElement>(null);
  const reason = useId();

  const actions = useMemo<RowActions>(
    () => ({
      toggle: (key) => {
        setOpen((before) => (before === key ? undefined : key));
        setEdited(undefined);
      },
      edit: setEdited,
      applyLocalChange,
      onDeleted: () => list.current?.focus(),
    }),
    [applyLocalChange],
  );
  const rows = withEdited(watchedKeys.list.rows, edited);
  const isListed = (key: string) => key.startsWith(watchedKeys.prefix) && findSpan(watchedKeys.list, key) !== undefined;
  const created = (key: string | undefined) => {
    setCreating(false);
    if (key === undefined) return;
    const listed = isListed(key);
    setUnlistedKey(listed ? undefined : key);
    if (listed) setOpen(key);
  };

  return (
    <div className="space-y-2">
      <div className="flex items-end gap-2">
        <div className="min-w-0 flex-1">
          <TextField label="Prefix" text={typed} onChange={setTyped} hint="empty for all keys" />
        </div>
        <Button
          aria-expanded={creating}
          aria-describedby={permissionError && reason}
          disabled={permissionError !== undefined}
          onClick={() => {
            setCreating(!creating);
            setUnlistedKey(undefined);
          }}
        >
          New key…
        </Button>
      </div>
      {permissionError && (
        <p id={reason} className="text-xs text-candidate">
          {permissionError}
        </p>
      )}
      {creating && <NewKeyForm prefix={prefix} applyLocalChange={applyLocalChange} onClose={created} />}
      {unlistedKey !== undefined && !isListed(unlistedKey) && (
        <p role="status" className="text-xs break-words text-leader">
          <PrintableText text={shorten(unlistedKey, 60)} /> was created, but is not in the list below.
        </p>
      )}
      <KeysStatus watchedKeys={watchedKeys} />
      {rows.length > 0 && (
        <ul
          ref={list}
          tabIndex={-1}
          aria-label="Keys"
          className="max-h-[max(18rem,50dvh)] overflow-y-auto rounded-md border border-line"
        >
          {rows.map((row) => (
            <KeyRow
              key={row.key}
              row={row}
              gone={row.key === edited?.key && isListed(row.key) && !watchedKeys.list.rows.includes(row)}
              expanded={row.key === open}
              edited={row.key === open && row.key === edited?.key ? edited : undefined}
              actions={actions}
            />
          ))}
        </ul>
      )}
      {getNextCursor(watchedKeys.list) !== null && (
        <Button className="w-full" busy={watchedKeys.loadingMore} onClick={loadMore}>
          Load {PAGE_SIZE} more
        </Button>
      )}
    </div>
  );
}

// Keeps the row that the user is editing in the list, even if another client has deleted its key.
function withEdited(rows: readonly Row[], edited: KeyEntry | undefined): readonly Row[] {
  if (!edited || rows.some(({ key }) => key === edited.key)) return rows;
  return [...rows, { ...edited, changed: false }].sort((a, b) => compareKeys(a.key, b.key));
}

function useDebounced(text: string): string {
  const [debounced, setDebounced] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setDebounced(text), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return debounced;
}
