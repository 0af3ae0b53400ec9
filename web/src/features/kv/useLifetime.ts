import { useEffect, useState } from "react";
import { getKey } from "@/api/keys";

// Whether the key has a time to live, which lists and watches do not report. Asks again whenever `version` changes.
export function useExpires(key: string, version: number): boolean {
  const [expires, setExpires] = useState(false);
  useEffect(() => {
    const controller = new AbortController();
    getKey(key, "linearizable", controller.signal).then(
      ({ data }) => setExpires(data.remaining_ms !== undefined),
      // The result is only a hint for the user. Saving looks up the time to live again.
      () => undefined,
    );
    return () => controller.abort();
  }, [key, version]);
  return expires;
}
