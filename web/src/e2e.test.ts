// Lints the browser tests. They must poll for expected values, because reading a value only once makes a test flaky.
// So they read values only in a function that is passed to `expect.poll` or `eventually`. To test that something never
// happens, expect a property that does not change: not that no animation is running, but that the element has none.
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { oneTimeReads } from "@/test/oneTimeReads";

const E2E = new URL("../e2e/", import.meta.url).pathname;
const names = readdirSync(E2E, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));

const inTest = (body: string) => oneTimeReads({ "a.e2e.ts": `it("shows", async () => { ${body} });` }).length;

describe("browser tests wait for values instead of reading them once", () => {
  it("finds the tests", () => expect(names.length).toBeGreaterThan(7));

  it("in all files", () => {
    expect(oneTimeReads(Object.fromEntries(names.map((name) => [name, readFileSync(E2E + name, "utf8")])))).toEqual([]);
  });
});

describe("the rule", () => {
  it.each([
    "expect(await page.locator('p').innerText()).toBe('x');",
    "const seen = await page.locator('p').count(); expect(seen).toBe(1);",
    "const box = await page.locator('p').boundingBox();",
    "expect(await page.evaluate(() => document.title)).toBe('x');",
    "const seen = () => page.locator('p').isVisible(); expect(await seen()).toBe(true);",
    "const seen = () => page.locator('p').isVisible(); const both = async () => [await seen()]; const it = await both();",
    "expect(await cluster.rules()).toBe(0);",
  ])("forbids %s", (body) => expect(inTest(body)).toBeGreaterThan(0));

  it.each([
    "await expect.poll(() => page.locator('p').innerText()).toBe('x');",
    "const seen = () => page.locator('p').isVisible(); await expect.poll(seen).toBe(true);",
    "await expect.poll(async () => [await page.locator('p').count()]).toEqual([1]);",
    "const text = await eventually('a text', () => page.locator('p').innerText()); expect(text).toBe('x');",
    "await page.locator('p').waitFor();",
    "await page.evaluate((to) => void (location.hash = to), '#/chaos');",
  ])("allows %s", (body) => expect(inTest(body)).toBe(0));

  it("detects a read in a helper from another file", () => {
    const support = "export class Page { pill(name: string) { return this.page.locator(name).innerText(); } }";
    const once = 'it("shows", async () => { const pill = await page.pill("leader"); });';
    const retried = 'it("shows", () => expect.poll(() => page.pill("leader")).toBe("node1"));';
    expect(oneTimeReads({ "support.ts": support, "a.e2e.ts": once })).toHaveLength(1);
    expect(oneTimeReads({ "support.ts": support, "a.e2e.ts": retried })).toEqual([]);
  });
});
