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
  // The entries whose forms are open. Their rows stay expanded, so that no click elsewhere discards what was typed.
  const [edited, setEdited] = useState<readonly KeyEntry[]>([]);
  // A key that the user just created but that the list does not show, for example because it is filtered out.
  const [unlistedKey, setUnlistedKey] = useState<string>();
  const list = useRef<HTMLUListElement>(null);
  const reason = useId();

  const actions = useMemo<RowActions>(
    () => ({
      toggle: (key) => setOpen((before) => (before === key ? undefined : key)),
      edit: (key, entry) => setEdited((before) => before.filter((other) => other.key !== key).concat(entry ?? [])),
      applyLocalChange,
      onDeleted: () => list.current?.focus(),
    }),
    [applyLocalChange],
  );
  const rows = withEdited(watchedKeys.list.rows, edited);
  const isEdited = (key: string) => edited.some((entry) => entry.key === key);
  const isListed = (key: string) => key.startsWith(watchedKeys.prefix) && findSpan(watchedKeys.list, key) !== undefined;
  const closeNewKey = (key?: string, created = false) => {
    setCreating(false);
    if (key === undefined) return;
    const listed = isListed(key);
    setUnlistedKey(created && !listed ? key : undefined);
    if (listed) setOpen(key);
  };

  return (
    <div className="space-y-2">
      <div className="flex items-end gap-2">
        <div className="min-w-0 flex-1">
          <TextField label="Prefix" text={typed} onChange={setTyped} hint="empty for all keys" />
        </div>
        <Button
          aria-describedby={permissionError && reason}
          disabled={creating || permissionError !== undefined}
          onClick={() => {
            setCreating(true);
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
      {creating && <NewKeyForm prefix={prefix} applyLocalChange={applyLocalChange} onClose={closeNewKey} />}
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
              gone={isEdited(row.key) && isListed(row.key) && !watchedKeys.list.rows.includes(row)}
              expanded={row.key === open || isEdited(row.key)}
              edited={edited.find(({ key }) => key === row.key)}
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

// Keeps the rows that the user is editing in the list, even if another client has deleted their keys.
function withEdited(rows: readonly Row[], edited: readonly KeyEntry[]): readonly Row[] {
  const missing = edited.filter((entry) => !rows.some(({ key }) => key === entry.key));
  if (missing.length === 0) return rows;
  return [...rows, ...missing.map((entry) => ({ ...entry, changed: false }))].sort((a, b) => compareKeys(a.key, b.key));
}

function useDebounced(text: string): string {
  const [debounced, setDebounced] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setDebounced(text), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return debounced;
}
