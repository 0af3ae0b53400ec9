import { useId } from "react";
import { classNames } from "@/components/classNames";

interface SegmentedControlProps<Id extends string> {
  label: string;
  options: readonly { id: Id; title: string }[];
  selected: NoInfer<Id>;
  onSelect(id: NoInfer<Id>): void;
}

// A choice between a few options: radio buttons that look like one bar.
export function SegmentedControl<Id extends string>({ label, options, selected, onSelect }: SegmentedControlProps<Id>) {
  const name = useId();
  return (
    <fieldset className="flex min-w-0 rounded-md border border-line bg-raised p-0.5">
      <legend className="sr-only">{label}</legend>
      {options.map(({ id, title }) => (
        <label
          key={id}
          className={classNames(
            "flex-1 cursor-pointer rounded px-2 py-1 text-center font-medium whitespace-nowrap has-focus-visible:outline-2 has-focus-visible:outline-accent",
            id === selected ? "bg-panel text-ink shadow-sm ring-1 ring-line" : "text-muted hover:text-ink",
          )}
        >
          <input type="radio" name={name} className="sr-only" checked={id === selected} onChange={() => onSelect(id)} />
          {title}
        </label>
      ))}
    </fieldset>
  );
}
