import type { ReactNode } from "react";

// A section of the sidebar that the user can open and close.
export function Disclosure({
  title,
  note,
  open,
  children,
}: {
  title: string;
  note?: string;
  open?: boolean;
  children: ReactNode;
}) {
  return (
    <details open={open} className="border-t border-line">
      <summary className="py-2 font-semibold">
        {title} {note && <span className="float-right font-medium text-down">{note}</span>}
      </summary>
      <div className="pb-3">{children}</div>
    </details>
  );
}
