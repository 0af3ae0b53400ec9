import { useMemo, type CSSProperties } from "react";
import { Panel } from "@/components/Panel";
import { classNames } from "@/components/classNames";
import { shortNames } from "@/components/shorten";
import { useSelector } from "@/state/hooks";
import { LogRow } from "@/features/log/LogRow";
import { Progress } from "@/features/log/Progress";
import { indexLabel, progressOf, rowsOf } from "@/features/log/rows";

// The width of a digit in the column of the indexes.
const DIGIT_REM = 0.46;

export function ReplicationLog() {
  const log = useSelector((state) => state.clusterState.log);
  const rows = useMemo(() => rowsOf(log), [log]);
  const nodes = log?.nodes ?? [];
  const crowded = nodes.length > 4;
  const indexRem = Math.max(3, ...rows.map((row) => 0.25 + indexLabel(row).length * DIGIT_REM));
  const names = shortNames(
    nodes.map(({ node }) => node),
    10,
  );
  return (
    <Panel
      title="Replication log"
      aside={<Progress {...progressOf(log)} />}
      // In a wide window, this panel takes the rest of its column, however many rows it has.
      className="shrink-0 wide:h-36 wide:grow"
    >
      {rows.length === 0 ? (
        <p className="px-3 py-3 text-muted">
          {log ? "No recent writes. Write a key on the KV ops tab." : "Waiting for data from the cluster."}
        </p>
      ) : (
        <div
          className="relative mb-1.5 min-h-0 overflow-auto px-2"
          tabIndex={0}
          role="group"
          aria-label="Latest entries of each node's log"
        >
          <table
            className="w-full min-w-(--width) table-fixed border-separate border-spacing-x-0.5 border-spacing-y-0.5 text-xs"
            style={{ "--width": `${indexRem + nodes.length * (crowded ? 2.625 : 3.625) + 5.5}rem` } as CSSProperties}
          >
            <thead className="sticky top-0 bg-panel">
              <tr className="text-left text-muted">
                <th scope="col" className="pr-1 text-right font-normal" style={{ width: `${indexRem}rem` }}>
                  index
                </th>
                {nodes.map(({ node, error }, i) => (
                  <th
                    key={node}
                    scope="col"
                    title={error ? `${node}: ${error}` : node}
                    className={classNames(
                      "text-center leading-tight font-normal wrap-anywhere",
                      crowded ? "w-10 text-2xs" : "w-14",
                    )}
                  >
                    {names[i]}
                  </th>
                ))}
                <th scope="col" className="pl-1 font-normal">
                  entry
                </th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <LogRow key={row.index} row={row} nodes={nodes.map(({ node }) => node)} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {rows.length > 0 && (
        <p className="shrink-0 px-3 pb-1 text-2xs text-muted">
          Conditions are not shown: a write may have had no effect.
        </p>
      )}
    </Panel>
  );
}
