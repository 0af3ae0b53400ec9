// Tests the dashboard as a whole: the live view of the cluster, all tabs, URLs, and different window sizes.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { eventually } from "./support/eventually";

let cluster: TestCluster;
let browser: Browser;
let dashboard: Dashboard;
const open = async (...args: [hash?: string, options?: Parameters<typeof Dashboard.open>[3]]) =>
  (dashboard = await Dashboard.open(browser, cluster.url(), ...args));

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start(), launch()]);
});
afterAll(() => Promise.all([cluster?.stop(), browser?.close()]));
afterEach(async () => {
  expect(dashboard.pageErrors).toEqual([]);
  await dashboard.close();
});

it("shows the live cluster", async () => {
  await open();
  await dashboard.waitForPill("health", "Healthy");
  const leader = await eventually("the page and the servers name one leader", async () => {
    const shown = await dashboard.pill("leader");
    return shown === (await cluster.leader()) && shown;
  });
  await expect.poll(() => dashboard.pill("voters")).toBe("3/3");
  await dashboard.waitForNodeStatus(leader, "leader");
  await expect.poll(() => dashboard.page.locator("[data-node]").count()).toBe(3);
  await expect.poll(() => dashboard.page.locator("[data-edge]").count()).toBe(3);
  // The drawing of the cluster must animate the leader's AppendEntries messages.
  await dashboard.page.locator('[data-pulse="append"]').first().waitFor({ state: "attached" });
  await dashboard.waitForTimelineEvent("leader_elected", leader);
  await dashboard.go("#/overview");
  await dashboard.waitForPill("margin", "1 voter");
  await expect.poll(() => dashboard.page.locator("[data-problem]").count()).toBe(0);
});

it("folds the entries for leases into one row of the replication log", async () => {
  const lastIndex = async () => (await cluster.get<{ last_index: number }>("/api/log")).last_index;
  const version = await cluster.send("PUT", "/keys/before-the-ticks", { value: "v" });
  await cluster.post("/api/leases", { ttl_ms: 600_000 });
  await eventually("three clock entries", async () => (await lastIndex()) >= version + 4);
  await open("#/kv/put");
  await dashboard.page.locator("[data-index]", { hasText: "before-the-ticks" }).waitFor();
  const newest = dashboard.page.locator("[data-index]").first();
  await expect.poll(() => newest.innerText()).toMatch(new RegExp(`^${version + 1}–\\d+[^]*internal: lease, clock`));
});

describe("every tab", () => {
  it.each([
    ["Scenarios", "#/scenarios/happy-path", "Happy path"],
    ["Chaos", "#/chaos/isolate", "Isolate"],
    ["KV ops", "#/kv/keys", "Keys"],
    ["Members", "#/members/list", "Membership"],
    ["Settings", "#/settings/election-timeout", "Election timeout"],
  ])("%s opens with a click, has an address, and explains the selected item", async (title, hash, explained) => {
    await open();
    await dashboard.page.getByRole("tab", { name: title }).click();
    await dashboard.page.waitForURL(`**/${hash}`);
    await dashboard.page.getByRole("complementary", { name: new RegExp(`^Explanation: ${explained}`) }).waitFor();
  });

  it.each([
    ["#/scenarios/slow-follower", "Slow follower"],
    ["#/chaos/loss", "Loss"],
    ["#/kv/delete", "DELETE"],
    ["#/settings/heartbeat", "Heartbeat"],
  ])("%s opens the selected item", async (hash, explained) => {
    await open(hash);
    await dashboard.page.getByRole("complementary", { name: new RegExp(`^Explanation: ${explained}`) }).waitFor();
  });

  it("can be reached with the keyboard alone", async () => {
    await open();
    const focused = () => dashboard.page.evaluate(() => document.activeElement?.textContent);
    await eventually("Tab reaches the tabs", async () => {
      await dashboard.page.keyboard.press("Tab");
      return (await focused()) === "Scenarios";
    });
    await dashboard.page.locator("[data-scenario]").waitFor();
    await dashboard.page.keyboard.press("ArrowRight");
    await expect.poll(focused).toBe("Chaos");
    await dashboard.page.waitForURL("**/#/chaos/isolate");
    await dashboard.page.getByRole("button", { name: "Heal all" }).waitFor();
    await eventually("Tab reaches the controls", async () => {
      await dashboard.page.keyboard.press("Tab");
      return (await focused()) === "Heal all";
    });
  });
});

it("restores preferences and the timeline after a reload", async () => {
  await open("#/kv/put");
  await dashboard.field("Key").fill("remember");
  await dashboard.press("PUT");
  await dashboard.waitForTimelineEvent("kv", "PUT remember");
  await dashboard.go("#/settings");
  await dashboard.field("Auto-heal delay").fill("7");
  await dashboard.press(/^Theme: system/);
  await dashboard.page.reload();
  await dashboard.waitForTimelineEvent("kv", "PUT remember");
  await expect.poll(() => dashboard.page.getByText("Event stream lost").count()).toBe(0);
  await expect.poll(() => dashboard.field("Auto-heal delay").inputValue()).toBe("7");
  await expect.poll(() => dashboard.page.evaluate(() => document.documentElement.dataset["theme"])).toBe("light");
});

describe("windows", () => {
  it.each([
    [1280, 720],
    [1920, 1080],
    [900, 700],
  ])("%i x %i: shows three columns that fit", async (width, height) => {
    await open("", { viewport: { width, height } });
    for (const column of ["Cluster state", "Controls", "Timeline"]) {
      await expect.poll(() => dashboard.page.getByRole("region", { name: column, exact: true }).isVisible()).toBe(true);
    }
    await expect.poll(() => dashboard.fits()).toBe(true);
  });

  it("390 x 844: every tab fits the width", async () => {
    await open("", { viewport: { width: 390, height: 844 }, hasTouch: true });
    for (const tab of ["#/overview", "#/scenarios", "#/chaos/delay", "#/kv/keys", "#/kv/get", "#/settings"]) {
      await dashboard.go(tab);
      await expect.poll(() => dashboard.fits()).toBe(true);
    }
  });
});

it("shows no animations if the user prefers reduced motion", async () => {
  await open("", { reducedMotion: "reduce" });
  await dashboard.page.locator('[data-pulse="append"]').first().waitFor({ state: "attached" });
  // Returns the distinct CSS animation names of the messages in the cluster drawing. "none" means not animated.
  const animations = () =>
    dashboard.page
      .locator("[data-pulse]")
      .evaluateAll((pulses) => [...new Set(pulses.map((pulse) => getComputedStyle(pulse).animationName))]);
  await expect.poll(animations).toEqual(["none"]);
});

it("uses dark colours if the system does", async () => {
  const background = () => dashboard.page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await open("", { colorScheme: "dark" });
  const dark = await eventually("a background", background);
  await dashboard.page.emulateMedia({ colorScheme: "light" });
  await expect.poll(background).not.toBe(dark);
});
