// Tests the lab's sandbox in a real browser, with the real engine.
import type { BrowserContextOptions, Page } from "playwright-core";
import { expect, it } from "vitest";
import type { Trace } from "../src/api/lab";
import { eventsOfType } from "../src/api/traceEvents";
import { raftlyLab } from "./engine/programs";
import { violations } from "./support/axe";
import { eventually } from "./support/eventually";
import { sandboxPath, setUpLab, type LabPage } from "./support/lab";

const server = setUpLab();
let lab: LabPage;
let page: Page;

async function open(path: string, options?: BrowserContextOptions) {
  lab = await server.open(path, options);
  page = lab.page;
}

// With the seed of sandboxPath(), n1 becomes the leader of term 1 after about 200 ms.
const openAt = (t: number, setup = {}, options?: BrowserContextOptions) => open(sandboxPath(t, setup), options);
const idle = () => page.locator("main:not(:has([data-busy])) [role=timer]").waitFor();
const clockText = () => page.getByRole("timer").innerText();
const seek = async (t: number) => (await idle(), page.getByRole("slider", { name: "Timeline" }).fill(String(t)));
const useTool = (name: string) => lab.region("Cluster").getByText(name, { exact: true }).click();
const clickNode = (label: string) => page.getByRole("button", { name: `${label} (` }).click();
const journalText = () => page.getByRole("log").innerText();
const verdictText = () => lab.region("Verdict").innerText();
const valuesInRow = (name: string) =>
  lab.region("Variables").getByRole("row", { name }).getByRole("cell").allInnerTexts();

it("plays by itself, and elects another leader after a click has crashed the first one", async () => {
  await open("/lab/sandbox");
  await page.getByLabel("Speed").selectOption("5× slower");
  await page.getByRole("button", { name: "Crash n1 (leader" }).waitFor();
  await clickNode("Crash n1");
  await expect.poll(journalText).toMatch(/n[2-5] becomes the leader[^]*n1 crashes/);
  await clickNode("Restart n1");
  await page.getByRole("button", { name: "Crash n1 (follower" }).waitFor();
});

it("shows the timers, nextIndex and matchIndex that the native program reports", async () => {
  const actions = [
    { at_ms: 300, do: "isolate", node: "n3" },
    { at_ms: 310, do: "put", node: "n1", key: "x", value: "1" },
  ];
  const experiment = { format: 1, nodes: 3, seed: 8, duration_ms: 400, latency_ms: 10, trace_cores: true, actions };
  const { events } = JSON.parse(raftlyLab(["run"], JSON.stringify(experiment)).output) as Trace;
  const coreOf = (id: string) =>
    eventsOfType(events, "core")
      .filter(({ node, t }) => node === id && t <= 360)
      .pop()!;
  const ofFollowers = (valueOf: (id: string) => unknown) => ["–", String(valueOf("n2")), String(valueOf("n3"))];
  await openAt(360, { actions });

  await expect.poll(() => valuesInRow("timer")).toEqual(ofFollowers((id) => Math.round(coreOf(id).deadline! - 360)));
  await expect.poll(() => valuesInRow("nextIndex at n1")).toEqual(ofFollowers((id) => coreOf("n1").progress![id]![0]));
  await expect.poll(() => valuesInRow("matchIndex at n1")).toEqual(["–", "2", "1"]);
  await clickNode("Crash n2");
  await expect.poll(() => valuesInRow("commitIndex")).toEqual(["2", "–", "1"]);
  await expect.poll(() => valuesInRow("matchIndex at n1")).toEqual(["–", "2", "1"]);
});

it("keeps the past when the user acts, and discards the future when the user goes back and acts", async () => {
  await openAt(400);
  await idle();
  const past = await eventually("the events", journalText);
  await clickNode("Crash n1");
  await seek(1000);
  await expect.poll(journalText).toMatch(/n[23] becomes the leader/);
  await seek(400);
  await expect.poll(journalText).toBe(past);

  await lab.press("Write to the leader");
  await seek(1000);
  await expect.poll(() => valuesInRow("value of x")).toEqual(["1", "1", "1"]);
  await expect.poll(() => valuesInRow("currentTerm")).toEqual(["1", "1", "1"]);
});

it("shows a message's fields, and drops the message in flight", async () => {
  await openAt(405, { actions: [{ at_ms: 400, do: "put", node: "n1", key: "x", value: "1" }] });
  await page.locator('[data-message="append"]').first().click();
  await lab.region("Selected message").getByText("entries: [x=1]").waitFor();
  await lab.region("Selected message").getByRole("button", { name: "Drop AppendEntries from n1 to n2" }).click();
  await expect.poll(journalText).toMatch(/drops a message from n1 to n2/);
  await seek(428);
  await expect.poll(() => valuesInRow("matchIndex at n1")).toEqual(["–", "1", "2"]);
});

it("lets a timer depose the leader only under the rules of the paper", async () => {
  await openAt(400);
  await useTool("Time out");
  await clickNode("Time out n3");
  await seek(500);
  await expect.poll(journalText).toMatch(/denies n3 a pre-vote: there is a live leader/);
  await lab.press("Elect as in the paper");
  await page.getByRole("button", { name: "Time out n3 (leader, term 2)" }).waitFor();
});

it("reports a lost write once it has happened, and tells the run as a story", async () => {
  await openAt(400, { off: ["quorum_commit"] });
  await useTool("Partition");
  await clickNode("Separate n1");
  await expect.poll(journalText).toMatch(/separates n1 from/);
  await lab.press("Write to the leader");
  await seek(1000);
  await expect.poll(journalText).toMatch(/n[23] becomes the leader[^]*n1 confirms the write x=1/);
  await expect.poll(verdictText).toMatch(/guarantee that an entry is committed only after a majority has it on disk/);
  await expect.poll(verdictText).not.toMatch(/acknowledged write/);
  await lab.press("Repair the network");
  await page.getByLabel("Speed").selectOption("Real time");
  await lab.press("Play");
  await expect.poll(verdictText).toMatch(/Violated: the guarantee that [^.]*acknowledged write/);

  await lab.press("Open as a story");
  await expect.poll(() => lab.outcome("off").innerText()).toMatch(/The confirmed write x=1 is gone/);
});

it("counts a vote only when the vote has reached the candidate", async () => {
  const actions = ["n2", "n3", "n4"].map((from) => ({ at_ms: 199, do: "cut", from, to: "n1" }));
  await openAt(200, { nodes: 5, actions });
  await expect.poll(() => valuesInRow("votedFor")).toEqual(["n1", "n1", "n1", "n1", "n1"]);
  await page.getByText("1 of 5 votes", { exact: true }).waitFor();
  await seek(220);
  await page.getByText("2 of 5 votes").waitFor();
});

it("shows a split vote", async () => {
  await openAt(60, { nodes: 5 });
  await useTool("Time out");
  for (const node of ["n1", "n2", "n3", "n4", "n5"]) await clickNode(`Time out ${node}`);
  await seek(120);
  await expect.poll(() => page.getByText("1 of 5 votes", { exact: true }).count()).toBe(5);
});

it("partitions five nodes into two and three with two clicks", async () => {
  await openAt(400, { nodes: 5 });
  await useTool("Partition");
  await clickNode("Separate n1");
  await clickNode("Separate n2");
  await lab.press("Write to the leader");
  await seek(450);
  await expect.poll(() => valuesInRow("matchIndex at n1")).toEqual(["–", "2", "1", "1", "1"]);
});

it("keeps a cut link when one of its nodes returns from a partition", async () => {
  await openAt(400, { actions: [{ at_ms: 300, do: "cut", from: "n1", to: "n2" }] });
  await useTool("Partition");
  await clickNode("Separate n2");
  await clickNode("Reconnect n2");
  await lab.press("Write to the leader");
  await seek(450);
  await expect.poll(() => valuesInRow("matchIndex at n1")).toEqual(["–", "1", "2"]);
});

it("starts over with all protections on, and Undo brings the run back", async () => {
  await openAt(400, { off: ["pre_vote"], actions: [{ at_ms: 300, do: "power_loss", node: "n2" }] });
  await idle();
  await lab.press("Start over");
  await lab.region("Protections: all on").waitFor();
  await lab.press("Undo");
  await lab.region("Protections: 1 off").waitFor();
  await expect.poll(clockText).toBe("400 ms");
  await expect.poll(journalText).toMatch(/n2 crashes/);
});

it("has prepared runs that show what their names say", async () => {
  await open("/lab/sandbox", { reducedMotion: "reduce" });
  const show = async (title: string, t: number) => (await lab.press(title), seek(t));

  await show("Split vote", 120);
  await expect.poll(() => valuesInRow("votedFor")).toEqual(["n1", "n1", "n3", "n3", "–"]);
  await seek(600);
  await expect.poll(journalText).toMatch(/becomes the leader of term 2/);
  await expect.poll(journalText).not.toMatch(/becomes the leader of term 1/);

  await show("Log repair", 400);
  await expect.poll(journalText).toMatch(/n2 deletes its entries from index 2[^]*nextIndex for n2 back to 2/);
  await expect.poll(() => valuesInRow("value of x")).toEqual(["3", "3", "3", "3", "3"]);

  // A leader that counts copies of an old entry commits x=1, which proves that a majority has it.
  await show("Figure 8", 700);
  await expect.poll(journalText).toMatch(/n3 deletes its entries from index 2/);
  await expect.poll(verdictText).toMatch(/no violation/);
  await lab
    .region(/^Protections/)
    .getByText("Replication and commit")
    .click();
  const before = page.url();
  await page.getByRole("switch", { name: "commit only entries of the current term" }).uncheck();
  await page.waitForURL((url) => url.href !== before);
  await page.reload();
  await expect.poll(verdictText).toMatch(/a new leader has every committed entry[^]*index 2 \(term 1\)/);
});

it("tells how far nextIndex goes back for a follower that catches up", async () => {
  const actions = [
    { at_ms: 300, do: "power_loss", node: "n5" },
    { at_ms: 310, do: "put", node: "n1", key: "x", value: "1" },
    { at_ms: 400, do: "power_loss", node: "n1" },
    { at_ms: 900, do: "start", node: "n5" },
  ];
  await openAt(1200, { nodes: 5, actions });
  await expect.poll(journalText).toMatch(/nextIndex for n5 back to 2,[^]*n5 lacks entry 2 of term 1/);
});

it("keeps the space bar and the arrow keys for the clock after a click on a control", async () => {
  await openAt(400);
  await useTool("Write");
  await page.keyboard.press("ArrowRight");
  await expect.poll(clockText).not.toBe("400 ms");
  await lab.press("Write to the leader");
  await page.keyboard.press("Space");
  await page.getByRole("button", { name: "Pause" }).waitFor();
  await expect.poll(() => valuesInRow("value of x")).toEqual(["1", "1", "1"]);
});

it("restores the run after a reload, and says so if a link is damaged", async () => {
  await openAt(400);
  await useTool("Cut");
  await clickNode("Cut a link of n2");
  const before = page.url();
  await clickNode("Cut the link between n2 and n3");
  await page.waitForURL((url) => url.href !== before);
  await page.reload();
  await expect.poll(journalText).toMatch(/from n3 to n2[^]*from n2 to n3/);

  await page.goto(page.url().slice(0, -8));
  await page.getByRole("alert").getByText("This link is damaged").waitFor();
});

it("stops at the end of the simulated time, and can start over", async () => {
  await openAt(59_990);
  await lab.press("Play");
  await page.getByText("The sandbox ends after 60 s").waitFor();
  await page.getByRole("button", { name: "Play" }).waitFor();
  await lab.press("Start over");
  await page.getByText("Click a node to crash it").waitFor();
});

it("waits for the user if motion is unwanted, and works with the keyboard alone", async () => {
  await open("/lab/sandbox", { reducedMotion: "reduce" });
  await page.getByRole("button", { name: "Play" }).waitFor();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await expect.poll(clockText).toBe("10 ms");
  await page.getByRole("button", { name: "Crash n2" }).press("Enter");
  await page.getByRole("button", { name: "Restart n2 (no power" }).waitFor();
  await page.getByRole("slider").press("Space");
  await page.getByRole("button", { name: "Pause" }).waitFor();
});

it.each([
  { colorScheme: "light", viewport: { width: 360, height: 740 } },
  { colorScheme: "dark", viewport: { width: 1280, height: 720 } },
] as const)("is accessible and fits the window: $colorScheme, $viewport.width px", async (options) => {
  const write = (at_ms: number) => ({ at_ms, do: "put", node: "n1", key: "x", value: String(at_ms) });
  const actions = [
    { at_ms: 300, do: "power_loss", node: "n4" },
    ...Array.from({ length: 20 }, (_, i) => write(400 + i)),
  ];
  await openAt(425, { nodes: 5, off: ["quorum_commit"], actions }, options);
  await idle();
  await expect.poll(() => violations(page)).toEqual([]);
  const overflow = () =>
    page
      .locator("main .overflow-y-auto")
      .first()
      .evaluate((box) => box.scrollWidth - box.clientWidth);
  await expect.poll(overflow).toBe(0);
});
