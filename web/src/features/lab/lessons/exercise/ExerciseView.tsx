// An exercise: the learner composes an attempt, the engine runs it, and the checkers grade it.
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { runDocument } from "@/api/engine";
import { grade } from "@/api/engine/grade";
import type { Exercise, Grade, Lesson } from "@/api/lessons";
import type { Story } from "@/api/story";
import { classNames } from "@/components/classNames";
import type { Vocabulary } from "@/features/lab/lessons/course";
import { AttemptForm } from "@/features/lab/lessons/exercise/AttemptForm";
import { Details, Hints } from "@/features/lab/lessons/exercise/Help";
import { plainWords } from "@/features/lab/lessons/exercise/plainWords";
import { Replay, StepList } from "@/features/lab/lessons/exercise/Replay";
import { NoPicture, Stage } from "@/features/lab/lessons/Stage";
import { withTimers } from "@/features/lab/player/details";
import { Outcome } from "@/features/lab/story/Outcome";
import { RichText } from "@/features/lab/story/RichText";
import { Problem } from "@/features/lab/tasks/TaskStatus";
import { useTask } from "@/features/lab/tasks/useTask";

const TITLES = {
  start: "The start: what happens if you change nothing",
  attempt: "Your run, again from the beginning",
  solution: "The solution, again from the beginning",
};

interface Result extends Grade {
  kind: keyof typeof TITLES;
  story: Story;
}

function GradeBox({ exercise, result, knows }: { exercise: Exercise; result: Result; knows: Vocabulary }) {
  const { kind, solved } = result;
  const text = plainWords(result.text, knows);
  return (
    <div
      data-grade={solved ? "solved" : "unsolved"}
      className={classNames(
        "appears flex flex-col gap-2 rounded-xl px-4 py-3",
        solved ? "bg-healthy-tint" : "bg-degraded-tint",
      )}
    >
      <p className="font-semibold">{kind === "solution" ? "The form now shows the solution." : text}</p>
      {solved && (
        <p>
          <RichText text={exercise.explanation} />
        </p>
      )}
    </div>
  );
}

interface ExerciseViewProps {
  lesson: Lesson;
  exercise: Exercise;
  knows: Vocabulary;
  solvedBefore: boolean;
  onSolved: () => void;
}

export function ExerciseView({ lesson, exercise, knows, solvedBefore, onSolved }: ExerciseViewProps) {
  const task = useTask();
  const [result, setResult] = useState<Result>();
  const [protectionOn, setProtectionOn] = useState(false);
  const [solutionsShown, setSolutionsShown] = useState(0);
  const [position, setPosition] = useState<number>();
  const run = (kind: Result["kind"], choices: string[]) =>
    task.start(
      "Simulating",
      async (options): Promise<Result> => {
        const graded = await grade(lesson, exercise, choices, options);
        return { ...graded, kind, story: await runDocument(withTimers(graded.document), options) };
      },
      (next) => {
        setResult(next);
        setProtectionOn(false);
        if (next.solved && kind === "attempt") onSolved();
      },
    );
  useEffect(() => run("start", []), []);
  const showSolution = () => {
    setSolutionsShown(solutionsShown + 1);
    run("solution", exercise.solution);
  };

  const graded = task.state.status === "idle" && result?.kind !== "start" ? result : undefined;
  const status = useRef<HTMLDivElement>(null);
  const picture = useRef<HTMLDivElement>(null);
  const showPicture = () => picture.current?.scrollIntoView({ block: "nearest" });
  // On a phone, the grade follows the picture. If both do not fit, the picture matters more.
  useLayoutEffect(() => {
    if (!graded) return;
    status.current!.scrollIntoView({ block: "nearest" });
    showPicture();
  }, [graded, protectionOn]);

  const runName = protectionOn ? "on" : (result?.run ?? "on");
  const shown = result?.story[runName];
  const offersProtection = result?.run === "off" && result.solved;
  const title = result ? TITLES[result.kind] + (protectionOn ? " (protection on)" : "") : "";
  const replay = result && { story: result.story, runName, knows, position };
  const select = (step: number) => {
    setPosition(step);
    showPicture();
  };
  const player = replay ? (
    <div ref={picture} className="flex min-h-0 flex-col">
      <Replay {...replay} title={title} onPosition={setPosition} />
    </div>
  ) : (
    <NoPicture task={task} onRetry={() => run("start", [])} />
  );
  return (
    <Stage hasForm subject={exercise} picture={player}>
      <h2 className="-mb-2 text-xl leading-snug font-bold">
        {exercise.title} {solvedBefore && <span className="text-sm whitespace-nowrap text-leader">✔ solved</span>}
      </h2>
      <p className="text-base">
        <RichText text={exercise.task} />
      </p>
      <AttemptForm
        key={solutionsShown}
        exercise={exercise}
        initial={solutionsShown > 0 ? exercise.solution : []}
        onRun={(choices) => run("attempt", choices)}
      />
      {result && task.state.status === "failed" && <Problem>{`This cannot run: ${task.state.error}`}</Problem>}
      <div
        ref={status}
        className="flex scroll-mb-4 flex-col gap-3 text-base leading-snug stacked:order-first low:order-first"
      >
        <div role="status">
          {graded && !protectionOn && <GradeBox exercise={exercise} result={graded} knows={knows} />}
          {graded && protectionOn && shown && (
            <div className="rounded-xl bg-raised px-4 py-3">
              <Outcome
                outcome={{ ...shown.outcome, text: `With the protection on: ${plainWords(shown.outcome.text, knows)}` }}
              />
            </div>
          )}
        </div>
        {offersProtection && (
          <label className="flex cursor-pointer items-center gap-2.5 font-semibold">
            <input
              type="checkbox"
              checked={protectionOn}
              onChange={() => setProtectionOn(!protectionOn)}
              className="size-5 accent-accent"
            />
            Now try it with the protection on
          </label>
        )}
      </div>
      <Hints hints={exercise.hints} onSolution={showSolution} />
      {replay && <StepList {...replay} onPosition={select} />}
      <Details exercise={exercise} document={result?.document} />
    </Stage>
  );
}
