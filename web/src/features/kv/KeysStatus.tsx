import { classNames } from "@/components/classNames";
import type { WatchedKeys } from "@/features/kv/keyWatcher";
import { getNextCursor } from "@/features/kv/keyList";
import { useSelector } from "@/state/hooks";
import { streamRefusal } from "@/state/state";

const WORDS: Record<WatchedKeys["mode"], { text: string; color: string }> = {
  reading: { text: "Loading…", color: "bg-muted" },
  watching: { text: "Live: updates automatically", color: "bg-leader" },
  broken: { text: "Connection lost, retrying", color: "bg-down" },
};

export function KeysStatus({ watchedKeys }: { watchedKeys: WatchedKeys }) {
  const { prefix, list, error } = watchedKeys;
  // The event stream notices a frozen node sooner than the watch does.
  const lost = useSelector((state) => state.connection.status === "reconnecting" && !streamRefusal(state));
  const mode = lost && watchedKeys.mode === "watching" ? "broken" : watchedKeys.mode;
  const { text, color } = WORDS[mode];
  const { length } = list.rows;
  const count = `${getNextCursor(list) === null ? "" : "The first "}${length || "No"} ${length === 1 ? "key" : "keys"}`;
  return (
    <div className="flex items-baseline justify-between gap-3 text-xs text-muted">
      <p role="status" data-mode={mode} data-prefix={prefix} className="min-w-0 break-words">
        <span aria-hidden="true" className={classNames("mr-1.5 inline-block size-2 rounded-full", color)} />
        {text}
        {error && <span className="text-down">: {error}</span>}
      </p>
      {list.spans.length > 0 && <p className="shrink-0">{count}</p>}
    </div>
  );
}
