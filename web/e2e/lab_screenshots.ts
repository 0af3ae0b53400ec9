// Takes the screenshots of the lab in docs/, and records the animation for the README.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { Browser, BrowserContextOptions } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { temporaryFolder } from "./engine/browsers";
import { inRepository } from "./engine/programs";
import { launch } from "./support/dashboard";
import { LabPage, sandboxPath, serveLab, type LabServer } from "./support/lab";

let server: LabServer;
let browser: Browser;
beforeAll(async () => {
  [server, browser] = await Promise.all([serveLab(), launch()]);
});
afterAll(() => Promise.all([server?.stop(), browser?.close()]));

async function shoot(
  name: string,
  path: string,
  options: BrowserContextOptions,
  prepare?: (lab: LabPage) => Promise<void>,
) {
  const lab = await LabPage.open(browser, server.url + path, options);
  await prepare?.(lab);
  await lab.page.locator("main").getByRole("img").or(lab.page.getByRole("slider")).first().waitFor();
  await lab.page.screenshot({ path: inRepository(`docs/${name}.png`) });
  await lab.close();
}

// Stops the page's clock for each frame, so that the animation does not depend on the speed of the computer.
it("the front page without and with the rule, as an animation", { timeout: 900_000 }, async () => {
  const lab = await LabPage.open(browser, "about:blank", { viewport: { width: 1200, height: 800 } });
  const { page } = lab;
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(60_000);
  await page.goto(`${server.url}/lab`);
  const folder = temporaryFolder();
  const frames: string[] = [];
  const addFrame = async (ms: number) => {
    const path = join(folder, `${frames.length}.png`);
    await page.screenshot({ path, clip: { x: 515, y: 70, width: 608, height: 450 }, animations: "disabled" });
    frames.push("-delay", `${ms / 10}`, path);
  };
  // The animation is half again as fast as the page.
  const play = async () => {
    await expect.poll(async () => (await page.clock.runFor(16), page.locator("[data-player=playing]").count())).toBe(1);
    const advance = async () => (
      await addFrame(80),
      await page.clock.runFor(120),
      page.locator("[data-player=paused]").count()
    );
    await expect.poll(advance, { interval: 1, timeout: 300_000 }).toBe(1);
  };
  await play();
  await addFrame(1500);
  await page.getByRole("button", { name: "Cut the leader’s cable" }).press("Enter");
  await play();
  await page.getByText("The order is gone").waitFor();
  await addFrame(3000);
  await page.getByRole("switch").press("Space");
  await play();
  await page.getByText("The order is safe").waitFor();
  await addFrame(6000);
  execFileSync("convert", [...frames, "-fuzz", "1%", "-layers", "Optimize", inRepository("docs/lost-write.gif")]);
  await lab.close();
});

it("a lesson", () =>
  shoot("lesson", "/lab/lesson-majority#screen=7", {
    viewport: { width: 1280, height: 660 },
    reducedMotion: "reduce",
  }));

it("the story", () =>
  shoot("lab", "/lab/ack-before-quorum", { viewport: { width: 1440, height: 1200 }, reducedMotion: "reduce" }));

it("the diagram and the editor", () =>
  shoot(
    "lab-diagram",
    "/lab/ack-before-quorum#view=diagram",
    { viewport: { width: 1440, height: 1200 } },
    async (lab) => {
      await lab.page.getByRole("tabpanel", { name: "Diagram" }).evaluate((panel) => void panel.scrollIntoView());
      await lab.openTab("Experiment");
      await lab.press(/Write a key/);
    },
  ));

it("a lecture", () =>
  shoot("lab-lecture", "/lab/figure-8#view=lecture&step=10", {
    viewport: { width: 1280, height: 720 },
    colorScheme: "dark",
  }));

it("the sandbox", async () => {
  const write = (at_ms: number, value: string) => ({ at_ms, do: "put", node: "leader", key: "x", value });
  const actions = [
    write(300, "1"),
    { at_ms: 400, do: "power_loss", node: "n1" },
    write(900, "2"),
    { at_ms: 950, do: "isolate", node: "n5" },
    write(960, "3"),
    write(1020, "4"),
  ];
  const path = sandboxPath(1026, { nodes: 5, actions });
  const lab = await LabPage.open(browser, server.url + path, { viewport: { width: 1280, height: 900 } });
  await lab.page.getByRole("timer").waitFor();
  await lab.page.screenshot({ path: inRepository("docs/lab-sandbox.png") });
  await lab.close();
});
