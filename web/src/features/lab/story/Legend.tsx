// Explains the boxes of the logs. The legend lists only the kinds of boxes that the story contains.
import type { Story } from "@/api/story";
import { EntryBox } from "@/features/lab/story/EntryBox";
import { BOX_HEIGHT, boxesOf, boxWidth, type BoxLook } from "@/features/lab/story/layoutLogs";

const ITEMS: { box: BoxLook; words: string; matches: (box: BoxLook) => boolean }[] = [
  {
    box: { text: "k=v", state: "committed", focus: true },
    words: "the write to watch",
    matches: (box) => box.focus === true,
  },
  {
    box: { text: "", term: 1, state: "committed" },
    words: "a new leader’s empty entry",
    matches: (box) => box.text === "",
  },
  {
    box: { text: "k=v", state: "uncommitted" },
    words: "not committed (not final)",
    matches: (box) => box.state === "uncommitted",
  },
  { box: { text: "k=v", state: "unsynced" }, words: "not on disk", matches: (box) => box.state === "unsynced" },
  { box: { text: "k=v", state: "removed" }, words: "deleted", matches: (box) => box.state === "removed" },
];

export function Legend({ story }: { story: Story }) {
  const boxes = [...story.on.steps, ...(story.off?.steps ?? [])].flatMap(({ nodes }) => nodes.flatMap(boxesOf));
  return (
    <div className="text-[0.8125rem] text-muted">
      <p>
        The boxes show each node’s log: the entries that the node has stored, oldest first. Every election begins a new
        term, and “t1” marks an entry from term 1.
      </p>
      <ul aria-hidden="true" className="mt-2 flex flex-wrap gap-x-5 gap-y-1.5">
        {ITEMS.filter(({ matches }) => boxes.some(matches)).map(({ box, words }) => (
          <li key={words} className="flex items-center gap-1.5">
            <svg width={boxWidth(box)} height={BOX_HEIGHT}>
              <EntryBox box={box} x={0} width={boxWidth(box)} />
            </svg>
            {words}
          </li>
        ))}
      </ul>
    </div>
  );
}
