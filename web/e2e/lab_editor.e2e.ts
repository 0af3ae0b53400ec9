// Tests how users find, change and share the lab's experiments in a real browser.
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { LabDocument } from "../src/api/lab";
import { ACTION_KINDS } from "../src/features/lab/editor/actionKinds";
import { INCIDENTS, inRepository, raftlyLab } from "./engine/programs";
import { eventually } from "./support/eventually";
import { setUpLab, type LabPage } from "./support/lab";

const PATH = "/lab/ack-before-quorum";
const INCIDENT = INCIDENTS.find(({ name }) => name === "ack-before-quorum")!;
const ACTIONS = INCIDENT.document.experiment.actions;

const server = setUpLab();
let lab: LabPage;
let page: Page;

async function open(path: string, tab = "Experiment"): Promise<void> {
  lab = await server.open(path);
  page = lab.page;
  await lab.waitForStory();
  await lab.openTab(tab);
}

const actionCount = () => lab.region("Actions").getByRole("listitem").count();
const json = () => page.getByLabel("The experiment as JSON");

it("finds incidents by their keywords, and groups them by system", async () => {
  await open(PATH, "Incidents");
  const sidebar = page.locator("aside");
  for (const [query, name] of [
    ["split brain", "forgotten-vote"],
    ["fsync", "failed-sync-retried"],
    ["etcd", "stale-read"],
  ] as const) {
    await page.getByLabel("Search incidents").fill(query);
    await sidebar.getByText(INCIDENTS.find((incident) => incident.name === name)!.title).waitFor();
    await expect.poll(() => sidebar.getByRole("listitem").count()).toBeLessThan(INCIDENTS.length / 2);
  }
  await page.getByLabel("Sort incidents").selectOption("system");
  await sidebar.getByRole("heading", { name: "Vault", exact: true }).waitFor();
});

it("runs random faults, and keeps their seed after a reload", async () => {
  await open(PATH, "Incidents");
  await page.evaluate(() => void (Math.random = () => 3.5e-6));
  await lab.press("Random faults");
  await page.waitForURL(/doc=/);
  await page.reload();
  await page.getByRole("heading", { name: "Random faults from seed 4" }).waitFor();
  await page.getByText("The checkers found no violations").waitFor();
});

describe("the editor", () => {
  it(
    "has a form for every kind of action, and the engine accepts what the forms produce",
    { timeout: 600_000 },
    async () => {
      const unknown = { format: 1, nodes: 3, seed: 1, duration_ms: 1, actions: [{ at_ms: 0, do: "?" }] };
      const kinds = /must be one of ([\w, ]*)/
        .exec(raftlyLab(["check"], JSON.stringify(unknown)).errors)![1]!
        .match(/\w+/g)!;
      expect([...ACTION_KINDS.keys()].sort()).toEqual(kinds.sort());
      await open("/lab/free");
      for (const kind of kinds.filter((kind) => kind !== "member")) await lab.addAction(kind, { "Time (ms)": "2900" });
      await lab.press("Add an action");
      await page.getByLabel("What happens").selectOption("member");
      await page.getByRole("group", { name: "Remove" }).getByLabel("n2").check();
      await lab.press("Add");
      await expect.poll(actionCount).toBe(kinds.length);
      await lab.waitForStory();
    },
  );

  it("has an input for every field that the engine reads from an action", async () => {
    const source = readFileSync(inRepository("chaos/trace/experiment.cc"), "utf8");
    const writer = /ToJson\(const Action& action\) \{.*?\n\}/s.exec(source)![0];
    const names = [...ACTION_KINDS.values()].flatMap(({ fields }) => fields.map(({ name }) => name));
    expect(new Set(names)).toEqual(new Set([...writer.matchAll(/json\["(\w+)"\]/g)].map(([, name]) => name)));
    await open(PATH);
    await lab.press(/Write a key/);
    await page.getByLabel("Value").fill("shipped");
    await lab.press("Apply");
    await lab.outcome("off").getByText("=shipped").waitFor();
  });

  it("keeps edits after a reload, and reverts them with Back or Undo", async () => {
    await open(PATH);
    const original = await eventually("the outcome", () => lab.outcome("off").textContent());
    await lab.addAction("heal", { "Time (ms)": "650" });
    await expect.poll(() => lab.outcome("off").textContent()).not.toBe(original);
    await page.waitForURL(/doc=/);
    await page.reload();
    await lab.openTab("Experiment");
    await expect.poll(actionCount).toBe(ACTIONS.length + 1);
    await lab.press("Undo");
    await expect.poll(() => lab.outcome("off").textContent()).toBe(original);
    await lab.press("Redo");
    await expect.poll(actionCount).toBe(ACTIONS.length + 1);
    await lab.openTab("Incidents");
    await lab.press("New experiment");
    await page.waitForURL("**/lab/free");
    await page.goBack();
    await lab.openTab("Experiment");
    await expect.poll(actionCount).toBe(ACTIONS.length + 1);
    await page.goBack();
    await expect.poll(actionCount).toBe(ACTIONS.length);
  });

  it("copies JSON, runs pasted JSON, and keeps text that the engine rejects", async () => {
    await open(PATH);
    await lab.unfold("JSON");
    await lab.copy("Copy");
    const copied = JSON.parse(await eventually("the JSON", () => lab.clipboard())) as LabDocument;
    expect(copied).toEqual(INCIDENT.document);
    const invalid = JSON.stringify({ ...copied.experiment, nodes: 99 });
    await json().fill(invalid);
    await lab.press("Run this JSON");
    await page.getByRole("alert").getByText('"nodes"').waitFor();
    await expect.poll(() => json().inputValue()).toBe(invalid);
    await json().fill(JSON.stringify({ ...copied, title: "Pasted" }));
    await lab.press("Run this JSON");
    await page.getByRole("heading", { name: "Pasted" }).waitFor();
  });

  it("explains in the words of a form why the engine refuses its values", async () => {
    await open(PATH);
    await lab.unfold("Cluster");
    const form = page.getByRole("form", { name: "Cluster" });
    await form.getByLabel("Spare nodes").fill("6");
    await form.getByRole("button", { name: "Apply" }).click();
    await form.getByText("Not applied: “Spare nodes” must be from 0 to 4.").waitFor();
  });

  it("shrinks a failing experiment", async () => {
    await open(PATH);
    await lab.press("Shrink");
    await expect.poll(actionCount).toBeLessThan(ACTIONS.length);
    await lab.waitForStory();
    await page.locator('[data-verdicts="off"]').getByText("Violated:").first().waitFor();
    await lab.region("Summary").getByText(`${INCIDENT.document.screens![0]!.text} step`).waitFor();
  });

  it("adds a second run when a protection is switched off", async () => {
    await open("/lab/free", "Protections");
    await page.locator("aside details", { hasText: "commit by majority" }).locator("summary").click();
    await page.getByRole("switch", { name: "commit by majority", exact: true }).uncheck();
    await lab.region("Summary").getByText("Without the protection “commit by majority”").waitFor();
  });
});

describe("a link", () => {
  it("keeps the title, the sentences, the question and the selected step", async () => {
    await open(`${PATH}#step=1`);
    await lab.unfold("Title and text");
    await page.getByLabel("Title", { exact: true }).fill("Lecture 7");
    await page.getByLabel("Sentence about step 1").fill("All is well so far.");
    await page.getByLabel("Question about step 1").fill("Who leads?");
    await page.getByLabel("Choices").fill("nobody\n* one node");
    await page.getByRole("form", { name: "Title and text" }).getByRole("button", { name: "Apply" }).click();
    await page.getByRole("heading", { name: "Lecture 7" }).waitFor();
    await lab.press("Share");
    await lab.copy("Copy the link");
    const link = await eventually("the link", () => lab.clipboard());
    await lab.close();
    await open(link.slice(server.url.length));
    await page.getByRole("heading", { name: "Lecture 7" }).waitFor();
    await page.getByRole("group", { name: "Who leads?" }).getByRole("button", { name: "one node" }).click();
    await page.getByText("Right.").waitFor();
    await lab.region("Summary").getByText("All is well so far. step 1").waitFor();
    await lab.region("Summary").getByText(INCIDENT.document.screens![0]!.text).waitFor();
    await page.locator('[aria-current="step"][aria-label="Step 1"]').waitFor();
  });

  it("that is cut off says that it is damaged, and shows no other experiment", async () => {
    await open(PATH);
    await lab.addAction("heal");
    await page.waitForURL(/doc=/);
    await page.goto(page.url().slice(0, -3));
    await page.getByRole("alert").getByText("This link is damaged").waitFor();
    await expect.poll(() => page.locator("[data-story]").count()).toBe(0);
  });
});
