import { useLayoutEffect } from "react";

// Calls `actions[key]` when the user presses that key. Leaves keys alone that a form field, a menu or the browser needs.
export function useKeys(actions: Record<string, () => void>): void {
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const action = actions[event.key];
      const isTaken = event.target instanceof Element && event.target.closest("input, select, textarea, [popover]");
      if (!action || isTaken || event.altKey || event.metaKey) return;
      event.preventDefault();
      action();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  });
}
