import { classNames } from "@/components/classNames";
import { FAULT_COLORS } from "@/components/faultColors";
import { MarkLane } from "@/components/lanes/MarkLane";
import { faultPeriods, rolePeriods } from "@/components/lanes/periods";
import { RoleLane, ROLES } from "@/components/lanes/RoleLane";
import { WriteLanes } from "@/components/lanes/WriteLanes";
import { place } from "@/components/time";
import { TimeAxis } from "@/components/TimeAxis";
import { useSelector } from "@/state/hooks";

// While a record is short and still grows, it fills an axis of this length, so that the scale does not keep changing.
const MIN_AXIS_MS = 9_000;

// Shows faults, the roles of the nodes, and the page's writes on one time axis. The picture covers the latest run of
// `scenario`, or the last minute if there is no such run.
export function Lanes({ scenario = "" }: { scenario?: string }) {
  const run = useSelector(({ lanes }) => lanes.runs[scenario]);
  const seen = useSelector(({ lanes }) => run?.seen ?? lanes.recent);
  const grows = useSelector(({ lanes }) => seen.at(-1) === lanes.recent.at(-1));
  if (seen.length === 0) return null;
  const from = seen[0]!.at;
  const range = { from, to: Math.max(seen.at(-1)!.at, from + (grows ? MIN_AXIS_MS : 1)) };
  const [roles, faults] = [rolePeriods(seen), faultPeriods(seen)];
  const nodes = [...new Set(roles.map(({ id }) => id))].sort();
  // Each distinct fault gets a lane. Without faults, an empty lane keeps the picture's height.
  const faultLanes = faults.length > 0 ? [...new Set(faults.map(({ text }) => text))] : [""];
  const legend = Object.values(ROLES).filter((role) => roles.some(({ state }) => ROLES[state] === role));
  return (
    <figure className="rounded-md border border-line px-2.5 pt-2 pb-1 text-xs">
      <figcaption className="mb-2 flex flex-wrap items-baseline gap-x-2.5 text-2xs text-muted">
        <span className="mr-auto text-xs font-semibold">{run ? "This run" : "Last minute"}</span>
        {legend.map(({ word, color }) => (
          <span key={word}>
            <span className={classNames("inline-block size-2 rounded-xs", color)} /> {word}
          </span>
        ))}
      </figcaption>
      <div className="relative isolate grid grid-cols-[auto_minmax(0,1fr)] gap-x-2 gap-y-1.5 tall:gap-y-2">
        {faultLanes.map((text) => {
          const marks = faults.filter((fault) => fault.text === text);
          const color = FAULT_COLORS[marks[0]?.action ?? "drop"];
          return (
            <MarkLane
              key={text}
              title="Fault"
              empty="none injected"
              marks={marks}
              range={range}
              color={color}
              labelOf={() => text}
              labelWidth={100}
            />
          );
        })}
        {nodes.map((node) => (
          <RoleLane key={node} node={node} roles={roles.filter(({ id }) => id === node)} range={range} />
        ))}
        <WriteLanes seen={seen} range={range} />
        <TimeAxis range={range} />
        {faults.map((fault, i) => (
          <div
            key={i}
            style={{ ...place(fault, range), gridRowStart: faultLanes.indexOf(fault.text) + 1 }}
            className={classNames("absolute inset-y-5 -z-1 col-start-2 bg-current/15", FAULT_COLORS[fault.action])}
          />
        ))}
      </div>
    </figure>
  );
}
