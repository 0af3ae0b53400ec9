// Shows one step per slide, with the runs with and without the protection side by side. Text and logs grow with the
// window, so that a slide fills a projector's screen and also fits into a small frame.
import type { ReactNode } from "react";
import type { Story } from "@/api/story";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { NO_GUESS } from "@/features/lab/story/Prediction";
import { isOpen, type Asked } from "@/features/lab/story/questions";
import { runNamesOf, type RunTitles } from "@/features/lab/story/rows";
import { SlideRun } from "@/features/lab/story/SlideRun";
import { useKeys } from "@/features/lab/useKeys";

interface SlidesProps {
  story: Story;
  title: string;
  titles: RunTitles;
  questions: Asked[];
  row: number;
  onRow: (row: number) => void;
  // A button or link that stands at the end of the bottom bar.
  children: ReactNode;
}

export function Slides({ story, title, titles, questions, row, onRow, children }: SlidesProps) {
  const last = Math.max(story.rows.length - 1, 0);
  // On a slide with an open question, going on first reveals the answer.
  const open = questions.find((asked) => asked.row === row && isOpen(asked));
  const next = () => (open ? open.onChoose(NO_GUESS) : onRow(Math.min(row + 1, last)));
  const previous = () => onRow(Math.max(row - 1, 0));
  // Presentation remotes send PageDown and PageUp.
  useKeys({
    ArrowRight: next,
    ArrowDown: next,
    PageDown: next,
    ArrowLeft: previous,
    ArrowUp: previous,
    PageUp: previous,
    Home: () => onRow(0),
    End: () => onRow(last),
  });

  return (
    <main
      data-story
      className="flex h-dvh flex-col gap-[0.7em] overflow-y-auto bg-panel px-[1.2em] py-[0.7em] text-[length:max(11px,min(1.7vw,3.1vh))] leading-snug"
    >
      <h1 className="text-[1.25em] font-bold">{title}</h1>
      <div
        aria-live="polite"
        className={classNames(
          "grid flex-1 auto-rows-[auto_auto_1fr_auto] gap-x-[1.6em] gap-y-[0.5em]",
          story.off && "min-[520px]:grid-cols-2",
        )}
      >
        {runNamesOf(story).map((run) => (
          <SlideRun key={run} story={story} run={run} title={titles[run]} row={row} questions={questions} />
        ))}
      </div>
      <nav aria-label="Steps" className="flex flex-wrap items-center gap-2 text-[0.8125rem]">
        <Button className="py-1!" aria-label="Previous step" aria-disabled={row === 0} onClick={previous}>
          ←
        </Button>
        <Button className="py-1!" aria-label="Next step" aria-disabled={row === last && !open} onClick={next}>
          →
        </Button>
        <span className="mr-auto text-muted tabular-nums">
          Step {row + 1} of {last + 1}
        </span>
        {children}
      </nav>
    </main>
  );
}
