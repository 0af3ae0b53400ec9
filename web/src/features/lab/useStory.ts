// Runs a document whenever it changes, and returns its story.
import { useCallback, useEffect, useState } from "react";
import { runDocument } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import type { Story } from "@/api/story";
import { useTask, type Task } from "@/features/lab/useTask";

export interface StoryState {
  story: Story | undefined;
  task: Task;
  rerun: () => void;
}

// `subject` names the incident. While a changed document runs, the previous story of the same subject stays visible.
export function useStory(document: LabDocument | undefined, subject: string): StoryState {
  const [result, setResult] = useState<{ story: Story; subject: string }>();
  const task = useTask();
  const { start, reset } = task;
  const rerun = useCallback(() => {
    if (!document) return reset();
    start(
      "Simulating",
      (options) => runDocument(document, options),
      (story) => setResult({ story, subject }),
    );
  }, [document, subject, start, reset]);
  useEffect(rerun, [rerun]);
  const ended = task.state.status === "failed" || task.state.status === "stopped";
  const usable = document && !ended && result?.subject === subject;
  return { story: usable ? result.story : undefined, task, rerun };
}
