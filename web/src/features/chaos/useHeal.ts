import { healAll } from "@/api/chaos";
import { useAction } from "@/components/useAction";
import type { ClusterState } from "@/state/clusterState";

const isHealed = ({ chaos }: ClusterState): boolean =>
  !!chaos?.peers.every(({ rules, error }) => !error && rules.length === 0);

export function useHeal() {
  const action = useAction("chaos");
  return { action, heal: () => void action.run("Heal all faults", healAll, isHealed) };
}
