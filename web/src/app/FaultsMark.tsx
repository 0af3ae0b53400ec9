import { useSelector } from "@/state/hooks";
import { installedRules } from "@/state/links";

// An indicator that injected faults are active. It is visible on every tab, so that the user does not forget them.
export function FaultsMark() {
  const chaos = useSelector((state) => state.clusterState.chaos);
  const count = installedRules(chaos).length;
  if (count === 0) return null;
  return (
    <a
      href="#/chaos"
      className="rounded-md border border-down bg-down/10 px-2 py-0.5 text-xs font-medium whitespace-nowrap text-down"
    >
      <span aria-hidden="true">⚡</span> {count} active {count === 1 ? "rule" : "rules"}
    </a>
  );
}
