// Takes the screenshots in docs/ of the dashboard, with real clusters.
import type { Browser, BrowserContextOptions } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { FAULTS, inject } from "./support/faults";

const DOCS = new URL("../../docs/", import.meta.url).pathname;
// Close to the default timings, but long enough that a busy machine does not cause elections.
const TIMINGS = { election_timeout_ms: 400, heartbeat_ms: 60 };
const LARGE: BrowserContextOptions = { viewport: { width: 1920, height: 1080 } };
const DARK: BrowserContextOptions = { colorScheme: "dark" };

let browser: Browser;
let cluster: TestCluster;
let dashboard: Dashboard;
beforeAll(async () => {
  [browser, cluster] = await Promise.all([launch(), TestCluster.start(["node1", "node2", "node3"], TIMINGS)]);
});
afterAll(() => Promise.all([browser?.close(), cluster?.stop()]));
beforeEach(() => cluster.waitForLeader());
afterEach(async () => {
  await cluster.post("/api/cluster/chaos/heal");
  await dashboard.close();
});

async function open(hash: string, options: BrowserContextOptions = {}): Promise<void> {
  dashboard = await Dashboard.open(browser, cluster.url(), hash, { deviceScaleFactor: 1, ...options });
  await dashboard.waitForPill("health", "HEALTHY");
}

async function write(count: number, to = cluster): Promise<void> {
  for (let i = 1; i <= count; ++i) {
    await fetch(`${to.url()}/keys/user/${i}`, { method: "PUT", body: JSON.stringify({ value: `visit ${i}` }) });
  }
}

// Takes a screenshot at a moment when messages are in flight.
async function shoot(name: string): Promise<void> {
  await dashboard.page.locator("[data-pulse]").first().waitFor({ state: "attached" });
  await dashboard.page.waitForTimeout(350);
  await dashboard.page.screenshot({ path: `${DOCS}${name}.png` });
}

it("healthy", async () => {
  await write(9);
  await open("#/scenarios/happy-path");
  await dashboard.press("Run");
  await dashboard.page.locator("[data-outcome]").waitFor();
  await shoot("dashboard");
});

it("the leader is cut off", async () => {
  await open("#/scenarios/leader-crash", DARK);
  await dashboard.press("Run");
  await dashboard.page.getByRole("timer").waitFor();
  await dashboard.page.locator('[data-status="running"]', { hasText: "Heal the fault" }).waitFor();
  await shoot("leader-crash");
});

it("the verdict", async () => {
  await open("#/scenarios/leader-crash", LARGE);
  await dashboard.press("Run");
  await dashboard.page.locator("[data-outcome]").waitFor();
  await shoot("verdict");
});

it("chaos", async () => {
  await open("#/chaos/delay", DARK);
  await cluster.post("/api/cluster/chaos/loss", { node: "node3", loss_rate: 0.3 });
  await cluster.post("/api/cluster/chaos/delay", { node: "node2", delay_ms: 60, jitter_ms: 10 });
  await dashboard.waitForEdge("node1/node2", "delayed");
  await dashboard.waitForEdge("node1/node3", "lossy");
  await shoot("chaos");
});

it("on a phone", async () => {
  await open("#/cluster", { viewport: { width: 390, height: 844 } });
  await shoot("phone");
});

it("members: a running replica, and a learner that has not started yet", async () => {
  const grown = await TestCluster.start(["node1", "node2", "node3"], TIMINGS);
  try {
    await write(9, grown);
    await grown.post("/api/cluster/members", {
      id: "replica",
      ...(await grown.reserveAddresses("replica")),
      learner: true,
    });
    grown.join("replica");
    await grown.post("/api/cluster/members/node3/replace", { id: "node4", ...(await grown.reserveAddresses("node4")) });
    dashboard = await Dashboard.open(browser, grown.url(), "#/members", { deviceScaleFactor: 1 });
    await dashboard.page.locator('[data-member="node4"][data-role="learner"]').waitFor();
    await dashboard.waitForNodeStatus("replica", "learner");
    await shoot("members");
  } finally {
    await grown.stop();
  }
});

describe("seven nodes with all kinds of faults", () => {
  let crowd: TestCluster;
  beforeAll(async () => {
    crowd = await TestCluster.start(Array.from({ length: 7 }, (_, i) => `node${i + 1}`));
    await write(12, crowd);
    await inject(FAULTS[7]!, crowd);
  });
  afterAll(() => crowd?.stop());

  it.each([
    ["crowded", { viewport: { width: 1280, height: 720 } }],
    ["crowded-narrow", { viewport: { width: 900, height: 700 } }],
    ["crowded-phone", { viewport: { width: 390, height: 844 } }],
  ])("%s", async (name, options) => {
    dashboard = await Dashboard.open(browser, crowd.url(), name === "crowded-phone" ? "#/cluster" : "#/chaos", {
      deviceScaleFactor: 1,
      ...options,
    });
    await dashboard.waitForNodeStatus("node7", "down");
    await dashboard.waitForNodeStatus("node6", "partitioned");
    await shoot(name);
  });
});
