import { Fragment } from "react";
import type { History } from "@/api/health";
import { classNames } from "@/components/classNames";
import { isNodeLost, wordsOf } from "@/components/healthStyles";
import { formatTime, place } from "@/components/time";
import { TimeAxis } from "@/components/TimeAxis";
import { useShortName } from "@/components/useShortName";
import { observedPeriod, problemPeriods, uncoveredParts, type ProblemPeriod } from "@/features/history/periods";
import type { TimeRange } from "@/features/history/series";
import { useSelector } from "@/state/hooks";

const COLORS = { warning: "bg-[#fbbf24] text-[#131a24]", critical: "bg-[#dc2626] text-[#fff]" };

// Shows when each node had problems, as one bar per node. The first bar combines all problems of the cluster.
export function HealthBars({ history, range }: { history: History; range: TimeRange }) {
  const health = useSelector((state) => state.clusterState.health);
  const shortName = useShortName(20);
  if (!health) return null;
  const periods = problemPeriods(history, health);
  return (
    <div className="grid grid-cols-[auto_1fr] items-center gap-x-2 gap-y-0.5 text-xs">
      {["", ...health.nodes.map(({ id }) => id)].map((node) => {
        const own = periods.filter((period) => node === "" || period.node === node);
        return (
          <Fragment key={node}>
            <span title={node}>{node ? shortName(node) : "Cluster"}</span>
            <div
              role="img"
              aria-label={own.map((period) => describe(period, range)).join("; ") || "no problems"}
              data-bar={node}
              className="relative h-4 overflow-hidden rounded-sm bg-raised *:absolute *:inset-y-0"
            >
              <div
                className="bg-[#22c55e]/30"
                style={place(observedPeriod(history, health), range)}
                title="no problems"
              />
              {uncoveredParts(own).map(({ part, period }, i) => (
                <div
                  key={i}
                  title={describe(period, range)}
                  style={place(part, range)}
                  className={classNames(
                    "@container min-w-0.75 overflow-hidden",
                    COLORS[node && isNodeLost(period.kind) ? "critical" : period.severity],
                  )}
                >
                  <span className="hidden truncate px-1 text-2xs leading-4 font-medium @min-[4rem]:block">
                    {period.node !== node && `${shortName(period.node)}: `}
                    {wordsOf(period.kind)}
                  </span>
                </div>
              ))}
            </div>
          </Fragment>
        );
      })}
      <TimeAxis range={range} />
    </div>
  );
}

function describe({ kind, from, to }: ProblemPeriod, range: TimeRange): string {
  return `${wordsOf(kind)}${from < range.from ? "" : ` from ${formatTime(from)}`} until ${formatTime(to)}`;
}
