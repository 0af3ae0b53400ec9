import { healAll } from "@/api/chaos";
import { useAction } from "@/components/useAction";

export function useHeal() {
  const action = useAction("chaos");
  return { action, heal: () => void action.run("Heal all faults", healAll) };
}
