// One run on a slide: the text of the current step, and the logs after that step.
import type { RunName } from "@/api/lab";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import { useSize } from "@/components/useSize";
import { HEADER_HEIGHT, ROW_HEIGHT } from "@/features/lab/story/layoutLogs";
import { Logs } from "@/features/lab/story/Logs";
import { Outcome } from "@/features/lab/story/Outcome";
import { Prediction } from "@/features/lab/story/Prediction";
import { isOpen, type Asked } from "@/features/lab/story/questions";
import { formatTime, sentencesOf, stepsOf } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

// Limits how much a slide magnifies the logs: the slide must still fit a picture of this width before magnification.
const MIN_PICTURE_WIDTH = 370;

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
  const pictureHeight = HEADER_HEIGHT + trace.nodes.length * ROW_HEIGHT;
  const zoom = Math.min(Math.max(width / MIN_PICTURE_WIDTH, 0.85), height / pictureHeight);
  const border = questions.some(isOpen) ? "border-line" : outcome.bad ? "border-down" : "border-leader";
  return (
    <section aria-label={title} className="row-span-4 grid min-w-0 grid-cols-1 grid-rows-subgrid">
      <h2 className={classNames("border-b-2 pb-[0.3em] font-semibold", border)}>{title}</h2>
      <p className={classNames("min-h-[4.2em]", latest?.row === row && latest.step.bad && "text-down")}>
        {row === story.first_difference && !covered && (
          <b className="mr-[0.5em] rounded bg-ink px-[0.4em] py-[0.15em] text-[0.8em] text-panel">First difference</b>
        )}
        {latest?.row === row ? (
          <>
            <StepText step={latest.step} />{" "}
            <span className="text-[0.8em] whitespace-nowrap text-muted">{formatTime(latest.step.t)}</span>
          </>
        ) : (
          <span className="text-muted">
            {covered ? "What happens next?" : "This step happens only in the other run."}
          </span>
        )}
      </p>
      <div ref={box} className="relative flex items-center" style={{ minHeight: pictureHeight * 0.7 }}>
        <div className="absolute">
          {latest && zoom > 0 && <Logs step={latest.step} width={width / zoom} zoom={zoom} />}
        </div>
      </div>
      <div className="flex min-h-[4.2em] flex-col gap-[0.3em]">
        {sentencesOf(story, run).map(
          (sentence, index) => sentence.row === row && !covered && <p key={index}>{sentence.screen.text}</p>,
        )}
        {questions.map(
          (asked, index) => asked.row === row && asked.run === run && <Prediction key={index} {...asked} />,
        )}
        {row === story.rows.length - 1 && !covered && <Outcome outcome={outcome} />}
      </div>
    </section>
  );
}
