// Derives what the picture of a lesson shows from one step of a run: the servers, their links, and the shop (a client).
import type { TraceEvent } from "@/api/lab";
import type { Run, Step, StepNode } from "@/api/story";
import type { Vocabulary } from "@/features/lab/lessons/course";
import { entriesOf, type Entry } from "@/features/lab/lessons/scene/entries";
import { linksOf, sidesOf, type Link } from "@/features/lab/lessons/scene/links";
import { exchangeOf, receiptsOf, type Exchange } from "@/features/lab/lessons/scene/shop";
import { isRunning, presentNodes } from "@/features/lab/story/describeNodes";

export interface Server {
  id: string;
  role: StepNode["role"];
  // The role in the learner's words. The title of a follower is empty until the learner knows that word.
  title: string;
  notes: string[];
  entries: Entry[];
}

export interface Message {
  // The positions of the sender and the receiver in `Scene.servers`.
  from: number;
  to: number;
  lost: boolean;
}

export interface Scene {
  time: number;
  servers: Server[];
  links: Link[];
  // The positions in `servers` at which a new side of a divided network begins.
  walls: number[];
  // The messages that servers send during the step.
  messages: Message[];
  exchange: Exchange | undefined;
  // The writes for which the shop has received an OK.
  receipts: string[];
}

// The requests that cause a step, such as those for votes, are sent up to this long before the step begins.
const CAUSES_MS = 10;
// A picture includes what happens this long after its step, unless the next step begins earlier (see chaos/story/story.cc).
const EFFECTS_MS = 75;

function membershipOf({ member, term }: StepNode): string {
  if (member === "voter") return "";
  // A server with an empty disk knows no list of voters. Whether that server votes depends on the protections.
  return term === 0 ? "new" : "no vote";
}

// Whether the node's vote belongs to the election that `step` is about. A pre-vote leaves the old votes in place.
function hasVotedInElectionOf({ kind, nodes }: Step, node: StepNode): boolean {
  const isContested = nodes.some(({ role, term }) => term === node.term && (role === "candidate" || role === "leader"));
  return ["election", "campaign", "vote"].includes(kind) && isContested && nodes.every(({ term }) => term <= node.term);
}

function serverOf(node: StepNode, step: Step, settled: TraceEvent[], knows: Vocabulary): Server {
  const titles = {
    leader: "leader",
    candidate: knows.candidate ? "candidate" : "wants to lead",
    follower: knows.follower ? "follower" : "",
    down: "down",
    paused: "frozen",
    absent: "",
  };
  const showsVote = knows.votes && node.vote && hasVotedInElectionOf(step, node);
  const notes = [
    knows.terms && `term ${node.term}`,
    showsVote && `voted for ${node.vote === node.id ? "itself" : node.vote}`,
    membershipOf(node),
  ];
  const shown = [...(isRunning(node) ? notes : []), ...node.faults].filter((note): note is string => Boolean(note));
  const role = node.role === "leader" && !knows.leader ? "follower" : node.role;
  return { id: node.id, role, title: titles[role], notes: shown, entries: entriesOf(node, step, settled, knows) };
}

function messagesOf({ trace, steps }: Run, position: number, nodes: StepNode[]): Message[] {
  const step = steps[position]!;
  const begin = step.t - (step.kind === "election" ? CAUSES_MS : 0);
  const end = Math.min(step.until + EFFECTS_MS, steps[position + 1]?.t ?? Infinity);
  const isRequest = ({ e, t, answers }: TraceEvent) => e === "sent" && answers === undefined && t >= begin && t < end;
  const requests = trace.events.filter(isRequest);
  return nodes.flatMap((sender, from) =>
    nodes.flatMap(({ id }, to) =>
      requests.some((sent) => sent.from === sender.id && sent.to === id)
        ? [{ from, to, lost: sender.cut.includes(id) }]
        : [],
    ),
  );
}

// Returns the picture after the step `run.steps[position]`.
export function sceneAfter(run: Run, position: number, knows: Vocabulary): Scene {
  const step = run.steps[position]!;
  const sides = sidesOf(presentNodes(step));
  const nodes = sides.flat();
  const walls = sides.slice(1).map((side) => nodes.indexOf(side[0]!));
  const crossesWall = ({ from, to }: Message) => walls.some((wall) => from < wall !== to < wall);
  const past = run.trace.events.slice(0, Math.max(-1, ...step.events) + 1);
  const settled = run.trace.events
    .slice(0, run.steps[position + 1]?.events[0])
    .filter(({ t }) => t <= step.until + EFFECTS_MS);
  const exchange = exchangeOf(past);
  return {
    time: step.t,
    servers: nodes.map((node) => serverOf(node, step, settled, knows)),
    links: linksOf(sides),
    walls,
    messages: messagesOf(run, position, nodes).filter((message) => !crossesWall(message)),
    exchange:
      ["call", "answer"].includes(past.at(-1)?.e ?? "") || exchange?.outcome === "waiting" ? exchange : undefined,
    receipts: receiptsOf(past),
  };
}

// Returns the picture for a question about the step at `position`. That is the picture of the earlier step at `known`,
// plus the request that the shop sends in the step in question, without an answer.
export function sceneOfQuestion(run: Run, known: number, position: number, knows: Vocabulary): Scene {
  const before = sceneAfter(run, known, knows);
  const exchange = before.exchange?.outcome === "waiting" ? before.exchange : undefined;
  const scene = { ...before, messages: [], exchange };
  const call = run.trace.events[run.steps[position]!.events[0]!];
  if (position <= known || call?.e !== "call" || call.attempt !== 1) return scene;
  // If steps are skipped, the server that gets the request could reveal the result of those steps.
  const server = position === known + 1 ? call.node : undefined;
  return { ...scene, exchange: { ...exchangeOf([call])!, server, answer: "?" } };
}
