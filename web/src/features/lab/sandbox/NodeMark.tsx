// Draws a node of the sandbox around the origin: its name, term and role, and its election timer as an arc.
import { STATUS_COLOR, StatePath } from "@/components/StateGlyph";
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";
import { TIMINGS } from "@/features/lab/sandbox/setup";

export const NODE_RADIUS = 46;
// A full circle stands for the longest timer that a follower can have, so the arcs of two nodes are comparable.
const FULL_CIRCLE_MS = 2 * TIMINGS.election_timeout_ms;

export const roleOf = ({ up, role }: ReplayedNode): string =>
  !up ? "down" : role === "PreCandidate" ? "pre-candidate" : role.toLowerCase();

export const statusOf = ({ up, role }: ReplayedNode) =>
  !up ? "down" : role === "Leader" ? "leader" : role === "Follower" ? "follower" : "candidate";

// Returns how many milliseconds remain on the node's election timer, or undefined if the node has no timer.
export const timeLeft = ({ up, deadline }: ReplayedNode, t: number): number | undefined =>
  up && deadline !== undefined ? Math.max(0, deadline - t) : undefined;

export function TimerArc({ radius, width, share }: { radius: number; width: number; share: number }) {
  return (
    <g fill="none" stroke="currentColor" strokeWidth={width}>
      <circle r={radius} opacity={0.14} />
      <circle r={radius} pathLength={1} strokeDasharray={`${share} 1`} strokeLinecap="round" transform="rotate(-90)" />
    </g>
  );
}

interface NodeMarkProps {
  node: ReplayedNode;
  votes: number;
  t: number;
  labelAbove: boolean;
}

export function NodeMark({ node, votes, t, labelAbove }: NodeMarkProps) {
  const status = statusOf(node);
  const left = timeLeft(node, t);
  const leads = status === "leader";
  return (
    <g className={STATUS_COLOR[status]} textAnchor="middle">
      <circle r={NODE_RADIUS} className="fill-panel" />
      {left !== undefined && <TimerArc radius={42} width={6} share={Math.min(1, left / FULL_CIRCLE_MS)} />}
      {leads && <circle r={45} fill="currentColor" opacity={0.16} />}
      <circle
        r={leads ? 38 : 34}
        fill="currentColor"
        fillOpacity={leads ? 1 : 0.1}
        stroke={node.up ? "none" : "currentColor"}
        strokeDasharray="5 4"
        strokeWidth={1.5}
      />
      <g transform="translate(0 -21)" className={leads ? "text-panel" : ""}>
        {status !== "follower" && <StatePath status={status} />}
      </g>
      <g className={leads ? "fill-panel" : node.up ? "fill-ink" : "fill-muted"}>
        <text y={3} fontSize={20} fontWeight={700}>
          {node.id}
        </text>
        <text y={19} fontSize={13}>
          term {node.term}
        </text>
      </g>
      <text y={labelAbove ? -55 : 65} fontSize={15} fontWeight={600} fill="currentColor" className="halo">
        {roleOf(node) === "candidate" ? `candidate, ${votes} ${votes === 1 ? "vote" : "votes"}` : roleOf(node)}
      </text>
    </g>
  );
}
