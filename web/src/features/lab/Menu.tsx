import { useId, type ReactNode } from "react";
import { Button } from "@/components/Button";

// A button that opens a panel in the upper right corner of the window.
export function Menu({ title, children }: { title: string; children: ReactNode }) {
  const id = useId();
  // React 18 does not know the popover attributes. It passes them to the DOM only if they are written in lower case.
  const [opener, panel] = [{ popovertarget: id }, { id, popover: "auto" }];
  return (
    <>
      <Button {...opener}>{title}</Button>
      <div
        {...panel}
        className="inset-auto top-12 right-2 max-h-[calc(100dvh-4rem)] w-[min(24rem,100vw-1rem)] rounded-lg border border-line bg-panel p-3 text-ink shadow-lg"
      >
        {children}
      </div>
    </>
  );
}

// A line of a menu: a button, and a few words on what the button does.
export const MenuItem = ({ words, children }: { words: string; children: ReactNode }) => (
  <li className="grid grid-cols-[8.5rem_1fr] items-center gap-3">
    {children}
    <span className="text-xs text-muted">{words}</span>
  </li>
);
