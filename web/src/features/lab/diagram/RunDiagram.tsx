// Shows one simulated run: its title, its space-time diagram, and the text of the step at the time cursor.
import { useMemo, type ComponentProps } from "react";
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { Diagram } from "@/features/lab/diagram/Diagram";
import { formatTime, stepOf } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

interface RunDiagramProps extends Omit<ComponentProps<typeof Diagram>, "steps" | "highlighted"> {
  story: Story;
  run: RunName;
  // Set if the cursor stands at the end of a step in this row.
  selectedRow: number | undefined;
  // The trace events that prove a violation. If undefined, the diagram highlights the events of the step at the cursor.
  evidence: number[] | undefined;
}

export function RunDiagram({ story, run, selectedRow, evidence, ...diagram }: RunDiagramProps) {
  const { steps } = story[run]!;
  const current = stepOf(story, selectedRow ?? -1, run) ?? steps.findLast(({ t }) => t <= diagram.cursor);
  const highlighted = useMemo(() => new Set(evidence ?? current?.events), [evidence, current]);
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
      <Diagram {...diagram} steps={steps} highlighted={highlighted} />
      <p className="mt-1 min-h-[2lh] text-[0.8125rem] @max-2xl:min-h-[4lh]">
        {current && (
          <>
            <b className="font-semibold">
              Step {current.number}, at {formatTime(current.t)}:
            </b>{" "}
            <StepText step={current} />
          </>
        )}
      </p>
    </section>
  );
}
