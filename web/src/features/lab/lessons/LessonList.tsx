// The front page of the lab: a lost write, real failures, the lessons with the learner's progress, and the other pages.
import { useEffect, useState } from "react";
import type { Lesson } from "@/api/lessons";
import { Button } from "@/components/Button";
import { classNames } from "@/components/classNames";
import { pathOf, type PageProps } from "@/features/lab/address/paths";
import { placesOf } from "@/features/lab/lessons/course";
import { TeachingNotes } from "@/features/lab/lessons/Lecturers";
import { LostWrite } from "@/features/lab/lessons/LostWrite";
import { linkTo } from "@/features/lab/lessons/place";
import { loadProgress, NO_PROGRESS, saveProgress, type Progress } from "@/features/lab/lessons/progress";
import { CARD, CARD_LINK, RealFailures } from "@/features/lab/lessons/RealFailures";
import { PRIMARY, TextLink } from "@/features/lab/lessons/Stage";
import { Problem } from "@/features/lab/tasks/TaskStatus";

interface Item {
  lesson: Lesson;
  number: number;
  progress: Progress;
}

const resumePlace = ({ lesson, progress }: Item) =>
  progress.read ? undefined : placesOf(lesson).find((place) => place === progress.place && place.startsWith("screen="));

function LessonCard(item: Item) {
  const { lesson, number, progress } = item;
  const resume = resumePlace(item);
  return (
    <li className={classNames(CARD, "flex gap-4")}>
      <span
        aria-hidden="true"
        className={classNames(
          "grid size-10 shrink-0 place-items-center rounded-full text-lg font-bold",
          progress.read ? "bg-leader text-panel" : "bg-accent/10 text-accent",
        )}
      >
        {progress.read ? "✔" : number}
      </span>
      <div className="flex min-w-0 flex-col gap-1">
        <h3 className="text-lg leading-snug font-semibold">
          <a href={linkTo(lesson, resume)} className={CARD_LINK}>
            {lesson.title}
          </a>
        </h3>
        <p>{lesson.summary}</p>
        <p className="text-sm text-muted">
          {lesson.minutes} minutes{progress.read ? " · finished" : resume && " · begun"}
        </p>
        <ul aria-label="Exercises" className="flex flex-col text-sm empty:hidden">
          {lesson.exercises.map(({ name, title }) => (
            <li key={name} className="py-0.5">
              {progress.solved.includes(name) ? <b className="text-leader">Solved: </b> : "Exercise: "}
              <TextLink href={linkTo(lesson, `exercise=${name}`)} className="relative">
                {title}
              </TextLink>
            </li>
          ))}
        </ul>
      </div>
    </li>
  );
}

export function LessonList({ lessons, otherPages, problem }: PageProps & { lessons: Lesson[]; problem?: string }) {
  const load = () =>
    lessons.map((lesson, index): Item => ({ lesson, number: index + 1, progress: loadProgress(lesson.name) }));
  const [items, setItems] = useState(load);
  // The browser's Back button may restore this page from a cache, with the progress of an earlier time.
  useEffect(() => {
    const refresh = () => setItems(load);
    addEventListener("pageshow", refresh);
    return () => removeEventListener("pageshow", refresh);
  }, []);
  const reset = () => {
    if (!confirm("Forget your answers and your progress in all lessons?")) return;
    for (const { name } of lessons) saveProgress(name, NO_PROGRESS);
    setItems(load);
  };
  const next = items.find(({ progress }) => !progress.read);
  return (
    <div className="mx-auto flex max-w-[68rem] flex-col gap-8 px-4 pt-3 pb-12 text-[0.9375rem] leading-normal wide:px-8 wide:pt-8">
      {problem && <Problem>{problem}</Problem>}
      <LostWrite
        next={
          <a href={linkTo(next?.lesson ?? lessons[0]!, next && resumePlace(next))} className={PRIMARY}>
            Next: learn how Raft works
          </a>
        }
      />
      <RealFailures />
      <section aria-labelledby="lessons">
        <div className="mb-3 flex flex-wrap items-center justify-between gap-3">
          <div>
            <h2 id="lessons" className="text-xl font-bold">
              Learn how Raft works
            </h2>
            <p>Watch it, predict what happens next, and then try to break it. You need no prior knowledge.</p>
          </div>
          {next ? (
            <a href={linkTo(next.lesson, resumePlace(next))} className={PRIMARY}>
              {resumePlace(next) ? "Continue" : "Start"} lesson {next.number}
            </a>
          ) : (
            <p className="font-semibold text-leader">You have finished all lessons.</p>
          )}
        </div>
        <ol className="grid gap-3 wide:grid-cols-2">
          {items.map((item) => (
            <LessonCard key={item.number} {...item} />
          ))}
        </ol>
        <p className="mt-3 flex flex-wrap items-center gap-3 text-sm text-muted">
          Your progress stays in this browser.
          {items.some(({ progress }) => progress !== NO_PROGRESS) && <Button onClick={reset}>Reset my progress</Button>}
        </p>
      </section>
      <section aria-labelledby="more">
        <h2 id="more" className="mb-3 text-xl font-bold">
          If you know Raft already
        </h2>
        <ul className="grid gap-3 wide:auto-cols-fr wide:grid-flow-col">
          {otherPages.map(({ name, title, description }) => (
            <li key={name} className={CARD}>
              <a href={pathOf(name)} className={classNames(CARD_LINK, "text-lg font-semibold")}>
                {title}
              </a>
              <p>{description}</p>
            </li>
          ))}
        </ul>
      </section>
      <section aria-labelledby="lecturers">
        <h2 id="lecturers" className="mb-3 text-xl font-bold">
          If you teach
        </h2>
        <TeachingNotes />
        <p>In a lesson, “Share” copies a link to the current screen or exercise, also with the answers covered.</p>
      </section>
    </div>
  );
}
