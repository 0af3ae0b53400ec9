// Answers questions about the order of the lessons: which screen comes next, and which words the learner knows.
import type { LabDocument, Screen } from "@/api/lab";
import type { Lesson } from "@/api/lessons";
import type { Place } from "@/features/lab/lessons/place";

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
export interface Vocabulary {
  leader: boolean;
  committed: boolean;
  follower: boolean;
  candidate: boolean;
  votes: boolean;
  terms: boolean;
  // Whether the current lesson has explained that a write stays in memory until a sync.
  disks: boolean;
}

// Returns what a learner knows who has finished the lessons before `lesson`, and has read `screens` of `lesson`.
export function vocabularyOf(lessons: Lesson[], lesson: Lesson, screens = screensOf(lesson)): Vocabulary {
  const earlier = lessons.slice(0, lessons.indexOf(lesson)).flatMap(screensOf);
  const read = [...earlier, ...screens].map(({ screen }) => `${screen.question?.text} ${screen.text}`).join(" ");
  return {
    leader: /\bleader/i.test(read),
    committed: /\bcommit/i.test(read),
    follower: /\bfollower/i.test(read),
    candidate: /\bcandidate/i.test(read),
    votes: /\bvot(e|ing)/i.test(read),
    terms: /\bterms?\b/i.test(read) && (lesson.shows?.includes("terms") ?? false),
    disks: screens.some(({ screen }) => /\bsync/i.test(screen.text)),
  };
}
