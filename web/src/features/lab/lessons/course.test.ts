import { expect, it } from "vitest";
import { screensOf, vocabularyOf } from "@/features/lab/lessons/course";
import { LESSONS } from "@/features/lab/lessons/lessons";
import { describeScene } from "@/features/lab/lessons/scene/describeScene";
import { sceneAfter, sceneOfQuestion } from "@/features/lab/lessons/scene/scene";
import { story } from "@/test/labStory";

const pictureIn = (name: string, screenCount?: number) => {
  const lesson = LESSONS.find((lesson) => lesson.name === name)!;
  return describeScene(sceneAfter(story.on, 1, vocabularyOf(LESSONS, lesson, screensOf(lesson).slice(0, screenCount))));
};

it("a picture uses a concept only after a screen has introduced that concept", () => {
  expect(pictureIn("majority", 1)).toBe("n1 (cut off) has k=v. n2 has stored nothing.");
  expect(pictureIn("majority")).toBe("n1 (leader, cut off) has k=v (not committed). n2 (follower) has stored nothing.");
  expect(pictureIn("commit", 1)).toContain("n1 (leader, term 1, cut off) has k=v from term 1 (not committed).");
});

it("the picture of a question shows none of the steps since the previous screen", () => {
  const knows = vocabularyOf(LESSONS, LESSONS[0]!);
  expect(describeScene(sceneOfQuestion(story.on, 0, 3, knows))).toBe(describeScene(sceneAfter(story.on, 0, knows)));
  expect(describeScene(sceneAfter(story.on, 2, knows))).not.toBe(describeScene(sceneAfter(story.on, 0, knows)));
});
