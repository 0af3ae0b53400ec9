import type { NodeState } from "@/api/types";
import { classNames } from "@/components/classNames";
import { describePeriod } from "@/components/lanes/periods";
import { place, type Period } from "@/components/time";
import { useShortName } from "@/components/useShortName";
import type { NodeRole } from "@/state/lanes";

// `wordFits` shows the word only in a bar that has room for it.
export const ROLES: Record<NodeState, { word: string; color: string; wordFits: string }> = {
  Leader: { word: "Leader", color: "bg-leader text-panel", wordFits: "@min-[4.25rem]:inline" },
  Follower: { word: "Follower", color: "bg-idle text-ink", wordFits: "@min-[4.75rem]:inline" },
  PreCandidate: { word: "Pre-candidate", color: "bg-[#fcd34d] text-[#131a24]", wordFits: "@min-[6.75rem]:inline" },
  Candidate: { word: "Candidate", color: "bg-[#f59e0b] text-[#131a24]", wordFits: "@min-[5.5rem]:inline" },
  Down: { word: "Unreachable", color: "bg-down text-panel", wordFits: "@min-[5rem]:inline" },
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
          const { word, color, wordFits } = ROLES[role.state];
          return (
            <div
              key={i}
              title={describe(role)}
              style={place(role, range)}
              className={classNames(
                "@container absolute inset-y-0 flex items-center overflow-hidden border-panel text-2xs whitespace-nowrap *:ml-1 not-first:border-l",
                color,
              )}
            >
              <span className={classNames("hidden", wordFits)}>{word}</span>
              {role.term > 0 && <b className="hidden @min-[1.125rem]:inline">t{role.term}</b>}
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
