// Asks a story's questions one after another. Each question follows the steps that lead up to it.
import type { Story } from "@/api/story";
import { useSize } from "@/components/useSize";
import { Logs } from "@/features/lab/story/Logs";
import { Prediction } from "@/features/lab/story/Prediction";
import { isOpen, type Asked } from "@/features/lab/story/questions";
import { stepsOf, type RunTitles } from "@/features/lab/story/rows";
import { StepText } from "@/features/lab/story/StepText";

function QuestionItem({ story, asked, title }: { story: Story; asked: Asked; title: string }) {
  const [box, { width }] = useSize<HTMLDivElement>();
  const known = stepsOf(story, asked.run).filter(({ row }) => (isOpen(asked) ? row < asked.row : row <= asked.row));
  const latest = known.at(-1)?.step;
  return (
    <div className="grid gap-x-8 gap-y-3 rounded-lg border border-line p-4 @2xl:grid-cols-2">
      <div ref={box} className="flex min-w-0 flex-col gap-2">
        <h2 className="font-semibold">{title}</h2>
        <ol className="flex list-decimal flex-col gap-1 pl-6">
          {known.map(({ row, step }) => (
            <li key={row} value={row + 1}>
              <StepText step={step} />
            </li>
          ))}
        </ol>
        {latest && width > 0 && <Logs step={latest} width={width} />}
      </div>
      <Prediction {...asked} />
    </div>
  );
}

export function QuestionList({ story, questions, titles }: { story: Story; questions: Asked[]; titles: RunTitles }) {
  if (questions.length === 0) return null;
  const firstOpen = questions.findIndex(isOpen);
  return (
    <section aria-label="Questions" data-story={firstOpen >= 0 || undefined} className="flex flex-col gap-3">
      {(firstOpen < 0 ? questions : questions.slice(0, firstOpen + 1)).map((asked, index) => (
        <QuestionItem key={index} story={story} asked={asked} title={titles[asked.run]} />
      ))}
      {firstOpen >= 0 && <p className="text-muted">The story goes on when you have answered.</p>}
    </section>
  );
}
