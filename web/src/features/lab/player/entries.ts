// Derives how the picture shows the log of one node.
import { entryLabel, type LogEntry, type TraceEvent } from "@/api/traceEvents";
import { isOnDisk, type ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { spaced, ticketOf } from "@/features/lab/player/exchange";
import { entriesIn, isSame, type History, type PlacedEvent } from "@/features/lab/player/history";
import type { Moment } from "@/features/lab/player/moment";
import { isOnlyBelieved } from "@/features/lab/diagram/beliefs";

export interface Entry {
  key: string;
  text: string;
  // An entry is "stored" until the learner knows what "committed" means. An entry is "unsafe" if its node treats it as
  // committed, although no majority has stored it.
  state: "stored" | "uncommitted" | "committed" | "unsafe" | "outdated" | "corrupt" | "lost" | "summary";
  notes: string[];
  // The one of `notes` that says whether the entry is committed.
  commitNote?: string | false;
  inMemory: boolean;
}

const MAX_ENTRIES = 4;
const MAX_LOSSES = 3;
const DAMAGES: Record<string, string> = { bad_sector: "unreadable", flip_bit: "corrupt" };

export const isWrite = ([, , , kind = "write"]: LogEntry): boolean => kind === "write";

const isDeletion = ({ e }: TraceEvent) => e === "cut" || e === "base";

const holds = (event: PlacedEvent<"log" | "recovered">, entry: LogEntry) =>
  entriesIn(event).some((other) => isSame(other, entry));

// Returns the text of an entry, or undefined if the picture leaves the entry out.
export function labelOf(
  { history, details }: Pick<Moment, "history" | "details">,
  entry: LogEntry,
): string | undefined {
  const [index, , , kind, voters] = entry;
  if (isWrite(entry)) return spaced(entryLabel(entry));
  if (kind === "no_op") {
    const conflicts = history.losses.some((loss) => loss.entry[0] === index && replaces(history, entry, loss));
    const isShown = details.noops === "all" ? index > 1 : details.noops === "conflicting" && conflicts;
    return isShown ? (details.shop ? "empty entry" : "no-op") : undefined;
  }
  if (kind === "joint_members") return "old + new voters";
  if (kind !== "members") return undefined;
  // Of the other configuration entries, only those that change the voters matter.
  const created = history.all("log").find((event) => holds(event, entry));
  const before = created && history.nodeAfter(created.node, created.position).members;
  if (!voters || !before || (voters.join() === before.voters.join() && before.outgoing.length === 0)) return undefined;
  return `list of ${voters.length} voters`;
}

function replaces(history: History, entry: LogEntry, loss: History["losses"][number]): boolean {
  const next = history.all("log").find(({ node, position }) => node === loss.node && position > loss.position);
  const isTruncation = history.trace.events[loss.position]!.e === "cut";
  return isTruncation && isWrite(loss.entry) && next !== undefined && holds(next, entry);
}

// Returns the client's request that has created the entry.
export function callOf(history: History, entry: LogEntry): PlacedEvent<"call"> | undefined {
  const created = history.all("log").find((event) => holds(event, entry));
  return history.last("call", created?.position ?? 0, ({ text }) => text === entry[2]);
}

// Returns what a fault has done to the entry on the node's disk, unless the node has read or repaired its log since.
// The fault hits the last write whose key it names.
function damageOf({ history, count }: Moment, id: string, entry: LogEntry): string | undefined {
  const fault = history.last("action", count, (event) => event.nodes?.[0] === id && event.do in DAMAGES);
  if (!fault) return undefined;
  const isLater = ({ node, position }: PlacedEvent<"recovered">) => node === id && position > fault.position;
  if (history.last("recovered", count, isLater)) return undefined;
  const { text = "" } = history.trace.experiment.actions[fault.action] ?? {};
  const isNamed = (one: LogEntry) => text.split('"').some((word) => word === callOf(history, one)?.key);
  const { log } = history.nodeAfter(id, fault.position);
  const hit = log.findLast(isNamed);
  return hit && isSame(hit, entry) ? DAMAGES[fault.do] : undefined;
}

function entryOf(moment: Moment, node: ReplayedNode, entry: LogEntry, lostAt?: number): Entry {
  const { history, details, count } = moment;
  const [index, term, command] = entry;
  const created = history.all("log").find((event) => event.position < count && holds(event, entry));
  const original = created && entriesIn(created).find((other) => isSame(other, entry))![2];
  const wasRead = history.last("recovered", count, (event) => event.node === node.id && holds(event, entry));
  const call = callOf(history, entry);
  const hasDisks = details.disks && history.all("disk").length > 0;
  const inMemory = hasDisks && !isOnDisk(lostAt === undefined ? node : history.nodeAfter(node.id, lostAt), entry);
  const look = (state: Entry["state"], note?: string | false): Entry => ({
    key: `${index} ${term} ${state === "lost"}`,
    text: labelOf(moment, entry)!,
    state,
    notes: [details.terms && `term ${term}`, ticketOf(moment, call), note].filter((text): text is string => !!text),
    inMemory,
  });
  const withCommitNote = (state: Entry["state"], note: string | false) => ({ ...look(state, note), commitNote: note });
  if (lostAt !== undefined) return look("lost", isDeletion(history.trace.events[lostAt]!) ? "deleted" : "lost");
  if (wasRead && original && original !== command) return look("corrupt", "corrupt");
  const snapshot = history.last("snapshot", count, (event) => event.node === node.id && event.what === "installed");
  if (snapshot && index > snapshot.index && term < snapshot.term) return look("corrupt", "conflicts");
  const damage = damageOf(moment, node.id, entry);
  if (damage) return look("corrupt", damage);
  if (!details.committed || history.all("commit").length === 0) {
    // Otherwise the entry of a failed attempt would look like a copy of the retry.
    const isRetried =
      call && history.last("call", count, ({ op, position }) => op === call.op && position > call.position);
    return isRetried ? look("outdated", "old copy") : look("stored");
  }
  if (index > node.commit) {
    // A node that has restarted, or that lags, does not know of every commit.
    const isApplied = history.last("apply", count, (event) => event.index === index && event.term === term);
    return withCommitNote("uncommitted", !isApplied && "not committed");
  }
  return isOnlyBelieved(history.trace, entry, count)
    ? withCommitNote("unsafe", "believed committed")
    : withCommitNote("committed", "committed");
}

// A write or a list of voters that the node no longer has stays visible until the step ends. One that was confirmed or
// applied stays for good.
export function entriesOf(moment: Moment, node: ReplayedNode): Entry[] {
  const { history, count, since } = moment;
  const isPromised = (entry: LogEntry) => {
    const call = callOf(history, entry);
    const answer = call && history.all("answer").find(({ op, position }) => op === call.op && position > call.position);
    const isApplied = history.last("apply", count, ({ index, term }) => index === entry[0] && term === entry[1]);
    return isApplied || (answer?.outcome === "ok" && answer.position < count);
  };
  const losses = history.losses
    .filter(({ node: id, position, entry }) => id === node.id && position < count && entry[3] !== "no_op")
    .filter(({ entry }) => labelOf(moment, entry))
    .filter(({ entry, position }) => entry[0] > node.base || history.trace.events[position]!.e === "base")
    .filter(({ entry }) => !node.log.some((kept) => isSame(kept, entry)))
    .filter(({ entry, position }) => position >= since || isPromised(entry))
    .sort((a, b) => a.position - b.position);
  const all = node.log.filter((entry) => labelOf(moment, entry));
  const kept = all.slice(all.length > MAX_ENTRIES ? 1 - MAX_ENTRIES : 0);
  const boxOf = (entry: LogEntry, lostAt?: number) => ({ index: entry[0], box: entryOf(moment, node, entry, lostAt) });
  const shown = losses.slice(-MAX_LOSSES).map(({ entry, position }) => boxOf(entry, position));
  if (losses.length > MAX_LOSSES) {
    // The first box also stands for the omitted losses. It keeps only its last note, "deleted" or "lost".
    const { box } = shown[0]!;
    const merged = losses.slice(0, 1 - MAX_LOSSES);
    box.text = `${merged.length} ${merged.every(({ entry }) => isWrite(entry)) ? "writes" : "entries"}`;
    box.notes = box.notes.slice(-1);
  }
  shown.push(...kept.map((entry) => boxOf(entry)));
  shown.sort((a, b) => a.index - b.index);
  const summary = (text: string, inMemory: boolean): Entry => ({
    key: text,
    text,
    state: "summary",
    notes: [],
    inMemory,
  });
  const omitted = all.slice(0, -kept.length);
  return [
    node.base > 0 ? summary(`snapshot up to entry ${node.base}`, false) : [],
    omitted.slice(-1).map((last) => summary(`${omitted.length} earlier entries`, entryOf(moment, node, last).inMemory)),
    shown.map(({ box }) => box),
  ].flat();
}
