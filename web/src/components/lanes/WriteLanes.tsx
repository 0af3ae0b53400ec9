import { MarkLane } from "@/components/lanes/MarkLane";
import type { Period } from "@/components/time";
import { formatMilliseconds, formatRange } from "@/scenarios/writes";
import type { Seen, SeenWrite } from "@/state/lanes";

// The page's own writes, each from its request to its response. Errors get a lane of their own.
export function WriteLanes({ seen, range }: { seen: readonly Seen[]; range: Period }) {
  const writes = seen
    .filter((each) => each.type === "write")
    .map((write) => ({ ...write, from: write.at - write.elapsedMs, to: write.at }));
  const errors = writes.filter(({ status }) => status === 0 || status >= 400);
  const committed = writes.filter((write) => !errors.includes(write));
  return (
    <>
      <MarkLane
        title="Writes"
        empty={errors.length > 0 ? "none acknowledged to this page" : "none from this page"}
        marks={committed}
        range={range}
        color="text-ink"
        labelOf={latencyOf}
        labelWidth={35}
      />
      {errors.length > 0 && (
        <MarkLane title="Errors" marks={errors} range={range} color="text-down" labelOf={errorOf} labelWidth={50} />
      )}
    </>
  );
}

function latencyOf(writes: SeenWrite[]): string {
  const times = writes.map(({ elapsedMs }) => elapsedMs);
  return times.length > 1 ? `${times.length} × ${formatRange(times)}` : formatMilliseconds(times[0]!);
}

function errorOf(writes: SeenWrite[]): string {
  if (writes.length > 1) return `${writes.length} errors`;
  return writes[0]!.status ? `${writes[0]!.status} after ${latencyOf(writes)}` : "no response";
}
