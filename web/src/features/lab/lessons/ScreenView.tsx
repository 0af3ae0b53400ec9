// One screen of a lesson: the picture of a step, and the text about it. A screen with a question first shows only the
// question and the picture of the previous screen.
import { useEffect, useRef } from "react";
import type { Vocabulary, LessonScreen } from "@/features/lab/lessons/course";
import { Picture } from "@/features/lab/lessons/scene/Picture";
import { sceneAfter, sceneOfQuestion, type Scene } from "@/features/lab/lessons/scene/scene";
import { Stage } from "@/features/lab/lessons/Stage";
import { Prediction } from "@/features/lab/story/Prediction";
import { RichText } from "@/features/lab/story/RichText";
import { Problem, TaskStatus } from "@/features/lab/tasks/TaskStatus";
import { useStory } from "@/features/lab/tasks/useStory";

interface ScreenViewProps {
  current: LessonScreen;
  knows: Vocabulary;
  chosen: number | undefined;
  onChoose: (choice: number) => void;
}

export function ScreenView({ current: { screen, part, index }, knows, chosen, onChoose }: ScreenViewProps) {
  const { story, task } = useStory(part, JSON.stringify(part));
  const { question, text } = screen;
  const open = question !== undefined && chosen === undefined;
  const runName = story?.off ? screen.run : "on";
  const run = story?.[runName];
  const [known, position] = [index - 1, index].map((at) => story?.rows[story.screens[at]?.row ?? -1]?.[runName]);
  let scene: Scene | undefined;
  if (run && position !== undefined) {
    scene = open ? sceneOfQuestion(run, known ?? 0, position, knows) : sceneAfter(run, position, knows);
  }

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

  const picture = scene ? (
    <>
      <Picture scene={scene} />
      {open && (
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
