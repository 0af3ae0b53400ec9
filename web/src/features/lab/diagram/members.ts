// Describes the membership of simulated nodes in words.
import type { Configuration } from "@/state/configuration";

// Returns the node's status in the configuration, such as "learner" or "leaving", or undefined for a regular voter.
export function getNonVoterRole(id: string, { voters, outgoing, learners }: Configuration): string | undefined {
  if (voters.length === 0) return "no configuration";
  if (voters.includes(id)) return undefined;
  if (outgoing.includes(id)) return "leaving";
  return learners.includes(id) ? "learner" : "not a member";
}

export const describeRole = (role: string): string => (role === "absent" ? "not started" : role);
