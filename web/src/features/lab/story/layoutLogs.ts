// Arranges the logs of all nodes as rows of boxes. Entries with the same index form a column, as in the Raft paper.
import type { Step, StepEntry, StepNode } from "@/api/story";
import { notesOf, presentNodes } from "@/features/lab/story/describeNodes";

export const ROW_HEIGHT = 26;
export const BOX_HEIGHT = 20;
// The height of the line of indexes above the logs.
export const HEADER_HEIGHT = 13;
const NAME_WIDTH = 42;
const GAP = 3;
const ELLIPSIS_WIDTH = 14;
// The width of one character in pixels: exact for the monospaced font of the boxes, an upper estimate for the notes.
const BOX_CHARACTER = 6.65;
const NOTE_CHARACTER = 6.3;
const MAX_CHARACTERS = 18;

export interface BoxLook {
  text: string;
  term?: number;
  focus?: boolean;
  believed?: boolean;
  state: "committed" | "uncommitted" | "unsynced" | "removed" | "snapshot";
}

export interface Box extends BoxLook {
  index: number;
  x: number;
  // Counts from the top of the row.
  y: number;
  width: number;
}

export interface LogsLayout {
  width: number;
  height: number;
  columns: { index: number; x: number; width: number }[];
  // One row per node. `ellipses` holds the x coordinates of the "…" marks that stand for omitted entries. The
  // notes stand in the row's last line, at `lastLine` below its top.
  rows: { node: StepNode; notes: string; boxes: Box[]; ellipses: number[]; y: number; lastLine: number }[];
}

export const shortened = (text: string): string =>
  text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS - 1)}…` : text;

export const termWidth = (term: number | undefined): number => (term === undefined ? 0 : `t${term}`.length * 6 + 3);

export const boxWidth = ({ text, term }: BoxLook): number =>
  Math.ceil(termWidth(term) + (text ? 10 + shortened(text).length * BOX_CHARACTER : 6));

export function boxesOf(node: StepNode): (BoxLook & { index: number })[] {
  const stateOf = ({ index, unsynced }: StepEntry) =>
    unsynced ? "unsynced" : index > node.commit ? "uncommitted" : "committed";
  return [
    ...(node.base > 0 ? [{ index: node.base, text: "snapshot", state: "snapshot" as const }] : []),
    ...node.log.map((entry) => ({ ...entry, state: stateOf(entry) }) as const),
    ...(node.removed ?? []).map((entry) => ({ ...entry, state: "removed" as const })),
  ];
}

// Deleted entries and notes that would pass `limit` go into a further line of their row.
function arrange(step: Step, indexes: number[], limit = Infinity): LogsLayout {
  const nodes = presentNodes(step);
  const looks = nodes.map(boxesOf);
  let x = NAME_WIDTH;
  const columns = indexes.map((index, position) => {
    if (index > (indexes[position - 1] ?? 0) + 1) x += ELLIPSIS_WIDTH;
    const width = Math.max(
      ...looks.map((row) => row.find((box) => box.index === index)).map((box) => (box ? boxWidth(box) : 0)),
    );
    x += width + GAP;
    return { index, x: x - width - GAP, width };
  });
  let [width, height] = [0, HEADER_HEIGHT];
  const rows = nodes.map((node, row) => {
    const boxes: Box[] = [];
    const ellipses: number[] = [];
    let [end, previous, y] = [NAME_WIDTH, 0, 0];
    const makeRoom = (needed: number) => {
      width = Math.max(width, end);
      if (end + needed > limit && end > NAME_WIDTH) [end, y] = [NAME_WIDTH, y + BOX_HEIGHT + 1];
    };
    for (const look of looks[row]!) {
      const column = columns.find(({ index }) => index === look.index);
      if (!column) continue;
      if (look.index > previous + 1 && look.state !== "snapshot") ellipses.push((end + column.x - GAP) / 2);
      // If a new entry has replaced a deleted one in this column, the deleted entry is drawn at the end of the row.
      const isInColumn = column.x >= end && y === 0;
      if (!isInColumn) makeRoom(3 * GAP + boxWidth(look));
      const place = isInColumn ? column : { x: end + 2 * GAP, width: boxWidth(look) };
      boxes.push({ ...look, x: place.x, y, width: place.width });
      [end, previous] = [place.x + place.width + GAP, Math.max(previous, look.index)];
    }
    if (previous < node.last && y === 0) ellipses.push((end += ELLIPSIS_WIDTH) - ELLIPSIS_WIDTH / 2);
    const notes = notesOf(node, step);
    const notesWidth = notes ? notes.length * NOTE_CHARACTER + 6 : 0;
    if (notes) makeRoom(notesWidth);
    width = Math.max(width, end + notesWidth);
    const top = height;
    height += y + ROW_HEIGHT;
    return { node, notes, boxes, ellipses, y: top, lastLine: y };
  });
  return { width: Math.ceil(width), height, columns, rows };
}

// Omits columns, oldest first, until the picture fits into `width`. Columns in which a log ends are omitted last. The
// highlighted entry, the write that a client's step tells of, each node's first deleted entry and the last column always
// stay. Then rows wrap, and if even that does not help, the result is too wide.
export function layoutLogs(step: Step, width: number): LogsLayout {
  const nodes = presentNodes(step);
  const boxes = nodes.flatMap(boxesOf);
  let indexes = [...new Set(boxes.map(({ index }) => index))].sort((a, b) => a - b);
  const told = step.kind === "client" ? boxes.filter(({ text }) => text && step.text.includes(` ${text} `)) : [];
  const needed = [
    indexes.at(-1),
    Math.max(...told.map(({ index }) => index)),
    ...nodes.map(({ removed }) => removed?.[0]?.index),
    ...boxes.filter(({ focus }) => focus).map(({ index }) => index),
  ];
  for (;;) {
    const optional = indexes.filter((index) => !needed.includes(index));
    const omitted = optional.find((index) => nodes.every(({ last }) => last !== index)) ?? optional[0];
    const layout = arrange(step, indexes, omitted === undefined ? width : Infinity);
    if (layout.width <= width || omitted === undefined) return { ...layout, width: Math.max(layout.width, width) };
    indexes = indexes.filter((index) => index !== omitted);
  }
}
