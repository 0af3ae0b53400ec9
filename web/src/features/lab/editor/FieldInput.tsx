// The input for one field of an action. The browser validates the input when its form is submitted.
import type { Field } from "@/features/lab/editor/actionKinds";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";

interface FieldInputProps {
  field: Field;
  value: unknown;
  nodeNames: string[];
  onChange: (value: string | string[] | boolean) => void;
}

const NODE_HINTS: Record<string, string> = { leader: "leader now", L: "L: first leader" };

export function FieldInput({ field, value, nodeNames, onChange }: FieldInputProps) {
  const { label, optional } = field;
  const common = {
    required: !optional,
    value: String(value ?? ""),
    onChange: ({ target }: { target: { value: string } }) => onChange(target.value),
    className: INPUT,
  };
  // The inputs also show a chosen node that the cluster no longer has, so that the user can replace it.
  const chosen = [value || []].flat().map(String);
  const nodes = [...new Set([...nodeNames, ...chosen])];
  switch (field.type) {
    case "node":
      return (
        <Labelled label={label}>
          <select {...common}>
            {optional && <option value="">{field.none}</option>}
            {nodes.map((node) => (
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
          {nodes.map((node) => (
            <label key={node} className="flex min-h-6 items-center gap-1">
              <input
                type="checkbox"
                checked={chosen.includes(node)}
                onChange={({ target }) =>
                  onChange(target.checked ? [...chosen, node] : chosen.filter((other) => other !== node))
                }
              />
              {node}
            </label>
          ))}
        </fieldset>
      );
    case "flag":
      return (
        <label className="col-span-2 flex min-h-6 items-center gap-1.5">
          <input type="checkbox" checked={value === true} onChange={({ target }) => onChange(target.checked)} />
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

// Converts the value of an input to the value of its field. Returns undefined if an optional field is empty.
export function readField({ type, optional }: Field, value: unknown): unknown {
  const isEmpty = value === false || String(value ?? "") === "";
  if (optional && isEmpty) return undefined;
  return { node: value, text: value, nodes: value ?? [], number: Number(value), flag: !isEmpty }[type];
}
