// Shows the lesson that the URL names, or else the list of lessons.
import { nameInPath } from "@/features/lab/address/address";
import { LAB_PATH, LESSON_PREFIX, type PageProps } from "@/features/lab/address/paths";
import { placesOf, screensOf } from "@/features/lab/lessons/course";
import { LessonList } from "@/features/lab/lessons/LessonList";
import { LESSONS } from "@/features/lab/lessons/lessons";
import { usePlace } from "@/features/lab/lessons/place";
import { LessonView } from "@/features/lab/lessons/LessonView";

export function LessonsPage({ otherPages }: PageProps) {
  const { place: named, covered } = usePlace();
  const name = nameInPath(new URL(location.href), LAB_PATH);
  if (!name?.startsWith(LESSON_PREFIX)) return <LessonList lessons={LESSONS} otherPages={otherPages} />;
  const lesson = LESSONS.find((lesson) => LESSON_PREFIX + lesson.name === name);
  // The page counts the recap as the last screen.
  const place = lesson && named === `screen=${screensOf(lesson).length + 1}` ? "screen=recap" : named;
  if (!lesson || !placesOf(lesson).includes(place)) {
    const problem = `This link leads to a ${lesson ? "screen or exercise" : "lesson"} that does not exist. Choose a lesson below.`;
    return <LessonList lessons={LESSONS} otherPages={otherPages} problem={problem} />;
  }
  return <LessonView key={String(covered)} lessons={LESSONS} lesson={lesson} place={place} covered={covered} />;
}
