import { formatDuration } from "@/components/time";
import { useNow } from "@/components/useNow";
import { useLifetime } from "@/features/kv/useLifetime";

// Says when a key goes away by itself. Shows nothing for a permanent key.
export function KeyLifetime({ name, version }: { name: string; version: number }) {
  const { lease, expiresAt } = useLifetime(name, version);
  const now = useNow(1000, expiresAt !== undefined);
  const show = (text: string) => <span className="ml-auto text-xs text-muted">{text}</span>;
  if (lease !== undefined) return show(`deleted when lease ${lease} ends`);
  if (expiresAt === undefined) return null;
  return show(expiresAt - now < 1000 ? "due to expire" : `expires in ${formatDuration(expiresAt - now)}`);
}
