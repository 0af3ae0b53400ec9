// Tests how the lab shows runs in a real browser: the story, the diagram, the lecture, and all window sizes.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { BrowserContextOptions, Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { Story } from "../src/api/story";
import { temporaryFolder } from "./engine/browsers";
import { INCIDENTS, raftlyLab } from "./engine/programs";
import { violations } from "./support/axe";
import { eventually } from "./support/eventually";
import { setUpLab, type LabPage } from "./support/lab";

const storyOf = (name: string) => JSON.parse(raftlyLab(["story", name]).output) as Story;
const PATH = "/lab/ack-before-quorum";
const STORY = storyOf("ack-before-quorum");
const PHONE = { viewport: { width: 390, height: 844 } };

const server = setUpLab();
let lab: LabPage;
let page: Page;

async function open(path: string, options?: BrowserContextOptions): Promise<void> {
  lab = await server.open(path, options);
  page = lab.page;
  await lab.waitForStory();
}

const diagrams = () => page.getByRole("tabpanel", { name: "Diagram" }).getByRole("slider");
const cursors = () => diagrams().evaluateAll((all) => all.map((one) => Number(one.getAttribute("aria-valuenow"))));
const selectedStep = () => page.locator('[aria-current="step"]').first();
const scrollsSideways = () =>
  page.evaluate(() => [...document.querySelectorAll("html, main")].some((box) => box.scrollWidth > box.clientWidth));

it.each([{ viewport: { width: 1280, height: 720 } }, PHONE])(
  "the front page loses a write, and keeps it with the rule, within a window of $viewport.width px",
  async (options) => {
    lab = await server.open("/lab", { ...options, reducedMotion: "reduce" });
    page = lab.page;
    const showsWithoutScrolling = async (text: string) => {
      await page.getByText(text).waitFor();
      const bottom = await eventually("the switch", () => page.getByRole("switch").boundingBox());
      expect(bottom!.y + bottom!.height).toBeLessThan(options.viewport.height);
      await expect.poll(() => page.locator("main").evaluate((main) => main.scrollTop)).toBe(0);
    };
    // Each caption belongs to a step of the real run, so check that the steps are the ones that the captions describe.
    const describedScene = () => lab.region("A lost write").getByRole("img").getAttribute("aria-label");
    const position = () => page.getByRole("slider").getAttribute("aria-valuetext");
    await showsWithoutScrolling("The leader says OK at once");
    await showsWithoutScrolling("real code runs here in your browser");
    await expect.poll(describedScene).toMatch(/1 of 3 copies.*Result: OK/);
    await lab.press("Cut the leader’s cable");
    await showsWithoutScrolling("The order is gone");
    await expect.poll(describedScene).toMatch(/paid \(deleted\).*stored nothing.*stored nothing.*has an OK/);
    await expect.poll(position).toBe("Step 7 of 7");
    await page.getByRole("switch").check();
    await showsWithoutScrolling("The order is safe");
    await expect.poll(describedScene).toMatch(/old copy.*cut between.*Result: paid/);
    await page.getByRole("link", { name: "Next: learn how Raft works" }).waitFor();
    await expect.poll(position).toBe("Step 7 of 7");
    await expect.poll(() => violations(page)).toEqual([]);
  },
);

it("an incident opens with the real event and the player, whose switch names the protections", async () => {
  const { name, happened, differs } = INCIDENTS.find(({ name }) => name === "partial-partition")!;
  await open(`/lab/${name}`, { reducedMotion: "reduce" });
  await page.getByText(happened).waitFor();
  const simulation = lab.region("Simulation");
  await simulation.getByText(differs).waitFor();
  await simulation.getByRole("switch", { name: /“pre-vote” and “leader stickiness”/ }).check();
  await simulation.getByText(storyOf(name).on.outcome.text).last().waitFor();
});

it("the player's controls are in the window, even if the picture is too high for it", async () => {
  const { name } = INCIDENTS.find(({ title }) => title === "The applied index is stored without its state")!;
  await open(`/lab/${name}`, { viewport: { width: 1440, height: 790 }, reducedMotion: "reduce" });
  const controls = page.getByRole("group", { name: "Playback" });
  await expect.poll(() => controls.evaluate((box) => box.getBoundingClientRect().bottom)).toBeLessThanOrEqual(790);
});

it("the player pauses on the harm, and plays the rest of the run on request", async () => {
  await open("/lab/stale-read");
  const simulation = lab.region("Simulation");
  const described = () => simulation.getByRole("img").getAttribute("aria-label");
  await simulation.locator("[data-player=playing]").waitFor();
  await simulation.locator("[data-player=paused]").waitFor({ timeout: 60_000 });
  await expect.poll(described).toContain("Result: old");
  await lab.press("Play");
  await expect.poll(described).toContain("n3 (follower");
});

it("a deleted entry leaves the following entries in line with their copies", async () => {
  await open("/lab/figure-8", { reducedMotion: "reduce" });
  const copies = lab.region("Simulation").locator("[data-entry]:visible", { hasText: /x =\s2/ });
  const tops = () => copies.evaluateAll((all) => all.map((one) => Math.round(one.getBoundingClientRect().top)));
  await expect.poll(() => copies.count()).toBe(5);
  await expect.poll(async () => new Set(await tops()).size).toBe(1);
});

it("the notes for lecturers are a page", async () => {
  lab = await server.open("/lab");
  await lab.page.getByRole("link", { name: "MIT licence" }).click();
  await expect
    .poll(() => lab.page.locator("h2#licence").evaluate((h2) => h2.getBoundingClientRect().top < innerHeight))
    .toBe(true);
});

describe("the story", () => {
  it("of every incident has the steps and outcomes that raftly-lab derives", { timeout: 600_000 }, async () => {
    expect(INCIDENTS.length).toBeGreaterThan(20);
    await open("/lab#view=story");
    for (const { name, title, headline, document } of INCIDENTS) {
      await page.locator("aside").getByText(title, { exact: true }).click();
      await page.getByRole("heading", { name: headline, level: 1 }).waitFor();
      await page.waitForURL(`**/lab/${name}`);
      const { on, off } = storyOf(name);
      await lab.outcome("off").getByText(off!.outcome.text).waitFor();
      await lab.outcome("on").getByText(on.outcome.text).waitFor();
      const missingSteps = async () => {
        const shown = await page.getByRole("tabpanel", { name: "Story" }).textContent();
        return [...on.steps, ...off!.steps].filter(({ text }) => !shown!.includes(text));
      };
      await expect.poll(missingSteps).toEqual([]);
      await expect
        .poll(() => lab.region("Summary").getByRole("button", { name: /^step/ }).count())
        .toBe(document.screens!.length);
      await page.locator('[data-verdicts="off"]').getByText("Violated:").first().waitFor();
      await page.locator('[data-verdicts="on"]').getByText("The checkers found no violations").waitFor();
      await expect.poll(scrollsSideways).toBe(false);
    }
  });

  it("aligns the runs, marks the first difference, and follows the write until it is deleted", async () => {
    await open(PATH);
    const tops = (row: number) =>
      page.locator(`[data-row="${row}"]`).evaluateAll((all) => all.map((one) => one.getBoundingClientRect().top));
    for (const [row, { on, off }] of STORY.rows.entries()) {
      if (on !== undefined && off !== undefined) await expect.poll(async () => new Set(await tops(row)).size).toBe(1);
    }
    const without = lab.region(/^Without/);
    await without.locator(`[data-row="${STORY.first_difference}"]`).getByText("First difference").waitFor();
    await expect.poll(() => without.locator(`[data-row="${STORY.first_difference}"] [data-focus]`).count()).toBe(1);
    await expect.poll(() => without.locator('[data-entry="removed"][data-focus]').count()).toBe(1);
  });

  it("tells one run after the other on a phone", async () => {
    await open(PATH, PHONE);
    const gap = async () => {
      const [first, second] = [await lab.region(/^Without/).boundingBox(), await lab.region(/^With /).boundingBox()];
      return second!.y - first!.y - first!.height;
    };
    await expect.poll(gap).toBeGreaterThanOrEqual(0);
    await lab.press("Incidents");
    await lab.press(new RegExp(`^${INCIDENTS[0]!.title}`));
    await page.getByRole("heading", { name: INCIDENTS[0]!.headline, level: 1 }).waitFor();
  });

  it("is exported as an SVG picture that needs no style sheet", async () => {
    await open(PATH, { colorScheme: "dark" });
    await lab.press("Share");
    const [download] = await Promise.all([page.waitForEvent("download"), lab.press("Export as SVG")]);
    expect(download.suggestedFilename()).toBe("raftly-ack-before-quorum.svg");
    const svg = readFileSync(await download.path(), "utf8");
    expect(svg).not.toContain("var(");
    expect(svg).toMatch(/<rect [^>]*fill="rgb\(255, 255, 255\)"/);
    await page.goto(`data:image/svg+xml,${encodeURIComponent(svg)}`);
    for (const { text } of [...STORY.off!.steps, ...STORY.screens])
      await expect.poll(() => page.locator(":root").textContent()).toContain(text);
  });
});

describe("the diagram", () => {
  it("opens at the decisive moment, and shares its cursor with the story", async () => {
    await open(PATH);
    await lab.openTab("Diagram");
    const decisive = Math.round(STORY.off!.steps[STORY.rows[STORY.decisive!.row]!.off!]!.until);
    await expect.poll(cursors).toEqual([decisive, decisive]);
    await page.locator("[data-cursor]").first().waitFor();
    await page.getByRole("tabpanel", { name: "Diagram" }).getByRole("button", { name: "Previous step" }).click();
    await lab.openTab("Story");
    await expect.poll(() => selectedStep().getAttribute("aria-label")).toBe(`Step ${STORY.decisive!.row}`);
    await page.locator('[data-row="0"]').getByRole("button", { name: "show in the diagram" }).first().click();
    const first = Math.round(STORY.off!.steps[0]!.until);
    await expect.poll(cursors).toEqual([first, first]);
    await diagrams().first().press("End");
    await lab.openTab("Story");
    const lastRow = STORY.rows.findLastIndex(({ off }) => off !== undefined);
    await expect.poll(() => selectedStep().getAttribute("aria-label")).toBe(`Step ${lastRow + 1}`);
  });

  it("stays in its run when the next step belongs to the other run", async () => {
    const row = STORY.rows.findIndex(({ off }) => off === undefined);
    await open(`${PATH}#view=diagram&step=${row}`);
    await page.getByRole("tabpanel", { name: "Diagram" }).getByRole("button", { name: "Next step" }).click();
    const { number } = STORY.off!.steps.find((step) => step.number > row)!;
    await lab
      .region(/^Nodes at/)
      .getByText(new RegExp(`^Without .*, after step ${number}$`))
      .waitFor();
  });

  it("shows the evidence of a verdict up to the event that removed the write", async () => {
    await open(`${PATH}#step=1`);
    await lab.press("Show in the diagram");
    const removal = STORY.off!.trace.events[STORY.off!.verdicts[0]!.events!.at(-1)!]!;
    expect(removal.e).toBe("cut");
    await expect.poll(cursors).toContain(Math.round(removal.t));
    await page.locator("[data-cursor]").first().waitFor();
  });

  it("drops a message in flight, and keeps everything before it", async () => {
    await open("/lab/free#view=diagram&step=1");
    const diagram = diagrams().first();
    const drop = page.getByRole("button", { name: /^Drop message/ });
    for (const key of ["0", "Shift+ArrowRight", "Shift+ArrowRight"]) await diagram.press(key);
    // The cursor must move in small steps, because a message is in flight for only about a millisecond.
    for (let i = 0; i < 15; i++) await diagram.press("+");
    const button = await eventually("a message in flight", async () => {
      for (let i = 0; i < 5 && (await drop.count()) === 0; i++) await diagram.press("ArrowRight");
      return drop.first().getAttribute("aria-label", { timeout: 100 });
    });
    const past = await eventually("the nodes at the cursor", () => lab.region(/^Nodes at/).textContent());
    await lab.press(button);
    await page.getByText("lost (dropped)").waitFor();
    await expect.poll(() => lab.region(/^Nodes at/).textContent()).toBe(past);
  });
});

describe("slides", () => {
  const slide = (row: number) => page.getByText(`Step ${row + 1} of ${STORY.rows.length}`).waitFor();

  // Opens a page of another origin that contains `html`. The page lies in `folder`.
  async function openBlog(html: string, folder = temporaryFolder()): Promise<void> {
    writeFileSync(join(folder, "blog.html"), html);
    await page.goto(`file://${folder}/blog.html`);
  }

  it("fill the screen in a lecture, and follow the arrow keys", async () => {
    await open(PATH);
    await lab.press("Lecture");
    await expect.poll(() => page.evaluate(() => document.fullscreenElement !== null)).toBe(true);
    await slide(0);
    await page.keyboard.press("ArrowRight");
    await slide(1);
    await page.keyboard.press("End");
    await page.getByText(STORY.off!.outcome.text, { exact: true }).waitFor();
    await lab.press("End the lecture");
    await expect.poll(() => selectedStep().getAttribute("aria-label")).toBe(`Step ${STORY.rows.length}`);
    await expect.poll(() => page.evaluate(() => document.fullscreenElement)).toBe(null);
  });

  it("show both runs without scrolling at a zoom of 200 %", async () => {
    await open(`${PATH}#view=lecture`, { viewport: { width: 640, height: 360 }, deviceScaleFactor: 2 });
    for (const row of STORY.rows.keys()) {
      await slide(row);
      await expect.poll(() => page.getByRole("img").count()).toBe(2);
      await expect.poll(() => page.locator("main").evaluate((main) => main.scrollHeight - innerHeight)).toBe(0);
      await page.keyboard.press("ArrowRight");
    }
  });

  it("can be embedded in another site at a chosen step", async () => {
    await open(`${PATH}#step=3`);
    await lab.press("Share");
    await lab.copy("Copy an iframe");
    const html = await eventually("the iframe's HTML", () => lab.clipboard());
    await openBlog(html);
    const frame = page.frameLocator("iframe");
    await frame.getByText(`Step 3 of ${STORY.rows.length}`).waitFor();
    await expect.poll(() => frame.locator("header, aside").count()).toBe(0);
    await frame.getByRole("button", { name: "Next step" }).click();
    await expect.poll(() => frame.getByRole("link").getAttribute("href")).toBe(`${PATH}#step=4`);
  });

  it("can be embedded from a single file, without a network", async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, "run.html"), raftlyLab(["page", "ack-before-quorum"]).output);
    lab = await server.open("about:blank", { offline: true });
    page = lab.page;
    await openBlog('<iframe src="run.html#view=embed&step=2" width="800" height="440"></iframe>', folder);
    await page.frameLocator("iframe").getByText(`Step 2 of ${STORY.rows.length}`).waitFor();
  });
});

it.each([
  [1280, 720, "light"],
  [900, 700, "dark"],
  [390, 844, "light"],
  [390, 844, "dark"],
] as const)("every view fits into %i by %i and passes axe in the %s theme", async (width, height, colorScheme) => {
  await open(`${PATH}#step=3`, { viewport: { width, height }, colorScheme, reducedMotion: "reduce" });
  const check = async () => {
    await expect.poll(scrollsSideways).toBe(false);
    await expect.poll(() => violations(page)).toEqual([]);
  };
  const openPane = (name: string) => (width < 900 ? lab.press(name) : lab.openTab(name));
  await check();
  await lab.openTab("Diagram");
  await check();
  await openPane("Protections");
  await check();
  await openPane("Experiment");
  await lab.press("Add an action");
  for (const title of ["Cluster", "Title and text", "JSON"]) await lab.unfold(title);
  await lab.press("Share");
  await check();
  await lab.press("Lecture");
  await page.getByRole("navigation", { name: "Steps" }).waitFor();
  await check();
});
