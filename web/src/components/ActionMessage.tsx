import { classNames } from "@/components/classNames";
import type { UserAction } from "@/components/useAction";

const COLORS = { done: "text-leader", failed: "text-down", unknown: "text-candidate" };

interface ActionMessageProps {
  action: Pick<UserAction, "forbidden" | "report">;
  // Set if a text nearby already says why the action is forbidden.
  explained?: boolean;
}

// Says why an action is forbidden, or how it has ended.
export function ActionMessage({ action: { forbidden, report }, explained = false }: ActionMessageProps) {
  if (forbidden && !explained) return <p className="text-xs text-candidate">{forbidden}</p>;
  if (!report) return null;
  return (
    <p
      role={report.outcome === "done" ? "status" : "alert"}
      data-report={report.outcome}
      className={classNames("text-xs wrap-anywhere", COLORS[report.outcome])}
    >
      {report.text}
    </p>
  );
}
