// Tests every kind of fault on the Chaos tab. Each must reach the servers and appear in the cluster diagram.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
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
  dashboard = await Dashboard.open(browser, cluster.url());
  await dashboard.waitForPill("health", "Healthy");
});
afterEach(async () => {
  await dashboard.go("#/chaos");
  await dashboard.press("Heal all");
  await dashboard.waitForPill("health", "Healthy");
  await expect.poll(() => cluster.rules()).toBe(0);
  expect(dashboard.pageErrors).toEqual([]);
  await dashboard.close();
  await cluster.waitForLeader();
});

it("isolates a follower", async () => {
  const target = (await cluster.leader()) === "node3" ? "node2" : "node3";
  const other = target === "node3" ? "node1/node3" : "node1/node2";
  await dashboard.go("#/chaos/isolate");
  await dashboard.field("Node").selectOption(target);
  await dashboard.press("Isolate");
  await dashboard.waitForPill("health", "Partitioned");
  await dashboard.waitForNodeStatus(target, "partitioned");
  await dashboard.waitForEdge(other, "partitioned");
  await expect.poll(() => dashboard.labelOf(target)).toBe("✕");
  // The cluster diagram must show that messages are lost.
  await dashboard.page.locator('[data-pulse="lost"]').first().waitFor({ state: "attached" });
  await dashboard.page.getByRole("region", { name: "Active faults" }).getByText(`${target} is isolated`).waitFor();

  await dashboard.go("#/overview");
  const problems = dashboard.page.locator("[data-problem]");
  await expect.poll(() => problems.allInnerTexts()).toEqual([expect.stringContaining("injected fault is the likely")]);
  await dashboard.press("Heal");
  await dashboard.waitForTimelineEvent("problem_ended", target);
  const events = dashboard.page.locator('[role="log"] [data-kind]', { hasText: /Fault|acknowledged|cut off/ });
  await expect
    .poll(() => events.evaluateAll((rows) => rows.map((row) => row.dataset["kind"])))
    .toEqual(["problem_ended", "fault_removed", "problem_began", "fault_injected"]);
});

it("isolates the leader, and shows the new one", async () => {
  const before = await cluster.leader();
  await dashboard.go("#/chaos/isolate");
  await dashboard.field("Node").selectOption(before);
  await dashboard.press("Isolate");
  await dashboard.waitForNodeStatus(before, "partitioned");
  await eventually("another leader", async () => !["—", before].includes(await dashboard.pill("leader")));
  await dashboard.waitForTimelineEvent("leader_stepped_down", before);
  await dashboard.waitForTimelineEvent("fault_injected", before);
});

it("leads from the error of a node that is cut off to a dashboard that can write", async () => {
  const cutOff = await Dashboard.open(browser, cluster.url("node1"), "#/kv/put");
  await cluster.post("/api/cluster/chaos/isolate", { node: "node1" });
  await cutOff.page.locator('[data-node="node1"]', { hasText: "Pre-candidate" }).waitFor();
  await cutOff.press("PUT");
  await cutOff.page.getByRole("link", { name: "Use the dashboard of" }).click();
  await cutOff.page.waitForURL(({ origin }) => origin !== cluster.url("node1"));
  await cutOff.press("PUT");
  await cutOff.page.getByText("committed and applied", { exact: true }).waitFor();
  await cutOff.close();
});

it("partitions a pair", async () => {
  await dashboard.go("#/chaos/partition");
  await dashboard.field("Between").selectOption("node1");
  await dashboard.field("and").selectOption("node3");
  await dashboard.page.locator('form[data-fault="partition"] [type=submit]').click();
  await dashboard.waitForEdge("node1/node3", "partitioned");
  await expect.poll(() => dashboard.labelOf("node1/node3")).toBe("✕");
  await dashboard.waitForPill("health", "Partitioned");
});

it("delays a node", async () => {
  await dashboard.go("#/chaos/delay");
  await dashboard.field("Node").selectOption("node2");
  await dashboard.field("Delay").fill("120");
  await dashboard.field("Jitter").fill("10");
  await dashboard.page.locator('form[data-fault="delay"] [type=submit]').click();
  await dashboard.waitForEdge("node1/node2", "delayed");
  await dashboard.waitForEdge("node2/node3", "delayed");
  await expect.poll(() => dashboard.labelOf("node2")).toBe("120 ms");
});

it("drops messages of a node", async () => {
  await dashboard.go("#/chaos/loss");
  await dashboard.field("Node").selectOption("node3");
  await dashboard.field("Messages lost 30%").press("ArrowRight");
  await dashboard.press("Drop messages");
  await dashboard.waitForEdge("node1/node3", "lossy");
  await expect.poll(() => dashboard.labelOf("node3")).toBe("35%");
  await dashboard.page.locator('[data-pulse="lost"]').first().waitFor({ state: "attached" });
});

it("shows faults that another client injected", async () => {
  await cluster.post("/api/cluster/chaos/loss", { node: "node2", loss_rate: 0.5 }, "node3");
  await dashboard.waitForEdge("node1/node2", "lossy");
  await expect.poll(() => dashboard.labelOf("node2")).toBe("50%");
  await dashboard.page.getByRole("link", { name: "node2 loses 50% of its messages" }).waitFor();
});

it("shows the direction of a fault that affects only one", async () => {
  const rule = { id: "one-way", from_node: "node1", to_node: "node2", action: "delay", params: { delay_ms: 40 } };
  await cluster.post("/api/chaos/apply", { rules: [rule] }, "node1");
  await dashboard.waitForEdge("node1/node2", "delayed");
  await expect.poll(() => dashboard.labelOf("node1/node2")).toMatch(/^40 ms [→↘↓↙←↖↑↗]$/);
});

it("injects faults that expire without the browser", async () => {
  await dashboard.go("#/chaos/delay");
  await dashboard.field("Duration").fill("3");
  const injected = dashboard.page.waitForResponse("**/api/cluster/chaos/delay");
  await dashboard.page.locator('form[data-fault="delay"] [type=submit]').click();
  await injected;
  await dashboard.close();
  await expect.poll(() => cluster.rules()).toBe(0);
  dashboard = await Dashboard.open(browser, cluster.url());
  await dashboard.waitForTimelineEvent("fault_expired", /./);
});

// This test comes last, because the cluster counts as serving clients from here on.
it("names the consequence and asks, if the cluster serves clients", async () => {
  const leader = await cluster.leader();
  await cluster.post("/api/leases", { ttl_ms: 600_000 });
  await dashboard.go("#/overview");
  await expect.poll(() => dashboard.pill("clients")).toBe("1");
  await dashboard.go("#/chaos/isolate");
  await dashboard.field("Node").selectOption(leader);
  await dashboard.press("Isolate");
  const dialog = dashboard.page.getByRole("alertdialog", { name: `Isolate ${leader} for` });
  await dialog.getByText(`${leader} is the leader, so all writes stop`).waitFor();
  await dashboard.page.keyboard.press("Enter");
  await dialog.waitFor({ state: "detached" });
  await expect.poll(() => cluster.rules()).toBe(0);
  await dashboard.press("Isolate");
  await dashboard.press("Inject the fault");
  await dashboard.waitForNodeStatus(leader, "partitioned");
});
