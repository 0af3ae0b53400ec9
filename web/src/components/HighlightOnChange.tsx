import { useEffect, useRef, useState, type ReactNode } from "react";
import { classNames } from "@/components/classNames";

const HIGHLIGHT_MS = 1_600;

interface HighlightOnChangeProps {
  // The content is highlighted for a moment when this value changes. Undefined if the value is not known yet.
  value: string | number | undefined;
  className?: string;
  children: ReactNode;
}

export function HighlightOnChange({ value, className, children }: HighlightOnChangeProps) {
  const before = useRef(value);
  const [highlighted, setHighlighted] = useState(false);

  useEffect(() => {
    const known = before.current !== undefined && value !== undefined;
    const changed = known && before.current !== value;
    before.current = value;
    if (!changed) return;
    setHighlighted(true);
    const timer = setTimeout(() => setHighlighted(false), HIGHLIGHT_MS);
    return () => clearTimeout(timer);
  }, [value]);

  return <span className={classNames("rounded", highlighted && "highlighted", className)}>{children}</span>;
}
