// Lists the actions of an experiment: its faults and client operations. The user can add, change and remove actions.
import { useRef, useState } from "react";
import type { Action, LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import { ActionForm } from "@/features/lab/editor/ActionForm";
import { ACTION_KINDS, createAction, describeFields } from "@/features/lab/editor/actionKinds";
import { withAction, withoutAction } from "@/features/lab/editor/edits";

interface ActionListProps {
  document: LabDocument;
  // The time in milliseconds that the form suggests for a new action.
  suggestedTime: number;
  onChange: (document: LabDocument) => void;
}

const PAGE_SIZE = 40;

export function ActionList({ document, suggestedTime, onChange }: ActionListProps) {
  const [edited, setEdited] = useState<Action | "new">();
  const [shown, setShown] = useState(PAGE_SIZE);
  const section = useRef<HTMLElement>(null);
  const { experiment } = document;
  const { actions } = experiment;
  const close = () => {
    setEdited(undefined);
    section.current?.focus({ preventScroll: true });
  };
  const form = (action: Action, index?: number) => (
    <ActionForm
      action={action}
      experiment={experiment}
      submitLabel={index === undefined ? "Add" : "Apply"}
      onCancel={close}
      onSubmit={(changed) => {
        onChange(withAction(document, changed, index));
        close();
      }}
    />
  );
  const row = (action: Action, index: number) => {
    const label = ACTION_KINDS.get(action.do)?.label ?? action.do;
    return (
      <div className="flex items-start">
        <button
          type="button"
          className="grid min-w-0 flex-1 grid-cols-[3.6rem_1fr] items-baseline gap-x-2 rounded-md py-1 text-left hover:bg-raised"
          onClick={() => setEdited(action)}
        >
          <span className="text-right text-xs text-muted tabular-nums">{Math.round(action.at_ms)} ms</span>
          <span className="font-medium">{label}</span>
          <span className="col-start-2 text-xs wrap-anywhere text-muted">{describeFields(action)}</span>
        </button>
        <button
          type="button"
          aria-label={`Remove: ${label} at ${action.at_ms} ms`}
          className="size-7 rounded-md text-muted hover:bg-raised hover:text-down"
          onClick={() => onChange(withoutAction(document, index))}
        >
          ✕
        </button>
      </div>
    );
  };
  const at_ms = Math.min(Math.ceil(suggestedTime), experiment.duration_ms);
  return (
    <section ref={section} tabIndex={-1} aria-label="Actions" className="outline-none">
      <div className="mb-1 flex items-center justify-between">
        <h2 className="font-semibold">Actions</h2>
        <Button small variant="primary" onClick={() => setEdited("new")}>
          Add an action
        </Button>
      </div>
      {edited === "new" && form(createAction("isolate", { at_ms }))}
      {actions.length === 0 && <p className="text-muted">This experiment has no actions yet.</p>}
      <ol>
        {actions.slice(0, shown).map((action, index) => (
          <li key={index}>{edited === action ? form(action, index) : row(action, index)}</li>
        ))}
      </ol>
      {actions.length > shown && (
        <Button small className="mt-1 w-full" onClick={() => setShown(actions.length)}>
          Show all {actions.length} actions
        </Button>
      )}
    </section>
  );
}
