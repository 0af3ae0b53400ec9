import { memo, useEffect, useRef } from "react";
import type { KeyEntry } from "@/api/keys";
import { classNames } from "@/components/classNames";
import { shortIndex } from "@/components/shortIndex";
import { describeBinary } from "@/features/kv/binary";
import { ChangeMark } from "@/features/kv/ChangeMark";
import { KeyDetails } from "@/features/kv/KeyDetails";
import type { Row } from "@/features/kv/keyList";
import type { RowActions } from "@/features/kv/rowActions";
import { ValueForm } from "@/features/kv/ValueForm";
import { PrintableText } from "@/features/kv/PrintableText";

interface KeyRowProps {
  row: Row;
  // Whether another client deleted the key while the user was editing it.
  gone: boolean;
  expanded: boolean;
  // This row's entry as it was when the user began to edit it; undefined if the row is not being edited.
  edited: KeyEntry | undefined;
  actions: RowActions;
}

// Maximum number of characters that a row shows of the key, and of the value.
const MAX_SHOWN_CHARS = 160;

export const KeyRow = memo(function KeyRow({ row, gone, expanded, edited, actions }: KeyRowProps) {
  const item = useRef<HTMLLIElement>(null);
  useEffect(() => {
    if (expanded) item.current?.scrollIntoView?.({ block: "nearest" });
  }, [expanded]);
  // Used to detect that the edit form has closed. The row then takes the focus, so keyboard users keep their place.
  const wasEdited = useRef(false);
  useEffect(() => {
    if (wasEdited.current && !edited && document.activeElement === document.body)
      item.current?.querySelector("button")?.focus();
    wasEdited.current = edited !== undefined;
  }, [edited]);
  return (
    <li
      ref={item}
      data-key={row.key}
      data-version={row.version}
      className="relative border-b border-line last:border-b-0"
    >
      {row.changed && <ChangeMark key={row.version} />}
      <button
        type="button"
        aria-expanded={expanded}
        disabled={edited !== undefined}
        onClick={() => actions.toggle(row.key)}
        className={classNames(
          "relative grid w-full grid-cols-[0.75rem_minmax(0,2fr)_minmax(0,3fr)_minmax(3.5rem,auto)] items-baseline gap-x-2 px-2 py-1 text-left font-mono whitespace-pre hover:enabled:bg-raised/60",
          "focus-visible:-outline-offset-2",
          gone && "text-muted line-through",
        )}
      >
        <span aria-hidden="true" className="text-muted">
          {expanded ? "▾" : "▸"}
        </span>
        <span className="overflow-hidden font-medium text-ellipsis">
          <PrintableText text={row.key.slice(0, MAX_SHOWN_CHARS)} />
        </span>
        <span className="overflow-hidden text-ellipsis text-muted">
          {row.value ? (
            <PrintableText text={row.value.slice(0, MAX_SHOWN_CHARS)} />
          ) : (
            <i>{row.value_base64 ? describeBinary(row.value_base64) : "empty"}</i>
          )}
        </span>
        <span className="text-right text-xs text-muted" title={`Version ${row.version}`}>
          <span className="sr-only">version </span>
          <span aria-hidden="true">v</span>
          {shortIndex(row.version)}
        </span>
      </button>
      {expanded && (
        <div className="relative space-y-2 bg-raised px-3 py-2">
          {edited ? (
            <ValueForm key={edited.version} base={edited} latestVersion={gone ? 0 : row.version} actions={actions} />
          ) : (
            <KeyDetails row={row} actions={actions} />
          )}
        </div>
      )}
    </li>
  );
});
