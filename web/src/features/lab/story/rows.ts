// Looks up steps in `Story.rows`, the table that aligns the steps of the runs with and without the protection.
import type { Protection, RunName, Screen } from "@/api/lab";
import type { Step, Story } from "@/api/story";
import { describeNodes } from "@/features/lab/story/describeNodes";

// Returns the runs in reading order: the run without the protection ("off") comes first, if there is one.
export const runNamesOf = (story: Story): RunName[] => (story.off ? ["off", "on"] : ["on"]);

export const stepOf = (story: Story, row: number, run: RunName): Step | undefined =>
  story[run]?.steps[story.rows[row]?.[run] ?? -1];

// Returns the steps of a run, each with its index in `story.rows`.
export const stepsOf = (story: Story, run: RunName): { row: number; step: Step }[] =>
  story.rows.flatMap((_, row) => {
    const step = stepOf(story, row, run);
    return step ? [{ row, step }] : [];
  });

// Returns the explanations that the experiment's author wrote for `run`. If there is only one run, returns them all.
export const sentencesOf = (story: Story, run: RunName): { screen: Screen; row: number | undefined }[] =>
  story.screens.flatMap(({ run: about, row }, index) =>
    about === run || !story.off ? [{ screen: story.document.screens![index]!, row }] : [],
  );

// Returns the index in `story.rows` of the run's last step that begins at or before the time `t`.
export const rowAt = (story: Story, run: RunName, t: number): number | undefined =>
  stepsOf(story, run).findLast(({ step }) => step.t <= t)?.row;

// Counts the initial steps that have the same text and the same logs with and without the protection.
export function countSharedRows(story: Story): number {
  if (!story.off) return story.rows.length;
  const logs = (row: number, run: RunName) => describeNodes(stepOf(story, row, run)!);
  const first = story.rows.findIndex(({ same }, row) => !same || logs(row, "on") !== logs(row, "off"));
  return first < 0 ? story.rows.length : first;
}

// Whether the steps in `story.rows[row]` need a picture of the logs. They do if one of them is marked `bad`, changes
// the state of a node, or is the first step of its run.
export function needsPicture(story: Story, row: number): boolean {
  return runNamesOf(story).some((run) => {
    const position = story.rows[row]![run];
    if (position === undefined) return false;
    const [previous, step] = [story[run]!.steps[position - 1], story[run]!.steps[position]!];
    return step.bad || !previous || describeNodes(previous) !== describeNodes(step);
  });
}

export type RunTitles = Record<RunName, string>;

// Returns a list such as: “pre-vote” and “check quorum”.
export function listProtections(names: string[], protections: Protection[]): string {
  const words = names.map((name) => `“${protections.find((one) => one.name === name)?.words ?? name}”`);
  return new Intl.ListFormat("en-GB").format(words);
}

export function runTitlesOf({ off, document: { compare } }: Story, protections: Protection[]): RunTitles {
  const what = `the protection${compare.length === 1 ? "" : "s"}`;
  return { off: `Without ${what} ${listProtections(compare, protections)}`, on: off ? `With ${what}` : "This run" };
}

export const formatTime = (t: number): string => `${Math.round(t)} ms`;

// Returns the step that sums up a run: its last harmful one, if possible before all faults are healed. If that step is
// a request, the run with the protection is summed up by its answer to the same request.
export function concludingStep(story: Story, run: RunName): number | undefined {
  const harmful = story[run]?.outcome.bad ? run : "off";
  if (!story[harmful]?.outcome.bad) return undefined;
  const steps = stepsOf(story, harmful);
  const healed = steps.find(({ step }) => step.kind === "closing")?.row ?? Infinity;
  const bad = steps.filter(({ step }) => step.bad);
  const last = bad.findLast(({ row }) => row < healed) ?? bad.at(-1);
  return last && (harmful === run || last.step.kind === "client") ? story.rows[last.row]![run] : undefined;
}

// Returns the deciding step of a run: its last step up to the row in which the two runs first differ.
export const decidingStep = ({ rows, first_difference }: Story, run: RunName): number | undefined =>
  rows.slice(0, (first_difference ?? -1) + 1).findLast((row) => row[run] !== undefined)?.[run];

// Returns the story for a page that shows one run alone, where skipped numbers would make no sense.
export const numberedAlone = (story: Story, run: RunName): Story => ({
  ...story,
  [run]: { ...story[run], steps: story[run]!.steps.map((step, index) => ({ ...step, number: index + 1 })) },
});
