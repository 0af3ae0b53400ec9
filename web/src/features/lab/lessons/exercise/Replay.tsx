// Shows a run as a picture with a list of the run's steps. Selecting a step shows the picture after that step.
import { useState } from "react";
import type { Run } from "@/api/story";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import type { Vocabulary } from "@/features/lab/lessons/course";
import { plainWords } from "@/features/lab/lessons/exercise/plainWords";
import { Picture } from "@/features/lab/lessons/scene/Picture";
import { sceneAfter } from "@/features/lab/lessons/scene/scene";
import { StepText } from "@/features/lab/story/StepText";

interface ReplayProps {
  title: string;
  run: Run;
  knows: Vocabulary;
  // The index of the step that the replay shows first.
  first: number;
}

export function Replay({ title, run, knows, first }: ReplayProps) {
  const [selection, setSelection] = useState<{ run: Run; position: number }>();
  const position = selection?.run === run ? selection.position : first;
  const textOf = (index: number) => (
    <StepText step={{ ...run.steps[index]!, text: plainWords(run.steps[index]!.text, knows) }} />
  );
  const stepper = (label: string, arrow: string, to: number) => (
    <Button
      aria-label={label}
      aria-disabled={!run.steps[to]}
      className="aria-disabled:opacity-40"
      onClick={() => run.steps[to] && setSelection({ run, position: to })}
    >
      {arrow}
    </Button>
  );
  if (run.steps.length === 0) return null;
  return (
    <section aria-label={title} className="flex flex-col gap-2 text-[0.9375rem] leading-snug">
      <div className="flex items-center gap-2">
        <h3 className="mr-auto text-base font-semibold">{title}</h3>
        {stepper("Previous step", "←", position - 1)}
        <span className="text-sm whitespace-nowrap text-muted">
          Step {position + 1} of {run.steps.length}
        </span>
        {stepper("Next step", "→", position + 1)}
      </div>
      <p aria-live="polite" className="min-h-[2lh]">
        {textOf(position)}
      </p>
      <div className="mx-auto w-full max-w-[34rem]">
        <Picture scene={sceneAfter(run, position, knows)} />
      </div>
      <p className="text-center text-sm text-muted">The picture shows the servers a moment after the step.</p>
      <h4 className="font-semibold">
        All steps{" "}
        {run.steps.some(({ bad }) => bad) && (
          <span className="font-normal text-muted">(a red number: something goes wrong)</span>
        )}
      </h4>
      <ol>
        {run.steps.map((step, index) => (
          <li key={index}>
            <button
              type="button"
              aria-current={index === position && "step"}
              onClick={() => setSelection({ run, position: index })}
              className={classNames(
                "flex w-full gap-2.5 rounded-lg px-2 py-1.5 text-left",
                index === position ? "bg-accent/6 ring-1 ring-accent/50" : "hover:bg-raised",
              )}
            >
              <span
                className={classNames("w-5 shrink-0 text-right font-semibold", step.bad ? "text-down" : "text-muted")}
              >
                {index + 1}
              </span>
              {textOf(index)}
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
