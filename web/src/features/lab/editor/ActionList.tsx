// Lists the actions of an experiment: its faults and client operations. The user can add, change and remove actions.
import { useRef, useState } from "react";
import type { Action, LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import { ActionForm } from "@/features/lab/editor/ActionForm";
import { ACTION_KINDS, createAction, describeFields } from "@/features/lab/editor/actionKinds";
import type { Draft, DraftOf } from "@/features/lab/editor/drafts";
import { withoutAction } from "@/features/lab/editor/edits";

interface ActionListProps {
  document: LabDocument;
  draftOf: DraftOf;
  // The time in milliseconds that the form suggests for a new action.
  suggestedTime: number;
  onChange: (document: LabDocument) => void;
}

const PAGE_SIZE = 40;
const NEW = "new action";

// Names the form of each action after the action's content, because other edits change its position.
function namesOf(actions: Action[]): string[] {
  const copies = new Map<string, number>();
  return actions.map((action) => {
    const json = JSON.stringify(action);
    copies.set(json, (copies.get(json) ?? 0) + 1);
    return `${json} ${copies.get(json)}`;
  });
}

export function ActionList({ document, draftOf, suggestedTime, onChange }: ActionListProps) {
  // The name of the form that the user has opened last. Other forms stay open while they have a draft.
  const [opened, setOpened] = useState<string>();
  const [shown, setShown] = useState(PAGE_SIZE);
  const section = useRef<HTMLElement>(null);
  const { actions, duration_ms } = document.experiment;
  const close = () => {
    setOpened(undefined);
    section.current?.focus({ preventScroll: true });
  };
  const form = (draft: Draft<Action>, index?: number) => (
    <ActionForm document={document} draft={draft} index={index} onChange={onChange} onClose={close} />
  );
  const row = (action: Action, name: string, index: number) => {
    const label = ACTION_KINDS.get(action.do)?.label ?? action.do;
    return (
      <div className="flex items-start">
        <button
          type="button"
          className="grid min-w-0 flex-1 grid-cols-[3.6rem_1fr] items-baseline gap-x-2 rounded-md py-1 text-left hover:bg-raised"
          onClick={() => setOpened(name)}
        >
          <span className="text-right text-xs text-muted tabular-nums">{Math.round(action.at_ms)} ms</span>
          <span className="font-medium">{label}</span>
          <span className="col-start-2 text-xs wrap-anywhere text-muted">{describeFields(action)}</span>
        </button>
        <button
          type="button"
          aria-label={`Remove: ${label} at ${action.at_ms} ms`}
          className="size-7 rounded-md text-muted hover:bg-raised hover:text-down"
          // The second click of a double click lands on the action that has moved up.
          onClick={({ detail }) => detail < 2 && onChange(withoutAction(document, index))}
        >
          ✕
        </button>
      </div>
    );
  };
  const added = draftOf(NEW, createAction("isolate", { at_ms: Math.min(Math.ceil(suggestedTime), duration_ms) }));
  return (
    <section ref={section} tabIndex={-1} aria-label="Actions" className="outline-none">
      <div className="mb-1 flex items-center justify-between">
        <h2 className="font-semibold">Actions</h2>
        <Button small variant="primary" onClick={() => setOpened(NEW)}>
          Add an action
        </Button>
      </div>
      {(opened === NEW || added.exists) && form(added)}
      {actions.length === 0 && <p className="text-muted">This experiment has no actions yet.</p>}
      <ol>
        {namesOf(actions.slice(0, shown)).map((name, index) => {
          const draft = draftOf(name, actions[index]!);
          return (
            <li key={index}>{opened === name || draft.exists ? form(draft, index) : row(draft.values, name, index)}</li>
          );
        })}
      </ol>
      {actions.length > shown && (
        <Button small className="mt-1 w-full" onClick={() => setShown(actions.length)}>
          Show all {actions.length} actions
        </Button>
      )}
    </section>
  );
}
