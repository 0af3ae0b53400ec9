// Measures the layout with many faults at once: nothing may overlap, no text may be cut off, and wide content must
// scroll.
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { brokenWords } from "./support/brokenWords";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";
import { FAULTS, inject } from "./support/faults";

let browser: Browser;
beforeAll(async () => {
  browser = await launch();
});
afterAll(() => browser?.close());

describe.each([3, 5, 7])("%i nodes with all kinds of faults", (count) => {
  const names = Array.from({ length: count }, (_, i) => `node${i + 1}`);
  const faults = FAULTS[count]!;
  let cluster: TestCluster;
  let dashboard: Dashboard;

  beforeAll(async () => {
    cluster = await TestCluster.start(names);
    for (let i = 1; i <= 12; ++i) {
      await fetch(`${cluster.url()}/keys/user/${i}`, { method: "PUT", body: JSON.stringify({ value: `visit ${i}` }) });
    }
    await inject(faults, cluster);
  });
  afterAll(() => cluster?.stop());
  afterEach(async () => {
    expect(dashboard.pageErrors).toEqual([]);
    await dashboard.close();
  });

  it.each([
    [1280, 720],
    [900, 700],
    [390, 844],
  ])("at %i x %i", async (width, height) => {
    dashboard = await Dashboard.open(browser, cluster.url(), "#/chaos", { viewport: { width, height } });
    for (const node of faults.down) await dashboard.waitForNodeStatus(node, "down");
    await dashboard.waitForNodeStatus(faults.isolated, "partitioned");
    await expect.poll(() => dashboard.labelOf(faults.isolated)).toBe("✕");
    if (faults.delayed) await expect.poll(() => dashboard.labelOf(faults.delayed!)).toBe("120 ms");
    if (faults.lossy) await expect.poll(() => dashboard.labelOf(faults.lossy!)).toBe("30%");
    if (faults.cut) await expect.poll(() => dashboard.labelOf(faults.cut!.join("/"))).toBe("✕");
    await dashboard.page.locator("[data-index]").first().waitFor();
    await expect.poll(() => overlaps(dashboard)).toEqual([]);
    await expect.poll(() => cutOff(dashboard)).toEqual([]);
    await expect.poll(() => dashboard.fits()).toBe(true);
    await expect.poll(() => entryCanBeRead(dashboard)).toBe(true);
    await dashboard.go("#/overview");
    await dashboard.page.locator("[data-chart]").first().waitFor();
    await expect.poll(() => overlaps(dashboard)).toEqual([]);
    await expect.poll(() => cutOff(dashboard)).toEqual([]);
    await expect.poll(() => dashboard.fits()).toBe(true);
  });
});

it("has room for the long indexes of a restored cluster", async ({ onTestFinished }) => {
  const cluster = await TestCluster.start(["node1", "node2"]);
  onTestFinished(() => cluster.stop());
  for (const key of ["a", "b"]) await cluster.send("PUT", `/keys/${key}`, { value: "old" });
  await cluster.continueAlone();
  const version = await cluster.send("PUT", "/keys/a", { value: "new" });
  const dashboard = await Dashboard.open(browser, cluster.url(), "#/chaos");
  onTestFinished(() => dashboard.close());
  await dashboard.page.locator(`[data-index="${version}"]`).waitFor();
  const overflowing = () =>
    dashboard.page
      .locator("[data-index] th, [data-node]")
      .evaluateAll((parts) =>
        parts.filter((part) => part.scrollWidth > part.clientWidth).map((part) => part.textContent),
      );
  await expect.poll(overflowing).toEqual([]);
  expect(dashboard.pageErrors).toEqual([]);
});

it("keeps the topology's height while the log fills", async ({ onTestFinished }) => {
  const cluster = await TestCluster.start(["node1"]);
  onTestFinished(() => cluster.stop());
  const dashboard = await Dashboard.open(browser, cluster.url(), "", { viewport: { width: 1440, height: 900 } });
  onTestFinished(() => dashboard.close());
  const height = () => dashboard.page.getByRole("region", { name: "Topology" }).evaluate((box) => box.clientHeight);
  const before = await height();
  for (let i = 1; i <= 10; ++i) await cluster.send("PUT", `/keys/${i}`, { value: "v" });
  await dashboard.page.getByText("put 10=v").waitFor();
  expect(await height()).toBe(before);
});

it("keeps the fields of a row in line, even if a label wraps", async ({ onTestFinished }) => {
  const cluster = await TestCluster.start(["node1"]);
  onTestFinished(() => cluster.stop());
  const dashboard = await Dashboard.open(browser, cluster.url(), "#/settings");
  onTestFinished(() => dashboard.close());
  await dashboard.field("Election timeout").fill("0.5");
  const top = async (label: string) => (await dashboard.field(label).boundingBox())!.y;
  expect(await top("Election timeout")).toBe(await top("Heartbeat"));
});

it("breaks the join command and the members' addresses only between words", async ({ onTestFinished }) => {
  const cluster = await TestCluster.start(["node1"]);
  onTestFinished(() => cluster.stop());
  await cluster.post("/api/cluster/members", { id: "node2", ...(await cluster.reserveAddresses("node2")) });
  const dashboard = await Dashboard.open(browser, cluster.url(), "#/members");
  onTestFinished(() => dashboard.close());
  const command = dashboard.page.locator("#tab-members code");
  const addresses = dashboard.page.locator('[data-member="node1"] p', { hasText: "127.0.0.1" });
  for (let width = 240; width <= 480; width += 20) {
    await dashboard.page.setViewportSize({ width, height: 844 });
    await expect.poll(() => brokenWords(command)).toEqual([]);
    await expect.poll(() => brokenWords(addresses)).toEqual([]);
  }
  await cluster.post("/api/cluster/members", { id: "long".repeat(30), ...(await cluster.reserveAddresses("long")) });
  await expect.poll(() => command.count()).toBe(2);
  await expect.poll(() => dashboard.fits()).toBe(true);
});

it("keeps long names distinguishable on every tab", async ({ onTestFinished }) => {
  const names = ["eu-west-replica-1-zone-a", "eu-west-replica-2-zone-a", "us-east-replica-1-zone-b"];
  const cluster = await TestCluster.start(names.map((name) => `kv-production-${name}.example`));
  onTestFinished(() => cluster.stop());
  const dashboard = await Dashboard.open(browser, cluster.url(), "", { viewport: { width: 900, height: 700 } });
  onTestFinished(() => dashboard.close());
  // Counts the different texts of the matching elements, without the texts that the browser clips.
  const distinct = (selector: string) =>
    dashboard.page.locator(selector).evaluateAll((parts) => {
      const whole = parts.filter((part) => part instanceof SVGElement || part.scrollWidth <= part.clientWidth);
      return new Set(whole.map((part) => part.textContent)).size;
    });
  for (const [hash, ...selectors] of [
    ["#/overview", "[data-node] th", "[data-mark] > text:nth-of-type(2)", "span[title^=kv]:has(+ [data-bar])"],
    ["#/chaos/isolate", "#tab-chaos option", "[data-node] [title^=kv]", "thead [title^=kv]"],
    ["#/members", "[data-member] .font-semibold"],
    ["#/settings", "#tab-settings tbody th"],
  ]) {
    await dashboard.go(hash!);
    for (const selector of selectors) await expect.poll(() => distinct(selector), { message: selector }).toBe(3);
    await expect.poll(() => dashboard.fits()).toBe(true);
  }
});

// Returns the pairs of elements (texts or circles) that overlap in the drawing of the cluster. Ignores overlaps between
// parts of the same node.
function overlaps(dashboard: Dashboard): Promise<string[]> {
  return dashboard.page.locator("svg:has([data-mark])").evaluate((drawing) => {
    const boxes = [...drawing.querySelectorAll("[data-label], [data-mark] > circle:not(.ring), [data-mark] > text")]
      .filter((part) => part.tagName !== "circle" || part.getAttribute("fill") === "currentColor")
      .map((part) => ({
        what: part.textContent || "circle",
        node: part.closest("[data-mark]")?.getAttribute("data-mark"),
        box: part.getBoundingClientRect(),
      }))
      .filter(({ box }) => box.width > 0);
    return boxes.flatMap((a, i) =>
      boxes.slice(i + 1).flatMap((b) => {
        if (a.node && a.node === b.node) return [];
        const apart =
          a.box.right <= b.box.left ||
          b.box.right <= a.box.left ||
          a.box.bottom <= b.box.top ||
          b.box.bottom <= a.box.top;
        return apart ? [] : [`${a.node ?? ""} ${a.what} / ${b.node ?? ""} ${b.what}`];
      }),
    );
  });
}

// Returns the texts that are not fully visible, because they are truncated or stick out of the drawing of the cluster.
function cutOff(dashboard: Dashboard): Promise<(string | null)[]> {
  return dashboard.page.locator("main").evaluate((column) => {
    const short = [...column.querySelectorAll("[data-node] .truncate, [data-pill] dt, [data-pill] dd")].filter(
      (words) => words.scrollWidth > words.clientWidth,
    );
    const outside = [...column.querySelectorAll("[data-mark] text, [data-label]")].filter((part) => {
      const box = part.closest("svg")!.getBoundingClientRect();
      const { left, right, top, bottom } = part.getBoundingClientRect();
      return left < box.left || right > box.right || top < box.top || bottom > box.bottom;
    });
    return [...short, ...outside].map((part) => part.textContent);
  });
}

// Whether the last column of the log can be scrolled into view, and is wide enough for a few words.
function entryCanBeRead(dashboard: Dashboard): Promise<boolean> {
  return dashboard.page
    .locator("[data-index] td:last-child")
    .first()
    .evaluate((entry) => {
      entry.scrollIntoView({ inline: "end", block: "nearest" });
      const panel = entry.closest("section")!.getBoundingClientRect();
      const { right, width } = entry.getBoundingClientRect();
      return right <= panel.right && width >= 80;
    });
}
