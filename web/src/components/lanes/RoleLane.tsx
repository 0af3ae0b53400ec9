import type { NodeState } from "@/api/types";
import { classNames } from "@/components/classNames";
import { describePeriod } from "@/components/lanes/periods";
import { place, type Period } from "@/components/time";
import { useShortName } from "@/components/useShortName";
import type { NodeRole } from "@/state/lanes";

export const ROLES: Record<NodeState, { word: string; color: string }> = {
  Leader: { word: "Leader", color: "bg-leader text-panel" },
  Follower: { word: "Follower", color: "bg-idle text-ink" },
  PreCandidate: { word: "Pre-candidate", color: "bg-[#fcd34d] text-[#131a24]" },
  Candidate: { word: "Candidate", color: "bg-[#f59e0b] text-[#131a24]" },
  Down: { word: "Unreachable", color: "bg-down text-panel" },
};

// The roles and terms of one node.
export function RoleLane({ node, roles, range }: { node: string; roles: (NodeRole & Period)[]; range: Period }) {
  const shortName = useShortName(10);
  return (
    <>
      <span title={node} className="self-center font-medium">
        {shortName(node)}
      </span>
      <div
        role="img"
        aria-label={roles.map(describe).join("; ")}
        data-lane={node}
        className="relative h-5 overflow-hidden rounded bg-raised tall:h-6.5"
      >
        {roles.map((role, i) => {
          const { word, color } = ROLES[role.state];
          return (
            <div
              key={i}
              title={describe(role)}
              style={place(role, range)}
              className={classNames(
                "absolute inset-y-0 flex flex-row-reverse flex-wrap justify-end overflow-hidden border-panel text-2xs not-first:border-l",
                "*:flex *:h-full *:items-center *:whitespace-nowrap *:not-empty:ml-1",
                color,
              )}
            >
              {/* A text that does not fit wraps out of sight as a whole: first the word, and then the term. */}
              <span />
              {role.term > 0 && <b>t{role.term}</b>}
              <span>{word}</span>
            </div>
          );
        })}
      </div>
    </>
  );
}

function describe(role: NodeRole & Period): string {
  return describePeriod(ROLES[role.state].word + (role.term > 0 ? ` in term ${role.term}` : ""), role);
}
