// Checks that the lab's pages show their whole picture, with legible text, in small and large windows. By default, the
// tests visit the most crowded screens. `tools/web.sh layout`, a part of the release check, visits all.
import { deflateSync } from "node:zlib";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { LabDocument } from "../src/api/lab";
import { INCIDENTS, LESSONS, raftlyLab } from "./engine/programs";
import { setUpLab } from "./support/lab";

const EXHAUSTIVE = process.env["RAFTLY_EXHAUSTIVE"] === "1";
const CROWDED = ["membership", "figure-8", "single-server-change"];
const chosen = ({ name }: { name: string }) => EXHAUSTIVE || CROWDED.includes(name);
const TALL_INCIDENTS = ["figure-8", "amnesiac-voter"];

// The smallest legible fonts are in pixels. A lecture on a large screen is read from afar.
const WINDOWS = [
  { width: 390, height: 720, lesson: 10, lecture: 10 },
  { width: 740, height: 340, lesson: 10, lecture: 10 },
  { width: 1366, height: 650, lesson: 11, lecture: 11 },
  { width: 1920, height: 1080, lesson: 12, lecture: 16 },
];

const server = setUpLab();

// Runs in the page. Returns what hides a part of a picture, or makes a text in it smaller than `legible`.
async function faultsOfPictures([legible, within]: readonly [number, string]): Promise<string[]> {
  // A picture learns its size in the frame after it has appeared.
  for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
  const pictures = [...document.querySelectorAll(`${within} [role=img]`)];
  const faults = new Set(pictures.length > 0 ? [] : ["there is no picture"]);
  const inspect = (picture: Element) => {
    const { left, right, top, bottom } = (
      picture.matches("svg") ? picture : picture.firstElementChild!
    ).getBoundingClientRect();
    const x = (left + right) / 2;
    const points = {
      top: [x, top + 1],
      bottom: [x, bottom - 1],
      left: [left + 1, top + 1],
      right: [right - 1, top + 1],
    } as const;
    for (const [edge, [x, y]] of Object.entries(points))
      if (!picture.contains(document.elementFromPoint(x, y))) faults.add(`its ${edge} edge is hidden`);
    let smallest = { size: Infinity, text: "" };
    const texts = document.createTreeWalker(picture, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const element = texts.currentNode.parentElement!;
      if (!element.checkVisibility({ visibilityProperty: true })) continue;
      const scale = element instanceof SVGGraphicsElement ? element.getScreenCTM()!.a : 1;
      const size = Math.round(parseFloat(getComputedStyle(element).fontSize) * scale * 10) / 10;
      if (size < smallest.size) smallest = { size, text: element.textContent };
    }
    if (smallest.size < legible) faults.add(`"${smallest.text}" has ${smallest.size} px`);
  };
  pictures.forEach(inspect);
  // With reduced motion, a player rests at its end. Each step back also scrolls the player into view.
  const slider = document.querySelector<HTMLInputElement>("[data-player=paused] [type=range]");
  while (slider && slider.valueAsNumber > 0) {
    const before = slider.value;
    document.querySelector<HTMLElement>('[data-player] [aria-label="Previous step"]')!.click();
    await Promise.resolve();
    if (slider.value === before) break;
    pictures.forEach(inspect);
  }
  return [...faults];
}

const faultsAt = async (page: Page, place: string, legible: number, within = "main") =>
  (await page.evaluate(faultsOfPictures, [legible, within] as const)).map((fault) => `${place}: ${fault}`);

// Checks every step of a player in an article, from the last one back. "Next step" scrolls to the player.
async function faultsOfRun(page: Page, place: string, legible: number): Promise<string[]> {
  await page.getByLabel("Timeline").press("End");
  await page.getByLabel("Next step").click();
  return faultsAt(page, place, legible, "[data-player]");
}

const press = (page: Page, text: string) => page.locator(`button:text-is("${text}")`).click();

// Figure 8 has five nodes. This copy of it asks a long question about one of its steps.
function pathOfLongQuestion(view: string): string {
  const document = JSON.parse(raftlyLab(["check", "figure-8"]).output) as LabDocument;
  const question = {
    text: "Three of five nodes have stored the entry, and the leader that copied it is about to crash. ".repeat(3),
    choices: [1, 2, 3, 4].map((number) => `The entry survives, because ${number} of the voters refuse the candidate`),
    answer: 0,
  };
  const screens = [{ ...document.screens!.at(-1)!, question }];
  return `/lab/free#view=${view}&doc=${deflateSync(JSON.stringify({ ...document, screens })).toString("base64url")}`;
}

describe.each(WINDOWS)("at $width by $height", { timeout: 600_000 }, ({ width, height, ...legible }) => {
  const open = async (path: string) =>
    (await server.open(path, { viewport: { width, height }, reducedMotion: "reduce" })).page;

  it.each(LESSONS.filter(chosen))("the lesson $name shows each picture before and after an answer", async (lesson) => {
    const page = await open(`/lab/lesson-${lesson.name}`);
    const faults: string[] = [];
    const check = async (place: string) => faults.push(...(await faultsAt(page, place, legible.lesson)));
    for (const [index, { question }] of lesson.parts.flatMap(({ screens }) => screens).entries()) {
      await page.locator(`[aria-label^="Screen ${index + 1} of"] [role=img]`).waitFor();
      await check(`screen ${index + 1}`);
      if (question) {
        await press(page, "Show me the answer");
        await check(`screen ${index + 1}, answered`);
      }
      await page.keyboard.press("ArrowRight");
    }
    for (const { name, compare } of lesson.exercises) {
      await page.evaluate((name) => (location.hash = `exercise=${name}`), name);
      await page.locator('[aria-label^="The start"] [role=img]').waitFor();
      await check(name);
      await press(page, "Show the solution");
      await page.locator("[data-grade]").waitFor();
      await press(page, "Run it");
      await page.locator('[aria-label^="Your run"]').waitFor();
      await check(`${name}, solved`);
      if (!compare) continue;
      await page.locator("[type=checkbox]").check();
      await check(`${name}, with the protection`);
    }
    expect(faults).toEqual([]);
  });

  it("the front page shows its picture when the visitor cuts the cable", async () => {
    const page = await open("/lab");
    await page.locator("[data-picture]").waitFor();
    await press(page, "Cut the leader’s cable");
    expect(await faultsAt(page, "without the rule", legible.lesson)).toEqual([]);
    await page.getByRole("switch").check();
    expect(await faultsAt(page, "with the rule", legible.lesson)).toEqual([]);
  });

  const incidents = INCIDENTS.filter(({ name }) => EXHAUSTIVE || TALL_INCIDENTS.includes(name));
  it.each(incidents)("the incident $name shows its picture at each step of both runs", async ({ name }) => {
    const page = await open(`/lab/${name}`);
    const faults = await faultsOfRun(page, "without the protection", legible.lesson);
    await page.getByRole("switch", { name: /^Replay with/ }).check();
    faults.push(...(await faultsOfRun(page, "with the protection", legible.lesson)));
    expect(faults).toEqual([]);
  });

  it.runIf(EXHAUSTIVE)("“Find a bug” shows its picture at each step", async () => {
    const page = await open("/lab/find-a-bug");
    await press(page, "Run 1,000 seeds");
    expect(await faultsOfRun(page, "the damage", legible.lesson)).toEqual([]);
  });

  const lectures = INCIDENTS.filter(chosen).map(({ name }) => [name, `/lab/${name}#view=lecture`]);
  it.each([...lectures, ["a long question", pathOfLongQuestion("lecture")]])(
    "the lecture on %s shows the logs on each slide",
    async (_, path) => {
      const page = await open(path);
      const [position, next] = [page.getByText(/^Step \d+ of/), page.getByLabel("Next step")];
      // The first slide is drawn again when the page has measured it.
      await expect.poll(() => faultsAt(page, "at first", legible.lecture), { timeout: 30_000 }).toEqual([]);
      const faults: string[] = [];
      for (;;) {
        faults.push(...(await faultsAt(page, (await position.textContent())!, legible.lecture)));
        if ((await next.getAttribute("aria-disabled")) === "true") break;
        await page.keyboard.press("ArrowRight");
      }
      expect(faults).toEqual([]);
    },
  );
});

it.each([
  [1920, 1080],
  [800, 440],
])("a long question fits on a slide of %i by %i", async (width, height) => {
  const { page } = await server.open(pathOfLongQuestion("embed"), { viewport: { width, height } });
  await page.getByText("Show me the answer").waitFor();
  expect(await faultsAt(page, "the question", 10)).toEqual([]);
  expect(await page.locator("main").evaluate((main) => main.scrollHeight - main.clientHeight)).toBe(0);
});

it("a small phone shows a question, and the picture stays in view while the answer plays", async () => {
  const { page } = await server.open("/lab/lesson-commit#screen=8", { viewport: { width: 360, height: 560 } });
  await page.locator("[data-picture]").waitFor();
  expect(await faultsAt(page, "the question", 9)).toEqual([]);
  const choice = page.locator("[aria-pressed]").first();
  const [above, bar] = [
    (await choice.boundingBox())!,
    (await page.getByLabel("Lesson", { exact: true }).boundingBox())!,
  ];
  expect(above.y + above.height).toBeLessThan(bar.y);
  await choice.click();
  do expect(await faultsAt(page, "the answer", 9)).toEqual([]);
  while ((await page.locator("[data-player=playing]").count()) > 0);
});

it("a phone shows all nodes of a prepared run in the sandbox", async () => {
  const { page } = await server.open("/lab/sandbox", { viewport: { width: 390, height: 720 } });
  await press(page, "Split vote");
  const bottomOf = (selector: string) => page.locator(selector).evaluate((box) => box.getBoundingClientRect().bottom);
  const bar = (await page.getByRole("region", { name: "Time" }).boundingBox())!;
  await page.locator("[data-picture] button[title]").nth(4).waitFor();
  await expect.poll(async () => Math.floor(await bottomOf("[data-picture]"))).toBeLessThanOrEqual(Math.ceil(bar.y));
});
