// A button that reduces a failing experiment to the smallest experiment with the same violation.
import { useEffect, useState } from "react";
import { parseDocument, shrinkExperiment } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import type { Story } from "@/api/story";
import { Button } from "@/components/Button";
import { unprotected, withShrunk } from "@/features/lab/editor/edits";
import { TaskStatus } from "@/features/lab/tasks/TaskStatus";
import { useTask } from "@/features/lab/tasks/useTask";

interface ShrinkProps {
  document: LabDocument;
  story: Story | undefined;
  onChange: (document: LabDocument) => void;
}

export function Shrink({ document, story, onChange }: ShrinkProps) {
  const task = useTask();
  const [result, setResult] = useState<{ document: LabDocument; report: string[] }>();
  // An edit cancels the shrinking, because the result would overwrite the edit.
  useEffect(task.reset, [task.reset, document]);
  const failing = [story?.off, story?.on].find((run) => run?.verdicts.some(({ holds }) => !holds));
  const shrink = () =>
    task.start(
      "Shrinking",
      async (options) => {
        const whole = await parseDocument(JSON.stringify(document), options);
        const { experiment, report } = await shrinkExperiment(
          failing === story?.off ? unprotected(whole) : whole.experiment,
          options,
        );
        return { document: withShrunk(whole, experiment), report };
      },
      (shrunk) => {
        setResult(shrunk);
        onChange(shrunk.document);
      },
    );
  return (
    <div className="flex flex-col gap-2 border-t border-line py-3">
      <div className="flex items-center gap-3">
        <Button disabled={!failing || task.state.status === "running"} onClick={shrink}>
          Shrink
        </Button>
        <p className="text-xs text-muted">
          {failing
            ? "Removes everything that the violation does not need."
            : "Only a run with a violation can be shrunk."}
        </p>
      </div>
      <TaskStatus task={task} failure="The experiment cannot be shrunk" />
      <p role="status" className="text-xs wrap-anywhere whitespace-pre-line empty:hidden">
        {result?.document === document ? result.report.join("\n") : null}
      </p>
    </div>
  );
}
