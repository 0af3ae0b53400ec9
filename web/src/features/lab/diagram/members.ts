// Describes the membership of simulated nodes, and requested membership changes, in words.
import type { Action, Trace } from "@/api/lab";
import type { Configuration } from "@/state/configuration";

type MembershipRequest = { [Field in "learn" | "promote" | "vote" | "leave" | "replace"]?: Action[Field] | undefined };

// The configuration of a node with an empty data directory.
export const EMPTY_CONFIGURATION: Configuration = { voters: [], outgoing: [], learners: [] };

// Whether a node starts as a spare: it has an empty data directory and is not a member.
export const isSpare = ({ experiment }: Trace, nodeIndex: number): boolean =>
  experiment.swarm === undefined && nodeIndex >= experiment.nodes + (experiment.non_members ?? 0);

// Returns the node's status in the configuration, such as "learner" or "leaving", or undefined for a regular voter.
export function getNonVoterRole(id: string, { voters, outgoing, learners }: Configuration): string | undefined {
  if (voters.length === 0) return "no configuration";
  if (voters.includes(id)) return undefined;
  if (outgoing.includes(id)) return "leaving";
  return learners.includes(id) ? "learner" : "not a member";
}

// Describes a requested membership change, for example "add learner n4, remove n1".
export const describeMembershipRequest = ({ learn, promote, vote, leave, replace }: MembershipRequest): string =>
  [
    learn && `add learner ${learn.join(", ")}`,
    promote && "promote learners",
    vote && `add voter ${vote.join(", ")}`,
    leave && `remove ${leave.join(", ")}`,
    replace && `replace ${replace}`,
  ]
    .filter(Boolean)
    .join(", ");
