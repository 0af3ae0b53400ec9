// A form with all fields of one action.
import type { Action } from "@/api/lab";
import { ACTION_GROUPS, ACTION_KINDS, createAction, type Field } from "@/features/lab/editor/actionKinds";
import { EditForm, type FormProps } from "@/features/lab/editor/EditForm";
import { nodeNamesOf, withAction } from "@/features/lab/editor/edits";
import { FieldInput, readField } from "@/features/lab/editor/FieldInput";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";
import { checked, LABELS } from "@/features/lab/editor/refusal";

// In the draft, a number that the user has typed is still a text.
interface ActionFormProps extends FormProps<Action> {
  // The position of the action in the experiment, or undefined for a new action.
  index: number | undefined;
  onClose: () => void;
}

export function ActionForm({ index, ...props }: ActionFormProps) {
  const { document } = props;
  const { experiment } = document;
  const { values, set } = props.draft;
  const time: Field = {
    name: "at_ms",
    label: LABELS["at_ms"]!,
    type: "number",
    fractions: true,
    min: 0,
    max: experiment.duration_ms,
  };
  const fields = [time, ...(ACTION_KINDS.get(values.do)?.fields ?? [])];
  const read = fields.map((field) => [field.name, readField(field, values[field.name])]);
  const action = { at_ms: 0, do: values.do, ...Object.fromEntries(read.filter(([, value]) => value !== undefined)) };
  return (
    <div className="my-1 rounded-lg bg-raised p-2.5">
      <EditForm
        name="Action"
        submitLabel={index === undefined ? "Add" : "Apply"}
        check={(options) => checked(withAction(document, action, index), options)}
        {...props}
      >
        <Labelled label="What happens" wide>
          <select
            autoFocus={!props.draft.exists}
            className={INPUT}
            value={values.do}
            onChange={(event) => set(createAction(event.target.value, values))}
          >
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
            key={field.name}
            field={field}
            value={values[field.name]}
            nodeNames={nodeNamesOf(experiment)}
            onChange={(value) => set({ ...values, [field.name]: value })}
          />
        ))}
      </EditForm>
    </div>
  );
}
