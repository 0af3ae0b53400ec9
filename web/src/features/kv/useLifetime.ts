import { useEffect, useState } from "react";
import { getKey } from "@/api/keys";

export interface Lifetime {
  lease?: number | undefined;
  // If the key has a time to live: the earliest time at which it can expire, on the browser's clock.
  expiresAt?: number | undefined;
}

// Looks up the key's lease or deadline, which watches do not report. Asks again whenever `version` changes.
export function useLifetime(key: string, version: number): Lifetime {
  const [lifetime, setLifetime] = useState<Lifetime>({});
  useEffect(() => {
    const controller = new AbortController();
    const askedAt = Date.now();
    getKey(key, "linearizable", controller.signal).then(
      ({ data: { lease, remaining_ms } }) =>
        setLifetime({ lease, expiresAt: remaining_ms === undefined ? undefined : askedAt + remaining_ms }),
      // The result is only a hint for the user. Saving looks up the time to live again.
      () => undefined,
    );
    return () => controller.abort();
  }, [key, version]);
  return lifetime;
}
