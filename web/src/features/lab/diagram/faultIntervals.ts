// Finds the periods during which a node is affected by a fault.
import type { Trace } from "@/api/lab";

export interface FaultInterval {
  begin: number;
  end: number;
  node: number;
}

// The category of each kind of fault that lasts for some time. If faults of the same category overlap on a node, the
// diagram shows them as a single interval.
const FAULT_CATEGORIES: Record<string, string> = {
  isolate: "links cut",
  partition: "links cut",
  cut: "links cut",
  loss: "links",
  delay: "links",
  slow_disk: "disk",
  full_disk: "full",
  clock_skew: "clock",
};

export function getFaultIntervals(trace: Trace, at: (id: unknown) => number, end: number): FaultInterval[] {
  const faultIntervals: FaultInterval[] = [];
  const open = new Map<string, FaultInterval>();
  const close = (t: number, key: string) => {
    const span = open.get(key);
    if (span) span.end = t;
    open.delete(key);
  };
  for (const event of trace.events) {
    if (event.e === "closing") for (const key of [...open.keys()]) close(event.t, key);
    // Healing one node also repairs the other end of its links.
    if (event.e === "links")
      for (const id of trace.nodes) if (!event.cut.flat().includes(id)) close(event.t, `links cut ${at(id)}`);
    if (event.e !== "action") continue;
    const action = trace.experiment.actions[event.action];
    const kind = FAULT_CATEGORIES[event.do];
    const nodes = (event.nodes ?? []).map(at);
    if (event.do === "heal") {
      for (const key of [...open.keys()]) {
        if (key.startsWith("links") && (nodes.length === 0 || key.endsWith(` ${nodes[0]}`))) close(event.t, key);
      }
    }
    if (kind === undefined || event.why !== undefined) continue;
    const over = action?.ms === 0 || action?.full === false || action?.ppm === 0 || action?.percent === 0;
    for (const node of nodes) {
      const key = `${kind} ${node}`;
      if (over) close(event.t, key);
      else if (!open.has(key)) {
        const span = { begin: event.t, end, node };
        faultIntervals.push(span);
        open.set(key, span);
      }
    }
  }
  return faultIntervals;
}
