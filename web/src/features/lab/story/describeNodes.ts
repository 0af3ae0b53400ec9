// Describes the nodes of a step in words: as short notes beside each log, and as full text for screen readers.
import type { Step, StepEntry, StepNode } from "@/api/story";

const MEMBER_NOTES = { voter: "", learner: "learner", none: "not a member" };

export const presentNodes = (step: Step): StepNode[] => step.nodes.filter(({ role }) => role !== "absent");

export const isRunning = ({ role }: StepNode): boolean => role !== "down" && role !== "paused";

const isCutOff = ({ cut, deaf }: StepNode, { nodes }: Step) => Math.min(cut.length, deaf.length) === nodes.length - 1;

// Returns notes such as "leader, cut off". A step about votes also shows for whom each node has voted.
export function notesOf(node: StepNode, step: Step): string {
  const showsVote = step.kind === "vote" && node.vote && isRunning(node);
  const seeksMajority = node.role === "leader" || node.role === "candidate";
  const unreachable = node.cut.filter((peer) => !isCutOff(step.nodes.find(({ id }) => id === peer)!, step));
  return [
    node.role !== "follower" && node.role,
    showsVote && `voted for ${node.vote}`,
    isRunning(node) && MEMBER_NOTES[node.member],
    seeksMajority && !isCutOff(node, step) && unreachable.length > 0 && `no link to ${unreachable.join(" ")}`,
    ...node.faults,
  ]
    .filter(Boolean)
    .join(", ");
}

const nameOf = ({ text, term }: StepEntry) => `${text || "an empty entry"} of term ${term}`;

function describeNode(node: StepNode, step: Step): string {
  const entries = node.log.map((entry) => {
    const commit = entry.believed ? "believed committed" : entry.index > node.commit && "not committed";
    const notes = [commit, entry.unsynced && "not on disk"].filter(Boolean).join(", ");
    return nameOf(entry) + (notes && ` (${notes})`);
  });
  const notes = notesOf(node, step);
  const contents = [...(node.base > 0 ? [`a snapshot up to entry ${node.base}`] : []), ...entries];
  const removed = node.removed?.length ? ` It no longer has ${node.removed.map(nameOf).join(", ")}.` : "";
  return `${node.id}${notes && ` (${notes})`} has ${contents.join(", ") || "an empty log"}.${removed}`;
}

export const describeNodes = (step: Step): string =>
  presentNodes(step)
    .map((node) => describeNode(node, step))
    .join(" ");
