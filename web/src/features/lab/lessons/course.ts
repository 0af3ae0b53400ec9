// Answers questions about the order of the lessons: which screen comes next, and which words the learner knows.
import type { LabDocument, RunName, Screen } from "@/api/lab";
import type { Lesson } from "@/api/lessons";
import type { Step, Story } from "@/api/story";
import type { Place } from "@/features/lab/lessons/place";
import type { Details } from "@/features/lab/player/details";
import { decidingStep } from "@/features/lab/story/rows";

export interface LessonScreen {
  screen: Screen;
  // The part of the lesson that contains the screen, and the screen's index within that part.
  part: LabDocument;
  index: number;
}

export const screensOf = ({ parts }: Lesson): LessonScreen[] =>
  parts.flatMap((part) => part.screens.map((screen, index) => ({ screen, part, index })));

// Returns everything that Next leads through: the screens, the recap and the exercises.
export const placesOf = (lesson: Lesson): Place[] => [
  ...screensOf(lesson).map((_, index): Place => `screen=${index + 1}`),
  "screen=recap",
  ...lesson.exercises.map(({ name }): Place => `exercise=${name}`),
];

// The concepts that the learner knows. The picture of a lesson shows only known concepts.
export type Vocabulary = Details;

// The lessons' words for the protections whose own names are jargon.
const PLAIN_NAMES = {
  check_quorum: "leader gives up without a majority",
  election_restriction: "no vote for a candidate that is behind",
  joint_consensus: "both lists of voters during a change",
  new_directory_cannot_vote: "no vote with a new, empty disk",
  read_confirmation: "leader asks a majority before it answers",
};

// Returns what a learner knows who has finished the lessons before `lesson`, and has read `screens` of `lesson`.
export function vocabularyOf(lessons: Lesson[], lesson: Lesson, screens = screensOf(lesson)): Vocabulary {
  const earlier = lessons.slice(0, lessons.indexOf(lesson)).flatMap(screensOf);
  const conceptsOf = (list: LessonScreen[]) => new Set(list.flatMap(({ screen }) => screen.introduces ?? []));
  const [known, knownHere] = [conceptsOf([...earlier, ...screens]), conceptsOf(screens)];
  const compares = (protection: string) => lesson.parts.some(({ compare }) => compare?.includes(protection));
  return {
    shop: true,
    leader: known.has("leader"),
    committed: known.has("committed"),
    follower: known.has("follower"),
    candidate: known.has("candidate"),
    votes: known.has("votes"),
    heartbeats: known.has("heartbeats"),
    timers: known.has("timers"),
    terms: known.has("terms") && (lesson.shows?.includes("terms") ?? false),
    // These two would only distract in later lessons.
    disks: knownHere.has("disks"),
    tickets: knownHere.has("tickets"),
    reads: compares("read_confirmation"),
    sums: true,
    explained: known.has("protections") ? PLAIN_NAMES : {},
    noops: compares("current_term_commit") ? "all" : "conflicting",
  };
}

// Returns the steps that a screen plays: those since the previous screen. After a change to the other run, it plays
// from the deciding step. An open question stays at the previous screen's step, and `asks` about its own.
export function stepsOfScreen(story: Story, index: number, open: boolean) {
  const runOf = (at: number): RunName | undefined => (story.off ? story.screens[at]?.run : "on");
  const stepOf = (at: number) => story.rows[story.screens[at]?.row ?? -1]?.[runOf(at)!];
  const [run, to] = [runOf(index)!, stepOf(index)];
  if (to === undefined) return undefined;
  const known = index === 0 ? to - 1 : runOf(index - 1) === run ? stepOf(index - 1) : decidingStep(story, run)! - 1;
  const from = Math.min(to, (known ?? 0) + 1);
  const before = known === to ? to : Math.max(0, from - 1);
  return open ? { run, from: before, to: before, asks: to } : { run, from, to };
}

// An empty entry would puzzle the learner before it has made a server delete something.
export function detailsAfter(steps: Step[], knows: Vocabulary): Details {
  const isExplained = knows.noops === "all" || steps.some(({ kind }) => kind === "truncate");
  return isExplained ? knows : { ...knows, noops: "none" };
}

// Until the last question about a run is answered, a sum in the picture would give away what the shop will hear.
export const showsSums = ({ screen, part, index }: LessonScreen, open: boolean): boolean =>
  !part.screens!.slice(open ? index : index + 1).some(({ run, question }) => question && run === screen.run);
