// Takes the screenshots in docs/ of the dashboard, with real clusters.
import { execFileSync } from "node:child_process";
import type { Browser, BrowserContextOptions, PageScreenshotOptions } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, it } from "vitest";
import type { History } from "../src/api/health";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { eventually } from "./support/eventually";

const DOCS = new URL("../../docs/", import.meta.url).pathname;
// Close to the default timings, but long enough that a busy machine does not cause elections.
const TIMINGS = { election_timeout_ms: 400, heartbeat_ms: 60 };
const DEFAULT_TIMINGS = { election_timeout_ms: 150, heartbeat_ms: 50 };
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

// Opens the dashboard of a follower, which can still write when the leader is isolated.
async function open(hash: string, options: BrowserContextOptions = {}, of = cluster): Promise<void> {
  const follower = (await of.leader()) === "node1" ? "node2" : "node1";
  dashboard = await Dashboard.open(browser, of.url(follower), hash, { deviceScaleFactor: 1, ...options });
  await dashboard.waitForPill("health", "Healthy");
}

async function write(count: number, to = cluster): Promise<void> {
  for (let i = 1; i <= count; ++i) {
    await fetch(`${to.url()}/keys/user/${i}`, { method: "PUT", body: JSON.stringify({ value: `visit ${i}` }) });
  }
}

// Takes a screenshot at a moment when messages are in flight. A palette keeps the file small.
async function shoot(name: string, options: PageScreenshotOptions = {}): Promise<void> {
  await dashboard.page.locator("[data-pulse]").first().waitFor({ state: "attached" });
  await dashboard.page.waitForTimeout(350);
  const input = await dashboard.page.screenshot(options);
  execFileSync("convert", ["png:-", "+dither", "-colors", "256", "-strip", `${DOCS}${name}.png`], { input });
}

it(
  "the overview, opened after the network has cut off a follower",
  { timeout: 300_000 },
  async ({ onTestFinished }) => {
    const broken = await TestCluster.startBehindRelays();
    const leader = await broken.leader();
    const follower = broken.names.findLast((name) => name !== leader)!;
    const client = setInterval(
      () => void broken.send("PUT", "/keys/visits", { value: "1" }, leader).catch(() => 0),
      100,
    );
    onTestFinished(() => {
      clearInterval(client);
      return broken.stop();
    });
    const waitForSamples = (count: number) =>
      eventually(`${count} samples`, async () => {
        const { nodes } = await broken.get<History>("/api/cluster/history", leader);
        return nodes[0]!.samples.length >= count;
      });
    for (const count of [7, 14]) await waitForSamples(count);
    broken.relayTo(follower, "grpc").cut();
    await waitForSamples(23);
    dashboard = await Dashboard.open(browser, broken.url(leader), "#/overview", {
      viewport: { width: 1280, height: 860 },
    });
    await dashboard.page.locator("[data-chart]").first().waitFor();
    await dashboard.waitForNodeStatus(follower, "partitioned");
    await shoot("dashboard");
  },
);

it("a scenario after the election, while the old leader is still isolated", async ({ onTestFinished }) => {
  const fresh = await TestCluster.start(["node1", "node2", "node3"], DEFAULT_TIMINGS);
  onTestFinished(() => fresh.stop());
  const options = { viewport: { width: 1280, height: 692 }, deviceScaleFactor: 2, reducedMotion: "reduce" } as const;
  await open("#/scenarios/leader-crash", options, fresh);
  // The picture includes the seconds before the run.
  await dashboard.page.waitForTimeout(3_000);
  await dashboard.press("Run");
  await dashboard.page.locator('[data-scenario] li[data-status="done"]').nth(3).waitFor();
  await dashboard.waitForPill("voters", "2/3");
  await dashboard.page.waitForTimeout(700);
  // Without the events, the text is legible at the width of a README on GitHub, which is 830 pixels.
  await shoot("dashboard-failure", { clip: { x: 0, y: 46, width: 958, height: 504 } });
});

it("the confirmation of a fault", async () => {
  await write(9);
  await open("#/overview", DARK);
  await dashboard.waitForPill("clients", "9");
  await dashboard.go("#/chaos/isolate");
  await dashboard.field("Node").selectOption(await cluster.leader());
  await dashboard.press("Isolate");
  await shoot("chaos");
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
