// Runs one call of the lab's engine at a time, and tracks its progress and its failure.
import { useCallback, useEffect, useRef, useState } from "react";
import type { RunOptions } from "@/api/engine";

export type TaskState =
  | { status: "idle" | "stopped" }
  | { status: "running"; label: string; progress: number | undefined }
  | { status: "failed"; error: string };

export interface Task {
  state: TaskState;
  // Starts `work` and cancels any earlier work. `onDone` is called only if the work succeeds and was not cancelled.
  start: <Result>(
    label: string,
    work: (options: RunOptions) => Promise<Result>,
    onDone: (result: Result) => void,
  ) => void;
  stop: () => void;
  // Cancels any running work, and forgets the last failure.
  reset: () => void;
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function useTask(): Task {
  const [state, setState] = useState<TaskState>({ status: "idle" });
  const running = useRef<AbortController>();
  const cancel = useCallback((status: "idle" | "stopped") => {
    running.current?.abort();
    setState({ status });
  }, []);
  const start: Task["start"] = useCallback((label, work, onDone) => {
    running.current?.abort();
    const { signal } = (running.current = new AbortController());
    const report = (next: TaskState) => signal.aborted || setState(next);
    report({ status: "running", label, progress: undefined });
    work({ signal, onProgress: (progress) => report({ status: "running", label, progress }) }).then(
      (result) => {
        report({ status: "idle" });
        if (!signal.aborted) onDone(result);
      },
      (error: unknown) => report({ status: "failed", error: messageOf(error) }),
    );
  }, []);
  useEffect(() => () => running.current?.abort(), []);
  const stop = useCallback(() => cancel("stopped"), [cancel]);
  const reset = useCallback(() => cancel("idle"), [cancel]);
  return { state, start, stop, reset };
}
