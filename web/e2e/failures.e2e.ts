// Tests the dashboard while nodes crash and restart, including the node that serves the page. Also tests clusters of
// one and seven nodes.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { eventually } from "./support/eventually";

let browser: Browser;
let dashboard: Dashboard;
beforeAll(async () => {
  browser = await launch();
});
afterAll(() => browser?.close());
afterEach(() => dashboard.close());

describe("three nodes", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start();
  });
  afterAll(() => cluster?.stop());

  it("shows that a node is down, and its return", async () => {
    dashboard = await Dashboard.open(browser, cluster.url("node1"), "#/settings");
    await dashboard.waitForPill("health", "Healthy");
    await cluster.kill("node3");
    await dashboard.waitForTimelineEvent("problem_began", "node3");
    await dashboard.waitForNodeStatus("node3", "down");
    await dashboard.waitForPill("health", "Degraded");
    await expect.poll(() => dashboard.pill("voters")).toBe("2/3");
    await dashboard.waitForEdge(`${await cluster.leader()}/node3`, "silent");

    await dashboard.press("Apply to all nodes");
    await dashboard.waitForTimelineEvent("settings", /no confirmation from node3 .*all other nodes confirmed/);

    cluster.startNode("node3");
    await dashboard.waitForTimelineEvent("problem_ended", "node3");
    await dashboard.waitForPill("health", "Healthy");
    await expect.poll(() => dashboard.pill("voters")).toBe("3/3");
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("shows that the leader is down, and the new leader", async () => {
    await cluster.waitForLeader();
    const leader = await cluster.leader();
    const other = cluster.names.find((name) => name !== leader)!;
    dashboard = await Dashboard.open(browser, cluster.url(other));
    await dashboard.waitForPill("leader", leader);
    await cluster.kill(leader);
    await dashboard.waitForNodeStatus(leader, "down");
    await eventually("another leader", async () => !["—", leader].includes(await dashboard.pill("leader")));
    await dashboard.waitForTimelineEvent("leader_elected", await cluster.leader());
    await dashboard.waitForTimelineEvent("term_began", await cluster.leader());
    cluster.startNode(leader);
    await dashboard.waitForPill("health", "Healthy");
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("shows that it is reconnecting while the page's node is down, and recovers", async () => {
    await cluster.waitForLeader();
    dashboard = await Dashboard.open(browser, cluster.url("node2"));
    await dashboard.waitForPill("health", "Healthy");
    await cluster.kill("node2");
    await dashboard.page.locator('[data-stream="reconnecting"]').waitFor();
    await dashboard.page.getByText("Reconnecting to node2").waitFor();
    await dashboard.waitForPill("health", "Unknown");
    await dashboard.waitForTimelineEvent("stream", "Event stream lost");
    cluster.startNode("node2");
    await dashboard.page.locator('[data-stream="open"]').waitFor();
    await dashboard.page.getByText("Reconnecting to node2").waitFor({ state: "detached" });
    await dashboard.waitForTimelineEvent("stream", "Event stream restored");
    await dashboard.waitForPill("health", "Healthy");
  });
});

describe("other sizes", () => {
  it("one node is its own majority, and has no links to break", async () => {
    const cluster = await TestCluster.start(["alone"]);
    try {
      dashboard = await Dashboard.open(browser, cluster.url(), "#/chaos");
      await dashboard.waitForPill("health", "Healthy");
      await dashboard.page.getByText("is its own majority").waitFor();
      await dashboard.page.getByText("A single-node cluster has no links to break.").waitFor();
      await dashboard.go("#/scenarios/leader-crash");
      await dashboard.page.getByText("This scenario needs at least 3 nodes.").waitFor();
      await dashboard.go("#/scenarios/happy-path");
      await dashboard.press("Run");
      await dashboard.page.locator('[data-outcome="passed"]').waitFor();
      expect(dashboard.pageErrors).toEqual([]);
    } finally {
      await cluster.stop();
    }
  });

  it("seven nodes with long names fit into the window", async () => {
    const names = Array.from({ length: 7 }, (_, i) => `kv-production-eu-west-replica-${i + 1}.example`);
    const cluster = await TestCluster.start(names);
    try {
      dashboard = await Dashboard.open(browser, cluster.url(), "#/chaos");
      await dashboard.waitForPill("voters", "7/7");
      await expect.poll(() => dashboard.page.locator("[data-edge]").count()).toBe(21);
      await expect.poll(() => dashboard.fits()).toBe(true);
      const column = dashboard.page.locator("#column-cluster");
      await expect.poll(() => column.evaluate((element) => element.scrollWidth <= element.clientWidth)).toBe(true);
      // Finds the node labels and circles that stick out of the topology drawing, and returns their text.
      const sticksOut = () =>
        dashboard.page.locator("[data-mark] text, [data-mark] circle:not(.ring)").evaluateAll((parts) =>
          parts
            .filter((part) => {
              const box = part.closest("svg")!.getBoundingClientRect();
              const { left, right, top, bottom } = part.getBoundingClientRect();
              return left < box.left || right > box.right || top < box.top || bottom > box.bottom;
            })
            .map((part) => part.textContent),
        );
      await expect.poll(sticksOut).toEqual([]);
      expect(dashboard.pageErrors).toEqual([]);
    } finally {
      await cluster.stop();
    }
  });
});
