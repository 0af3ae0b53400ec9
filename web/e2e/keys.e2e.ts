// Tests the list of keys. It must follow the writes of other clients, and must not overwrite a change that the user has
// not seen.
import { readFileSync } from "node:fs";
import type { Browser, Locator, Route } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { TestCluster } from "./support/cluster";
import { Dashboard, launch } from "./support/dashboard";

let cluster: TestCluster;
let browser: Browser;
let dashboard: Dashboard;
// The keys of each test begin with a prefix of their own, so that tests do not affect each other.
let prefix: string;
let tests = 0;

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start(), launch()]);
});
afterAll(() => Promise.all([cluster?.stop(), browser?.close()]));
beforeEach(() => void (prefix = `test${++tests}/`));
afterEach(() => dashboard.close());

const pathOf = (key: string) => `/keys/${encodeURIComponent(prefix + key)}`;
// Writes a key as another client would. Uses node2, which is not the node that serves the page.
const put = (key: string, value: string) => cluster.send("PUT", pathOf(key), { value }, "node2");
const putBytes = (key: string, bytes: Uint8Array) => cluster.send("PUT", `${pathOf(key)}?raw`, bytes, "node2");
const remove = (key: string) => cluster.send("DELETE", pathOf(key), undefined, "node2");
const valueOf = async (key: string) => (await cluster.get<{ value?: string }>(pathOf(key))).value;

const row = (key: string) => dashboard.page.locator(`[data-key="${prefix}${key}"]`);
const rows = () => dashboard.page.getByRole("list", { name: "Keys" }).locator("[data-key]");
const shown = () => rows().evaluateAll((all) => all.map((each) => each.getAttribute("data-key")));
const expectShown = (...keys: string[]) => expect.poll(shown).toEqual(keys.map((key) => prefix + key));
const waitForMode = (mode: string) => dashboard.page.locator(`[data-mode="${mode}"]`).waitFor();
const toggle = (key: string) => row(key).getByRole("button", { expanded: false }).first().click();
const press = (name: string, within: Locator) => within.getByRole("button", { name, exact: true }).click();

async function open(options: Parameters<typeof Dashboard.open>[3] = {}, before?: (d: Dashboard) => Promise<void>) {
  dashboard = await Dashboard.open(browser, cluster.url(), "#/kv/put", options);
  await before?.(dashboard);
  await dashboard.go("#/kv/keys");
  await dashboard.field("Prefix").fill(prefix);
  await dashboard.page.locator(`[data-prefix="${prefix}"]`).waitFor();
}

it("markup in keys and values is shown as text and never runs", async () => {
  const markup = (name: string) => `<img data-injected src=x onerror=window.injected=1>${name}`;
  const effects = () =>
    dashboard.page.evaluate(() => [document.querySelectorAll("[data-injected]").length, "injected" in window]);
  await open();
  await put(markup("key"), markup("value"));
  await expect.poll(() => row(markup("key")).textContent()).toContain(markup("key"));
  await toggle(markup("key"));
  await expect.poll(() => row(markup("key")).textContent()).toContain(markup("value"));
  await expect.poll(effects).toEqual([0, false]);
  // HTML in a value must also be harmless if the browser opens the key's API URL directly, for example from a link.
  await dashboard.page.goto(cluster.url() + pathOf(markup("key")));
  await expect.poll(() => dashboard.page.locator("body").textContent()).toContain("data-injected");
  await expect.poll(effects).toEqual([0, false]);
});

it("a stored page or script never runs in the origin of the dashboard", async () => {
  const script = "localStorage.setItem('ran', location.href)";
  const svg = `<svg xmlns="http://www.w3.org/2000/svg"><script>${script}</script></svg>`;
  await put("page.html", `<!doctype html><script>${script}</script>`);
  await put("image.svg", `<?xml version="1.0"?>${svg}`);
  await put("script.js", script);
  await putBytes("binary.html", Buffer.from(`<!doctype html><script>${script}</script>\xff`, "latin1"));
  await putBytes("binary.js", Buffer.from(`${script} // \xff`, "latin1"));
  await open();
  const { page } = dashboard;
  const urlOf = (name: string) => `${cluster.url()}/keys/${prefix}${name}`;

  const tab = await page.context().newPage();
  for (const name of ["page.html?raw", "page.html?raw=json", "image.svg?raw", "image.svg?raw=json"]) {
    await tab.goto(urlOf(name));
    await expect.poll(() => tab.locator("body").textContent()).toContain(`<script>${script}`);
    await expect.poll(() => tab.evaluate(() => origin)).toBe("null");
  }
  await expect(tab.goto(urlOf("binary.html?raw"))).rejects.toThrow("Download is starting");

  // The dashboard's policy allows scripts from its own origin, so only the response's headers can stop these.
  const include = (src: string) =>
    new Promise((resolve) => {
      const [onload, onerror] = [() => resolve("loaded"), () => resolve("refused")];
      document.head.append(Object.assign(document.createElement("script"), { src, onload, onerror }));
    });
  for (const name of ["script.js?raw", "script.js?raw=json", "binary.js?raw", "binary.js?raw=json"]) {
    await expect(page.evaluate(include, urlOf(name))).resolves.toBe("refused");
  }
  await expect(page.evaluate(() => localStorage.getItem("ran"))).resolves.toBeNull();
});

describe("a value that is not UTF-8", () => {
  const BYTES = Buffer.from(Array.from({ length: 2048 }, (_, i) => i % 256));

  async function download(within: Locator): Promise<[name: string, contents: Buffer]> {
    const [file] = await Promise.all([dashboard.page.waitForEvent("download"), press("Download", within)]);
    return [file.suggestedFilename(), readFileSync(await file.path())];
  }

  it("is shown by its size, and can be downloaded but not edited", async () => {
    await putBytes("listed.bin", BYTES);
    await open();
    await waitForMode("watching");
    await putBytes("watched.bin", BYTES);
    for (const key of ["listed.bin", "watched.bin"]) {
      await expect.poll(() => row(key).textContent()).toContain("binary, 2.0 KiB");
      await toggle(key);
      await expect(download(row(key))).resolves.toEqual([key, BYTES]);
      await expect.poll(() => row(key).getByRole("button", { name: "Edit" }).count()).toBe(0);
    }
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("that arrives during an edit is shown in the conflict, and discarding closes the editor", async () => {
    await put("k", "text");
    await open();
    await toggle("k");
    await press("Edit", row("k"));
    await putBytes("k", BYTES);
    await press("Save", row("k"));
    const conflict = row("k").locator("[data-conflict]");
    await expect.poll(() => conflict.textContent()).toContain("binary, 2.0 KiB");
    await expect(download(conflict)).resolves.toEqual(["k", BYTES]);
    await press("Discard my change", conflict);
    await row("k").getByLabel("New value").waitFor({ state: "detached" });
    await expect(download(row("k"))).resolves.toEqual(["k", BYTES]);
  });

  it("is shown by its size in the response to a GET", async () => {
    await putBytes("k", BYTES);
    dashboard = await Dashboard.open(browser, cluster.url(), "#/kv/get");
    await dashboard.field("Key").fill(`${prefix}k`);
    await dashboard.press("GET");
    const response = dashboard.page.locator('li[data-status="200"]');
    await expect.poll(() => response.textContent()).toContain("binary, 2.0 KiB");
    await expect(download(response)).resolves.toEqual(["k", BYTES]);
  });
});

describe("changes by other clients", () => {
  it("appear automatically, in byte order, with version and value", async () => {
    const version = await put("b", "old");
    await put("😀", "last");
    await put("\uffee", "in UTF-16 it would be the last");
    await open();
    await expectShown("b", "\uffee", "😀");
    await waitForMode("watching");
    await expect.poll(() => row("b").getAttribute("data-version")).toBe(String(version));
    await put("a", "new");
    await expectShown("a", "b", "\uffee", "😀");
    const newer = await put("b", "newer");
    await row("b").getByText("newer").waitFor();
    await expect.poll(() => row("b").getAttribute("data-version")).toBe(String(newer));
    await remove("a");
    await remove("😀");
    await expectShown("b", "\uffee");
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("are highlighted for a moment, and no row moves", async () => {
    await put("a", "1");
    await put("b", "1");
    await open();
    await waitForMode("watching");
    await expectShown("a", "b");
    const topOf = async (key: string) => (await row(key).boundingBox())?.y;
    let before: number | undefined;
    await expect.poll(async () => (before = await topOf("b"))).toBeGreaterThan(0);
    await put("a", "2");
    await row("a").locator("[data-changed]").waitFor();
    await expect.poll(() => topOf("b")).toBe(before);
    await row("a").locator("[data-changed]").waitFor({ state: "detached" });
    await expect.poll(() => row("b").locator("[data-changed]").count()).toBe(0);
  });

  it("appear after the page’s node was down for a while", async () => {
    await put("a", "1");
    await open();
    await waitForMode("watching");
    await cluster.kill("node1");
    await waitForMode("broken");
    await put("b", "2");
    cluster.startNode("node1");
    await waitForMode("watching");
    await expectShown("a", "b");
  });

  it("are complete after a thousand concurrent writes", async () => {
    await open();
    await waitForMode("watching");
    const writer = async (seed: number) => {
      for (let i = 0; i < 100; ++i) {
        const key = `k${(i * 7 + seed * 13) % 40}`;
        await (i % 5 === 4 ? remove(key) : put(key, `${seed}.${i}`));
      }
    };
    await Promise.all(Array.from({ length: 10 }, (_, seed) => writer(seed)));
    const both = async () => {
      const { keys } = await cluster.get<{ keys: { key: string; version: number }[] }>(`/keys?prefix=${prefix}`);
      const seen = await rows().evaluateAll((all) =>
        all.map(({ dataset }) => `${dataset["key"]} ${dataset["version"]}`),
      );
      return seen.length > 0 && seen.join() === keys.map(({ key, version }) => `${key} ${version}`).join();
    };
    await expect.poll(both).toBe(true);
    expect(dashboard.pageErrors).toEqual([]);
  });

  it("appear only on the pages of 100 keys that were read", async () => {
    const names = Array.from({ length: 130 }, (_, i) => `k${String(i).padStart(3, "0")}`);
    for (const name of names) await put(name, name);
    await open();
    await expectShown(...names.slice(0, 100));
    await waitForMode("watching");
    await dashboard.page.getByText("The first 100 keys").waitFor();
    await put("k0005", "within");
    await put("k129", "beyond");
    await expect.poll(() => rows().count()).toBe(101);
    await dashboard.press("Load 100 more");
    await expect.poll(() => rows().count()).toBe(131);
    await row("k129").getByText("beyond").waitFor();
    await dashboard.field("Prefix").fill(`${prefix}k12`);
    await expectShown(...names.slice(120));
  });
});

describe("a write", () => {
  it("that comes too late shows the current value, and overwrites it only after confirmation", async () => {
    await put("k", "first");
    await open();
    await toggle("k");
    await press("Edit", row("k"));
    await row("k").getByLabel("New value").fill("mine");
    const theirs = await put("k", "theirs");
    await row("k").getByText(`changed to version ${theirs}`).waitFor();
    await press("Save", row("k"));
    const conflict = row("k").locator("[data-conflict]");
    await conflict.getByText("theirs", { exact: true }).waitFor();
    await expect.poll(() => valueOf("k")).toBe("theirs");
    // Change the key again before the user has decided what to do about the first conflict.
    const again = await put("k", "theirs again");
    await press(`Overwrite version ${theirs}`, row("k"));
    await conflict.getByText("theirs again", { exact: true }).waitFor();
    await press(`Overwrite version ${again}`, row("k"));
    await row("k").getByRole("button", { name: "Edit" }).waitFor();
    await expect.poll(() => valueOf("k")).toBe("mine");
  });

  it("that came too late can start again from the current value", async () => {
    await put("k", "first");
    await open();
    await toggle("k");
    await press("Edit", row("k"));
    await row("k").getByLabel("New value").fill("mine");
    await put("k", "theirs");
    await press("Save", row("k"));
    await press("Discard my change", row("k"));
    await expect.poll(() => row("k").getByLabel("New value").inputValue()).toBe("theirs");
    await row("k").getByLabel("New value").fill("theirs and mine");
    await press("Save", row("k"));
    await expect.poll(() => valueOf("k")).toBe("theirs and mine");
  });

  it("to a deleted key keeps the typed value", async () => {
    await put("k", "first");
    await open();
    await waitForMode("watching");
    await toggle("k");
    await press("Edit", row("k"));
    await row("k").getByLabel("New value").fill("mine");
    await remove("k");
    await row("k").getByText("This key no longer exists").waitFor();
    await press("Save", row("k"));
    await press("Create again", row("k"));
    await row("k").getByRole("button", { name: "Edit" }).waitFor();
    await expect.poll(() => valueOf("k")).toBe("mine");
  });

  it("to a key that expires says so, and keeps the remaining time", async () => {
    await cluster.send("PUT", pathOf("k"), { value: "old", ttl_ms: 3_600_000 });
    await open();
    await toggle("k");
    await expect.poll(() => row("k").textContent()).toMatch(/expires in (1 h|5\d min)/);
    await press("Edit", row("k"));
    await expect.poll(() => row("k").textContent()).toContain("keep the remaining time");
    await row("k").getByLabel("New value").fill("new");
    await press("Save", row("k"));
    await expect.poll(() => valueOf("k")).toBe("new");
    const { remaining_ms } = await cluster.get<{ remaining_ms?: number }>(pathOf("k"));
    expect(remaining_ms).toBeGreaterThan(1_000);
    expect(remaining_ms).toBeLessThanOrEqual(3_600_000);
  });

  it("creates only keys that do not exist", async () => {
    await put("taken", "theirs");
    await open();
    await expectShown("taken");
    await dashboard.press("New key…");
    await dashboard.field("New key").fill(`${prefix}taken`);
    await dashboard.field("Initial value").fill("mine");
    await dashboard.press("Create");
    await dashboard.page.locator("[data-conflict]").getByText("theirs", { exact: true }).waitFor();
    await dashboard.field("New key").fill(`${prefix}free`);
    await dashboard.press("Create");
    await expectShown("free", "taken");
    await expect.poll(() => valueOf("free")).toBe("mine");
    await expect.poll(() => valueOf("taken")).toBe("theirs");
  });

  it("deletes only the version that the user has seen", async () => {
    await put("k", "seen");
    await open();
    await toggle("k");
    await press("Delete…", row("k"));
    const confirmButton = row("k").getByRole("button", { name: /^Delete version/ });
    await confirmButton.waitFor();
    const theirs = await put("k", "not seen");
    await row("k").getByText("not seen").first().waitFor();
    await confirmButton.click();
    await row("k").locator("[data-conflict]").getByText("not seen", { exact: true }).waitFor();
    await expect.poll(() => valueOf("k")).toBe("not seen");
    await press(`Delete version ${theirs}`, row("k"));
    await expect.poll(() => valueOf("k")).toBeUndefined();
    await expect.poll(() => row("k").count()).toBe(0);
  });

  it("without a response is sent again, and applied once", async () => {
    await put("n", "40");
    await open();
    await waitForMode("watching");
    const ids: (string | undefined)[] = [];
    const lose = async (route: Route) => {
      if (route.request().method() !== "POST") return route.fallback();
      ids.push(route.request().headers()["idempotency-key"]);
      // Let the server execute every request, but lose the first two responses.
      const response = await route.fetch();
      if (ids.length === 1) return route.fulfill({ status: 504, body: '{"error":"nobody knows"}' });
      return ids.length === 2 ? route.abort() : route.fulfill({ response });
    };
    await dashboard.page.route("**/keys/**", lose);
    await toggle("n");
    await row("n").getByLabel("Number to add").fill("2");
    await press("Add", row("n"));
    await expect.poll(() => ids.length).toBe(3);
    expect(new Set(ids)).toEqual(new Set([expect.stringMatching(/^[0-9a-f]{32}@index=\d+$/)]));
    await row("n").getByText("42").first().waitFor();
    await dashboard.waitForTimelineEvent("kv", "added, version");
    await expect.poll(() => valueOf("n")).toBe("42");
  });

  it("shows the server's error", async () => {
    await put("k", "v");
    await open();
    await dashboard.page.route("**/keys/**", (route) =>
      route.fulfill({ status: 501, body: '{"error":"node3 is too old for conditions"}' }),
    );
    await toggle("k");
    await press("Edit", row("k"));
    await press("Save", row("k"));
    await row("k").getByRole("alert").getByText("Failed: node3 is too old for conditions").waitFor();
  });

  it("is disabled if the session does not permit it", async () => {
    await put("n", "1");
    const session = { required: true, name: "onlooker", roles: ["read"], encrypted: false };
    const context = { viewport: { width: 1280, height: 720 } };
    await open(context, async ({ page }) => {
      await page.route("**/api/session", (route) => route.fulfill({ body: JSON.stringify(session) }));
      await page.reload();
    });
    await dashboard.page
      .locator("#tab-kv")
      .getByText("This requires the role write, which the token “onlooker” lacks.")
      .first()
      .waitFor();
    await toggle("n");
    for (const name of ["Edit", "Add", "Delete…"]) {
      await expect.poll(() => row("n").getByRole("button", { name, exact: true }).isDisabled()).toBe(true);
    }
    await expect.poll(() => dashboard.page.getByRole("button", { name: "New key…" }).isDisabled()).toBe(true);
  });
});

describe("unusual keys and values", () => {
  it.each([
    ["controls", "a\\n\\r\\t\\0b\\u{7f}", "a\n\r\t\0b\u007f"],
    ["spaces", "  a  b ", "  a  b "],
    ["slashes and dots", "../a//b/./?#%&+", "../a//b/./?#%&+"],
    ["other scripts", "日本語 שלום 👩‍👩‍👧", "日本語 שלום 👩‍👩‍👧"],
  ])("%s can be created, edited and deleted", async (_, typed, key) => {
    await open();
    await waitForMode("watching");
    await dashboard.press("New key…");
    const escapes = typed !== key;
    if (escapes) await dashboard.page.getByLabel(/^Escapes/).check();
    await dashboard.field("New key").fill(prefix + typed);
    await dashboard.field("Initial value").fill("");
    await dashboard.press("Create");
    await expectShown(key);
    await expect.poll(() => valueOf(key)).toBe("");
    await rows().getByText("empty value").waitFor();
    await press("Edit", rows());
    if (escapes)
      await rows()
        .getByLabel(/^Escapes/)
        .check();
    await rows().getByLabel("New value").fill(typed);
    await press("Save", rows());
    await expect.poll(() => valueOf(key)).toBe(key);
    await press("Edit", rows());
    await expect.poll(() => rows().getByLabel("New value").inputValue()).toBe(typed.replace("\\n", "\n"));
    await press("Save", rows());
    await rows().getByRole("button", { name: "Edit" }).waitFor();
    await expect.poll(() => valueOf(key)).toBe(key);
    await press("Delete…", rows());
    await rows()
      .getByRole("button", { name: /^Delete version/ })
      .click();
    await dashboard.page.getByText("No keys").waitFor();
    await expect.poll(() => valueOf(key)).toBeUndefined();
    expect(dashboard.pageErrors).toEqual([]);
  });

  it.each([
    [1280, 720],
    [900, 700],
    [390, 844],
  ])("%i x %i: long keys and values fit, open or closed", async (width, height) => {
    const long = "k".repeat(900);
    await put(long, "v".repeat(100_000));
    await put("a b", "lines\n".repeat(100));
    await open({ viewport: { width, height } });
    await expectShown("a b", long);
    await expect.poll(() => dashboard.fits()).toBe(true);
    await toggle(long);
    await expect.poll(() => dashboard.fits()).toBe(true);
    await press("Edit", row(long));
    await put(long, "w".repeat(100_000));
    await press("Save", row(long));
    await row(long).locator("[data-conflict]").waitFor();
    await dashboard.press("New key…");
    await expect.poll(() => dashboard.fits()).toBe(true);
    const wider = () =>
      dashboard.page
        .locator("#tab-kv, #tab-kv ul")
        .evaluateAll((boxes) => boxes.filter((box) => box.scrollWidth > box.clientWidth).length);
    await expect.poll(wider).toBe(0);
  });

  it("can be changed with the keyboard alone", async () => {
    await put("k", "v");
    await open();
    await expectShown("k");
    const { keyboard } = dashboard.page;
    await row("k").getByRole("button", { expanded: false }).focus();
    await keyboard.press("Enter");
    await row("k").getByRole("button", { name: "Edit" }).waitFor();
    // Press Tab twice to reach the Edit button. The first press focuses the scrollable box that shows the value.
    await keyboard.press("Tab");
    await keyboard.press("Tab");
    await keyboard.press("Enter");
    await row("k").getByLabel("New value").waitFor();
    await keyboard.press("ControlOrMeta+A");
    await keyboard.type("typed");
    for (const key of ["Tab", "Tab", "Enter"]) await keyboard.press(key);
    await expect.poll(() => valueOf("k")).toBe("typed");
  });
});
