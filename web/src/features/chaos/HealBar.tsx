import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { useHeal } from "@/features/chaos/useHeal";
import { useActiveFaults } from "@/state/hooks";

export function HealBar() {
  const { action, heal } = useHeal();
  const count = useActiveFaults().length;
  return (
    <div>
      <div className="flex items-center justify-between gap-2">
        <p className={count > 0 ? "font-medium text-down" : "text-muted"}>
          {count === 0 ? "No active faults." : `${count} ${count === 1 ? "fault is" : "faults are"} active.`}
        </p>
        <Button
          variant={count > 0 ? "danger" : "plain"}
          busy={action.busy}
          disabled={!!action.forbidden}
          title={action.forbidden}
          onClick={heal}
        >
          Heal all
        </Button>
      </div>
      <ActionMessage action={action} explained />
    </div>
  );
}
