// Tests what the dashboard says when the node refuses the user's token, and that a logout leaves nothing behind.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { newToken, TestCluster } from "./support/cluster";
import { launch, newContext } from "./support/dashboard";

const directory = mkdtempSync(join(tmpdir(), "raftly-tokens-"));
const [viewer, viewerEntry] = newToken("viewer", "read");
const [writer, writerEntry] = newToken("writer", "write");
const [editor, editorEntry] = newToken("editor", "read,write");
const [app, appEntry] = newToken("app", "read,write");
let cluster: TestCluster;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  const tokens = join(directory, "tokens.json");
  const restricted = JSON.stringify({ ...JSON.parse(appEntry), prefixes: ["app/"] });
  writeFileSync(tokens, `[${[viewerEntry, writerEntry, editorEntry, restricted].join()}]`);
  [cluster, browser] = await Promise.all([
    TestCluster.start(["node1"], undefined, { flags: ["-tokens", tokens], token: viewer }),
    launch(),
  ]);
});
afterAll(async () => {
  await Promise.all([cluster?.stop(), browser?.close()]);
  rmSync(directory, { recursive: true });
});
beforeEach(async () => {
  page = await (await newContext(browser, cluster.url())).newPage();
  await page.goto(cluster.url());
});
afterEach(() => page.context().close());

async function logIn(token: string): Promise<void> {
  await page.getByLabel("Token").fill(token);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
}

const banner = () => page.getByRole("region", { name: "Connection" }).innerText();

it.each([
  ["has prefixes", app, "app may only access keys with its prefixes"],
  ["lacks the role read", writer, "the role read is needed"],
])("names the refusal if the token %s", async (_, token, refusal) => {
  await logIn(token);
  await expect.poll(banner).toContain(refusal);
  await expect.poll(() => page.locator("body").innerText()).not.toMatch(/reconnecting|stream lost/i);
  await page.getByRole("button", { name: /^Log out/ }).click();
  await logIn(viewer);
  await page.locator('[data-stream="open"]').waitFor();
});

it("asks for the token again once a restart of the node has ended the session", async () => {
  await logIn(viewer);
  await page.locator('[data-stream="open"]').waitFor();
  await cluster.kill("node1");
  await expect.poll(banner).toContain("Reconnecting");
  cluster.startNode("node1");
  await page.getByText("Your session has ended").waitFor();
  await logIn(viewer);
  await page.locator('[data-stream="open"]').waitFor();
});

it("forgets the user in every tab at a logout, even while the node cannot be reached", async () => {
  await cluster.waitForLeader();
  await logIn(editor);
  await page.locator('[data-stream="open"]').waitFor();
  const tabs = [page, await page.context().newPage()];
  for (const tab of tabs) {
    await tab.goto(`${cluster.url()}/#/kv/get`);
    await tab.getByLabel("Key", { exact: true }).fill("secret");
    await tab.getByRole("button", { name: "GET", exact: true }).click();
    await expect.poll(() => tab.evaluate(() => JSON.stringify(sessionStorage))).toContain("secret");
  }
  const traces = (tab: Page) => tab.evaluate(() => document.body.innerHTML + JSON.stringify(sessionStorage));

  await page.context().route("**/api/session", (route) => route.abort());
  await page.getByRole("button", { name: /^Log out/ }).click();
  for (const tab of tabs) await expect.poll(() => traces(tab)).not.toContain("secret");
  await page.reload();
  await page.getByText("The node has not confirmed the logout").waitFor();

  await page.context().unroute("**/api/session");
  await page.getByText("The node has not confirmed the logout").waitFor({ state: "detached" });
  expect((await page.request.get(`${cluster.url()}/keys`)).status()).toBe(401);
  await logIn(viewer);
  for (const tab of tabs) {
    await tab.getByRole("button", { name: "Log out (viewer)" }).waitFor();
    expect(await traces(tab)).not.toContain("secret");
  }
});
