// Asks the reader to predict a step. After the reader's choice, shows the right answer and feedback on that choice.
import { useId, useRef } from "react";
import type { Question } from "@/api/lab";
import { classNames } from "@/components/classNames";
import { RichText } from "@/features/lab/story/RichText";

// Takes the place of a choice's index if the reader has asked for the answer without choosing.
export const NO_GUESS = -1;

interface PredictionProps {
  question: Question;
  // Undefined while the question is open.
  chosen: number | undefined;
  onChoose: (choice: number) => void;
}

function Feedback({ question: { choices, answer, feedback }, chosen }: { question: Question; chosen: number }) {
  const right = chosen === answer;
  const why = feedback?.[chosen === NO_GUESS ? answer : chosen] ?? "";
  const look = right ? "bg-healthy-tint" : chosen === NO_GUESS && !why ? "sr-only" : "bg-raised";
  return (
    <p className={classNames("appears rounded-xl px-[0.9em] py-[0.6em]", look)}>
      <b className={right ? "text-leader" : undefined}>{right ? "Right." : chosen !== NO_GUESS && "Not quite."}</b>{" "}
      {!right && <span className="sr-only">The answer is: {choices[answer]} </span>}
      <RichText text={why} />
    </p>
  );
}

export function Prediction({ question, chosen, onChoose }: PredictionProps) {
  const id = useId();
  const open = chosen === undefined;
  // "Show me the answer" disappears when it is pressed, so it passes the focus on.
  const answer = useRef<HTMLButtonElement>(null);
  const reveal = () => {
    answer.current?.focus({ preventScroll: true });
    onChoose(NO_GUESS);
  };
  const lookOf = (index: number) => {
    if (open) return "border-line bg-panel hover:border-accent hover:bg-accent/6";
    if (index === question.answer) return "cursor-default! border-leader";
    return classNames("cursor-default!", index === chosen ? "border-down" : "hidden");
  };
  return (
    <div role="group" aria-labelledby={id} className="flex flex-col gap-[0.6em]">
      <p id={id} className="font-semibold wrap-anywhere">
        <RichText text={question.text} />
      </p>
      <div className="flex flex-col gap-[0.4em] in-data-slide:flex-row in-data-slide:flex-wrap">
        {question.choices.map((choice, index) => (
          <button
            key={index}
            ref={index === question.answer ? answer : undefined}
            type="button"
            aria-pressed={index === chosen}
            aria-disabled={!open}
            onClick={() => open && onChoose(index)}
            className={classNames(
              "rounded-xl border-2 px-[0.9em] py-[0.4em] text-left wrap-anywhere in-data-slide:py-[0.2em]",
              lookOf(index),
            )}
          >
            {!open && <span aria-hidden="true">{index === question.answer ? "✔ " : "✖ "}</span>}
            {choice}
          </button>
        ))}
        {open && (
          <button
            type="button"
            onClick={reveal}
            className="self-start py-1 in-data-slide:py-[0.3em] small-85 text-muted underline"
          >
            Show me the answer
          </button>
        )}
      </div>
      <div role="status">{!open && <Feedback question={question} chosen={chosen} />}</div>
    </div>
  );
}
