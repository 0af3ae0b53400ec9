// Tests the KV ops tab and the Settings tab.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";

let cluster: TestCluster;
let browser: Browser;
let dashboard: Dashboard;

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start(), launch()]);
});
afterAll(() => Promise.all([cluster?.stop(), browser?.close()]));
afterEach(() => dashboard.close());

let leader: string;
const follower = () => cluster.names.find((name) => name !== leader)!;
beforeEach(async () => {
  leader = await cluster.leader();
});

describe("KV ops", () => {
  // Waits until there are `count` responses, and the newest one contains `text`.
  const waitForResult = (count: number, text: string) => {
    const list = dashboard.page.getByRole("list", { name: "Responses, newest first" }).getByRole("listitem");
    const newest = async () => [await list.count(), (await list.allInnerTexts())[0]];
    return expect.poll(newest).toEqual([count, expect.stringContaining(text)]);
  };

  it("writes, reads and deletes through a follower, and shows which node handled it", async () => {
    const servingNode = follower();
    dashboard = await Dashboard.open(browser, cluster.url(servingNode), "#/kv/put");
    await dashboard.field("Key").fill("a/b c/ä");
    await dashboard.field("Value").fill("some “value”");
    await dashboard.press("PUT");
    await waitForResult(1, `Forwarded by ${servingNode} to the leader ${leader}`);
    await expect
      .poll(() => cluster.get(`/keys/a/b%20c/${encodeURIComponent("ä")}`))
      .toEqual({
        key: "a/b c/ä",
        value: "some “value”",
      });
    await dashboard.choose("GET");
    await dashboard.press("GET");
    await waitForResult(2, "some “value”");
    await dashboard.choose("Stale (from this node)");
    await dashboard.press("GET");
    await waitForResult(3, `Answered by ${servingNode} from its own state`);
    await dashboard.choose("DELETE");
    await dashboard.press("DELETE");
    await waitForResult(4, "200");
    expect(dashboard.pageErrors).toEqual([]);
    await dashboard.choose("GET");
    await dashboard.choose("Linearizable");
    await dashboard.press("GET");
    await waitForResult(5, "Key not found.");
  });

  it("says that the page’s own node is the leader", async () => {
    dashboard = await Dashboard.open(browser, cluster.url(leader), "#/kv/put");
    await dashboard.press("PUT");
    await waitForResult(1, `Handled by the leader ${leader}, which serves this page`);
  });

  it("shows the entry in the log of every node", async () => {
    dashboard = await Dashboard.open(browser, cluster.url(), "#/kv/put");
    await dashboard.field("Key").fill("seen-in-the-log");
    await dashboard.press("PUT");
    const row = dashboard.page.locator("[data-index]", { hasText: "put seen-in-the-log" });
    await row.waitFor();
    await expect.poll(() => row.locator('[data-status="committed"]').count()).toBe(3);
  });

  it("does not send a key that the server would reject", async () => {
    dashboard = await Dashboard.open(browser, cluster.url(), "#/kv/get");
    await dashboard.field("Key").fill("");
    await expect.poll(() => dashboard.page.getByRole("button", { name: "GET", exact: true }).isDisabled()).toBe(true);
    await dashboard.page.getByText("The key must not be empty").waitFor();
  });
});

describe("Settings", () => {
  const openSettings = async () => {
    dashboard = await Dashboard.open(browser, cluster.url(), "#/settings");
    await expect
      .poll(async () => {
        const shown = [dashboard.field("Election timeout"), dashboard.field("Heartbeat")];
        const [inForce] = await cluster.timings();
        return [await shown[0]!.inputValue(), await shown[1]!.inputValue()].join() === inForce!.join();
      })
      .toBe(true);
  };

  it("applies timings to all nodes", async () => {
    await openSettings();
    await dashboard.field("Election timeout").fill("600");
    await dashboard.field("Heartbeat").fill("90");
    await dashboard.press("Apply to all nodes");
    await dashboard.page.getByText("Applied to all 3 nodes").first().waitFor();
    await expect
      .poll(() => cluster.timings())
      .toEqual([
        [600, 90],
        [600, 90],
        [600, 90],
      ]);
    await dashboard.waitForTimelineEvent("settings", "Election timeout 600 ms, heartbeat 90 ms");
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("shows that a restart has reset the timings of a node", async () => {
    await cluster.post("/api/cluster/config", { election_timeout_ms: 777, heartbeat_ms: 90 });
    await openSettings();
    const restarted = cluster.names[1]!;
    const row = dashboard.page.getByRole("table", { name: "Timings" }).getByRole("row", { name: restarted });
    await row.getByText("777 ms").waitFor();
    await cluster.kill(restarted);
    cluster.startNode(restarted);
    await expect.poll(() => row.getByRole("cell").first().innerText()).toMatch(/^(?!777)\d+ ms$/);
    await cluster.waitForLeader();
  });

  it("rejects a heartbeat that is not below the timeout, and warns about one above half of it", async () => {
    const before = await cluster.timings();
    await openSettings();
    await dashboard.field("Election timeout").fill("300");
    await dashboard.field("Heartbeat").fill("300");
    await dashboard.page.getByText("The heartbeat must be below the election timeout").waitFor();
    await expect.poll(() => dashboard.page.getByRole("button", { name: "Apply to all nodes" }).isDisabled()).toBe(true);
    await dashboard.field("Heartbeat").fill("200");
    await dashboard.page.getByText("more than half").waitFor();
    await expect.poll(() => cluster.timings()).toEqual(before);
  });

  it("shows the server's error", async () => {
    await openSettings();
    // The settings form refuses invalid values, so inject them into the request to get an error from the server.
    await dashboard.page.route("**/api/cluster/config", (route) =>
      route.request().method() === "POST"
        ? route.continue({ postData: '{"heartbeat_ms":499,"election_timeout_ms":50}' })
        : route.continue(),
    );
    await dashboard.press("Apply to all nodes");
    await dashboard.page.locator('[data-report="failed"]', { hasText: "heartbeat_ms" }).waitFor();
  });

  it("resets to the timings that the nodes were started with", async () => {
    await cluster.post("/api/cluster/config", { election_timeout_ms: 777, heartbeat_ms: 90 });
    await openSettings();
    await dashboard.field("Auto-heal delay").fill("9");
    await dashboard.press("Reset");
    await expect.poll(() => dashboard.field("Election timeout").inputValue()).toBe("1000");
    await expect.poll(() => dashboard.field("Heartbeat").inputValue()).toBe("100");
    await expect.poll(() => cluster.timings()).toEqual(cluster.names.map(() => [1000, 100]));
    await expect.poll(() => dashboard.field("Auto-heal delay").inputValue()).toBe("4");
  });
});
