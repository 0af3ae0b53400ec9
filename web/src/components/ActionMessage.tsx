import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import type { UserAction } from "@/components/useAction";

const COLORS = { done: "text-leader", failed: "text-down", unknown: "text-candidate" };

interface ActionMessageProps {
  action: Omit<UserAction, "run">;
  // Set if a text nearby already says why the action is forbidden.
  explained?: boolean;
}

// Says why an action is forbidden, or how it has ended.
export function ActionMessage({ action: { busy, forbidden, report, clear }, explained = false }: ActionMessageProps) {
  if (forbidden && !explained) return <p className="text-xs text-candidate">{forbidden}</p>;
  if (!report) return null;
  return (
    <div className="flex min-w-0 items-center gap-2">
      <p
        role={report.outcome === "done" ? "status" : "alert"}
        data-report={report.outcome}
        className={classNames("min-w-0 text-xs wrap-anywhere", COLORS[report.outcome])}
      >
        {report.text}
      </p>
      {report.outcome !== "done" && !busy && (
        <Button small onClick={clear}>
          Dismiss
        </Button>
      )}
    </div>
  );
}
