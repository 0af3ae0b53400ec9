// A form with all fields of one action.
import { useState, type FormEvent } from "react";
import type { Action, Experiment } from "@/api/lab";
import { Button } from "@/components/Button";
import { ACTION_GROUPS, ACTION_KINDS, createAction, type Field } from "@/features/lab/editor/actionKinds";
import { nodeNamesOf } from "@/features/lab/editor/edits";
import { FieldInput, readField } from "@/features/lab/editor/FieldInput";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";

interface ActionFormProps {
  action: Action;
  experiment: Experiment;
  submitLabel: string;
  onSubmit: (action: Action) => void;
  onCancel: () => void;
}

export function ActionForm({ action, experiment, submitLabel, onSubmit, onCancel }: ActionFormProps) {
  const [kind, setKind] = useState(action.do);
  const time: Field = {
    name: "at_ms",
    label: "Time (ms)",
    type: "number",
    fractions: true,
    min: 0,
    max: experiment.duration_ms,
  };
  const fields = [time, ...(ACTION_KINDS.get(kind)?.fields ?? [])];
  const initial = kind === action.do ? action : createAction(kind, action);
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const values = fields.map((field) => [field.name, readField(field, form)]);
    onSubmit({ at_ms: 0, do: kind, ...Object.fromEntries(values.filter(([, value]) => value !== undefined)) });
  };
  return (
    <form aria-label="Action" onSubmit={submit} className="my-1 grid grid-cols-2 gap-2 rounded-lg bg-raised p-2.5">
      <Labelled label="What happens" wide>
        <select autoFocus className={INPUT} value={kind} onChange={(event) => setKind(event.target.value)}>
          {ACTION_GROUPS.map((group) => (
            <optgroup key={group} label={group}>
              {[...ACTION_KINDS]
                .filter(([, known]) => known.group === group)
                .map(([name, { label }]) => (
                  <option key={name} value={name}>
                    {label}
                  </option>
                ))}
            </optgroup>
          ))}
        </select>
      </Labelled>
      {fields.map((field) => (
        <FieldInput
          key={`${field.name} ${field.label} ${field.optional}`}
          field={field}
          value={initial[field.name]}
          nodeNames={nodeNamesOf(experiment)}
        />
      ))}
      <div className="col-span-2 flex justify-end gap-2">
        <Button onClick={onCancel}>Cancel</Button>
        <Button type="submit" variant="primary">
          {submitLabel}
        </Button>
      </div>
    </form>
  );
}
