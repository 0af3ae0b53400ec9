// The input for one field of an action. The browser validates the input when its form is submitted.
import type { Field } from "@/features/lab/editor/actionKinds";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";

interface FieldInputProps {
  field: Field;
  value: unknown;
  nodeNames: string[];
}

const NODE_HINTS: Record<string, string> = { leader: "leader now", L: "L: first leader" };

export function FieldInput({ field, value, nodeNames }: FieldInputProps) {
  const { name, label, optional } = field;
  const common = { name, required: !optional, defaultValue: String(value ?? ""), className: INPUT };
  switch (field.type) {
    case "node":
      return (
        <Labelled label={label}>
          <select {...common}>
            {optional && <option value="">{field.none}</option>}
            {nodeNames.map((node) => (
              <option key={node} value={node}>
                {NODE_HINTS[node] ?? node}
              </option>
            ))}
          </select>
        </Labelled>
      );
    case "nodes":
      return (
        <fieldset className="col-span-2 flex flex-wrap gap-x-3">
          <legend className="text-xs text-muted">{label}</legend>
          {nodeNames.map((node) => (
            <label key={node} className="flex min-h-6 items-center gap-1">
              <input type="checkbox" name={name} value={node} defaultChecked={[value].flat().includes(node)} />
              {node}
            </label>
          ))}
        </fieldset>
      );
    case "flag":
      return (
        <label className="col-span-2 flex min-h-6 items-center gap-1.5">
          <input type="checkbox" name={name} defaultChecked={value === true} />
          {label}
        </label>
      );
    case "number":
      return (
        <Labelled label={label}>
          <input
            {...common}
            type="number"
            min={field.min}
            max={field.max}
            step={field.fractions ? "any" : 1}
            placeholder={optional ? "default" : ""}
          />
        </Labelled>
      );
    case "text":
      return (
        <Labelled label={label}>
          <input
            {...common}
            maxLength={64}
            autoComplete="off"
            {...(field.word && { pattern: "[\\w.\\-]+", title: "Use only letters, digits, '-', '_' and '.'." })}
          />
        </Labelled>
      );
  }
}

// Reads the value of a field from a submitted form. Returns undefined if an optional field is empty.
export function readField({ name, type, optional }: Field, form: FormData): unknown {
  const values = form.getAll(name).filter((value) => value !== "");
  if (optional && values.length === 0) return undefined;
  return { node: values[0], text: values[0], nodes: values, number: Number(values[0]), flag: values.length > 0 }[type];
}
