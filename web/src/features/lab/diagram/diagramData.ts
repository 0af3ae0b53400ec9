// Extracts what a diagram shows, such as messages, node roles and faults, from the event trace of a simulated run.
import type { Trace } from "@/api/lab";
import { nodeOfEvent } from "@/api/traceEvents";
import { getNonVoterRole } from "@/features/lab/diagram/members";
import { applyEvent, initialNodes, shownRole, type ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { getFaultIntervals, type FaultInterval } from "@/features/lab/diagram/faultIntervals";

export interface Message {
  number: number;
  from: number;
  to: number;
  sent: number;
  // The time at which the message arrived or was lost; the end of the trace if neither happened.
  until: number;
  arrived?: boolean;
  lost?: string;
  kind: string;
  // Whether the message is a heartbeat or the response to one.
  heartbeat: boolean;
  event: number;
}

export interface RoleInterval {
  begin: number;
  end: number;
  // The node's role, such as "Leader"; see shownRole.
  role: string;
  // The node's term when the interval begins.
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
}

export function diagramOf(trace: Trace): DiagramData {
  const nodeIndex = new Map(trace.nodes.map((id, index) => [id, index]));
  const at = (id: unknown): number => nodeIndex.get(String(id)) ?? -1;
  const end = Math.max(trace.events.at(-1)?.t ?? 0, trace.experiment.duration_ms);
  const messages = new Map<number, Message>();
  const calls: Call[] = [];
  const latestAttempts = new Map<number, Call>();
  const roleIntervals: RoleInterval[][] = trace.nodes.map(() => []);
  const marks: Mark[] = [];
  const nodes = initialNodes(trace);
  const intervalOf = (node: ReplayedNode, begin: number): RoleInterval => ({
    begin,
    end,
    role: shownRole(node),
    term: node.term,
    nonVoterRole: getNonVoterRole(node.id, node.members),
  });
  const open = nodes.map((node) => intervalOf(node, 0));

  trace.events.forEach((event, index) => {
    const node = at(nodeOfEvent(event));
    if (node >= 0) {
      applyEvent(nodes[node]!, event, trace);
      const [before, now] = [open[node]!, intervalOf(nodes[node]!, event.t)];
      if (now.role !== before.role || now.nonVoterRole !== before.nonVoterRole) {
        if (event.t > before.begin) roleIntervals[node]!.push({ ...before, end: event.t });
        open[node] = now;
      }
    }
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
        else if (message) message.arrived = true;
        break;
      }
      case "members":
        marks.push({ t: event.t, node, what: "members", event: index });
        break;
      case "change":
        if (event.outcome !== "ok") marks.push({ t: event.t, node, what: "no_change", event: index });
        break;
      case "process":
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
  };
}

export const inFlight = (diagram: DiagramData, t: number): Message[] =>
  diagram.messages.filter((message) => message.sent <= t && t < message.until);
