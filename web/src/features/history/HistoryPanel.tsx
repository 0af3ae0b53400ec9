import { useState } from "react";
import type { History, Sample } from "@/api/health";
import { Panel } from "@/components/Panel";
import { formatTime } from "@/components/time";
import { useShortName } from "@/components/useShortName";
import { Chart } from "@/features/history/Chart";
import { HealthBars } from "@/features/history/HealthBars";
import { rangeOf, seriesPerNode, sumOverNodes, type Series } from "@/features/history/series";
import { useSelector } from "@/state/hooks";

// Shows the problems and the measurements that the servers have kept from the last 15 minutes.
export function HistoryPanel() {
  const { latest: history, error } = useSelector((state) => state.history);
  const shortName = useShortName(12);
  const [pointedTime, setPointedTime] = useState<number>();
  if (!history) {
    return (
      <Panel title="Last 15 minutes">
        <p className="px-3 pb-3 text-muted">{error ? `The history could not be loaded: ${error}.` : "Loading."}</p>
      </Panel>
    );
  }
  const range = rangeOf(history);
  // By default, the legends show the latest sample that is at least one second old. Some nodes may lack a newer one.
  const shownTime = pointedTime ?? Math.floor((range.to - 1000) / range.step) * range.step;
  const missing = history.nodes.flatMap(({ node, error: why }) => (why ? [node] : []));
  return (
    <Panel
      title={`Last ${(range.to - range.from) / 60_000} minutes`}
      aside={<p className="text-xs text-muted">values at {formatTime(shownTime)}</p>}
      className="flex-1"
    >
      <div className="space-y-2 px-3 pb-3">
        {error && <p className="text-xs text-candidate">The history is not up to date: {error}.</p>}
        <HealthBars history={history} range={range} />
        <div className="grid gap-x-6 gap-y-3 sm:grid-cols-2">
          {Object.entries(chartsOf(history, shortName)).map(([title, series]) => (
            <Chart
              key={title}
              title={title}
              series={series}
              range={range}
              shownTime={shownTime}
              pointing={pointedTime !== undefined}
              onPoint={setPointedTime}
            />
          ))}
        </div>
        {missing.length > 0 && (
          <p className="text-xs wrap-anywhere text-muted">
            The charts lack the measurements of {missing.join(", ")}, which did not respond.
          </p>
        )}
      </div>
    </Panel>
  );
}

function chartsOf(history: History, shortName: (id: string) => string): Record<string, Series[]> {
  const perNode = (valueOf: (sample: Sample) => number | undefined) =>
    seriesPerNode(history, valueOf).map((series) => ({ ...series, name: shortName(series.name) }));
  return {
    "Client requests per second": [
      { name: "writes", color: "var(--leader)", values: sumOverNodes(history, (sample) => sample.writes_per_s) },
      { name: "reads", color: "var(--muted)", values: sumOverNodes(history, (sample) => sample.reads_per_s) },
      { name: "errors", color: "var(--down)", values: sumOverNodes(history, (sample) => sample.errors_per_s) },
    ],
    "Entries behind the leader": perNode((sample) => sample.lag),
    "Mean write latency, ms": perNode((sample) => sample.write_ms || undefined),
    "Mean disk sync, ms": perNode((sample) => sample.sync_ms || undefined),
  };
}
