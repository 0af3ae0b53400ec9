import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { useHeal } from "@/features/chaos/useHeal";
import { useActiveFaults, useSelector } from "@/state/hooks";

// Names the injected faults, and heals them. It is visible on every tab, so that the user does not forget them.
export function FaultsMark() {
  const faults = useActiveFaults();
  const { action, heal } = useHeal();
  // Without its node, the page cannot tell whether a fault has ended, and cannot heal it.
  const lost = useSelector((state) => state.connection.status === "reconnecting");
  if (lost || faults.length === 0) return <ActionMessage action={action} explained />;
  return (
    <div className="flex min-w-0 flex-wrap items-center justify-end gap-x-1.5 text-xs text-down">
      <a href="#/chaos" className="max-w-56 truncate py-1 font-medium hover:underline">
        <span aria-hidden="true">⚡</span> {faults.length === 1 ? faults[0]!.text : `${faults.length} faults`}
      </a>
      <Button
        small
        variant="danger"
        busy={action.busy}
        disabled={!!action.forbidden}
        title={action.forbidden}
        onClick={heal}
      >
        Heal
      </Button>
      <ActionMessage action={action} explained />
    </div>
  );
}
