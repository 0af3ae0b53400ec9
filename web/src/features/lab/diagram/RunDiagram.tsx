// Shows one simulated run: its title, its space-time diagram, and the text of the step at the time cursor.
import { useMemo, type ComponentProps } from "react";
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { Diagram } from "@/features/lab/diagram/Diagram";
import { formatTime, stepsOf } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

interface RunDiagramProps extends Omit<ComponentProps<typeof Diagram>, "steps" | "highlighted"> {
  story: Story;
  run: RunName;
  selectedRow: number | undefined;
  // The trace events that prove a violation. If undefined, the diagram highlights the events of the step at the cursor.
  evidence: number[] | undefined;
}

export function RunDiagram({ story, run, selectedRow, evidence, ...diagram }: RunDiagramProps) {
  const steps = useMemo(() => stepsOf(story, run), [story, run]);
  const marks = useMemo(() => steps.map(({ row, step }) => ({ t: step.t, number: row + 1, bad: !!step.bad })), [steps]);
  const current = steps.findLast(({ row, step }) => step.t <= diagram.cursor || row === selectedRow);
  const highlighted = useMemo(() => new Set(evidence ?? current?.step.events), [evidence, current]);
  return (
    <section aria-label={diagram.name}>
      <h2
        className={classNames(
          "border-b-2 pb-1.5 font-semibold",
          story[run]!.outcome.bad ? "border-down" : "border-leader",
        )}
      >
        {diagram.name}
      </h2>
      <Diagram {...diagram} steps={marks} highlighted={highlighted} />
      <p className="mt-1 min-h-[2lh] text-[0.8125rem] @max-2xl:min-h-[4lh]">
        {current && (
          <>
            <b className="font-semibold">
              Step {current.row + 1}, at {formatTime(current.step.t)}:
            </b>{" "}
            <StepText step={current.step} />
          </>
        )}
      </p>
    </section>
  );
}
