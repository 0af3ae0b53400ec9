// Derives what the picture shows at one moment of a run, apart from the messages in flight.
import { nodeOfEvent, type TraceEvent, type VoteRejection } from "@/api/traceEvents";
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { currentExchange, receiptsOf, type Exchange } from "@/features/lab/player/exchange";
import { entriesOf, type Entry } from "@/features/lab/player/entries";
import { isAboutVotes, type Moment } from "@/features/lab/player/moment";
import { roleOf, statusOf } from "@/features/lab/player/roles";
import { talliesOf, type Tally } from "@/features/lab/player/tally";

export interface Note {
  text: string;
  bad?: boolean;
  // Whether this is the harm that the current step does.
  isHarm?: boolean;
}

export interface SceneNode {
  id: string;
  // A node is "absent" until it starts for the first time.
  status: ReturnType<typeof statusOf> | "absent";
  // The role in the learner's words, or why the node does not run.
  title: string;
  hasNoPower: boolean;
  term: number | undefined;
  // When the election timer runs out, if the picture shows the timer.
  deadline: number | undefined;
  tallies: Tally[];
  notes: Note[];
  // The node's own list of voters, if membership changes in this run. A joint configuration has two lists.
  voters: [title: string, ids: string[]][];
  // Undefined if the picture shows no logs.
  entries: Entry[] | undefined;
}

export interface Scene {
  nodes: SceneNode[];
  cut: [from: string, to: string][];
  // The longest election timer that a follower can have.
  longestTimer: number;
  hasDisks: boolean;
  // Undefined if the picture shows no client.
  client: { name: "the shop" | "the client"; exchange: Exchange | undefined; receipts: string[] } | undefined;
}

const DEFAULT_TIMEOUT_MS = 150;
const STOPS: Record<string, string> = {
  power_lost: "no power",
  killed: "crashed",
  aborted: "has stopped",
  refused_to_start: "cannot start",
  paused: "frozen",
};
const REFUSALS: Partial<Record<VoteRejection, string>> = {
  leader_alive: "has a leader",
  voted_for_other: "has voted",
  log_behind: "log is behind",
  old_term: "old term",
  non_member: "no member",
  no_voting_right: "may not vote",
};

// Describes an event of a node that leaves no other mark in the picture.
function noteOn(event: TraceEvent, { details, step }: Moment): Note | false {
  const showsVotes = details.votes && isAboutVotes(step);
  switch (event.e) {
    case "vote":
      return showsVotes && event.for !== event.node && { text: `votes for ${event.for}` };
    case "no_vote": {
      const reason = REFUSALS[event.rejection];
      return showsVotes && { text: `refuses ${event.for}${reason ? `: ${reason}` : ""}`, bad: true };
    }
    case "recovered":
      return !!event.torn_bytes && { text: "removes a half-written entry" };
    case "action":
      return event.do === "fail_sync" && { text: "next sync will fail", bad: true };
    case "disk":
      return event.what === "sync_failed" && { text: "sync failed", bad: true };
    case "process":
      return event.what === "lost_directory" && { text: "new, empty disk", bad: true };
    case "repair":
      if (event.what === "found") return { text: "finds corrupt data", bad: true };
      return event.what === "done" && { text: "has repaired its data" };
    case "change":
      return event.outcome === "refused" && { text: "refuses the change" };
    case "snapshot":
      if (event.what === "taken") return step?.kind === "snapshot" && { text: "saves a snapshot" };
      return event.what === "installed" && { text: "gets a snapshot" };
    default:
      return false;
  }
}

const isVoter = ({ id, members }: ReplayedNode) => members.voters.includes(id) || members.outgoing.includes(id);

// Names the troubles that neither the node's role nor its log shows.
function troublesOf({ history, count, step }: Moment, node: ReplayedNode): Note[] {
  const { id, up, role, members } = node;
  if (!step) return [];
  const [first = 0] = step.events;
  const isDeposed =
    step.kind === "step_down" && step.bad && first < count && nodeOfEvent(history.trace.events[first]) === id;
  const isDelayed = (peer: string) => {
    const delay = history.last(
      "action",
      count,
      (event) => event.do === "delay" && event.nodes?.join() === `${id},${peer}`,
    );
    const heal = history.last("action", count, (event) => event.do === "heal");
    return delay && delay.position > (heal?.position ?? -1) && history.trace.experiment.actions[delay.action]?.ms;
  };
  const peers = history.trace.nodes.filter((peer) => peer !== id);
  const isIntruder = up && role === "Candidate" && members.voters.length > 0 && !isVoter(node);
  return [
    isDeposed ? { text: "deposed", isHarm: true } : [],
    isIntruder ? { text: "not a member", bad: true } : [],
    peers.length > 0 && peers.every(isDelayed) ? { text: "slow network", bad: true } : [],
  ].flat();
}

function notesOf(moment: Moment, node: ReplayedNode): Note[] {
  const { history, count, since, step, previous } = moment;
  const own = history.trace.events
    .slice(since, count)
    .filter((event) => (event.e === "action" ? event.nodes?.[0] : nodeOfEvent(event)) === node.id);
  // Only the node's latest vote or refusal matters.
  const latest = new Map<string | undefined, Note>();
  for (const event of own) {
    const note = noteOn(event, moment);
    if (note) latest.set("what" in event ? event.what : undefined, note);
  }
  const known = count > (step?.events[0] ?? 0) || count === step?.end ? step : previous;
  const faults = known?.nodes.find(({ id }) => id === node.id)?.faults ?? [];
  // A log with additions does not show their sum.
  const additions = history.all("call").filter((call) => call.do === "add" || call.do === "append");
  const sums = Object.entries(node.registers).filter(([key]) =>
    additions.some((call) => call.key === key && node.log.some(([, , command]) => command === call.text)),
  );
  return [
    ...troublesOf(moment, node),
    ...faults.map((text) => ({ text, bad: true })),
    ...latest.values(),
    ...(step && node.up && moment.details.sums
      ? sums.slice(-1).map(([key, value]) => ({ text: `${key} is ${value}` }))
      : []),
  ];
}

function votersOf({ history, step }: Moment, { members: { voters, outgoing } }: ReplayedNode): SceneNode["voters"] {
  const initial = history.replay.after(0)[0]!.members;
  const isChange = ({ learners, voters: now }: TraceEvent<"members">) =>
    learners || (now.length > 0 && now.join() !== initial.voters.join());
  if (!step || !history.all("members").some(isChange)) return [];
  if (outgoing.length === 0) return [["voters", voters]];
  return [
    ["old voters", outgoing],
    ["new voters", voters],
  ];
}

function nodeOf(moment: Moment, replayed: ReplayedNode, showsTimers: boolean): SceneNode {
  const { history, details, count, step } = moment;
  const own = ({ node, what }: TraceEvent<"process">) => node === replayed.id && what !== "lost_directory";
  const latest = history.last("process", count, own);
  // The simulator ends a node that has stopped itself like one that has crashed.
  const before = latest && latest.what !== "started" ? history.last("process", latest.position, own) : undefined;
  const process = before?.what === "aborted" ? before.what : latest?.what;
  // A pre-vote changes nothing until it succeeds, so only a step about a failed campaign shows it.
  const hidesRole =
    replayed.role === "Leader" ? !details.leader : replayed.role === "PreCandidate" && step && step.kind !== "campaign";
  const up = replayed.up && !replayed.paused;
  const node = { ...replayed, up, role: hidesRole ? "Follower" : replayed.role };
  const status = node.hasStarted ? statusOf(node) : "absent";
  const titles = {
    leader: "leader",
    follower: details.follower ? "follower" : "",
    candidate: details.candidate && !(details.shop && node.role !== "Candidate") ? roleOf(node) : "wants to lead",
    // The lessons tell a power cut from a crash only where they show disks.
    down: STOPS[process === "power_lost" && details.shop && !details.disks ? "killed" : process!] ?? "down",
    absent: "",
  };
  const { voters, learners } = node.members;
  const membership = details.shop ? "no vote" : learners.includes(node.id) ? "learner" : "not a member";
  const hasLostData = history.last("process", count, (event) => event.node === node.id && !own(event));
  const isOutside =
    voters.length > 0
      ? !isVoter(node)
      : hasLostData && !history.trace.experiment.off.includes("new_directory_cannot_vote");
  // A deadline is a time on the node's own clock.
  const isSkewed = history.last("action", count, (event) => event.do === "clock_skew" && event.nodes?.[0] === node.id);
  return {
    id: node.id,
    status,
    title: status === "follower" && isOutside ? membership : titles[status],
    hasNoPower: status === "down" && process === "power_lost",
    term: details.terms && node.up ? node.term : undefined,
    deadline: showsTimers && node.up && status !== "leader" && !isSkewed ? node.deadline : undefined,
    tallies: talliesOf(moment, node),
    notes: notesOf(moment, node),
    voters: status === "absent" ? [] : votersOf(moment, node),
    entries: step && history.all("log").length > 0 ? entriesOf(moment, node) : undefined,
  };
}

// Without a step, the scene has neither logs nor a client, because the sandbox shows those in its tables.
export function sceneOf(moment: Moment): Scene {
  const { history, details, count, step } = moment;
  const nodes = history.replay.after(count);
  const hasLeader = nodes.some(({ up, role }) => up && role === "Leader");
  const showsTimers = details.timers && (isAboutVotes(step) || !hasLeader);
  const name = details.shop ? "the shop" : "the client";
  const hasClient = step && (details.shop || history.all("call").length > 0);
  return {
    nodes: nodes.map((node) => nodeOf(moment, node, showsTimers)),
    cut: history.last("links", count)?.cut ?? [],
    longestTimer: 2 * (history.trace.experiment.timings?.election_timeout_ms ?? DEFAULT_TIMEOUT_MS),
    hasDisks: details.disks && history.all("disk").length > 0,
    client: hasClient ? { name, exchange: currentExchange(moment), receipts: receiptsOf(moment) } : undefined,
  };
}
