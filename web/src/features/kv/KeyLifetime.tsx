import { formatDuration } from "@/components/time";
import { useNow } from "@/components/useNow";
import { useLifetime } from "@/features/kv/useLifetime";

// Says when a key goes away by itself. Shows nothing for a permanent key.
export function KeyLifetime({ name, version }: { name: string; version: number }) {
  const { lease, expiresAt } = useLifetime(name, version);
  const now = useNow(1000, expiresAt !== undefined);
  if (lease !== undefined) return <> · deleted when lease {lease} ends</>;
  if (expiresAt === undefined) return null;
  return <> · {expiresAt - now < 1000 ? "due to expire" : `expires in ${formatDuration(expiresAt - now)}`}</>;
}
