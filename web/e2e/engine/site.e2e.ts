// Tests the static site of `tools/web.sh site`, served by Python's web server, which neither compresses nor rewrites
// anything.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { launch } from "../support/dashboard";
import { BROWSERS, changeExperiment, newPhone, serveFolder, temporaryFolder, waitForStory } from "./browsers";
import { INCIDENTS, inRepository, LESSONS } from "./programs";

const SITE = inRepository("build/site");

const titleOf = (incident: string) => INCIDENTS.find(({ name }) => name === incident)!.headline;

async function waitForIncident(page: Page, incident: string) {
  await waitForStory(page);
  await page.getByRole("heading", { name: titleOf(incident) }).waitFor();
}

const waitUntilStoredOffline = (page: Page) =>
  expect.poll(() => page.evaluate(() => navigator.serviceWorker.controller?.state)).toBe("activated");

describe.each(BROWSERS)("in $name", ({ start }) => {
  let browser: Browser;
  beforeAll(async () => void (browser = await start()));
  afterAll(() => browser?.close());

  it("after a first visit, incidents and lessons open offline", async () => {
    const server = await serveFolder(SITE);
    const page = await newPhone(browser);
    await page.goto(server.url);
    await page.getByRole("link", { name: "Start lesson 1" }).waitFor();
    await waitUntilStoredOffline(page);
    await server.stop();
    expect(server.log()).toContain(".wasm.gz");
    expect(server.log()).not.toContain('" 404');

    await page.getByRole("link", { name: LESSONS.at(-1)!.title, exact: true }).click();
    await page.getByRole("img", { name: /n1/ }).waitFor();
    for (const [path, incident] of [
      ["lab/figure-8/", "figure-8"],
      ["lab/stale-read", "stale-read"],
      ["lab#step=1", "ack-before-quorum"],
    ] as const) {
      await page.goto(server.url + path);
      await waitForIncident(page, incident);
    }
    await changeExperiment(page, "offline");
  });

  it("a link with a changed experiment opens under the path of its release", async () => {
    const releases = temporaryFolder();
    for (const tag of ["v0.10.0", "v0.9.0", "v0.11.0-rc1"]) {
      execFileSync(inRepository("tools/pages.sh"), [SITE, tag, releases]);
    }
    const server = await serveFolder(releases);
    const author = await newPhone(browser);
    await author.goto(server.url);
    await author.getByRole("navigation").getByRole("link", { name: "Incidents" }).click();
    await waitForIncident(author, "ack-before-quorum");
    await changeExperiment(author, "shared");
    await expect.poll(() => author.evaluate(() => history.state as unknown)).toMatchObject({ edits: 2 });
    const link = author.url();
    expect(link).toMatch(/\/v0\.10\.0\/.*doc=/);

    const reader = await newPhone(browser);
    await reader.goto(link);
    await waitForStory(reader, "=shared");
    expect(server.log()).not.toMatch(/"GET \/(?!v0\.10\.0\/| |favicon\.ico)/);
  });
});

it("works over plain HTTP, where browsers offer no service workers", async () => {
  const server = await serveFolder(SITE);
  const browser = await launch(["--host-resolver-rules=MAP raftly.test 127.0.0.1", "--no-proxy-server"]);
  onTestFinished(() => browser.close());
  const page = await newPhone(browser);
  await page.goto(`${server.url.replace("127.0.0.1", "raftly.test")}lab/stale-read`);
  await waitForIncident(page, "stale-read");
  await expect.poll(() => page.evaluate(() => isSecureContext)).toBe(false);
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.getByRole("link", { name: "Documentation" }).click();
  await page.getByRole("heading", { name: "Quick start" }).waitFor();
  await page.goto(`${server.url}lab/lessons/`);
  await page.getByRole("link", { name: "notes for lecturers" }).click();
  await page.locator("#licence").waitFor();
});

it("the lab and the manual link to the repository, also on a phone", async () => {
  const server = await serveFolder(SITE);
  const browser = await launch();
  onTestFinished(() => browser.close());
  const page = await newPhone(browser);
  await page.goto(server.url);
  const repository = process.env.REPOSITORY_URL!;
  expect(await page.getByRole("link", { name: "Source", exact: true }).getAttribute("href")).toBe(repository);
  await page.getByRole("link", { name: "Documentation" }).click();
  await page.locator(`header a[href="${repository}"]`).waitFor({ state: "attached" });
});

it.each([
  ...INCIDENTS.map(({ name, headline, happened }) => ({ name, title: headline, summary: happened })),
  ...LESSONS.map(({ name, title, summary }) => ({ name: `lesson-${name}`, title, summary })),
])("$name has a page with title, text and picture that needs no scripts", ({ name, title, summary }) => {
  const folder = join(SITE, "lab", name);
  const html = readFileSync(join(folder, "index.html"), "utf8");
  const text = html.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
  expect(text).toContain(`<meta property="og:title" content="${title}`);
  expect(text).toContain(`<h1>${title}</h1><p>${summary}</p>`);
  const picture = /"og:image" content="[^"]*?(lab\/[\w-]+\/preview\.png)"/.exec(html)![1]!;
  expect(picture).toContain(name);
  // A PNG file stores its width and height at the offsets 16 and 20.
  const png = readFileSync(join(SITE, picture));
  expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([1200, 630]);
});
