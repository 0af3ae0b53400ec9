// Cuts the real network between the nodes, without the chaos API, and checks what an operator sees.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import type { Health, History } from "../src/api/health";
import type { Members } from "../src/api/types";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { eventually } from "./support/eventually";

// The first test prints how long a partition takes to appear. That time depends on the election timeout, which is long
// in tests. Set RAFTLY_DEFAULT_TIMINGS=1 to measure with the server's default timings instead.
const TIMINGS = process.env["RAFTLY_DEFAULT_TIMINGS"] ? { election_timeout_ms: 150, heartbeat_ms: 50 } : undefined;

let browser: Browser;
let cluster: TestCluster;
let dashboard: Dashboard;
let leader: string;
let follower: string;

beforeAll(async () => {
  browser = await launch();
});
afterAll(() => browser?.close());
beforeEach(async () => {
  cluster = await TestCluster.startBehindRelays(undefined, TIMINGS);
  leader = await cluster.leader();
  follower = cluster.names.findLast((name) => name !== leader)!;
});
afterEach(async () => {
  await dashboard?.close();
  await cluster?.stop();
});

const edge = () => [leader, follower].sort().join("/");
const problem = (kind: string) => dashboard.page.locator(`[data-problem="${kind}/${follower}"]`);
const problemsInApi = async () => (await cluster.get<Health>("/api/cluster/health", leader)).problems;

it.each([
  { ports: ["grpc"] as const, kind: "not_acknowledging", status: "partitioned", health: "Partitioned" },
  { ports: ["grpc", "http"] as const, kind: "node_unreachable", status: "down", health: "Degraded" },
])("shows a follower whose ports $ports are cut off, and its return", async ({ ports, kind, status, health }) => {
  dashboard = await Dashboard.open(browser, cluster.url(leader), "#/overview");
  await dashboard.waitForPill("health", "Healthy");
  await dashboard.waitForEdge(edge(), "replication");

  const cutAt = performance.now();
  for (const port of ports) cluster.relayTo(follower, port).cut();
  await dashboard.page.waitForFunction((node) => document.querySelector(`[data-problem$="/${node}"]`), follower);
  console.log(`The partition (${ports}) appeared on the page after ${Math.round(performance.now() - cutAt)} ms.`);

  await problem(kind).getByText("What to do").waitFor();
  await dashboard.waitForPill("health", health);
  await dashboard.waitForPill("voters", "2/3");
  await dashboard.waitForPill("margin", "0 voters");
  await dashboard.waitForNodeStatus(follower, status);
  await dashboard.waitForEdge(edge(), "silent");
  await expect.poll(() => cluster.rules()).toBe(0);

  for (const port of ports) cluster.relayTo(follower, port).restore();
  await dashboard.waitForPill("health", "Healthy");
  await dashboard.waitForEdge(edge(), "replication");
  expect(dashboard.pageErrors).toEqual([]);
});

it("shows a partition that began and ended before the page was opened", async () => {
  // The first leader appends entries until it has recorded every incarnation. They would add to the follower's lag.
  await eventually("all nodes have the complete list of members", async () => {
    const { index, members } = await cluster.get<Members>("/api/cluster/members", leader);
    return members.every(({ incarnation, match_index = 0 }) => incarnation !== "" && match_index >= index);
  });
  cluster.relayTo(follower, "grpc").cut();
  for (let i = 0; i < 30; ++i) await cluster.send("PUT", `/keys/k${i}`, { value: "v" }, leader);
  const recorded = async (text: string) =>
    JSON.stringify(await cluster.get("/api/cluster/history", leader)).includes(text);
  // The page draws only the problems that its own node has seen, and another node may see this one first.
  await eventually("the leader has recorded the problem", async () => {
    const { events } = await cluster.get<History>("/api/cluster/history", leader);
    return events.some(({ kind, reported_by }) => kind === "not_acknowledging" && reported_by.includes(leader));
  });
  await eventually("the lag is in the history", () => recorded('"lag":30'));
  cluster.relayTo(follower, "grpc").restore();
  await expect.poll(problemsInApi).toEqual([]);

  dashboard = await Dashboard.open(browser, cluster.url(leader), "#/overview");
  await dashboard.waitForPill("health", "Healthy");
  await dashboard.waitForTimelineEvent("problem_began", follower);
  await dashboard.waitForTimelineEvent("problem_ended", follower);
  await dashboard.page.locator(`[data-bar="${follower}"][aria-label*="not acknowledging from"]`).waitFor();
  await dashboard.page.getByRole("img", { name: new RegExp(`^Entries behind.*${follower} at most 30`) }).waitFor();
});

it("stops claiming health when its own server falls silent", async () => {
  dashboard = await Dashboard.open(browser, cluster.url(follower));
  await dashboard.waitForPill("health", "Healthy");
  cluster.signal(follower, "SIGSTOP");
  try {
    await dashboard.waitForPill("health", "Unknown");
    await expect.poll(() => dashboard.page.locator('[data-kind="replication"]').count()).toBe(0);
    await dashboard.page.getByRole("region", { name: "Connection" }).getByRole("link", { name: leader }).waitFor();
  } finally {
    cluster.signal(follower, "SIGCONT");
  }
  await dashboard.waitForPill("health", "Healthy");
});
