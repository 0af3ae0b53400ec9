// Tests the Members tab while a cluster grows, gets another leader, and shrinks.
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";

let cluster: TestCluster;
let browser: Browser;
let dashboard: Dashboard;

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start(["node1"]), launch()]);
  dashboard = await Dashboard.open(browser, cluster.url(), "#/members");
});
afterAll(async () => {
  await dashboard?.close();
  await Promise.all([cluster?.stop(), browser?.close()]);
});

const row = (id: string) => dashboard.page.locator(`[data-member="${id}"]`);
const waitForRole = (id: string, role: string) =>
  dashboard.page.locator(`[data-member="${id}"][data-role="${role}"]`).waitFor();
const press = (id: string, name: string) => row(id).getByRole("button", { name, exact: true }).click();
const options = (label: string) => dashboard.page.getByLabel(label, { exact: true }).locator("option").allInnerTexts();

// Adds a node with the form on the page, and starts it. Resolves when the node is a voter.
async function add(id: string): Promise<void> {
  const { grpc, http } = await cluster.reserveAddresses(id);
  const form = dashboard.page.getByRole("form", { name: "Add a node" });
  await form.getByLabel("Id").fill(id);
  await form.getByLabel("gRPC").fill(grpc);
  await form.getByLabel("HTTP").fill(http);
  await form.getByRole("button", { name: "Add", exact: true }).click();
  await waitForRole(id, "learner");
  await dashboard.page.locator(`[data-mark="${id}"][data-role="learner"]`).waitFor({ state: "attached" });
  await expect.poll(() => row(id).innerText()).toContain(`-id ${id} -grpc-addr ${grpc} -http-addr ${http} -join`);
  cluster.join(id);
  await waitForRole(id, "voter");
  await dashboard.waitForNodeStatus(id, "follower");
  await dashboard.waitForTimelineEvent("members_changed", id);
}

it("grows a cluster from one node to three", async () => {
  await waitForRole("node1", "voter");
  await add("node2");
  await add("node3");
  await expect.poll(() => dashboard.pill("voters")).toBe("3/3");
  await expect.poll(() => dashboard.pill("health")).toContain("HEALTHY");
  await expect.poll(() => dashboard.page.locator("[data-edge]").count()).toBe(3);
  await expect.poll(() => dashboard.page.locator("[data-node]").count()).toBe(3);
  await expect.poll(() => dashboard.fits()).toBe(true);
  // The narrowest window that still shows three columns.
  await dashboard.page.setViewportSize({ width: 900, height: 720 });
  const tabs = dashboard.page.getByRole("tablist", { name: "Dashboard" });
  await expect.poll(() => tabs.evaluate((list) => list.scrollWidth <= list.clientWidth)).toBe(true);
  await expect.poll(() => dashboard.fits()).toBe(true);
  await dashboard.page.setViewportSize({ width: 1280, height: 720 });
  // Wait until the new node has the whole log of the leader.
  await expect.poll(() => row("node3").getByRole("meter").getAttribute("aria-valuenow")).toBe("100");
  await dashboard.go("#/chaos/isolate");
  await expect.poll(() => options("Node")).toEqual(["node1 (leader)", "node2", "node3"]);
  await dashboard.go("#/settings");
  await expect.poll(() => dashboard.page.getByRole("table", { name: "Timings" }).getByRole("row").count()).toBe(1 + 3);
  await dashboard.go("#/kv/put");
  await dashboard.field("Key").fill("grown");
  await dashboard.press("PUT");
  const entry = dashboard.page.locator("[data-index]", { hasText: "put grown" });
  await expect.poll(() => entry.locator('[data-status="committed"]').count()).toBe(3);
  await dashboard.go("#/members");
});

it("transfers leadership", async () => {
  // Press again if the transfer fails. It gives up after one election timeout, which a busy machine can exceed.
  const button = row("node2").getByRole("button", { name: "Make leader", exact: true });
  await expect
    .poll(async () => {
      if (await button.isVisible()) await button.click({ timeout: 2_000 });
      return dashboard.pill("leader");
    })
    .toBe("node2");
  await dashboard.waitForNodeStatus("node2", "leader");
  await row("node2").getByText("leader, voter").waitFor();
  await dashboard.waitForTimelineEvent("leader_elected", "node2");
});

it("shows the server's error", async () => {
  const form = dashboard.page.getByRole("form", { name: "Add a node" });
  await form.getByLabel("Id").fill("node2");
  await form.getByLabel("gRPC").fill("127.0.0.1:1");
  await form.getByLabel("HTTP").fill("127.0.0.1:2");
  await form.getByRole("button", { name: "Add", exact: true }).click();
  await form.getByText("node2 is a member already").waitFor();
});

it("replaces a node", async () => {
  const { grpc, http } = await cluster.reserveAddresses("node4");
  await press("node3", "Replace…");
  const form = dashboard.page.getByRole("form", { name: "Replace node3" });
  await form.getByLabel("Id").fill("node4");
  await form.getByLabel("gRPC").fill(grpc);
  await form.getByLabel("HTTP").fill(http);
  await form.getByRole("button", { name: "Replace", exact: true }).click();
  await waitForRole("node4", "learner");
  await row("node4").getByText("replacing node3").waitFor();
  cluster.join("node4");
  await waitForRole("node4", "voter");
  await row("node3").waitFor({ state: "detached" });
  await dashboard.page.locator('[data-mark="node3"]').waitFor({ state: "detached" });
  await dashboard.waitForNodeStatus("node4", "follower");
  await expect.poll(() => dashboard.pill("voters")).toBe("3/3");
  await dashboard.waitForTimelineEvent("members_changed", "node4");
});

it("removes a node after confirmation, and updates the page", async () => {
  await dashboard.go("#/chaos/isolate");
  await dashboard.page.getByLabel("Node", { exact: true }).selectOption("node4");
  await dashboard.go("#/members");
  await press("node4", "Remove…");
  await press("node4", "Remove node4");
  await row("node4").waitFor({ state: "detached" });
  await dashboard.page.locator('[data-mark="node4"]').waitFor({ state: "detached" });
  await expect.poll(() => dashboard.pill("voters")).toBe("2/2");
  await dashboard.go("#/chaos/isolate");
  await expect.poll(() => options("Node")).toEqual(["node1", "node2 (leader)"]);
});
