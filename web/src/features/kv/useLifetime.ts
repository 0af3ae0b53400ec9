import { useEffect, useState } from "react";
import { getKey } from "@/api/keys";
import { RequestError } from "@/api/request";

export interface Lifetime {
  lease?: number | undefined;
  // If the key has a time to live: the earliest time at which it can expire, on the browser's clock.
  expiresAt?: number | undefined;
}

const SHORTEST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 60_000;

// Looks up the key's lease or deadline, which watches do not report. Asks again whenever `version` changes, and from
// time to time while the key has a deadline, because the cluster's clock stops during outages.
export function useLifetime(key: string, version: number): Lifetime {
  const [lifetime, setLifetime] = useState<Lifetime>({});
  useEffect(() => {
    const controller = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const askAfter = (ms: number) => {
      if (controller.signal.aborted) return;
      timer = setTimeout(ask, Math.min(Math.max(ms, SHORTEST_PAUSE_MS), LONGEST_PAUSE_MS));
    };
    const ask = () => {
      const askedAt = Date.now();
      getKey(key, "linearizable", controller.signal).then(
        ({ data: { lease, remaining_ms } }) => {
          setLifetime({ lease, expiresAt: remaining_ms === undefined ? undefined : askedAt + remaining_ms });
          if (remaining_ms !== undefined) askAfter(remaining_ms);
        },
        // The result is only a hint for the user. Saving looks up the time to live again.
        (error: unknown) => {
          const isFinal = error instanceof RequestError && error.status >= 400 && error.status < 500;
          if (!isFinal) askAfter(SHORTEST_PAUSE_MS);
        },
      );
    };
    ask();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [key, version]);
  return lifetime;
}
