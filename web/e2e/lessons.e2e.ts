// Tests the lessons in a real browser with the real engine. The tests take all their content from lab/lessons.
import type { BrowserContextOptions, Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { Exercise, Grade, Lesson } from "../src/api/lessons";
import { LESSONS, raftlyLab } from "./engine/programs";
import { violations } from "./support/axe";
import { eventually } from "./support/eventually";
import { setUpLab, type LabPage } from "./support/lab";

const screensOf = ({ parts }: Lesson) => parts.flatMap(({ screens }) => screens);
const plain = (text: string) => text.replaceAll("**", "");

const FIRST = LESSONS[0]!;
const QUESTION_INDEX = screensOf(FIRST).findIndex(({ question }) => question);
const QUESTION = screensOf(FIRST)[QUESTION_INDEX]!.question!;
const QUESTION_PATH = `/lab/lesson-${FIRST.name}#screen=${QUESTION_INDEX + 1}`;
const COMMIT = LESSONS.find(({ name }) => name === "commit")!;
const LOSE_A_WRITE = COMMIT.exercises.find(({ name }) => name === "lose-a-write")!;
const EXERCISE_PATH = "/lab/lesson-commit#exercise=lose-a-write";

const server = setUpLab();
let lab: LabPage;
let page: Page;

async function open(path: string, options?: BrowserContextOptions): Promise<void> {
  lab = await server.open(path, { reducedMotion: "reduce", ...options });
  page = lab.page;
}

const picture = () => page.locator("main [role=img]");
const described = () => picture().getAttribute("aria-label");
const shows = (text: string) => expect.poll(() => page.locator("main").textContent()).toContain(plain(text));
const follow = (name: string | RegExp) => page.getByRole("link", { name, exact: true }).first().click();

// Fills in the form of an exercise and runs the attempt. `choices` are written as for `raftly-lab grade`.
async function attempt({ allow, protections }: Exercise, choices: string[]): Promise<void> {
  for (const [index, choice] of choices.entries()) {
    if (protections) {
      await page.getByLabel(protections.find(({ name }) => name === choice)!.text).check();
      continue;
    }
    if (index > 0) await lab.press("Add another fault");
    // The menu for the moment is left out if the exercise offers only one moment.
    const [fault, ...values] = choice.split(/[:,@]/).slice(0, allow!.moments.length > 1 ? undefined : -1);
    const menus = page.locator("[data-fault]").nth(index);
    await menus.locator(`[type=radio][value="${fault}"]`).check();
    for (const [position, value] of values.entries())
      await menus.getByRole("combobox").nth(position).selectOption(value);
  }
  await lab.press("Run it");
}

it.each(LESSONS)(
  "the lesson $name can be read to its end, and its exercises can be solved",
  { timeout: 300_000 },
  async (lesson) => {
    await open(`/lab/lesson-${lesson.name}`);
    for (const [index, { text, question }] of screensOf(lesson).entries()) {
      await lab
        .region(`Screen ${index + 1} of`)
        .getByRole("img")
        .waitFor();
      await expect.poll(() => page.locator("[data-player]").textContent()).not.toMatch(/quorum|stickiness|pre-vote/);
      if (question) {
        await shows(question.text);
        for (const spoiler of [text, ...question.feedback!]) {
          await expect.poll(() => page.locator("main").textContent()).not.toContain(plain(spoiler));
        }
        const choice = index % question.choices.length;
        await page.getByRole("button", { name: question.choices[choice]!, exact: true }).press("Enter");
        await shows(choice === question.answer ? "Right." : "Not quite.");
        await shows(question.feedback![choice]!);
      }
      await shows(text);
      await page.keyboard.press("ArrowRight");
    }
    await shows(lesson.recap[0]!);
    for (const exercise of lesson.exercises) {
      await lab.press(/^(Your turn|Next exercise)$/);
      await shows(exercise.task);
      await lab
        .region(/^The start/)
        .getByRole("img")
        .waitFor();
      await attempt(exercise, exercise.solution);
      await page.locator("[data-grade=solved]").waitFor();
      await shows(exercise.explanation);
      await expect.poll(() => page.locator("[data-grade=solved]").textContent()).not.toMatch(/client/i);
    }
  },
);

it("an open question shows the shop's request, but not the answer to that request", async () => {
  const screens = screensOf(COMMIT);
  const index = screens.findIndex(({ question, says }) => question && says === 'answers "not found"');
  await open(`/lab/lesson-commit#screen=${index + 1}`);
  await expect.poll(described).toMatch(/“What is order-\d+\?”\. Result: \?/);
  await expect.poll(described).not.toMatch(/Not found/);
  await page.keyboard.press("ArrowRight");
  await shows("Choose an answer to go on");
  await lab.press("Show me the answer");
  await expect.poll(described).toMatch(/n2 \(leader.*has stored nothing.*request to n2.*Not found/);
  await lab.press("Back");
  await shows(screens[index - 1]!.text);
});

it("no picture shows the credit before the question about it is answered", async () => {
  await open("/lab/lesson-retries#screen=8");
  await expect.poll(described).toContain("What is credit?");
  expect(await described()).not.toContain("credit is");
  await page.getByRole("button", { name: "Show me the answer" }).press("Enter");
  await expect.poll(described).toContain("credit is 10");
});

it("keys act on what has the focus, and the focus stays on the page", async () => {
  const focused = () => page.evaluate(() => document.activeElement!.textContent);
  await open(QUESTION_PATH);
  await lab.press("Words");
  await page.keyboard.press("PageDown");
  expect(await page.getByText("Choose an answer to go on").count()).toBe(1);
  await lab.press("Close");
  await page.getByRole("button", { name: "Show me the answer" }).press("Enter");
  expect(await focused()).toBe(`✔ ${QUESTION.choices[QUESTION.answer]}`);
  await page.goto(server.url + EXERCISE_PATH);
  await lab.press("Give me a hint");
  await page.keyboard.press("Enter");
  expect(await focused()).toBe("No more hints");
  await page.keyboard.press("ArrowLeft");
  await shows(COMMIT.recap[0]!);
});

it.each([QUESTION_PATH, EXERCISE_PATH])("%s offers another try if the engine does not load", async (path) => {
  await open("/lab/teaching");
  await page.route("**/*.wasm.gz", (route) => route.fulfill({ status: 304 }));
  await page.goto(server.url + path);
  await page.getByRole("alert").waitFor();
  await page.unrouteAll();
  await lab.press("Try again");
  await picture().waitFor();
});

it("a question promises that the picture moves on only if it does", async () => {
  await open(QUESTION_PATH);
  await shows("It moves on when you answer");
  await page.goto(`${server.url}/lab/lesson-${FIRST.name}#screen=${screensOf(FIRST).length}`);
  await expect.poll(described).toContain("deleted");
  await shows("Choose an answer to go on");
  await expect.poll(() => page.getByText("It moves on when you answer").count()).toBe(0);
});

it("a screen plays by itself, and can be paused, stepped through and played again with the keyboard", async () => {
  const index = screensOf(FIRST).findIndex(({ says }) => says?.includes('answers "paid"'));
  await open(`/lab/lesson-${FIRST.name}#screen=${index + 1}`, { reducedMotion: "no-preference" });
  const press = (name: string) => page.getByRole("button", { name, exact: true }).press("Enter");
  await press("Show me the answer");
  await press("Pause");
  await page.getByRole("slider").press("Home");
  await expect.poll(described).not.toMatch(/n2 \(leader/);
  await press("Next step");
  await expect.poll(described).toMatch(/n2 \(leader(?!.*Result)/);
  await press("Play");
  await expect.poll(described).toContain("Result: paid");
});

describe("an exercise", () => {
  it("replays an attempt from its beginning", async () => {
    await open(EXERCISE_PATH, { reducedMotion: "no-preference" });
    await attempt(LOSE_A_WRITE, LOSE_A_WRITE.solution);
    await lab.region(/^Your run/).waitFor();
    await lab.region("All steps").locator("li:first-child > [aria-current=step]").waitFor();
    await lab
      .region(/^Your run/)
      .locator("[data-message]")
      .first()
      .waitFor();
  });

  it("tells what went wrong in an attempt, gives hints, and counts the solution not as solved", async () => {
    const wrong = ["split:n1,n2@before"];
    const command = ["grade", "--json", "-", LOSE_A_WRITE.name, ...wrong];
    const grade = JSON.parse(raftlyLab(command, JSON.stringify(COMMIT)).output) as Grade;
    await open(EXERCISE_PATH);
    await attempt(LOSE_A_WRITE, wrong);
    await page.locator("[data-grade=unsolved]").getByText(grade.text).waitFor();
    await lab
      .region("All steps")
      .getByRole("button", { name: /cuts n1 and n2 off/ })
      .click();
    await expect.poll(described).toContain("The network is cut between n1 and n3");
    await lab.press("Give me a hint");
    await shows(LOSE_A_WRITE.hints[0]!);
    await lab.press("Show the solution");
    await shows(LOSE_A_WRITE.explanation);
    await expect.poll(() => page.getByLabel("First server").inputValue()).toBe("n5");
    await expect.poll(() => page.getByText("✔ solved").count()).toBe(0);
  });

  it("grades and records an attempt that follows a run with the protection on", async () => {
    await open(EXERCISE_PATH);
    await lab.press("Show the solution");
    await page.getByLabel("Now try it with the protection on").check();
    await attempt(LOSE_A_WRITE, ["split:n1,n2@before"]);
    await shows("Not yet.");
    await lab.press("Show the solution");
    await page.getByLabel("Now try it with the protection on").check();
    await lab.press("Run it");
    await page.getByText("✔ solved").waitFor();
  });

  it("runs the same fault with the protection on, and opens in the full lab", async () => {
    await open(EXERCISE_PATH);
    await attempt(LOSE_A_WRITE, LOSE_A_WRITE.solution);
    await expect.poll(described).toContain("The shop has an OK for");
    await page.getByLabel("Now try it with the protection on").check();
    await shows("was never confirmed");
    await expect.poll(described).not.toContain("The shop has an OK for");
    await follow("Open this run in the full lab");
    await page.locator('[data-verdicts="off"]').getByText("Violated:").first().waitFor();
  });
});

describe("progress", () => {
  const answer = () => lab.press(QUESTION.choices[QUESTION.answer]!);

  it("survives a reload, appears in the list of lessons, and can be reset", async () => {
    await open(EXERCISE_PATH);
    await attempt(LOSE_A_WRITE, LOSE_A_WRITE.solution);
    await page.getByText("✔ solved").waitFor();
    await page.goto(server.url + QUESTION_PATH);
    await answer();
    await follow("Lessons");
    await shows(`Solved: ${LOSE_A_WRITE.title}`);
    await follow("Continue lesson 1");
    await shows("Right.");
    await page.goto(`${server.url}/lab/lesson-${FIRST.name}#screen=${screensOf(FIRST).length}`);
    await lab.press("Show me the answer");
    await lab.press("Next");
    await shows(FIRST.recap[0]!);
    await follow("Lessons");
    await page.getByRole("link", { name: "Start lesson 2" }).waitFor();
    page.once("dialog", (dialog) => void dialog.accept());
    await lab.press("Reset my progress");
    await page.getByRole("link", { name: "Start lesson 1" }).waitFor();
    await expect.poll(() => page.evaluate(() => localStorage.length)).toBe(0);
  });

  it("is not moved by a look at an exercise or at the recap", async () => {
    await open(QUESTION_PATH);
    await picture().waitFor();
    await page.goto(`${server.url}/lab/lesson-${FIRST.name}#exercise=${FIRST.exercises[0]!.name}`);
    await shows(FIRST.exercises[0]!.task);
    await lab.press("Back");
    await shows(FIRST.recap[0]!);
    await follow("Lessons");
    expect(await page.locator("#lessons").locator("../../a").getAttribute("href")).toBe(QUESTION_PATH);
  });

  it("is saved by a link that covers the answers", async () => {
    await open(`/lab/lesson-commit#screen=${screensOf(COMMIT).length}&answers=covered`);
    await picture().waitFor();
    if (screensOf(COMMIT).at(-1)!.question) await lab.press("Show me the answer");
    await lab.press("Next");
    await shows(COMMIT.recap[0]!);
    await page.goto(`${server.url}${EXERCISE_PATH}&answers=covered`);
    await attempt(LOSE_A_WRITE, LOSE_A_WRITE.solution);
    await page.getByText("✔ solved").waitFor();
    await page.goto(`${server.url}/lab`);
    await shows(FIRST.summary);
    const list = await page.locator("main").textContent();
    expect(list).toContain(`Solved: ${LOSE_A_WRITE.title}`);
    expect(list).toContain("finished");
  });

  it("offers no lesson to start when all are finished", async () => {
    await open("/lab");
    for (const { name } of LESSONS) {
      const progress = JSON.stringify({ read: true, answers: {}, solved: [] });
      await page.evaluate(([key, value]) => localStorage.setItem(key!, value!), [`raftly.lesson.${name}`, progress]);
    }
    await page.reload();
    await shows(FIRST.summary);
    expect(await page.getByRole("link", { name: /^Start lesson/ }).count()).toBe(0);
  });

  it("keeps its answers, which a link can cover", async () => {
    await open(QUESTION_PATH);
    await answer();
    await lab.press("Share");
    await lab.copy("Copy for a class");
    await page.goto(await eventually("the link", () => lab.clipboard()));
    await lab.press(QUESTION.choices.find((_, index) => index !== QUESTION.answer)!);
    await shows("Not quite.");
    await lab.press("Next");
    await page.waitForURL(/answers=covered/);
    await shows(`Screen ${QUESTION_INDEX + 2} of`);
    await lab.press("Back");
    await shows("Choose an answer to go on");
    await page.goto(server.url + QUESTION_PATH);
    await shows("Right.");
  });

  it.each([
    ["disabled", `Object.defineProperty(window, "localStorage", { get() { throw new Error("denied"); } })`],
    ["damaged", `Storage.prototype.getItem = () => '{"place": 7, "answers": [{}], "solved": 3}'`],
  ])("is not needed: the lessons work with %s storage", async (_, script) => {
    await open("/lab");
    await page.addInitScript(script);
    await page.reload();
    await follow("Start lesson 1");
    await picture().waitFor();
    await page.goto(server.url + QUESTION_PATH);
    await answer();
    await shows("Right.");
  });
});

it("the number of the recap leads to the recap", async () => {
  await open(`/lab/lesson-${FIRST.name}#screen=${screensOf(FIRST).length + 1}`);
  await shows(FIRST.title);
  expect(await page.locator("main").textContent()).toContain("What you have learned");
});

it("links lead to the notes and to the incidents, and a wrong link leads to the list of lessons", async () => {
  await open(`/lab/lesson-${FIRST.name}#screen=999`);
  await page.getByRole("alert").getByText("does not exist").waitFor();
  await page.getByRole("link", { name: "notes for" }).click();
  await page.getByRole("heading", { name: "Licence" }).waitFor();
  await follow("Incidents");
  await lab.waitForStory();
});

it.each([
  [1280, 720, "light"],
  [900, 700, "dark"],
  [390, 844, "light"],
] as const)("every view fits into %i by %i and passes axe in the %s theme", async (width, height, colorScheme) => {
  const scrollsSideways = () =>
    page
      .locator("html, main, main [role=region]")
      .evaluateAll((all) => all.some((box) => box.scrollWidth > box.clientWidth));
  const check = async () => {
    await expect.poll(scrollsSideways).toBe(false);
    await expect.poll(() => violations(page)).toEqual([]);
  };
  await open("/lab", { viewport: { width, height }, colorScheme });
  await shows(FIRST.summary);
  await check();
  await page.goto(server.url + QUESTION_PATH);
  await picture().waitFor();
  await check();
  await lab.press(QUESTION.choices[0]!);
  await lab.press("Share");
  await check();
  await page.goto(server.url + EXERCISE_PATH);
  await attempt(LOSE_A_WRITE, LOSE_A_WRITE.solution);
  await page.locator("[data-grade]").waitFor();
  await check();
});
