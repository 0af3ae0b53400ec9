import { expect, it } from "vitest";
import { screensOf, stepsOfScreen, vocabularyOf } from "@/features/lab/lessons/course";
import { LESSONS } from "@/features/lab/lessons/lessons";
import { story } from "@/test/labStory";

it("a picture uses a concept only after a screen has introduced that concept", () => {
  const knownIn = (name: string, screenCount?: number) => {
    const lesson = LESSONS.find((lesson) => lesson.name === name)!;
    return vocabularyOf(LESSONS, lesson, screensOf(lesson).slice(0, screenCount));
  };
  expect(knownIn("majority", 1)).toMatchObject({ leader: false, committed: false, heartbeats: false });
  expect(knownIn("majority")).toMatchObject({ leader: true, committed: true, terms: false });
  expect(knownIn("majority").explained).toEqual({});
  expect(knownIn("disks")).toMatchObject({ reads: false, explained: { check_quorum: expect.any(String) } });
  expect(knownIn("commit", 1)).toMatchObject({ terms: true, timers: true, disks: false });
});

it("a screen plays the steps since the previous screen, but its question shows none of them", () => {
  const lesson = { ...story, screens: [0, 3].map((row) => ({ run: "on" as const, text: "", row })) };
  expect(stepsOfScreen(lesson, 1, false)).toMatchObject({ from: 1, to: 3 });
  expect(stepsOfScreen(lesson, 1, true)).toMatchObject({ from: 0, to: 0, asks: 3 });
});

it.each([
  ["leader", /\bleader/i],
  ["committed", /\bcommit/i],
  ["follower", /\bfollower/i],
  ["candidate", /\bcandidate/i],
  ["votes", /\bvot(e|ing)/i],
  ["heartbeats", /\bheartbeat/i],
  ["timers", /\btimeout/i],
  ["terms", /\bterms?\b/i],
  ["disks", /\b(memory|sync)/i],
  ["tickets", /\bticket/i],
  ["protections", /\bprotection/i],
] as const)("the first screen that names the concept %s introduces it", (concept, word) => {
  const screens = LESSONS.flatMap(screensOf).map(({ screen }) => screen);
  expect(screens.find(({ question, text }) => word.test(`${question?.text} ${text}`))!.introduces).toContain(concept);
});
