// Explains why the page has no current result: the link is damaged, or the experiment is running, stopped or invalid.
import { Button } from "@/components/Button";
import { explainRefusal } from "@/features/lab/editor/refusal";
import type { Lab } from "@/features/lab/experiment/useLab";
import { Problem, TaskStatus } from "@/features/lab/tasks/TaskStatus";

const FAILURE = "The experiment cannot run";

export function RunStatus({ lab: { problem, document, task, rerun } }: { lab: Lab }) {
  if (problem) return <Problem>{problem}</Problem>;
  if (!document) return <p className="appears-late text-muted">Loading the lab…</p>;
  if (task.state.status === "stopped") {
    return (
      <p role="status" className="flex items-center gap-3 rounded-lg bg-raised px-3 py-2">
        You have stopped the simulation. <Button onClick={rerun}>Run again</Button>
      </p>
    );
  }
  if (task.state.status === "failed")
    return <Problem>{`${FAILURE}: ${explainRefusal(task.state.error, document)}`}</Problem>;
  return (
    <div className="fixed bottom-6 left-1/2 z-20 w-80 -translate-x-1/2 empty:hidden">
      <TaskStatus task={task} failure={FAILURE} />
    </div>
  );
}
