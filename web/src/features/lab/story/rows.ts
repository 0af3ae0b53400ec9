// Looks up steps in the rows of a story.
import type { Protection, RunName, Screen } from "@/api/lab";
import type { Step, Story } from "@/api/story";
import { describeNodes } from "@/features/lab/story/describeNodes";

// Returns the runs of a story in reading order: the failure comes before the remedy.
export const runNamesOf = (story: Story): RunName[] => (story.off ? ["off", "on"] : ["on"]);

export const stepOf = (story: Story, row: number, run: RunName): Step | undefined =>
  story[run]?.steps[story.rows[row]?.[run] ?? -1];

// Returns the steps of a run together with their rows.
export const stepsOf = (story: Story, run: RunName): { row: number; step: Step }[] =>
  story.rows.flatMap((_, row) => {
    const step = stepOf(story, row, run);
    return step ? [{ row, step }] : [];
  });

// Returns the document's sentences about a run. If a story has only one run, all sentences belong to that run.
export const sentencesOf = (story: Story, run: RunName): { screen: Screen; row: number | undefined }[] =>
  story.screens.flatMap(({ run: about, row }, index) =>
    about === run || !story.off ? [{ screen: story.document.screens![index]!, row }] : [],
  );

// Returns the row of the last step that a run has begun at the time `t`.
export const rowAt = (story: Story, run: RunName, t: number): number | undefined =>
  stepsOf(story, run).findLast(({ step }) => step.t <= t)?.row;

// Returns the number of rows at the beginning in which both runs have the same text and the same logs.
export function countSharedRows(story: Story): number {
  if (!story.off) return story.rows.length;
  const logs = (row: number, run: RunName) => describeNodes(stepOf(story, row, run)!);
  const first = story.rows.findIndex(({ same }, row) => !same || logs(row, "on") !== logs(row, "off"));
  return first < 0 ? story.rows.length : first;
}

// Whether a row needs a picture of the logs. It does if one of its steps does harm or changes a node, or is the first.
export function needsPicture(story: Story, row: number): boolean {
  return runNamesOf(story).some((run) => {
    const position = story.rows[row]![run];
    if (position === undefined) return false;
    const [previous, step] = [story[run]!.steps[position - 1], story[run]!.steps[position]!];
    return step.bad || !previous || describeNodes(previous) !== describeNodes(step);
  });
}

export type RunTitles = Record<RunName, string>;

export function runTitlesOf({ off, document: { compare } }: Story, protections: Protection[]): RunTitles {
  const words = compare.length === 1 && protections.find(({ name }) => name === compare[0])?.words;
  const what = words ? `the protection “${words}”` : `the ${compare.length} protections`;
  return { off: `Without ${what}`, on: off ? `With the protection${compare.length === 1 ? "" : "s"}` : "This run" };
}

export const formatTime = (t: number): string => `${Math.round(t)} ms`;
