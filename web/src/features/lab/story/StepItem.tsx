// One step of a story: its number, its text, and the logs of all nodes after the step.
import type { Step } from "@/api/story";
import { classNames } from "@/components/classNames";
import { useSize } from "@/components/useSize";
import { Logs } from "@/features/lab/story/Logs";
import { formatTime } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

interface StepItemProps {
  step: Step;
  row: number;
  // The CSS grid row, which aligns this step with the other run's step. If undefined, the step takes the full width.
  gridRow?: number;
  withPicture: boolean;
  selected: boolean;
  isFirstDifference: boolean;
  onSelect: () => void;
  onShowDiagram: () => void;
}

export function StepItem(props: StepItemProps) {
  const { step, row, gridRow, withPicture, selected, isFirstDifference, onSelect, onShowDiagram } = props;
  const [box, { width }] = useSize<HTMLDivElement>();
  return (
    <li
      data-row={row}
      style={{ gridRow }}
      className={classNames(
        "relative grid min-w-0 scroll-my-16 gap-x-6 gap-y-1.5 rounded-lg py-2.5 pr-2 @2xl:pl-11",
        gridRow === undefined ? "@2xl:grid-cols-2 @2xl:gap-x-19" : "content-between",
        selected ? "bg-accent/6 ring-1 ring-accent/50" : "hover:bg-raised/60",
      )}
    >
      <div className="@max-2xl:pl-11">
        <button
          type="button"
          aria-label={`Step ${step.number}`}
          aria-current={selected && "step"}
          onClick={onSelect}
          className="absolute inset-0 rounded-lg"
        >
          <span
            className={classNames(
              "absolute top-2 left-2 grid size-6 place-items-center rounded-full border text-xs font-semibold",
              step.bad ? "border-down bg-down text-panel" : "border-line bg-panel text-muted",
            )}
          >
            {step.number}
          </span>
        </button>
        {isFirstDifference && (
          <b className="mr-1.5 rounded bg-ink px-1.5 py-0.5 text-xs font-semibold whitespace-nowrap text-panel">
            First difference
          </b>
        )}
        <span className="pointer-events-none relative">
          <StepText step={step} />
        </span>{" "}
        <button
          type="button"
          title="Show this moment in the diagram"
          aria-label={`${formatTime(step.t)}: show in the diagram`}
          onClick={onShowDiagram}
          className="relative text-xs whitespace-nowrap text-muted underline decoration-dotted underline-offset-2 hover:text-accent"
        >
          {formatTime(step.t)}
        </button>
      </div>
      <div ref={box} className="min-w-0 overflow-hidden @max-2xl:pl-2">
        {withPicture && width > 0 && <Logs step={step} width={width} />}
      </div>
    </li>
  );
}
