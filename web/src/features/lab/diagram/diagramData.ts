// Extracts what a diagram shows, such as messages, node roles and faults, from the event trace of a simulated run.
import type { Trace } from "@/api/lab";
import { nodeOfEvent, type TraceEvent } from "@/api/traceEvents";
import {
  isSpare,
  EMPTY_CONFIGURATION,
  getNonVoterRole,
  describeMembershipRequest,
} from "@/features/lab/diagram/members";
import { configurationOf } from "@/state/configuration";
import { getFaultIntervals, type FaultInterval } from "@/features/lab/diagram/faultIntervals";

export interface Message {
  number: number;
  from: number;
  to: number;
  sent: number;
  // The time at which the message arrived or was lost; the end of the trace if neither happened.
  until: number;
  lost?: string;
  kind: string;
  // Whether the message is a heartbeat or the response to one.
  heartbeat: boolean;
  event: number;
}

export interface RoleInterval {
  begin: number;
  end: number;
  // The node's role, such as "Leader"; "down" or "paused" if the node is not running.
  role: string;
  term: number;
  // The node's membership as the node itself sees it, such as "learner" or "not a member". Undefined for a regular
  // voter.
  nonVoterRole?: string | undefined;
}

// One attempt of a client to perform an operation. `node` is -1 if the client found no leader.
export interface Call {
  op: number;
  node: number;
  begin: number;
  end: number;
  outcome: string;
  label: string;
  event: number;
  answer?: number;
}

export interface Mark {
  t: number;
  node: number;
  what: string;
  event: number;
}

export interface DiagramData {
  nodes: string[];
  // Configured duration of the experiment. The simulation continues past this time, to heal faults and read all keys.
  duration: number;
  end: number;
  messages: Message[];
  roleIntervals: RoleInterval[][];
  calls: Call[];
  marks: Mark[];
  faultIntervals: FaultInterval[];
  actions: { t: number; label: string; event: number }[];
}

function actionLabel(event: TraceEvent<"action">): string {
  const request = describeMembershipRequest(event);
  return [event.do, ...(event.nodes ?? []), request && `(${request})`, event.why && `(${event.why})`]
    .filter(Boolean)
    .join(" ");
}

const CLIENTS = new Set(["put", "get", "add", "append", "delete"]);

export function diagramOf(trace: Trace): DiagramData {
  const nodeIndex = new Map(trace.nodes.map((id, index) => [id, index]));
  const at = (id: unknown): number => nodeIndex.get(String(id)) ?? -1;
  const end = Math.max(trace.events.at(-1)?.t ?? 0, trace.experiment.duration_ms);
  const messages = new Map<number, Message>();
  const calls: Call[] = [];
  const latestAttempts = new Map<number, Call>();
  const roleIntervals: RoleInterval[][] = trace.nodes.map(() => []);
  const marks: Mark[] = [];
  const actions: DiagramData["actions"] = [];
  const empty = getNonVoterRole("", EMPTY_CONFIGURATION);
  const open: RoleInterval[] = trace.nodes.map((_, nodeIndex) => ({
    begin: 0,
    end,
    role: "down",
    term: 0,
    ...(isSpare(trace, nodeIndex) && { nonVoterRole: empty }),
  }));

  const change = (node: number, t: number, to: Partial<RoleInterval>) => {
    const before = open[node]!;
    if (t > before.begin) roleIntervals[node]!.push({ ...before, end: t });
    open[node] = { ...before, ...to, begin: t, end };
  };

  trace.events.forEach((event, index) => {
    const node = at(nodeOfEvent(event));
    switch (event.e) {
      case "sent":
        messages.set(event.n, {
          number: event.n,
          from: at(event.from),
          to: at(event.to),
          sent: event.t,
          until: end,
          kind: event.kind,
          heartbeat: (messages.get(event.answers ?? -1) ?? event).kind === "heartbeat",
          event: index,
        });
        break;
      case "arrived":
      case "lost": {
        const message = messages.get(event.n);
        // A duplicated message arrives more than once. Its line ends at the first arrival.
        if (message && message.until === end) message.until = event.t;
        if (message && event.e === "lost") message.lost = event.why;
        break;
      }
      case "recovered":
        change(node, event.t, {
          role: "Follower",
          term: event.term,
          nonVoterRole: open[node]!.nonVoterRole === empty ? empty : undefined,
        });
        break;
      case "members": {
        const nonVoterRole = getNonVoterRole(trace.nodes[node]!, configurationOf(event));
        if (nonVoterRole !== open[node]!.nonVoterRole) change(node, event.t, { nonVoterRole });
        marks.push({ t: event.t, node, what: "members", event: index });
        break;
      }
      case "change":
        if (event.outcome !== "ok") marks.push({ t: event.t, node, what: "no_change", event: index });
        break;
      case "role":
        change(node, event.t, { role: event.role, term: event.term });
        break;
      case "process":
        if (event.what === "paused") change(node, event.t, { role: "paused" });
        else if (event.what === "resumed") change(node, event.t, { role: "Follower" });
        else if (event.what === "lost_directory") change(node, event.t, { nonVoterRole: empty });
        else if (event.what !== "started" && event.what !== "aborted") change(node, event.t, { role: "down" });
        if (event.what !== "started" || event.t > 0) marks.push({ t: event.t, node, what: event.what, event: index });
        break;
      case "disk":
        marks.push({ t: event.t, node, what: event.what, event: index });
        break;
      case "cut":
        marks.push({ t: event.t, node, what: "cut", event: index });
        break;
      case "call": {
        const call = { op: event.op, node, begin: event.t, end, outcome: "open", label: event.text, event: index };
        latestAttempts.set(call.op, call);
        calls.push(call);
        break;
      }
      case "answer": {
        const call = latestAttempts.get(event.op);
        if (!call) break;
        call.end = event.t;
        call.outcome = event.outcome;
        call.answer = index;
        call.label += ` → ${event.text}`;
        break;
      }
      case "action":
        if (!CLIENTS.has(event.do)) actions.push({ t: event.t, label: actionLabel(event), event: index });
        break;
      case "fault":
        actions.push({ t: event.t, label: event.what, event: index });
        break;
    }
  });
  open.forEach((roleInterval, node) => roleIntervals[node]!.push(roleInterval));
  return {
    nodes: trace.nodes,
    duration: trace.experiment.duration_ms,
    end,
    messages: [...messages.values()],
    roleIntervals,
    calls,
    marks,
    faultIntervals: getFaultIntervals(trace, at, end),
    actions,
  };
}

export const inFlight = (diagram: DiagramData, t: number): Message[] =>
  diagram.messages.filter((message) => message.sent <= t && t < message.until);
