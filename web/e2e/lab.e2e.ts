// Tests the lab in a real browser with a real server: all incidents, edited runs, shared links and all window sizes.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import type { Incident, Trace } from "../src/api/lab";
import { TestCluster } from "./support/cluster";
import { launch } from "./support/dashboard";
import { eventually } from "./support/eventually";

let cluster: TestCluster;
let browser: Browser;
let page: Page;
const pageErrors: string[] = [];

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start(["node1"]), launch()]);
});
afterAll(() => Promise.all([cluster?.stop(), browser?.close()]));

// Opens the lab page. If `tourSeen` is false, the introductory tour appears, as on a first visit.
const open = async (path: string, width = 1280, height = 720, tourSeen = true) => {
  page = await browser.newPage({ viewport: { width, height } });
  if (tourSeen) await page.addInitScript(() => localStorage.setItem("raftly-lab-tour-seen", "yes"));
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => pageErrors.push(error.message));
  page.on("console", (message) => {
    if (message.type() === "error") pageErrors.push(message.text());
  });
  await page.goto(cluster.url() + path);
  await page.getByRole("heading", { name: "Verdicts" }).waitFor();
};
const diagrams = () => page.getByRole("slider");
const verdicts = () => page.locator("section", { has: page.getByRole("heading", { name: "Verdicts" }) });
const state = () => page.locator("section", { has: page.getByRole("heading", { name: /^At / }) });
const cursor = async () => Number(await diagrams().first().getAttribute("aria-valuenow"));

beforeEach(() => {
  pageErrors.length = 0;
});
afterEach(async () => {
  expect(pageErrors).toEqual([]);
  await page?.close();
});

it("shows every incident: violated without its protection, and correct with it", async () => {
  const incidents = await cluster.get<Incident[]>("/api/lab/incidents");
  expect(incidents.length).toBeGreaterThan(5);
  await open("/lab");
  for (const incident of incidents) {
    await page.getByRole("button", { name: incident.title }).click();
    await page.getByRole("heading", { name: incident.title }).waitFor();
    expect(new URL(page.url()).pathname).toBe(`/lab/${incident.name}`);
    if (incident.waits_for) {
      await page.getByText("This incident cannot be run yet").waitFor();
      await expect.poll(() => diagrams().count()).toBe(0);
      continue;
    }
    await expect.poll(() => diagrams().count()).toBe(2);
    await expect.poll(() => verdicts().getByText("The checkers found no violations").count()).toBeGreaterThanOrEqual(1);
    if (incident.measure) {
      const fewer = incident.measure === "acknowledged";
      await expect
        .poll(async () => {
          const row = verdicts().locator("tr.font-semibold").getByRole("cell");
          const [without, with_] = (await row.allTextContents()).slice(1).map(Number);
          return fewer ? without! < with_! : without! > with_!;
        })
        .toBe(true);
    } else {
      await expect.poll(() => verdicts().getByText("Violated:").count()).toBeGreaterThan(0);
    }
  }
});

it("groups the catalogue by rule and by system", async () => {
  await open("/lab");
  const catalogue = page.locator("section", { has: page.getByRole("heading", { name: "Incidents" }) });
  await page.getByLabel("Sort incidents").selectOption("system");
  await catalogue.getByRole("heading", { name: "Consul", exact: true }).waitFor();
  await page.getByLabel("Sort incidents").selectOption("rule");
  await catalogue.getByRole("heading", { name: "Raft 5.4.2" }).waitFor();
});

it("runs a random seed of the simulator, whose faults are in the trace", async () => {
  await open("/lab/free");
  // Stub Math.random, so that the "Surprise me" button always picks seed 4.
  await page.addInitScript(() => {
    Math.random = () => 3.5e-6;
  });
  await page.reload();
  await expect.poll(() => diagrams().count()).toBe(1);
  const [run] = await Promise.all([
    page.waitForResponse((response) => response.url().endsWith("/api/lab/run")),
    page.getByRole("button", { name: "Surprise me" }).click(),
  ]);
  const trace = await eventually("the trace", () => run.json() as Promise<Trace>);
  expect(trace.experiment.swarm).toBe(4);
  expect(trace.events.filter(({ e }) => e === "fault").length).toBeGreaterThan(0);
  await page.getByRole("heading", { name: "Simulator seed 4" }).waitFor();
  await verdicts().getByText("The checkers found no violations").waitFor();
  await expect
    .poll(async () =>
      Number(await verdicts().getByRole("row", { name: "writes acknowledged" }).getByRole("cell").last().textContent()),
    )
    .toBeGreaterThan(0);
});

it("drops a message in flight, and keeps everything before it", async () => {
  await open("/lab/free");
  await expect.poll(() => diagrams().count()).toBe(1);
  const diagram = diagrams().first();
  await diagram.focus();
  const lose = page.getByRole("button", { name: /^Drop message/ });
  // Move to a time when there is a leader, zoom in, and step forward until a message appears. The steps must be small,
  // because a message is in flight for only about a millisecond.
  for (let i = 0; i < 20; i++) await diagram.press("ArrowRight");
  for (let i = 0; i < 22; i++) await diagram.press("+");
  const message = await eventually("a message in flight", async () => {
    for (let i = 0; i < 5 && (await lose.count()) === 0; i++) await diagram.press("ArrowRight");
    return (await lose.first().getAttribute("aria-label", { timeout: 100 }))?.split(" ").at(-1);
  });
  const at = await eventually("the cursor", cursor);
  const past = await eventually("the state at the cursor", () => state().textContent());
  await page.getByRole("button", { name: `Drop message ${message}`, exact: true }).click();
  await page.getByText(new RegExp(`drop_message ${message}$`)).waitFor();
  await page.getByText("lost (dropped)").waitFor();
  await expect.poll(cursor).toBe(at);
  await expect.poll(() => state().textContent()).toBe(past);
});

it("opens the tour of five steps only at the first visit", async () => {
  await open("/lab/ack-before-quorum", 1280, 720, false);
  const tour = page.getByRole("dialog");
  await tour.waitFor();
  for (let step = 1; step <= 5; step++) {
    await page.getByText(`${step} of 5`).waitFor();
    await page.locator(".tour-target").waitFor();
    await tour.getByRole("button", { name: step < 5 ? "Next" : "Close" }).click();
  }
  await expect.poll(() => tour.count()).toBe(0);
  await page.reload();
  await expect.poll(() => diagrams().count()).toBe(2);
  await expect.poll(() => tour.count()).toBe(0);
  await page.getByRole("button", { name: "Tour" }).click();
  await tour.waitFor();
  await page.keyboard.press("Escape");
  await expect.poll(() => tour.count()).toBe(0);
});

it("saves the current runs as a file that opens without a network", async () => {
  await open("/lab/ack-before-quorum");
  await expect.poll(() => diagrams().count()).toBe(2);
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "Save", exact: true }).click(),
  ]);
  expect(download.suggestedFilename()).toBe("raftly-ack-before-quorum.html");
  const directory = mkdtempSync(join(tmpdir(), "raftly-saved-"));
  const file = join(directory, "incident.html");
  await download.saveAs(file);
  await page.context().setOffline(true);
  await page.goto(`file://${file}`);
  await expect.poll(() => diagrams().count()).toBe(2);
  await verdicts().getByText("put k=lost was acknowledged").waitFor();
  rmSync(directory, { recursive: true });
});

it("leads from a verdict to its evidence", async () => {
  await open("/lab/stale-read");
  await expect.poll(cursor).toBe(0);
  await page.getByRole("button", { name: "Show the evidence" }).click();
  await expect.poll(cursor).toBeGreaterThan(1000);
});

it("adds an action at the cursor, keeps everything before it, and can undo it", async () => {
  await open("/lab/free");
  await expect.poll(() => diagrams().count()).toBe(1);
  const diagram = diagrams().first();
  await diagram.focus();
  await diagram.press("End");
  for (let i = 0; i < 12; i++) await diagram.press("Shift+ArrowLeft");
  await expect.poll(cursor).toBeGreaterThan(500);
  await state().getByText("Leader").waitFor();
  const past = await eventually("the state at the cursor", () => state().textContent());
  await page.getByLabel("Action", { exact: true }).selectOption("crash");
  await page.getByRole("button", { name: /^Add at/ }).click();
  await page.getByText(/crash leader/).waitFor();
  await state().getByText("down").waitFor();
  await diagram.press("ArrowLeft");
  await state().getByText("Leader").waitFor();
  await expect.poll(() => state().getByText("down").count()).toBe(0);
  await diagram.press("ArrowRight");
  await state().getByText("down").waitFor();
  await page.getByRole("button", { name: "Undo" }).click();
  await expect.poll(() => state().textContent()).toBe(past);
});

it("runs without a protection that is switched off, and shows the first difference", async () => {
  await open("/lab/free");
  await expect.poll(() => diagrams().count()).toBe(1);
  await page.getByText("Switch off a protection").click();
  await page.getByText("commit by majority").click();
  await expect.poll(() => diagrams().count()).toBe(2);
  await page.getByRole("button", { name: /^First difference/ }).click();
  await expect.poll(cursor).toBeGreaterThan(0);
});

it("shares the whole experiment as a link", async () => {
  await open("/lab/ack-before-quorum");
  await expect.poll(() => diagrams().count()).toBe(2);
  await page.getByRole("button", { name: "Share" }).click();
  await page.waitForURL(/#.{20,}/);
  const finding = await eventually("a finding", () =>
    verdicts().getByText("put k=lost was acknowledged").textContent(),
  );
  const link = new URL(page.url());
  await page.close();
  await open(link.pathname + link.hash);
  await expect.poll(() => verdicts().getByText("put k=lost was acknowledged").first().textContent()).toBe(finding);
});

it.each([
  [1280, 720],
  [390, 844],
  [900, 700],
])("fits into %i by %i without scrolling sideways", async (width, height) => {
  await open("/lab/ack-before-quorum", width, height);
  await expect.poll(() => diagrams().count()).toBe(2);
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
  for (const diagramIndex of [0, 1]) {
    await expect
      .poll(async () => {
        const box = (await diagrams().nth(diagramIndex).boundingBox())!;
        return box.x >= 0 && box.x + box.width <= width && box.height > 120;
      })
      .toBe(true);
  }
});

it("shows time vertically, with mouse and keyboard, in wide and narrow windows", async () => {
  for (const [width, height] of [
    [1280, 720],
    [390, 844],
  ] as const) {
    await page?.close();
    await open("/lab/ack-before-quorum", width, height);
    await expect.poll(() => diagrams().count()).toBe(2);
    await page.getByRole("button", { name: "Vertical timeline" }).click();
    const diagram = diagrams().first();
    await expect.poll(() => diagram.getAttribute("aria-orientation")).toBe("vertical");
    await diagram.focus();
    await diagram.press("ArrowDown");
    await expect.poll(cursor).toBeGreaterThan(0);
    await diagram.click({ position: { x: 60, y: 300 } });
    await expect.poll(cursor).toBeGreaterThan(500);
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width);
  }
});

it("shows the server's error", async () => {
  await open("/lab/free");
  pageErrors.length = 0;
  const { toLink } = await import("../src/features/lab/link");
  const link = await toLink({ format: 9, nodes: 3, seed: 1, duration_ms: 100, off: [], actions: [] });
  await page.goto(`${cluster.url()}/lab#${link}`);
  await page.reload();
  await page.getByRole("alert").waitFor();
  await expect.poll(() => page.getByRole("alert").textContent()).toContain('field "format" must be 1');
  // The browser logs the expected HTTP 400 response as an error. Check that it logged no other errors.
  expect(pageErrors.every((line) => line.includes("400"))).toBe(true);
  pageErrors.length = 0;
});

it("opens a file that raftly-lab has saved, without a network", async () => {
  const lab = new URL("../../build/release/bin/raftly-lab", import.meta.url).pathname;
  const directory = mkdtempSync(join(tmpdir(), "raftly-page-"));
  const file = join(directory, "incident.html");
  writeFileSync(file, execFileSync(lab, ["page", "ack-before-quorum"], { maxBuffer: 1 << 28 }));
  page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  await page.context().setOffline(true);
  page.on("pageerror", (error) => pageErrors.push(error.message));
  page.on("request", (request) => {
    if (!/^(file|data|blob):/.test(request.url())) pageErrors.push(request.url());
  });
  await page.goto(`file://${file}`);
  await expect.poll(() => diagrams().count()).toBe(2);
  await verdicts().getByText("put k=lost was acknowledged").waitFor();
  await page.getByText("Switch off another").click();
  await page.getByText("pre-vote", { exact: true }).click();
  await page.getByRole("alert").waitFor();
  rmSync(directory, { recursive: true });
});
