// Tests the page "Find a bug" in a real browser, with the real engine.
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import type { SeedResult } from "../src/api/engine/seeds";
import { raftlyLab } from "./engine/programs";
import { violations } from "./support/axe";
import { eventually } from "./support/eventually";
import { setUpLab, type LabPage } from "./support/lab";

const server = setUpLab();
let lab: LabPage;
let page: Page;

// Opens the page on a computer that seems to have three cores, so that the search uses two workers.
async function open(without?: string) {
  lab = await server.open(`/lab/find-a-bug${without === undefined ? "" : `#without=${without}`}`);
  page = lab.page;
  await page.getByLabel("Protection to switch off").waitFor();
  await page.evaluate(() => void Object.defineProperty(navigator, "hardwareConcurrency", { value: 3 }));
}

const figure = (region: string, label: string) =>
  lab.region(region).locator("dl > div", { hasText: label }).locator("dd").innerText();
const countPassed = async () => parseInt(await figure("Search", "Seeds passed"));

it("finds the same seed as the native program for its first choice, shrinks it, and tells its story", async () => {
  const seeds = raftlyLab(["seeds", "1-10", "vote_persistence"]).output.trim().split("\n");
  const { seed } = seeds.map((line) => JSON.parse(line) as SeedResult).find(({ passed }) => !passed)!;
  await open();
  await page.getByText("One of the first 10 seeds finds this bug.").waitFor();
  await lab.press("Run 1,000 seeds");
  await page.getByText(`raftly-sim --seed ${seed} --trace --without vote_persistence`).waitFor();
  await lab.waitForStory();
  await lab.region("Damage").getByText("then restarted and forgot").first().waitFor();
  await expect.poll(() => lab.region("Damage").getByText("then restarted and forgot").count()).toBe(1);
  await expect.poll(countPassed).toBe(seed - 1);
  await expect.poll(() => figure("Shrinking", "Reads and writes")).toMatch(/^[1-9]\d* → 0$/);
  const steps = lab.region("This run").getByRole("listitem");
  await expect.poll(() => steps.count()).toBeLessThanOrEqual(20);
  await expect.poll(() => steps.last().innerText()).toContain("then restarted and forgot");
  await expect.poll(() => violations(page)).toEqual([]);

  await lab.copy("Copy the link");
  await page.goto(await eventually("the link", () => lab.clipboard()));
  await expect.poll(() => lab.outcome("off").innerText()).toContain("then restarted and forgot");
  await expect.poll(() => lab.outcome("on").innerText()).toContain("No guarantee is violated");
});

it("shows its progress, ends its workers on Stop, and goes on where it has stopped", async () => {
  await open("");
  await lab.press("Run 1,000 seeds");
  await expect.poll(countPassed).toBeGreaterThan(2);
  expect(page.workers()).toHaveLength(2);
  await lab.press("Stop");
  await expect.poll(() => page.workers()).toHaveLength(0);
  await page.getByRole("status").getByText("Stopped.").waitFor();
  await expect.poll(() => figure("Search", "Faults")).toMatch(/^[1-9]/);
  const passed = await eventually("the number of seeds", () => countPassed());
  await lab.press(/^Go on with seed/);
  await expect.poll(countPassed).toBeGreaterThan(passed);
});

it("shows the progress of shrinking, and can stop it", async () => {
  await open();
  await page.getByLabel("Protection to switch off").selectOption("lower_in_flight_writes");
  await lab.press("Run 1,000 seeds");
  await expect.poll(async () => parseInt(await figure("Shrinking", "Attempts"))).toBeGreaterThan(1);
  await lab.press("Stop");
  await page.getByRole("button", { name: /^Go on with seed/ }).waitFor();
  await expect.poll(() => page.getByRole("progressbar").count()).toBe(0);
  await expect.poll(() => lab.region("Story").count()).toBe(0);
});
