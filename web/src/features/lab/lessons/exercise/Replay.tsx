// Plays a run from its beginning, and lists the run's steps. Selecting a step shows the picture after that step.
import { useMemo } from "react";
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import type { Vocabulary } from "@/features/lab/lessons/course";
import { plainWords } from "@/features/lab/lessons/exercise/plainWords";
import { Player } from "@/features/lab/player/Player";
import { numberedAlone } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";
import { useProtections } from "@/features/lab/tasks/useProtections";

interface ReplayProps {
  title: string;
  story: Story;
  runName: RunName;
  knows: Vocabulary;
  position: number | undefined;
  onPosition: (position: number) => void;
}

export function Replay({ title, story, runName, knows, position, onPosition }: ReplayProps) {
  const { protections } = useProtections();
  const alone = useMemo(() => numberedAlone(story, runName), [story, runName]);
  return (
    <section aria-label={title} className="flex min-h-0 flex-col gap-1 text-[0.9375rem] leading-snug">
      <h2 className="text-center text-sm font-semibold wide:text-base">{title}</h2>
      <Player
        story={alone}
        run={runName}
        autoplay
        step={position}
        onStep={onPosition}
        caption={({ text }) => plainWords(text, knows)}
        details={knows}
        protections={protections}
      />
    </section>
  );
}

export function StepList({ story, runName, knows, position, onPosition }: Omit<ReplayProps, "title">) {
  const run = numberedAlone(story, runName)[runName]!;
  return (
    <section aria-label="All steps" className="text-[0.9375rem] leading-snug">
      <h3 className="font-semibold">
        All steps{" "}
        {run.steps.some(({ bad }) => bad) && (
          <span className="font-normal text-muted">(a red number: something goes wrong)</span>
        )}
      </h3>
      <ol>
        {run.steps.map((step, index) => (
          <li key={index}>
            <button
              type="button"
              aria-current={index === position && "step"}
              onClick={() => onPosition(index)}
              className={classNames(
                "flex w-full gap-2.5 rounded-lg px-2 py-1.5 text-left",
                index === position ? "bg-accent/6 ring-1 ring-accent/50" : "hover:bg-raised",
              )}
            >
              <span
                className={classNames("w-5 shrink-0 text-right font-semibold", step.bad ? "text-down" : "text-muted")}
              >
                {step.number}
              </span>
              <StepText step={{ ...step, text: plainWords(step.text, knows) }} />
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
