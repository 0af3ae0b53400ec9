// The questions of a story, and the reader's answers to them.
import { useState } from "react";
import type { Question, RunName, Screen } from "@/api/lab";
import type { Story } from "@/api/story";
import { runNamesOf, sentencesOf } from "@/features/lab/story/rows";

export interface Asked {
  screen: Screen;
  question: Question;
  run: RunName;
  // The index in `Story.rows` of the step that answers the question.
  row: number;
  chosen: number | undefined;
  onChoose: (choice: number) => void;
}

export const isOpen = ({ chosen }: Asked): boolean => chosen === undefined;

// Returns the questions in the order of their steps. Leaves out a question whose step does not occur in the run.
export function useQuestions(story: Story | undefined): Asked[] {
  const [answers, setAnswers] = useState<Record<string, number>>({});
  if (!story) return [];
  const asked = runNamesOf(story).flatMap((run) =>
    sentencesOf(story, run).flatMap(({ screen, row }): Asked[] => {
      const { question } = screen;
      if (!question || row === undefined) return [];
      const key = JSON.stringify([run, screen.step, question]);
      const onChoose = (choice: number) => setAnswers((all) => ({ ...all, [key]: choice }));
      return [{ screen, question, run, row, chosen: answers[key], onChoose }];
    }),
  );
  return asked.sort((a, b) => a.row - b.row);
}
