// Shows one step per slide, with the runs with and without the protection side by side. Text and logs grow with the
// window, so that a slide fills a projector's screen and also fits into a small frame.
import { useEffect, type ReactNode } from "react";
import type { Story } from "@/api/story";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { runNamesOf, type RunTitles } from "@/features/lab/story/rows";
import { SlideRun } from "@/features/lab/story/SlideRun";

interface SlidesProps {
  story: Story;
  title: string;
  titles: RunTitles;
  row: number;
  onRow: (row: number) => void;
  // A button or link that stands at the end of the bottom bar.
  children: ReactNode;
}

export function Slides({ story, title, titles, row, onRow, children }: SlidesProps) {
  const last = Math.max(story.rows.length - 1, 0);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const [next, previous] = [Math.min(row + 1, last), Math.max(row - 1, 0)];
      // Presentation remotes send PageDown and PageUp.
      const keys = {
        ArrowRight: next,
        ArrowDown: next,
        PageDown: next,
        ArrowLeft: previous,
        ArrowUp: previous,
        PageUp: previous,
        Home: 0,
        End: last,
      };
      if (!(event.key in keys) || event.altKey || event.metaKey) return;
      event.preventDefault();
      onRow(keys[event.key as keyof typeof keys]);
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [row, last, onRow]);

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
          <SlideRun key={run} story={story} run={run} title={titles[run]} row={row} />
        ))}
      </div>
      <nav aria-label="Steps" className="flex flex-wrap items-center gap-2 text-[0.8125rem]">
        <Button
          className="py-1!"
          aria-label="Previous step"
          aria-disabled={row === 0}
          onClick={() => onRow(Math.max(row - 1, 0))}
        >
          ←
        </Button>
        <Button
          className="py-1!"
          aria-label="Next step"
          aria-disabled={row === last}
          onClick={() => onRow(Math.min(row + 1, last))}
        >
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
