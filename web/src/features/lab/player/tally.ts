// Counts what a candidate or a leader needs from a majority: votes, copies of a write, or replies that confirm a read.
// Apart from the node itself, a peer counts only when its reply has arrived.
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";
import type { LogEntry } from "@/api/traceEvents";
import { callOf, isWrite } from "@/features/lab/player/entries";
import { entriesIn, isSame, type PlacedEvent } from "@/features/lab/player/history";
import { isAboutVotes, type Moment } from "@/features/lab/player/moment";

export interface Tally {
  have: number;
  isEnough: boolean;
  text: string;
}

// `counts` says whether a reply of the kind `kind` to this request counts. `entry` is the write whose copies count.
type Subject = [what: string, kind: string, counts: (request: PlacedEvent<"sent">) => boolean, entry?: LogEntry];

function subjectOf({ history, details, count, since, step }: Moment, node: ReplayedNode): Subject | false {
  const elected = history.last("role", count, (event) => event.node === node.id)?.position ?? 0;
  const hasWon = node.role === "Leader" && elected >= since && isAboutVotes(step);
  if (node.role === "Candidate" || hasWon) return details.votes && ["votes", "granted", ({ kind }) => kind === "vote"];
  if (node.role !== "Leader" || !details.leader) return false;
  const call = history.last("call", count, (event) => event.node === node.id);
  const answer =
    call && history.last("answer", count, ({ op, position }) => op === call.op && position > call.position);
  const isCurrent = call !== undefined && (!answer || answer.position >= since);
  if (isCurrent && call.do === "get") {
    const isBetween = ({ position }: PlacedEvent) => position > call.position && position < (answer?.position ?? count);
    return details.reads && [`say ${node.id} leads`, "appended", isBetween];
  }
  const entry = node.log.findLast(isWrite);
  // A refused write has no entry, so the last entry belongs to another request.
  const isRequested = isCurrent && answer?.outcome !== "refused";
  if (!entry || !(isRequested || entry[0] > node.commit || step?.kind === "commit")) return false;
  return ["copies", "appended", (request) => (request.prev?.[0] ?? 0) + entriesIn(request).length >= entry[0], entry];
}

// Says why copies on a majority do not lead to an OK: the leader may not count them, or the client no longer waits.
function flawOf({ history, count }: Moment, node: ReplayedNode, entry: LogEntry): string | false {
  const [index, term] = entry;
  if (term < node.term)
    return index > node.commit && !history.trace.experiment.off.includes("current_term_commit") && "old term";
  const call = callOf(history, entry);
  return (
    history.last("answer", count, ({ op, position }) => op === call?.op && position > call.position)?.outcome ===
      "unknown" && "too late"
  );
}

// Returns two tallies during a joint configuration, because the old and the new voters each need a majority.
export function talliesOf(moment: Moment, node: ReplayedNode): Tally[] {
  const { history, count } = moment;
  const subject = node.up && history.messages.some(({ request }) => request) && subjectOf(moment, node);
  if (!subject) return [];
  const [what, kind, counts, entry] = subject;
  const supporters = new Set<unknown>([node.id]);
  for (const { event, request, fate } of history.messages) {
    const hasArrived = event.to === node.id && fate?.e === "arrived" && fate.position < count;
    if (hasArrived && event.kind === kind && request?.term === node.term && counts(request)) supporters.add(event.from);
  }
  const tally = (voters: string[], words: string): Tally => {
    const have = voters.filter((id) => supporters.has(id)).length;
    return { have, isEnough: 2 * have > voters.length, text: `${have} of ${voters.length} ${words}` };
  };
  const { voters, outgoing } = node.members;
  if (outgoing.length > 0) return [tally(outgoing, "old voters"), tally(voters, "new voters")];
  if (voters.length < 2) return [];
  // The picture shows every copy, also one of which the leader has not heard.
  const holds = ({ id, log }: ReplayedNode) => entry && voters.includes(id) && log.some((own) => isSame(own, entry));
  const [copies, counted] = [history.replay.after(count).filter(holds).length, tally(voters, what)];
  const flaw = counted.isEnough && entry && flawOf(moment, node, entry);
  if (flaw) return [{ ...counted, isEnough: false, text: `${copies} copies, but ${flaw}` }];
  return [copies > counted.have ? { ...counted, text: `${copies} copies, ${counted.have}\u00a0counted` } : counted];
}
