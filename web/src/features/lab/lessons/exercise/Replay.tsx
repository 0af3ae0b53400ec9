// Shows a run as a picture with a list of the run's steps. Selecting a step shows the picture after that step.
import { useState } from "react";
import type { Run } from "@/api/story";
import { classNames } from "@/components/classNames";
import type { Vocabulary } from "@/features/lab/lessons/course";
import { plainWords } from "@/features/lab/lessons/exercise/plainWords";
import { Picture } from "@/features/lab/lessons/scene/Picture";
import { sceneAfter } from "@/features/lab/lessons/scene/scene";
import { StepText } from "@/features/lab/story/StepText";

export function Replay({ title, run, knows }: { title: string; run: Run; knows: Vocabulary }) {
  const [selection, setSelection] = useState<{ run: Run; position: number }>();
  // A run opens at its last harmful step. A run without harm opens at its end.
  const harm = run.steps.findLastIndex(({ bad }) => bad);
  const position = selection?.run === run ? selection.position : harm >= 0 ? harm : run.steps.length - 1;
  return (
    <section aria-label={title} className="flex flex-col gap-2">
      <h3 className="text-base font-semibold">
        {title} <span className="text-sm font-normal text-muted">Select a step to see its picture.</span>
      </h3>
      <div className="mx-auto w-full max-w-[30rem]">
        {position >= 0 && <Picture scene={sceneAfter(run, position, knows)} />}
      </div>
      <ol className="text-[0.9375rem] leading-snug">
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
              <StepText step={{ ...step, text: plainWords(step.text, knows) }} />
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
