// Shows the logs of all nodes as a table. Two marks in each row show the newest leader's nextIndex and matchIndex.
import { memo, useLayoutEffect, useRef } from "react";
import { entryLabel } from "@/api/traceEvents";
import { classNames } from "@/components/classNames";
import { Panel } from "@/components/Panel";
import { STATUS_COLOR, StateGlyph } from "@/components/StateGlyph";
import { statusOf } from "@/features/lab/player/roles";
import type { Scene } from "@/features/lab/sandbox/recording";

const MIN_COLUMNS = 8;

export const termColour = (term: number): string => `var(--series-${(term + 5) % 6})`;

interface EntryProps {
  term: number;
  text: string;
  committed: boolean;
  believed?: boolean;
}

export function Entry({ term, text, committed, believed }: EntryProps) {
  const colour = believed ? "var(--down)" : termColour(term);
  return (
    <span
      style={{ borderColor: colour, background: `color-mix(in srgb, ${colour} ${committed ? 24 : 0}%, transparent)` }}
      className={classNames(
        "flex h-8 min-w-11 flex-col justify-center rounded border-[1.5px] px-0.5 text-center font-mono text-2xs leading-3 whitespace-nowrap text-ink",
        !committed && "border-dashed",
      )}
    >
      <b>
        t{term}
        {believed && " !"}
      </b>{" "}
      {text}
    </span>
  );
}

export const LogTable = memo(function LogTable({ scene }: { scene: Scene }) {
  const { nodes, leaders } = scene;
  const leader = leaders[0];
  const columns = Math.max(MIN_COLUMNS, ...nodes.map(({ log }) => (log.at(-1)?.[0] ?? 0) + 1));
  const indexes = Array.from({ length: columns }, (_, column) => column + 1);
  const scroller = useRef<HTMLDivElement>(null);
  const longest = Math.max(...nodes.map(({ log }) => log.length));
  useLayoutEffect(() => {
    const box = scroller.current!;
    const next = box.querySelectorAll<HTMLElement>("thead th")[longest + 1];
    if (next) box.scrollLeft = next.offsetLeft + next.offsetWidth - box.clientWidth;
  }, [longest]);
  const key = leader && <span className="text-xs text-muted">● matchIndex and ▲ nextIndex at {leader.id}</span>;
  return (
    <Panel title="Logs" aside={key}>
      <div ref={scroller} tabIndex={0} role="group" aria-label="Entries" className="relative mx-3 mb-1 overflow-x-auto">
        <table className="w-full">
          <thead className="text-2xs text-muted">
            <tr>
              <th className="sticky left-0 z-1 w-11 bg-panel text-left font-normal">index</th>
              {indexes.map((index) => (
                <th key={index} className="font-normal">
                  {index}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {nodes.map((node) => {
              const [next, match] = leader?.progress?.[node.id] ?? [];
              const entries = new Map(node.log.map((entry) => [entry[0], entry]));
              return (
                <tr key={node.id}>
                  <th scope="row" className="sticky left-0 z-1 bg-panel pr-1.5 pb-2">
                    <span className={classNames("flex items-center gap-1", STATUS_COLOR[statusOf(node)])}>
                      {node.id} {(!node.up || node.role === "Leader") && <StateGlyph status={statusOf(node)} />}
                    </span>
                  </th>
                  {indexes.map((index) => {
                    const entry = entries.get(index);
                    const committed = index <= node.commit;
                    const believed = committed && entry !== undefined && scene.isOnlyBelieved(entry);
                    return (
                      <td key={index} className={classNames("px-px py-0", !node.up && "grayscale")}>
                        {entry ? (
                          <Entry term={entry[1]} text={entryLabel(entry)} committed={committed} believed={believed} />
                        ) : (
                          <span className="block h-8 min-w-11 rounded bg-raised" />
                        )}
                        {entry && (
                          <span className="sr-only">
                            {believed ? ", believed committed" : committed ? ", committed" : ", not committed"}
                          </span>
                        )}
                        <span aria-hidden="true" className="-mt-1 block h-3 text-center text-xs leading-[0.625rem]">
                          {index === match ? "●" : index === next && "▲"}
                        </span>
                      </td>
                    );
                  })}
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
    </Panel>
  );
});
