// One screen of a lesson: the picture of a step, and the text about it. A screen with a question first shows only the
// question and the picture of the previous screen.
import { useEffect, useMemo, useRef } from "react";
import { detailsAfter, stepsOfScreen, type Vocabulary, type LessonScreen } from "@/features/lab/lessons/course";
import { Stage } from "@/features/lab/lessons/Stage";
import { withTimers } from "@/features/lab/player/details";
import { Player } from "@/features/lab/player/Player";
import { Prediction } from "@/features/lab/story/Prediction";
import { RichText } from "@/features/lab/story/RichText";
import { Problem, TaskStatus } from "@/features/lab/tasks/TaskStatus";
import { useProtections } from "@/features/lab/tasks/useProtections";
import { useStory } from "@/features/lab/tasks/useStory";

interface ScreenViewProps {
  current: LessonScreen;
  knows: Vocabulary;
  chosen: number | undefined;
  onChoose: (choice: number) => void;
}

export function ScreenView({ current: { screen, part, index }, knows, chosen, onChoose }: ScreenViewProps) {
  const { story, task } = useStory(
    useMemo(() => withTimers(part), [part]),
    JSON.stringify(part),
  );
  const { protections } = useProtections();
  const { question, text } = screen;
  const open = question !== undefined && chosen === undefined;
  const steps = story && stepsOfScreen(story, index, open);

  // In a small window, the explanation that follows a choice may begin below the visible area.
  const explanation = useRef<HTMLParagraphElement>(null);
  const justChosen = useRef(false);
  useEffect(() => {
    if (justChosen.current) explanation.current?.scrollIntoView({ block: "nearest" });
    justChosen.current = false;
  }, [chosen]);
  const choose = (choice: number) => {
    justChosen.current = true;
    onChoose(choice);
  };

  const picture = steps ? (
    <>
      <Player
        key={`${index} ${open}`}
        story={story}
        {...steps}
        autoplay={!open}
        caption={false}
        details={detailsAfter(story[steps.run]!.steps.slice(0, steps.to + 1), knows)}
        protections={protections}
      />
      {open && steps.asks !== steps.to && (
        <p className="mt-1 text-center text-sm font-medium">
          The picture shows the moment before. It moves on when you answer.
        </p>
      )}
    </>
  ) : (
    <div className="grid min-h-80 place-items-center">
      <TaskStatus task={task} failure="The lesson cannot run" />
      {story && <Problem>The simulation has no step for this screen. Please report this bug.</Problem>}
    </div>
  );
  return (
    <Stage picture={picture}>
      {part.title && <h2 className="text-sm font-semibold text-muted max-wide:sr-only">{part.title}</h2>}
      <div aria-live="polite" className="flex flex-col gap-3">
        {question && <Prediction key={`question ${index}`} question={question} chosen={chosen} onChoose={choose} />}
        {!open && (
          <p
            key={text}
            ref={explanation}
            data-text
            className={`appears scroll-mb-4 ${question ? "" : "wide:text-xl wide:leading-relaxed"}`}
          >
            <RichText text={text} />
          </p>
        )}
      </div>
    </Stage>
  );
}
