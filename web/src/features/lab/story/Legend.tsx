// The legend for the steps of a simulation and their pictures of the logs. It omits kinds of boxes that do not occur.
import type { Story } from "@/api/story";
import { EntryBox } from "@/features/lab/story/EntryBox";
import { BOX_HEIGHT, boxesOf, boxWidth, type BoxLook } from "@/features/lab/story/layoutLogs";

const ITEMS: { box: BoxLook; words: string; matches: (box: BoxLook) => boolean }[] = [
  {
    box: { text: "entry", state: "committed", focus: true },
    words: "the write to watch",
    matches: (box) => box.focus === true,
  },
  {
    box: { text: "", term: 1, state: "committed" },
    words: "a new leader’s empty entry: committing it also commits all earlier entries",
    matches: (box) => box.text === "",
  },
  {
    box: { text: "entry", state: "uncommitted" },
    words: "not committed yet",
    matches: (box) => box.state === "uncommitted",
  },
  {
    box: { text: "entry", state: "committed", believed: true },
    words: "believed committed: no majority has stored it",
    matches: (box) => box.believed === true,
  },
  { box: { text: "entry", state: "unsynced" }, words: "not on disk", matches: (box) => box.state === "unsynced" },
  { box: { text: "entry", state: "removed" }, words: "deleted", matches: (box) => box.state === "removed" },
];

export function Legend({ story }: { story: Story }) {
  const steps = [...story.on.steps, ...(story.off?.steps ?? [])];
  const boxes = steps.flatMap(({ nodes }) => nodes.flatMap(boxesOf));
  return (
    <div className="flex flex-col gap-1.5 text-[0.8125rem] text-muted">
      <p>
        The boxes show each node’s log, oldest entry first. Every election begins a new term: “t1” marks an entry from
        term 1, and the colour changes with the term. An entry is <b>committed</b> once the leader declares it final,
        which Raft allows only when a majority has stored it. The leader then answers <b>OK</b>: the write is{" "}
        <b>confirmed</b>, or <b>acknowledged</b>.
      </p>
      {story.off && <p>Both runs share the step numbers, so one run skips a number where only the other has a step.</p>}
      <ul aria-hidden="true" className="flex flex-wrap gap-x-5 gap-y-1.5">
        {ITEMS.filter(({ matches }) => boxes.some(matches)).map(({ box, words }) => (
          <li key={words} className="flex items-center gap-1.5">
            <svg width={boxWidth(box)} height={BOX_HEIGHT} className="shrink-0">
              <EntryBox box={box} x={0} width={boxWidth(box)} />
            </svg>
            {words}
          </li>
        ))}
        {steps.some(({ bad }) => bad) && (
          <li className="flex items-center gap-1.5">
            <span className="size-5 shrink-0 rounded-full bg-down" />a step in which something goes wrong
          </li>
        )}
      </ul>
    </div>
  );
}
