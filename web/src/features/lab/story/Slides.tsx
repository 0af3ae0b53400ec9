// Shows one step per slide, with the runs with and without the protection side by side. Text and logs grow with the
// window, so that a slide fills a projector's screen and also fits into a small frame.
import { useLayoutEffect, type ReactNode } from "react";
import type { Story } from "@/api/story";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { useSize } from "@/components/useSize";
import { NO_GUESS, Prediction } from "@/features/lab/story/Prediction";
import { isOpen, type Asked } from "@/features/lab/story/questions";
import { runNamesOf, type RunTitles } from "@/features/lab/story/rows";
import { SlideRun } from "@/features/lab/story/SlideRun";
import { useFittingFont } from "@/features/lab/useFittingFont";
import { useKeys } from "@/features/lab/useKeys";

const MIN_FONT_PX = 11;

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

  // Long texts get a smaller font. If even that does not fit, the slide scrolls, and begins with its logs.
  const [box, { width, height }] = useSize<HTMLElement>();
  const subject = `${row} ${questions.filter(isOpen).length}`;
  const largest = Math.max(MIN_FONT_PX, Math.min(0.017 * width, 0.031 * height));
  const fontSize = useFittingFont(box, { largest, smallest: MIN_FONT_PX, subject });
  useLayoutEffect(() => void (box.current!.scrollTop = 0), [box, subject]);

  return (
    <main ref={box} data-story data-slide style={{ fontSize }} className="h-dvh overflow-y-auto bg-panel leading-snug">
      <div className="flex min-h-full flex-col gap-[0.5em] px-[0.8em] pt-[0.6em]">
        <h1 className="text-[1.25em] font-bold [@media(height<22rem)]:sr-only">{title}</h1>
        <div
          aria-live="polite"
          className={classNames(
            "grid flex-1 auto-rows-[auto_auto_1fr_auto] gap-x-[1.2em] gap-y-[0.5em]",
            story.off && "min-[520px]:grid-cols-2",
          )}
        >
          {runNamesOf(story).map((run) => (
            <SlideRun key={run} story={story} run={run} title={titles[run]} row={row} questions={questions} />
          ))}
        </div>
        {questions.map(
          (asked, index) =>
            asked.row === row && (
              <div key={index}>
                {story.off && <p className="small-80 text-muted">{titles[asked.run]}</p>}
                <Prediction {...asked} />
              </div>
            ),
        )}
        <nav
          aria-label="Steps"
          className="sticky bottom-0 bg-panel pb-[0.5em] flex flex-wrap items-center gap-2 text-[0.8125rem]"
        >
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
      </div>
    </main>
  );
}
