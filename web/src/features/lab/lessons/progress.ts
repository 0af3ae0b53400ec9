// Remembers how far the learner has come. The progress is kept in localStorage, and is never sent anywhere.
import { useState } from "react";

export interface Progress {
  // The screen that the learner has opened last.
  place?: string;
  // Whether the learner has gone on from the last screen to the recap.
  read: boolean;
  // The index of the learner's choice for each question.
  answers: Record<string, number>;
  // The names of the solved exercises.
  solved: string[];
}

export const NO_PROGRESS: Progress = { read: false, answers: {}, solved: [] };

const keyOf = (lesson: string) => `raftly.lesson.${lesson}`;

// Storage that is disabled or damaged counts as no progress.
export function loadProgress(lesson: string): Progress {
  try {
    const { place, read, answers, solved } = JSON.parse(localStorage.getItem(keyOf(lesson))!) as Progress;
    return {
      ...(typeof place === "string" && { place }),
      read: read === true,
      answers: Object.fromEntries(Object.entries(answers).filter(([, choice]) => Number.isInteger(choice))),
      solved: solved.filter((name) => typeof name === "string"),
    };
  } catch {
    return NO_PROGRESS;
  }
}

export function saveProgress(lesson: string, progress: Progress): void {
  try {
    if (progress === NO_PROGRESS) localStorage.removeItem(keyOf(lesson));
    else localStorage.setItem(keyOf(lesson), JSON.stringify(progress));
  } catch {
    // The storage is full or disabled. The lessons work without it.
  }
}

export type UpdateProgress = (change: (progress: Progress) => Partial<Progress>) => void;

export function useProgress(lesson: string): [Progress, UpdateProgress] {
  const [progress, setProgress] = useState(() => loadProgress(lesson));
  const update: UpdateProgress = (change) => {
    setProgress((old) => ({ ...old, ...change(old) }));
    // Another tab may have stored progress in the meantime, so the change is applied to the stored value.
    const stored = loadProgress(lesson);
    saveProgress(lesson, { ...stored, ...change(stored) });
  };
  return [progress, update];
}
