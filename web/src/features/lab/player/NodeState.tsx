// The parts of a node beside its disc: its role and what it does, its voters, and its log.
import { memo, type ReactNode } from "react";
import { classNames } from "@/components/classNames";
import { STATUS_COLOR } from "@/components/StateGlyph";
import type { Entry } from "@/features/lab/player/entries";
import type { Scene, SceneNode } from "@/features/lab/player/scene";

const LOOKS: Record<Entry["state"], [style: string, mark?: string]> = {
  stored: ["border-follower bg-follower/10"],
  summary: ["border-line bg-panel small-80 text-muted"],
  uncommitted: ["border-dashed border-candidate bg-degraded-tint"],
  committed: ["border-leader bg-healthy-tint", "✔"],
  unsafe: ["border-down bg-degraded-tint", "!"],
  outdated: ["border-dashed border-muted text-muted"],
  corrupt: ["border-down bg-critical-tint text-down", "!"],
  lost: ["border-dashed border-down bg-critical-tint text-down"],
};

const PILL = "rounded-[0.8em] px-[0.55em] py-[0.15em] font-semibold dense:px-[0.3em] dense:py-0 dense:font-medium";

export function Status({ node: { status, title, tallies, notes } }: { node: SceneNode }) {
  return (
    <div className="flex flex-col items-center gap-[0.15em] pb-[0.4em] dense:pb-[0.1em] text-center leading-tight">
      <b className={classNames("font-semibold", status !== "absent" && STATUS_COLOR[status])}>{title}</b>
      {tallies.map(({ isEnough, text }) => (
        <span
          key={text}
          className={classNames(
            PILL,
            "small-85",
            isEnough ? "bg-leader text-panel" : "bg-degraded-tint text-candidate ring-1 ring-candidate ring-inset",
          )}
        >
          {text}
        </span>
      ))}
      {notes.map(({ text, bad, isHarm }) => (
        <span
          key={text}
          className={classNames(
            "appears small-85",
            isHarm ? `${PILL} bg-down text-panel` : bad ? "text-down" : "text-ink",
          )}
        >
          {text}
        </span>
      ))}
    </div>
  );
}

function Voters({ node }: { node: SceneNode }) {
  return node.voters.map(([title, ids]) => (
    <p
      key={title + ids}
      className="appears mb-[0.4em] dense:mb-[0.1em] dense:leading-[1.15] flex flex-wrap content-start justify-center gap-x-[0.12em] small-80"
    >
      <span className="w-full text-center text-muted">{title}</span>
      {ids.length === 0 && "unknown"}
      {ids.map((id) => (
        <b key={id} className="min-w-[1.1em] rounded-[0.3em] bg-follower text-center text-panel">
          {id.replace(/^n(?=\d+$)/, "")}
        </b>
      ))}
    </p>
  ));
}

function EntryBox({ entry: { text, state, notes, commitNote } }: { entry: Entry }) {
  const [style, mark] = LOOKS[state];
  return (
    <p
      data-entry={state}
      className={classNames(
        "drops-in relative grid grow content-center rounded-[0.5em] border-2 px-[0.15em] py-[0.2em] leading-tight dense:p-0 dense:leading-[1.1] wrap-anywhere transition-colors duration-300",
        style,
      )}
    >
      {mark && (
        <span
          className={classNames(
            "absolute -top-[0.6em] -right-[0.5em] grid size-[1.4em] dense:-top-[0.4em] dense:-right-[0.4em] dense:size-[1.1em] leading-none place-items-center rounded-full small-75 font-bold text-panel",
            state === "committed" ? "bg-leader" : "bg-down",
          )}
        >
          {mark}
        </span>
      )}
      <span
        className={classNames(
          "line-clamp-3 small-90 font-semibold dense:font-medium ",
          state === "lost" && "line-through",
        )}
      >
        {text}
      </span>
      {/* In a narrow column, only the box's look says whether the entry is committed. */}
      <span className="flex flex-wrap justify-center gap-x-[0.6em] small-75">
        {notes.map((note) => (
          <span key={note} className={note === commitNote ? "@max-[6rem]:hidden" : ""}>
            {note}
          </span>
        ))}
      </span>
    </p>
  );
}

const SHELF =
  "flex flex-col gap-[0.35em] rounded-[0.7em] border p-[0.3em] text-center dense:gap-[0.1em] dense:p-[0.1em]";

// Divides the memory or the disk of a node into rows. A deleted entry shares a row with the entry that has taken its
// place, so that the following entries stay in line with their copies on other nodes.
function rowsOf({ entries = [] }: SceneNode, inMemory: boolean): Entry[][] {
  const rows: Entry[][] = [];
  const lost: Entry[] = [];
  for (const entry of entries.filter((one) => one.inMemory === inMemory)) {
    if (entry.state === "lost") lost.push(entry);
    else rows.push([...lost.splice(0), entry]);
  }
  return [...rows, ...lost.map((entry) => [entry])];
}

// A row is as high as the fullest one in `neighbours`.
function Row({ entries, neighbours }: { entries: Entry[]; neighbours: Entry[][] }) {
  const fullest = neighbours.reduce((a, b) => (b.length > a.length ? b : a), entries);
  const boxes = (list: Entry[]) => list.map((entry) => <EntryBox key={entry.key} entry={entry} />);
  return (
    <div className="grid grid-cols-1 *:col-1 *:row-1 *:flex *:flex-col *:gap-[0.1em]">
      <div>{boxes(entries)}</div>
      {fullest !== entries && <div className="invisible">{boxes(fullest)}</div>}
    </div>
  );
}

// With `hasDisks`, a new entry appears in memory, and moves to the disk when the node syncs.
function Log({ node, scene: { nodes, hasDisks } }: { node: SceneNode; scene: Scene }) {
  const { entries = [], status, hasNoPower } = node;
  const boxes = (inMemory: boolean) => {
    const others = nodes.includes(node) ? nodes.map((other) => rowsOf(other, inMemory)) : [];
    return rowsOf(node, inMemory).map((row, at) => (
      <Row key={row.at(-1)!.key} entries={row} neighbours={others.map((rows) => rows[at] ?? [])} />
    ));
  };
  const label = (text: string) => <p className="small-75 leading-none text-muted">{text}</p>;
  if (status === "absent") return <div />;
  return (
    <div className="@container mx-auto flex w-full max-w-[13em] flex-col gap-[0.3em] dense:max-w-none dense:gap-[0.1em]">
      {hasDisks && (
        <div
          className={classNames(
            SHELF,
            "min-h-[4.9em] dense:min-h-[4.1em] border-dashed border-muted",
            hasNoPower && "bg-line/60",
          )}
        >
          {label("memory")}
          {boxes(true)}
        </div>
      )}
      <div className={classNames(SHELF, "min-h-[3.6em] flex-1 bg-raised", hasDisks ? "border-muted" : "border-raised")}>
        {hasDisks ? label("disk") : entries.length === 0 && <div className="m-auto">{label("nothing stored")}</div>}
        {boxes(false)}
      </div>
    </div>
  );
}

// Estimates how much room some texts need.
const sizeOf = (items: { text: string; notes?: string[] }[] = []) =>
  items.reduce((sum, { text, notes = [] }) => sum + 20 + text.length + notes.join().length, 0);

// The columns below a row of nodes. Each row of cells also contains the most crowded node of `room`, invisibly.
export const Columns = memo(function Columns({ scene, room = [] }: { scene: Scene; room: Scene[] | undefined }) {
  const row = (size: (node: SceneNode) => number, draw: (node: SceneNode) => ReactNode) => {
    const largest = [scene, ...room].flatMap(({ nodes }) => nodes).reduce((a, b) => (size(b) > size(a) ? b : a));
    return scene.nodes.map((node, index) => (
      <div key={node.id} className="grid min-w-0 grid-cols-1 *:col-1 *:row-1 *:grid *:grid-cols-1">
        <div>{draw(node)}</div>
        {index === 0 && <div className="invisible">{room.length > 0 && draw(largest)}</div>}
      </div>
    ));
  };
  const status = (node: SceneNode) => <Status node={node} />;
  const voters = (node: SceneNode) => <Voters node={node} />;
  const log = (node: SceneNode) => node.entries && <Log node={node} scene={scene} />;
  return (
    <div
      className="grid gap-x-[0.35em] dense:gap-x-[0.15em]"
      style={{ gridTemplateColumns: `repeat(${scene.nodes.length}, 1fr)` }}
    >
      {row((node) => node.title.length + sizeOf([...node.tallies, ...node.notes]), status)}
      {row((node) => node.voters.length, voters)}
      {row((node) => sizeOf(node.entries), log)}
    </div>
  );
});
