// Simulates the open experiment whenever it changes, and returns the result as a story (a list of steps).
import { useCallback, useEffect, useState } from "react";
import { runDocument } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import type { Story } from "@/api/story";
import { useTask, type Task } from "@/features/lab/tasks/useTask";

export interface StoryState {
  story: Story | undefined;
  task: Task;
  rerun: () => void;
}

// `subject` identifies the open incident. After an edit, the previous result stays visible until the new one is ready.
// After a change of `subject`, the previous result is hidden at once.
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
