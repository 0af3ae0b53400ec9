// The selected tool decides what a click on a node does.
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";
import type { Setup, UntimedAction } from "@/features/lab/sandbox/setup";

export const TOOLS = [
  { id: "crash", title: "Crash", hint: "Click a node to crash it. Click it again to restart it." },
  { id: "write", title: "Write", hint: "Click a node to send it a write. Only a leader accepts writes." },
  { id: "read", title: "Read", hint: "Click a node to ask it for the value of x." },
  { id: "timeout", title: "Time out", hint: "Click a node to make its election timer run out." },
  { id: "partition", title: "Partition", hint: "Click nodes to move them to the other side of a partition, or back." },
  { id: "cut", title: "Cut", hint: "Click two nodes to cut the link between them." },
] as const;
export type Tool = (typeof TOOLS)[number]["id"];

export interface Click {
  label: string;
  actions: UntimedAction[];
  // The reason why the click has no effect.
  refusal?: string;
}

// Each write sets the key x to the next number, so that all entries in the logs differ.
export function nextWrite({ actions }: Setup, t: number, node: string): UntimedAction {
  const earlier = actions.filter((action) => action.do === "put" && action.at_ms <= t);
  return { do: "put", node, key: "x", value: String(earlier.length + 1) };
}

// Returns the nodes that a partition separates from the others at the time `t`.
export function separatedAt({ actions }: Setup, t: number): string[] {
  const latest = actions.findLast((action) => action.at_ms <= t && ["partition", "heal"].includes(action.do));
  return latest?.nodes ?? [];
}

const names = ({ node, from, to }: UntimedAction, id: string) => [node, from, to].includes(id);

// Returns the faults of single links and nodes that no repair has ended by the time `t`.
export function linkFaultsAt({ actions }: Setup, t: number): UntimedAction[] {
  let faults: UntimedAction[] = [];
  for (const { at_ms, ...action } of actions) {
    if (at_ms > t) break;
    if (["cut", "delay", "isolate"].includes(action.do)) faults.push(action);
    if (action.do === "heal") faults = faults.filter((fault) => action.node && !names(fault, action.node));
  }
  return faults;
}

export interface ClickContext {
  tool: Tool;
  // The number of nodes in the cluster.
  size: number;
  separated: string[];
  linkFaults: UntimedAction[];
  // The user's latest actions, which the scene does not show yet because the engine is still simulating them.
  pending: UntimedAction[];
  write: (node: string) => UntimedAction;
  // The node that the user has chosen as the first end of a link to cut.
  firstEnd: string | undefined;
}

export function clickOn({ id: node, up: shownUp, role }: ReplayedNode, context: ClickContext): Click {
  const { tool, size, separated, linkFaults, pending, write, firstEnd } = context;
  const switched = pending.findLast((action) => action.node === node && ["start", "power_loss"].includes(action.do));
  const up = switched ? switched.do === "start" : shownUp;
  const click = (label: string, ...actions: UntimedAction[]) => ({ label, actions });
  switch (tool) {
    case "crash":
      // The sandbox cuts the power. If it killed the process, the peers could campaign before their timers run out.
      return up ? click(`Crash ${node}`, { do: "power_loss", node }) : click(`Restart ${node}`, { do: "start", node });
    case "write":
      return click(`Write to ${node}`, write(node));
    case "read":
      return click(`Read from ${node}`, { do: "get", node, key: "x" });
    case "timeout":
      if (up && role !== "Leader") return click(`Time out ${node}`, { do: "time_out", node });
      return {
        ...click(`Time out ${node}`),
        refusal: `${node} has no election timer: it ${up ? "leads" : "is down"}.`,
      };
    case "partition": {
      const returns = separated.includes(node);
      const nodes = returns ? separated.filter((other) => other !== node) : [...separated, node];
      // The engine can only repair all links of a node, so the faults that are not part of the partition are repeated.
      const kept = linkFaults.filter((fault) => names(fault, node) || fault.do === "isolate");
      return click(
        `${returns ? "Reconnect" : "Separate"} ${node}`,
        ...(separated.length > 0 ? [{ do: "heal", node }, ...kept] : []),
        ...(nodes.length > 0 && nodes.length < size ? [{ do: "partition", nodes }] : []),
      );
    }
    case "cut":
      if (firstEnd === undefined) return click(`Cut a link of ${node}`);
      if (firstEnd === node) return click(`Deselect ${node}`);
      return click(
        `Cut the link between ${firstEnd} and ${node}`,
        { do: "cut", from: firstEnd, to: node },
        { do: "cut", from: node, to: firstEnd },
      );
  }
}
