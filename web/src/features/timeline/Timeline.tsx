import { useMemo, useState } from "react";
import { SegmentedControl } from "@/components/SegmentedControl";
import { Panel } from "@/components/Panel";
import { useSelector } from "@/state/hooks";
import { entriesOf } from "@/features/timeline/entries";
import { TimelineRow } from "@/features/timeline/TimelineRow";

const FILTERS = [
  { id: "all", title: "All" },
  { id: "problems", title: "Problems" },
  { id: "page", title: "This page" },
] as const;

type Filter = (typeof FILTERS)[number]["id"];

export function Timeline() {
  const { latest: history, error } = useSelector((state) => state.history);
  const own = useSelector((state) => state.timeline);
  const [filter, setFilter] = useState<Filter>("all");
  const entries = useMemo(() => entriesOf(history, own), [history, own]);
  const shown = entries.filter(({ group, kind }) => (filter === "all" ? kind !== "scenario_step" : group === filter));
  return (
    <Panel title="Events" aside={<p className="text-xs text-muted">last 15 minutes</p>} className="min-h-96 flex-1">
      <div className="px-2 pb-1">
        <SegmentedControl label="Events to show" options={FILTERS} selected={filter} onSelect={setFilter} />
      </div>
      {error && <p className="px-3 text-xs text-candidate">Events may be missing: {error}.</p>}
      <div
        role="log"
        aria-label="Events, newest first"
        tabIndex={0}
        className="@container relative flex-1 basis-0 overflow-y-auto px-2 contain-size"
      >
        <ol className="divide-y divide-line">
          {shown.map((entry) => (
            <TimelineRow key={entry.key} entry={entry} />
          ))}
        </ol>
        {shown.length === 0 && history && !error && <p className="py-3 text-center text-muted">No events.</p>}
      </div>
    </Panel>
  );
}
