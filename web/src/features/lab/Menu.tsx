import { useId, useState, type ReactNode } from "react";
import { Button } from "@/components/Button";

// A button that opens a panel below itself, at the right edge of the window. The panel takes the focus.
export function Menu({ title, children }: { title: string; children: ReactNode }) {
  const id = useId();
  const [top, setTop] = useState(0);
  // React 18 does not know the popover attributes. It passes them to the DOM only if they are written in lower case.
  const [toggle, panel] = [{ popovertarget: id }, { id, popover: "auto" }];
  return (
    <>
      <Button {...toggle} onClick={({ currentTarget }) => setTop(currentTarget.getBoundingClientRect().bottom)}>
        {title}
      </Button>
      <div
        {...panel}
        ref={(element) => element?.setAttribute("autofocus", "")}
        tabIndex={0}
        role="dialog"
        aria-label={title}
        style={{ top, maxHeight: `calc(100dvh - ${top}px - 1rem)` }}
        className="inset-auto right-2 mt-1.5 w-[min(24rem,100vw-1rem)] rounded-lg border border-line bg-panel p-3 pt-0 text-ink shadow-lg -outline-offset-2"
      >
        <div className="sticky top-0 flex items-center justify-between bg-panel py-2 font-semibold">
          {title}
          <Button small {...toggle}>
            Close
          </Button>
        </div>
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
