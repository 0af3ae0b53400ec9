import type { NodeFault, Scenario } from "@/scenarios/scenario";
import type { State } from "@/state/state";

// Returns the fault that `scenario` would inject now; undefined if the scenario has no fault, or if the cluster lacks a
// leader or a follower. Avoids the follower that serves this page, if possible.
export function plannedFault(scenario: Scenario, { clusterState, connection }: State): NodeFault | undefined {
  const { health } = clusterState;
  if (!health?.leader_id) return undefined;
  const followers = health.nodes.filter(({ id, role }) => role === "voter" && id !== health.leader_id);
  const follower = followers.findLast(({ id }) => id !== connection.servedBy) ?? followers[0];
  return follower && scenario.fault?.(health.leader_id, follower.id);
}
