// Shows the progress of the engine with a button to stop it, or the reason why the engine has failed.
import { Button } from "@/components/Button";
import type { Task } from "@/features/lab/tasks/useTask";

export function Problem({ children }: { children: string }) {
  return (
    <p role="alert" className="rounded-lg bg-down/8 px-3 py-2.5 wrap-anywhere text-down">
      {children}
    </p>
  );
}

// `failure` is the beginning of the error message, for example "The experiment cannot run".
export function TaskStatus({ task: { state, stop }, failure }: { task: Task; failure: string }) {
  if (state.status === "failed") return <Problem>{`${failure}: ${state.error}`}</Problem>;
  if (state.status !== "running") return null;
  return (
    <div className="appears-late flex items-center gap-3 rounded-lg border border-line bg-panel px-3 py-2 text-[0.8125rem] shadow-sm">
      {state.label}…
      <progress aria-label={state.label} value={state.progress} className="min-w-0 flex-1 accent-accent" />
      {/* This button can appear under the pointer between the two clicks of a double click. */}
      <Button small onClick={({ detail }) => detail < 2 && stop()}>
        Stop
      </Button>
    </div>
  );
}
