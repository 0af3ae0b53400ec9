import { cloneElement, useId, type ReactElement } from "react";

export const INPUT = "h-8 w-full min-w-0 rounded-md border border-line bg-panel px-1.5 placeholder:text-muted";

// Puts a small label above an input.
export function Labelled({ label, wide, children }: { label: string; wide?: boolean; children: ReactElement }) {
  const id = useId();
  return (
    <div className={wide ? "col-span-full" : "self-end"}>
      <label htmlFor={id} className="mb-0.5 block text-xs text-muted">
        {label}
      </label>
      {cloneElement(children, { id })}
    </div>
  );
}
