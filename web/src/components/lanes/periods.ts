// Turns what the page has seen into the periods that the lanes show.
import { IDLE_TIMEOUT_MS } from "@/api/eventStream";
import { formatTime, type Period } from "@/components/time";
import type { NodeRole, Seen, SeenCluster } from "@/state/lanes";

// Joins the items of consecutive reports into periods. An item lasts until the next report, unless that report comes so
// late that the page knows nothing about the time in between.
function periodsOf<Item>(
  seen: readonly Seen[],
  itemsOf: (report: SeenCluster) => Item[],
  continues: (before: Item, now: Item) => boolean,
): (Item & Period)[] {
  const periods = new Set<Item & Period>();
  let open: (Item & Period)[] = [];
  for (const report of seen.filter((each) => each.type === "cluster")) {
    open = open.filter(({ to }) => report.at - to < IDLE_TIMEOUT_MS);
    for (const period of open) period.to = report.at;
    open = itemsOf(report).map((item) =>
      Object.assign(open.find((before) => continues(before, item)) ?? { from: report.at, to: report.at }, item),
    );
    for (const period of open) periods.add(period);
  }
  return [...periods];
}

export function rolePeriods(seen: readonly Seen[]): (NodeRole & Period)[] {
  return periodsOf(
    seen,
    ({ nodes }) => nodes,
    (before, now) => before.id === now.id && before.state === now.state && before.term === now.term,
  );
}

export function faultPeriods(seen: readonly Seen[]) {
  return periodsOf(
    seen,
    ({ faults }) => faults,
    (before, now) => before.text === now.text,
  );
}

export function describePeriod(text: string, { from, to }: Period): string {
  return `${text} from ${formatTime(from)} to ${formatTime(to)}`;
}
