// One screen of a lesson: the picture of a step, and the text about it. A screen with a question first shows only the
// question and the picture of the previous screen.
import { useEffect, useMemo, useRef } from "react";
import {
  detailsAfter,
  showsSums,
  stepsOfScreen,
  type Vocabulary,
  type LessonScreen,
} from "@/features/lab/lessons/course";
import { NoPicture, Stage } from "@/features/lab/lessons/Stage";
import { withTimers } from "@/features/lab/player/details";
import { Player } from "@/features/lab/player/Player";
import { Prediction } from "@/features/lab/story/Prediction";
import { RichText } from "@/features/lab/story/RichText";
import { Problem } from "@/features/lab/tasks/TaskStatus";
import { useProtections } from "@/features/lab/tasks/useProtections";
import { useStory } from "@/features/lab/tasks/useStory";

interface ScreenViewProps {
  current: LessonScreen;
  knows: Vocabulary;
  chosen: number | undefined;
  onChoose: (choice: number) => void;
}

export function ScreenView({ current, knows, chosen, onChoose }: ScreenViewProps) {
  const { screen, part, index } = current;
  const { story, task, rerun } = useStory(
    useMemo(() => withTimers(part), [part]),
    JSON.stringify(part),
  );
  const { protections } = useProtections();
  const { question, text } = screen;
  const open = question !== undefined && chosen === undefined;
  const steps = story && stepsOfScreen(story, index, open);

  // In a small window, the feedback and the explanation may lie below the visible area. The feedback is read first.
  const words = useRef<HTMLDivElement>(null);
  const justChosen = useRef(false);
  useEffect(() => {
    if (!justChosen.current) return;
    for (const part of ["[data-text]", "[role=status]"])
      words.current!.querySelector(part)?.scrollIntoView({ block: "nearest" });
    justChosen.current = false;
  }, [chosen]);
  const choose = (choice: number) => {
    justChosen.current = true;
    onChoose(choice);
  };

  const picture = steps ? (
    <Player
      key={`${index} ${open}`}
      story={story}
      {...steps}
      autoplay={!open}
      caption={false}
      details={detailsAfter(story[steps.run]!.steps.slice(0, steps.to + 1), {
        ...knows,
        sums: showsSums(current, open),
      })}
      protections={protections}
    />
  ) : story ? (
    <Problem>The simulation has no step for this screen. Please report this bug.</Problem>
  ) : (
    <NoPicture task={task} onRetry={rerun} />
  );
  return (
    <Stage picture={picture} subject={screen}>
      {part.title && <h2 className="text-sm font-semibold text-muted max-wide:sr-only">{part.title}</h2>}
      <div ref={words} aria-live="polite" className="flex flex-col gap-3">
        {question && <Prediction key={`question ${index}`} question={question} chosen={chosen} onChoose={choose} />}
        {!open && (
          <p
            key={text}
            data-text
            className={`appears scroll-mb-4 ${question ? "" : "wide:text-xl wide:leading-relaxed"}`}
          >
            <RichText text={text} />
          </p>
        )}
      </div>
      {open && steps && steps.asks !== steps.to && (
        <p className="text-sm text-muted">The picture shows the moment before. It moves on when you answer.</p>
      )}
    </Stage>
  );
}
