// Runs each of the dashboard's scenarios to completion on a real cluster, and tests the ways a run can end early.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { eventually } from "./support/eventually";

let cluster: TestCluster;
let browser: Browser;
let dashboard: Dashboard;

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start(), launch()]);
});
afterAll(() => Promise.all([cluster?.stop(), browser?.close()]));
beforeEach(async () => {
  await cluster.waitForLeader();
  await openOn("node1");
});
afterEach(() => dashboard.close());

// Opens the dashboard on `node`, and makes injected faults last 15 s. On a busy machine, a shorter fault could end
// before the scenario has written its keys. Animations are off, because they would slow down the measured writes.
async function openOn(node: string): Promise<void> {
  dashboard = await Dashboard.open(browser, cluster.url(node), "#/settings", { reducedMotion: "reduce" });
  await dashboard.field("Auto-heal delay").fill("15");
  await dashboard.waitForPill("health", "Healthy");
}

async function start(id: string): Promise<void> {
  await dashboard.go(`#/scenarios/${id}`);
  await dashboard.page.locator(`[data-scenario="${id}"]`).waitFor();
  await dashboard.press("Run");
  await eventually("the run has started", async () => (await steps(id))[0] !== "waiting");
}

interface Verdict {
  outcome: string;
  text: string;
  facts: Record<string, string>;
}

// Waits until the page shows the final result of scenario `id`, and returns that result.
const verdict = (id: string) =>
  eventually(`a verdict of ${id}`, () =>
    dashboard.page.locator(`[data-scenario="${id}"] [data-outcome]`).evaluateAll(([box]): Verdict | undefined => {
      if (!box) return undefined;
      const facts = [...box.querySelectorAll("dl > div")].map((row) => [
        row.querySelector("dt")!.textContent,
        row.querySelector("dd")!.textContent,
      ]);
      return {
        outcome: box.getAttribute("data-outcome")!,
        text: box.querySelector("p")!.textContent!,
        facts: Object.fromEntries(facts) as Record<string, string>,
      };
    }),
  );

const steps = (id: string) =>
  dashboard.page
    .locator(`[data-scenario="${id}"] li`)
    .evaluateAll((items) => items.map((item) => item.getAttribute("data-status")));

const lane = (name: string) =>
  dashboard.page.locator(`[data-scenario] [data-lane="${name}"]`).getAttribute("aria-label");

const untilAllDone = (id: string) => expect.poll(async () => [...new Set(await steps(id))]).toEqual(["done"]);

// Lists all keys. The header keeps this request from counting as a client of the cluster.
async function keys(): Promise<unknown> {
  const response = await fetch(`${cluster.url()}/keys`, { headers: { "Raftly-Dashboard": "1" } });
  return ((await response.json()) as { keys: unknown }).keys;
}

const numbers = (text: string | undefined) => (text ?? "").match(/\d+/g)?.map(Number) ?? [];

describe("a complete run", () => {
  afterEach(async () => {
    expect(dashboard.pageErrors).toEqual([]);
    await expect.poll(() => cluster.rules()).toBe(0);
    await expect.poll(keys).toEqual([]);
  });

  it("happy path", async () => {
    const leader = await cluster.leader();
    await start("happy-path");
    const { outcome, text, facts } = await verdict("happy-path");
    expect(text).toContain(`All 5 writes were committed`);
    expect([outcome, facts["Leader"], facts["Time without a leader"]]).toEqual(["passed", leader, "none seen"]);
    const [before, after] = numbers(facts["Commit index"]);
    expect(after! - before!).toBeGreaterThanOrEqual(5);
    await untilAllDone("happy-path");
    await expect.poll(async () => (await lane("Writes"))?.split("; ")).toHaveLength(5);
    await dashboard.waitForTimelineEvent("scenario", "Happy path: passed");
    const events = dashboard.page.getByRole("region", { name: "Events" });
    await expect.poll(() => events.getByText("Write 5 keys").count()).toBe(0);
    await events.getByText("This page", { exact: true }).click();
    await events.getByText("Write 5 keys").waitFor();
  });

  it("leader crash", async () => {
    const leader = await cluster.leader();
    await start("leader-crash");
    await dashboard.waitForNodeStatus(leader, "partitioned");
    const { outcome, text, facts } = await verdict("leader-crash");
    expect([outcome, text]).toEqual(["passed", expect.stringContaining(`replaced ${leader}`)]);
    expect(facts["Leader"]).toMatch(new RegExp(`^${leader} → node`));
    const [before, after] = numbers(facts["Term"]);
    expect(after).toBeGreaterThan(before!);
    expect(facts["Time without a leader"]).toMatch(/^\d+ ms$/);
    await untilAllDone("leader-crash");
    await expect.poll(() => lane("Fault")).toContain(`${leader} is isolated`);
    await expect.poll(() => lane(leader)).toMatch(new RegExp(`Leader in term ${before} .*Follower in term ${after} `));
    await expect.poll(async () => lane(await cluster.leader())).toContain(`Leader in term ${after} `);
    await expect.poll(() => cluster.leader()).not.toBe(leader);
  });

  it("leader crash, on a page that the leader serves", async () => {
    const leader = await cluster.leader();
    await dashboard.close();
    await openOn(leader);
    await start("leader-crash");
    const { outcome, text } = await verdict("leader-crash");
    expect([outcome, text]).toEqual(["passed", expect.stringContaining("could not write")]);
  });

  it("minority partition", async () => {
    const leader = await cluster.leader();
    await start("minority-partition");
    const { outcome, text, facts } = await verdict("minority-partition");
    expect([outcome, text]).toEqual(["passed", expect.stringContaining("never won an election")]);
    expect([facts["Leader"], facts["Term"]]).toEqual([leader, expect.stringContaining("unchanged")]);
    expect(Object.entries(facts).find(([label]) => label.endsWith("missed"))?.[1]).toMatch(
      /^3 writes, \d+ other entries$/,
    );
  });

  it("packet loss", async () => {
    await start("packet-loss");
    const { outcome, text, facts } = await verdict("packet-loss");
    expect([outcome, text]).toEqual(["passed", expect.stringContaining("no election was held")]);
    expect(numbers(facts["Messages lost"])[0]).toBeGreaterThan(0);
  });

  it("slow follower", async () => {
    await start("slow-follower");
    const { outcome, text } = await verdict("slow-follower");
    expect([outcome, text]).toEqual(["passed", expect.stringContaining("did not wait")]);
  });
});

it("runs the five scenarios one after the other without a confirmation", { timeout: 300_000 }, async () => {
  await dashboard.field("Auto-heal delay").fill("3");
  for (const id of ["happy-path", "leader-crash", "minority-partition", "packet-loss", "slow-follower"]) {
    await dashboard.go(`#/scenarios/${id}`);
    await dashboard.page.locator(`[data-scenario="${id}"]`).waitFor();
    await dashboard.press("Run");
    expect((await verdict(id)).text).not.toContain("no fault was injected");
  }
});

describe("a run that ends early", () => {
  it("heals when it is cancelled", async () => {
    await dashboard.field("Auto-heal delay").fill("30");
    await start("minority-partition");
    await dashboard.waitForPill("health", "Partitioned");
    await dashboard.press("Cancel");
    const { outcome, text } = await verdict("minority-partition");
    expect([outcome, text]).toEqual(["cancelled", expect.stringContaining("All faults were healed.")]);
    await expect.poll(() => cluster.rules()).toBe(0);
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("judges nothing if the user heals its fault", async () => {
    await start("minority-partition");
    await dashboard.press("Heal");
    const { outcome, text } = await verdict("minority-partition");
    expect([outcome, text]).toEqual(["inconclusive", expect.stringContaining("removed before its time")]);
    await dashboard.page.getByRole("timer").waitFor({ state: "detached" });
  });

  it("heals after an error, and says so", async () => {
    await dashboard.page.route("**/keys/**", (route) =>
      route.fulfill({ status: 507, body: '{"error":"no space left"}' }),
    );
    await start("packet-loss");
    const { outcome, text } = await verdict("packet-loss");
    expect([outcome, text]).toEqual(["failed", expect.stringContaining("no space left. All faults were healed.")]);
    await expect.poll(() => cluster.rules()).toBe(0);
    await expect.poll(() => steps("packet-loss")).toEqual(["done", "done", "failed", "waiting", "waiting"]);
  });

  it("leaves no fault behind when the page's node crashes", async () => {
    await start("minority-partition");
    // Ask the servers whether there are faults, because the page may show an outdated state.
    await eventually("active rules", async () => (await cluster.rules()) > 0);
    await cluster.kill("node1");
    const { outcome } = await verdict("minority-partition");
    expect(outcome).not.toBe("passed");
    cluster.startNode("node1");
    await eventually("no rules are left", async () => (await cluster.rules()) === 0);
  });

  it("leaves no fault behind when the page is reloaded", async () => {
    await start("slow-follower");
    await eventually("active rules", async () => (await cluster.rules()) > 0);
    await dashboard.page.reload();
    const { outcome, text } = await verdict("slow-follower");
    expect([outcome, text]).toEqual(["cancelled", expect.stringContaining("The page was closed or reloaded")]);
    await eventually("no rules are left", async () => (await cluster.rules()) === 0);
  });

  it("leaves no fault behind when the page is closed", async () => {
    await start("slow-follower");
    await eventually("active rules", async () => (await cluster.rules()) > 0);
    await dashboard.page.close();
    await eventually("no rules are left", async () => (await cluster.rules()) === 0);
  });

  it("does not start while other faults are active, and does not heal those", async () => {
    await cluster.post("/api/cluster/chaos/delay", { node: "node2", delay_ms: 5, jitter_ms: 0 });
    await dashboard.waitForEdge("node1/node2", "delayed");
    await start("packet-loss");
    const { outcome, text } = await verdict("packet-loss");
    expect([outcome, text]).toEqual(["inconclusive", expect.stringContaining("heal them first")]);
    await expect.poll(() => cluster.rules()).toBeGreaterThan(0);
    await cluster.post("/api/cluster/chaos/heal");
  });
});
