import type { Member } from "@/api/types";
import { classNames } from "@/components/classNames";
import { logFraction } from "@/components/logFraction";
import { shortIndex } from "@/components/shortIndex";

const PROGRESS: Record<NonNullable<Member["progress"]>, { word: string; title: string }> = {
  probe: { word: "probing", title: "The leader is searching for the last entry that both logs share" },
  replicate: { word: "replicating", title: "The leader sends new entries as they arrive" },
  snapshot: { word: "receiving snapshot", title: "The leader is sending a snapshot" },
};

const ENTRIES_IN_BAR = 1000;

// Shows as a progress bar how far a member has caught up with the leader's log.
export function ReplicationProgress({ member, last_index }: { member: Member; last_index: number }) {
  const { match_index, progress } = member;
  if (match_index === undefined || !progress)
    return <p className="text-xs text-muted">Replication progress is unknown without a report from the leader.</p>;
  const behind = Math.max(0, last_index - match_index);
  const percent = Math.floor(100 * logFraction(match_index, last_index, ENTRIES_IN_BAR));
  return (
    <div className="flex items-center gap-2 text-xs">
      <div
        role="meter"
        aria-label={`Log of ${member.id}`}
        aria-valuemin={0}
        aria-valuemax={100}
        aria-valuenow={percent}
        className="h-1.5 w-20 shrink-0 overflow-hidden rounded-full bg-line"
      >
        <div
          className={classNames("h-full", behind === 0 ? "bg-leader" : "bg-candidate")}
          style={{ width: `${percent}%` }}
        />
      </div>
      <p className="min-w-0 truncate text-muted" title={PROGRESS[progress].title}>
        <span className="font-mono">{shortIndex(match_index)}</span>
        {behind > 0 && match_index > 0 && <span className="text-candidate">, {behind} behind</span>} ·{" "}
        {PROGRESS[progress].word}
      </p>
    </div>
  );
}
