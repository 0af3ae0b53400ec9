// Leads through one lesson: its screens, its recap and its exercises.
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import type { Lesson } from "@/api/lessons";
import { pathOf } from "@/features/lab/address/paths";
import { placesOf, screensOf, vocabularyOf } from "@/features/lab/lessons/course";
import { ExerciseView } from "@/features/lab/lessons/exercise/ExerciseView";
import { ShareMenu } from "@/features/lab/lessons/Lecturers";
import { fragmentOf, linkTo, type Place } from "@/features/lab/lessons/place";
import { useProgress } from "@/features/lab/lessons/progress";
import { Recap, Words } from "@/features/lab/lessons/Recap";
import { ScreenView } from "@/features/lab/lessons/ScreenView";
import { PRIMARY, SECONDARY, TextLink } from "@/features/lab/lessons/Stage";
import { Menu } from "@/features/lab/Menu";
import { NO_GUESS } from "@/features/lab/story/Prediction";
import { useKeys } from "@/features/lab/useKeys";

interface LessonViewProps {
  lessons: Lesson[];
  lesson: Lesson;
  place: Place;
  covered: boolean;
}

export function LessonView({ lessons, lesson, place, covered }: LessonViewProps) {
  const [progress, update] = useProgress(lesson.name);
  const [screens, places, number] = [screensOf(lesson), placesOf(lesson), lessons.indexOf(lesson) + 1];
  const position = places.indexOf(place);
  const current = screens[position];
  const exercise = lesson.exercises[position - screens.length - 1];
  const solved = exercise !== undefined && progress.solved.includes(exercise.name);

  // The key of an answer includes the question, so that a stored answer expires when the lesson changes.
  const key = `${position} ${current?.screen.question?.text}`;
  // If the answers are covered, a question is open again each time that its screen appears.
  const [given, setGiven] = useState<Record<string, number>>({});
  const chosen = (covered ? given : progress.answers)[key];
  const open = current?.screen.question !== undefined && chosen === undefined;
  const choose = (choice: number) => {
    setGiven({ [key]: choice });
    update(({ answers }) => ({ answers: { [key]: choice, ...answers } }));
  };

  const content = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    setGiven({});
    if (current) update(() => ({ place }));
    content.current!.scrollTop = 0;
  }, [place]);
  useEffect(() => void (document.title = `${lesson.title} · Raftly lab`), [lesson]);

  const [previous, following, nextLesson] = [places[position - 1], places[position + 1], lessons[number]];
  const afterLesson = nextLesson ? linkTo(nextLesson, "screen=1", covered) : pathOf("lessons");
  const back = () => previous && location.assign(fragmentOf(previous, covered));
  const next = () => {
    if (open) return;
    if (following === "screen=recap") update(() => ({ read: true }));
    location.assign(following ? fragmentOf(following, covered) : afterLesson);
  };
  // Presentation remotes send PageDown and PageUp. A lecturer with a remote cannot choose, so PageDown reveals.
  const onward = () => (open ? choose(NO_GUESS) : next());
  useKeys({ ArrowLeft: back, ArrowRight: next, ...(!exercise && { PageUp: back, PageDown: onward }) });

  const nextWords = following ? (current ? "Next" : "Next exercise") : nextLesson ? "Next lesson" : "All lessons";
  const where = exercise
    ? `Exercise ${position - screens.length} of ${lesson.exercises.length}`
    : `Screen ${position + 1} of ${screens.length + 1}`;
  const words = Object.assign({}, ...lessons.slice(0, number).map(({ words }) => words)) as Lesson["words"];
  return (
    <div data-lesson className="relative flex h-full flex-col flat:has-data-stage:pl-[60%] low:has-data-stage:pl-[64%]">
      <div className="flex items-center gap-2 px-4 py-1.5 wide:px-8 wide:py-2 flat:pl-4">
        <TextLink
          href={pathOf("lessons")}
          aria-label="Lessons"
          className="-mx-2 px-2 text-xl no-underline! wide:not-low:hidden"
        >
          ‹
        </TextLink>
        <h1 className="mr-auto min-w-0 text-sm leading-tight font-bold wide:not-flat:text-lg">
          <span className="font-normal text-muted">
            Lesson {number}
            <span className="low:sr-only">:</span>
          </span>{" "}
          <span className="low:sr-only">{lesson.title}</span>
        </h1>
        {covered && (
          <span className="rounded-full bg-degraded-tint px-2.5 py-1 text-xs max-sm:hidden flat:hidden">
            Answers are covered
          </span>
        )}
        <Menu title="Words">
          <div className="text-sm">
            <Words words={words} />
          </div>
        </Menu>
        <ShareMenu lesson={lesson} place={place} />
      </div>
      <div
        ref={content}
        tabIndex={0}
        role="region"
        aria-label={where}
        className="min-h-0 flex-1 overflow-y-auto -outline-offset-2"
      >
        {current && (
          <ScreenView
            current={current}
            knows={vocabularyOf(lessons, lesson, screens.slice(0, position + (open ? 0 : 1)))}
            chosen={chosen}
            onChoose={choose}
          />
        )}
        {place === "screen=recap" && <Recap lesson={lesson} />}
        {exercise && (
          <ExerciseView
            key={exercise.name}
            lesson={lesson}
            exercise={exercise}
            knows={vocabularyOf(lessons, lesson)}
            solvedBefore={solved}
            onSolved={() => update((old) => ({ solved: [...new Set([...old.solved, exercise.name])] }))}
          />
        )}
      </div>
      <div className="h-1 shrink-0 bg-line">
        <div
          className="h-full bg-accent transition-[width]"
          style={{ width: `${((position + 1) / places.length) * 100}%` }}
        />
      </div>
      <nav
        aria-label="Lesson"
        className="mx-auto flex w-full max-w-[84rem] items-center gap-3 px-4 py-1.5 wide:px-8 wide:not-low:py-2.5 flat:pl-4 low:gap-1 low:px-2 low:py-1"
      >
        <button type="button" aria-disabled={!previous} onClick={back} className={SECONDARY}>
          Back
        </button>
        <p
          aria-live="polite"
          className="flex-1 text-center text-xs text-muted wide:text-sm low:text-2xs low:leading-none"
        >
          {open ? "Choose an answer to go on" : where}
        </p>
        <button type="button" aria-disabled={open} onClick={next} className={exercise && !solved ? SECONDARY : PRIMARY}>
          {place === "screen=recap" && following ? "Your turn" : nextWords}
        </button>
      </nav>
    </div>
  );
}
