// Shows a story as numbered steps. The beginning that both runs share appears once. After that, the runs stand side by
// side and are aligned by a grid. A narrow window and a screen reader present one run after the other instead.
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { Legend } from "@/features/lab/story/Legend";
import { Outcome } from "@/features/lab/story/Outcome";
import { countSharedRows, needsPicture, runNamesOf, stepsOf, type RunTitles } from "@/features/lab/story/rows";
import { StepItem } from "@/features/lab/story/StepItem";

interface StoryViewProps {
  story: Story;
  titles: RunTitles;
  selectedRow: number | undefined;
  onSelect: (row: number, run: RunName) => void;
  onShowDiagram: (row: number, run: RunName) => void;
}

const ALIGNED = "@2xl:grid @2xl:grid-cols-1 @2xl:grid-rows-subgrid";

export function StoryView({ story, titles, selectedRow, onSelect, onShowDiagram }: StoryViewProps) {
  const shared = countSharedRows(story);
  const forked = story.rows.length - shared;
  const items = (run: RunName, isShared: boolean) =>
    stepsOf(story, run)
      .filter(({ row }) => row < shared === isShared)
      .map(({ row, step }) => (
        <StepItem
          key={row}
          step={step}
          row={row}
          {...(!isShared && { gridRow: row - shared + 1 })}
          withPicture={needsPicture(story, row)}
          selected={row === selectedRow}
          isFirstDifference={row === story.first_difference}
          onSelect={() => onSelect(row, run)}
          onShowDiagram={() => onShowDiagram(row, run)}
        />
      ));
  return (
    <div className="flex flex-col gap-4">
      <Legend story={story} />
      {shared > 0 && (
        <section aria-label={story.off ? "Both runs" : titles.on}>
          {story.off && (
            <h2 className="mb-1 border-b border-line py-2 font-semibold">
              {forked > 0 ? "Both runs begin the same way" : "Both runs take the same steps"}
            </h2>
          )}
          <ol className="rail">{items(runNamesOf(story)[0]!, true)}</ol>
        </section>
      )}
      {forked > 0 && (
        <div className="grid gap-x-6 @max-2xl:gap-y-6 @2xl:grid-cols-2">
          {runNamesOf(story).map((run) => (
            <section
              key={run}
              aria-label={titles[run]}
              className={classNames("min-w-0 @2xl:[grid-row:span_var(--rows)]", ALIGNED)}
              style={{ "--rows": forked + 2 } as object}
            >
              <h2
                className={classNames(
                  "sticky top-0 z-10 mb-1 border-b-2 bg-panel py-2 font-semibold",
                  story[run]!.outcome.bad ? "border-down" : "border-leader",
                )}
              >
                {titles[run]}
              </h2>
              <ol className={classNames("rail @2xl:row-[2/-2]", ALIGNED)}>{items(run, false)}</ol>
              <div
                className={classNames(
                  "mt-1 rounded-lg px-3 py-2.5",
                  story[run]!.outcome.bad ? "bg-down/6" : "bg-leader/6",
                )}
              >
                <Outcome outcome={story[run]!.outcome} />
              </div>
            </section>
          ))}
        </div>
      )}
    </div>
  );
}
