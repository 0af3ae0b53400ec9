// Converts the nodes' message counts into symbols that move along the links of the cluster diagram.
import type { TrafficFrame } from "@/state/clusterState";

export interface Pulse {
  key: string;
  from: string;
  to: string;
  kind: "append" | "vote" | "lost";
  delay_ms: number;
}

const MAX_PER_LINK = 3;
// Messages are drawn as symbols that move along a link. Their start times are spread over this period, so that symbols
// of the same kind do not overlap.
const SPREAD_MS = 300;

export function pulsesOf(traffic: readonly TrafficFrame[]): Pulse[] {
  return traffic.flatMap(({ sequence, links }) =>
    links.flatMap(({ from, to, appends, votes, losses }) => {
      const arrived = appends + votes > losses;
      return [
        ...marks("append", arrived ? appends : 0),
        ...marks("vote", arrived ? votes : 0),
        ...marks("lost", losses),
      ].map(({ kind, delay_ms }, i): Pulse => ({ key: `${sequence}/${from}/${to}/${i}`, from, to, kind, delay_ms }));
    }),
  );
}

// Returns up to three animated symbols for the traffic on a link. The higher the message count, the more symbols.
function marks(kind: Pulse["kind"], messages: number): Pick<Pulse, "kind" | "delay_ms">[] {
  if (messages <= 0) return [];
  const count = Math.min(MAX_PER_LINK, 1 + Math.floor(Math.log2(messages) / 2));
  return Array.from({ length: count }, (_, i) => ({ kind, delay_ms: (i * SPREAD_MS) / count }));
}
