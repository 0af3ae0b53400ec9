// Derives how the picture of a lesson shows the entries of one server's log.
import type { TraceEvent } from "@/api/lab";
import type { Step, StepNode } from "@/api/story";
import type { Vocabulary } from "@/features/lab/lessons/course";
import { presentNodes } from "@/features/lab/story/describeNodes";
import { boxesOf, type BoxLook } from "@/features/lab/story/layoutLogs";

export interface Entry {
  index: number;
  text: string;
  // An entry is "stored" until the learner knows what "committed" means. An entry is "unsafe" if its server treats it
  // as committed, although the entry is only in memory or has never reached another server.
  state: "stored" | "uncommitted" | "committed" | "unsafe" | "removed" | "snapshot";
  notes: string[];
}

// Whether the node's disk really has the entry at `index`, whatever the node believes. A failed sync drops its data, so
// a later sync does not help.
function isOnDisk(past: TraceEvent[], id: string, index: number): boolean {
  const own = past.filter(({ node }) => node === id);
  const appended = own.findLastIndex(
    ({ e, entries }) => e === "log" && Array.isArray(entries) && entries.some(([at]) => at === index),
  );
  const later = own.slice(appended + 1);
  const firstSync = later.find(({ what }) => what === "synced" || what === "sync_failed");
  return appended < 0 || firstSync?.what === "synced" || later.some(({ e }) => e === "recovered");
}

function wasNeverCopied(past: TraceEvent[], step: Step, node: StepNode, index: number, term?: number): boolean {
  const peers = presentNodes(step).filter(({ id, member }) => id !== node.id && member === "voter");
  const isCopy = ({ e, node: id, entries }: TraceEvent) =>
    e === "log" && id !== node.id && Array.isArray(entries) && entries.some(([at, of]) => at === index && of === term);
  return peers.length > 0 && !past.some(isCopy);
}

// `past` holds the events of the run up to the moment of the picture. Leaves out entries that hold no write.
export function entriesOf(node: StepNode, step: Step, past: TraceEvent[], knows: Vocabulary): Entry[] {
  const entryOf = ({ index, term, text, state }: BoxLook & { index: number }): Entry => {
    const notes = knows.terms && term ? [`from term ${term}`] : [];
    if (state === "removed" || state === "snapshot") return { index, text, state, notes };
    const inMemory = knows.disks && !isOnDisk(past, node.id, index);
    if (knows.disks) notes.push(inMemory ? "only in memory" : "on disk");
    if (!knows.committed) return { index, text, state: "stored", notes };
    if (index > node.commit) return { index, text, state: "uncommitted", notes };
    const isUnsafe = inMemory || wasNeverCopied(past, step, node, index, term);
    return { index, text, state: isUnsafe ? "unsafe" : "committed", notes };
  };
  return boxesOf(node)
    .filter(({ text }) => text !== "" && text !== "members")
    .map(entryOf);
}
