// One run on a slide: the text of the current step, and the logs after that step.
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { useSize } from "@/components/useSize";
import { HEADER_HEIGHT, layoutLogs, ROW_HEIGHT } from "@/features/lab/story/layoutLogs";
import { Logs } from "@/features/lab/story/Logs";
import { Outcome } from "@/features/lab/story/Outcome";
import { isOpen, type Asked } from "@/features/lab/story/questions";
import { formatTime, sentencesOf, stepsOf } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

// Limits how much a slide magnifies the logs: the slide must still fit a picture of this width before magnification.
const MIN_PICTURE_WIDTH = 370;
// However long the texts are, the logs are magnified at least once for each of this many pixels of the slide's font size.
const MAX_FONT_PER_ZOOM = 15;

interface SlideRunProps {
  story: Story;
  run: RunName;
  title: string;
  row: number;
  questions: Asked[];
}

export function SlideRun({ story, run, title, row, questions }: SlideRunProps) {
  // While a question about this step is open, both runs stay at the previous step.
  const covered = questions.some((asked) => asked.row === row && isOpen(asked));
  const [box, { width, height }] = useSize<HTMLDivElement>();
  const { outcome, trace } = story[run]!;
  const latest = stepsOf(story, run).findLast((item) => item.row <= (covered ? row - 1 : row));
  const wrapped = latest && width > 0 ? layoutLogs(latest.step, Math.min(width, MIN_PICTURE_WIDTH)).height : 0;
  const pictureHeight = Math.max(wrapped, HEADER_HEIGHT + trace.nodes.length * ROW_HEIGHT);
  const zoom = Math.min(Math.max(width / MIN_PICTURE_WIDTH, 1), height / pictureHeight);
  // Room for three lines keeps the logs in their place from slide to slide, unless a question needs that room.
  const reserve = questions.every((asked) => asked.row !== row) && "min-h-[4.2em]";
  const border = questions.some(isOpen) ? "border-line" : outcome.bad ? "border-down" : "border-leader";
  return (
    <section aria-label={title} className="row-span-4 grid min-w-0 grid-cols-1 grid-rows-subgrid">
      <h2 className={classNames("border-b-2 pb-[0.3em] font-semibold", border)}>{title}</h2>
      <p className={classNames(reserve, latest?.row === row && latest.step.bad && "text-down")}>
        {row === story.first_difference && !covered && (
          <b className="mr-[0.5em] rounded bg-ink px-[0.4em] py-[0.15em] small-80 text-panel">First difference</b>
        )}
        {latest?.row === row ? (
          <>
            <StepText step={latest.step} />{" "}
            <span className="small-80 whitespace-nowrap text-muted">{formatTime(latest.step.t)}</span>
          </>
        ) : (
          <span className="text-muted">
            {covered ? "What happens next?" : "Only the other run’s story has this step."}
          </span>
        )}
      </p>
      <div
        ref={box}
        className="relative flex items-center"
        style={{ minHeight: `max(${pictureHeight}px, ${pictureHeight / MAX_FONT_PER_ZOOM}em)` }}
      >
        <div className="absolute">
          {latest && zoom > 0 && <Logs step={latest.step} width={width / zoom} zoom={zoom} />}
        </div>
      </div>
      <div className={classNames("flex flex-col gap-[0.3em]", reserve)}>
        {sentencesOf(story, run).map(
          (sentence, index) => sentence.row === row && !covered && <p key={index}>{sentence.screen.text}</p>,
        )}
        {row === story.rows.length - 1 && !covered && <Outcome outcome={outcome} />}
      </div>
    </section>
  );
}
