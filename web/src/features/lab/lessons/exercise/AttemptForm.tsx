// The form in which the learner composes an attempt: either faults, or one protection.
import { useId, useState, type FormEvent } from "react";
import type { AllowedFaults, Exercise, Option } from "@/api/lessons";
import { Button } from "@/components/Button";
import { formatFault, newFault, parseFault, serverMenusOf, type Fault } from "@/features/lab/lessons/exercise/choices";
import { DIMMED, PRIMARY } from "@/features/lab/lessons/Stage";

interface ChoiceProps {
  label: string;
  options: Option[];
  value: string;
  onChange: (value: string) => void;
}

function Select({ label, options, value, onChange }: ChoiceProps) {
  const id = useId();
  return (
    <div className="grid grid-cols-[6.5rem_minmax(0,1fr)] items-center gap-2">
      <label htmlFor={id} className="text-sm text-muted">
        {label}
      </label>
      <select
        id={id}
        required
        value={value}
        onChange={(event) => onChange(event.target.value)}
        className="h-10 rounded-lg border border-muted bg-panel px-2"
      >
        {options.length > 1 && <option value="">Choose…</option>}
        {options.map(({ name, text }) => (
          <option key={name} value={name}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

function Radios({ label, options, value, onChange }: ChoiceProps) {
  const group = useId();
  return (
    <fieldset className="flex min-w-0 flex-col">
      <legend className="mb-1 font-semibold">{label}</legend>
      {options.map(({ name, text }) => (
        <label key={name} className="flex cursor-pointer gap-2.5 py-1">
          <input
            type="radio"
            name={group}
            value={name}
            required
            checked={name === value}
            onChange={() => onChange(name)}
            className="mt-0.5 size-4.5 shrink-0 accent-accent"
          />
          {text}
        </label>
      ))}
    </fieldset>
  );
}

interface FaultMenusProps {
  label: string;
  allow: AllowedFaults;
  fault: Fault;
  onChange: (fault: Fault) => void;
}

function FaultMenus({ label, allow, fault, onChange }: FaultMenusProps) {
  const bind = (field: keyof Fault) => ({
    value: fault[field],
    onChange: (to: string) => onChange({ ...fault, [field]: to }),
  });
  const faults = allow.faults.map(({ name, text }) => ({
    name,
    text: text
      .replace("{node} and {other}", "two servers")
      .replace("{node}", "one server")
      .replace("{other}", "another"),
  }));
  const [servers, nodes = []] = [serverMenusOf(allow, fault), allow.nodes];
  return (
    <div data-fault className="flex flex-col gap-2">
      <Radios label={label} options={faults} {...bind("fault")} />
      {servers.includes("node") && (
        <Select label={servers.length > 1 ? "First server" : "Which server"} options={nodes} {...bind("node")} />
      )}
      {servers.includes("other") && <Select label="Second server" options={nodes} {...bind("other")} />}
      {allow.moments.length > 1 && <Select label="When" options={allow.moments} {...bind("moment")} />}
    </div>
  );
}

function Faults({
  allow,
  faults,
  onChange,
}: {
  allow: AllowedFaults;
  faults: Fault[];
  onChange: (to: Fault[]) => void;
}) {
  return (
    <>
      {faults.map((fault, index) => (
        <FaultMenus
          key={index}
          label={allow.count === 1 ? "Choose one fault" : `Fault ${index + 1} of at most ${allow.count}`}
          allow={allow}
          fault={fault}
          onChange={(to) => onChange(faults.map((old, at) => (at === index ? to : old)))}
        />
      ))}
      {allow.count > 1 && (
        <div className="flex flex-wrap gap-2 text-sm">
          <Button
            aria-disabled={faults.length === allow.count}
            className={DIMMED}
            onClick={() => faults.length < allow.count && onChange([...faults, newFault(allow)])}
          >
            Add another fault
          </Button>
          <Button
            aria-disabled={faults.length === 1}
            className={DIMMED}
            onClick={() => faults.length > 1 && onChange(faults.slice(0, -1))}
          >
            Remove the last fault
          </Button>
        </div>
      )}
    </>
  );
}

interface AttemptFormProps {
  exercise: Exercise;
  // The choices with which the form starts.
  initial: string[];
  onRun: (choices: string[]) => void;
}

export function AttemptForm({ exercise: { allow, protections }, initial, onRun }: AttemptFormProps) {
  const [faults, setFaults] = useState(allow && initial.length === 0 ? [newFault(allow)] : initial.map(parseFault));
  const [protection, setProtection] = useState(initial[0] ?? "");
  const submit = (event: FormEvent) => {
    event.preventDefault();
    onRun(allow ? faults.map((fault) => formatFault(allow, fault)) : [protection]);
  };
  return (
    <form
      aria-label="Your attempt"
      onSubmit={submit}
      className="flex flex-col gap-3 rounded-xl bg-raised p-3 text-base leading-snug"
    >
      {allow && <Faults allow={allow} faults={faults} onChange={setFaults} />}
      {protections && (
        <Radios label="Switch on one protection" options={protections} value={protection} onChange={setProtection} />
      )}
      <button type="submit" className={PRIMARY}>
        Run it
      </button>
    </form>
  );
}
