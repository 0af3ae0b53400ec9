import { useEffect } from "react";

// Lets the browser ask before it leaves or reloads the page, if `hasDraft` is true at that moment.
export function useLeaveWarning(hasDraft: () => boolean): void {
  useEffect(() => {
    const ask = (event: Event): void => {
      if (hasDraft()) event.preventDefault();
    };
    addEventListener("beforeunload", ask);
    return () => removeEventListener("beforeunload", ask);
  }, [hasDraft]);
}
