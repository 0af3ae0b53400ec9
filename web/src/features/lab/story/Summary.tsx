// Sums up a story: the document's sentences, each with a link to the step that proves it, and the outcome of each run.
import type { Protection, RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { Outcome } from "@/features/lab/story/Outcome";
import { runNamesOf, type RunTitles } from "@/features/lab/story/rows";
import { Sentence } from "@/features/lab/story/Sentence";
import { StepLink } from "@/features/lab/story/StepLink";

interface SummaryProps {
  story: Story;
  titles: RunTitles;
  protections: Protection[];
  onStep: (row: number, run: RunName) => void;
}

export function Summary({ story, titles, protections, onStep }: SummaryProps) {
  const { compare } = story.document;
  const only = compare.length === 1 ? protections.find(({ name }) => name === compare[0]) : undefined;
  return (
    <section aria-label="Summary" className="flex flex-col gap-4">
      {story.screens.length > 0 && (
        <ul className="flex max-w-[52rem] flex-col gap-1 text-[0.9375rem] leading-normal wrap-anywhere">
          {story.screens.map(({ text, row, run }, index) => (
            <li key={index}>
              {row === undefined ? (
                <span className="text-muted">
                  <s>{text}</s> This does not happen in the changed run.
                </span>
              ) : (
                <Sentence screen={story.document.screens![index]!}>
                  <StepLink row={row} onClick={() => onStep(row, run)} />
                </Sentence>
              )}
            </li>
          ))}
        </ul>
      )}
      <div className={classNames("grid gap-x-6 gap-y-2", story.off && "@2xl:grid-cols-2")}>
        {runNamesOf(story).map((run) => (
          <div
            key={run}
            data-outcome={run}
            className={classNames("rounded-lg px-3 py-2.5", story[run]!.outcome.bad ? "bg-down/8" : "bg-leader/8")}
          >
            <p className="mb-0.5 text-[0.8125rem]">{titles[run]}</p>
            <Outcome outcome={story[run]!.outcome} />
          </div>
        ))}
      </div>
      {only && (
        <p className="-mt-1.5 text-[0.8125rem] text-muted">
          <b className="font-semibold text-ink">The protection:</b> {only.explanation}
        </p>
      )}
    </section>
  );
}
