// Serves the lab with raftly-lab, and controls the lab's page in a real browser.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { deflateSync } from "node:zlib";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { inRepository } from "../engine/programs";
import { freePorts } from "./cluster";
import { launch, TIMEOUT_MS } from "./dashboard";

export interface LabServer {
  url: string;
  stop: () => void;
}

export async function serveLab(): Promise<LabServer> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const server = spawn(inRepository("build/release/bin/raftly-lab"), ["serve", address], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  await once(server.stdout, "data");
  return { url: `http://${address}`, stop: () => void server.kill() };
}

// Starts raftly-lab and a browser for the tests of one file. After each test, closes the page that the test has opened,
// and fails if that page had an error.
export function setUpLab() {
  let server: LabServer;
  let browser: Browser;
  let lab: LabPage;
  beforeAll(async () => {
    [server, browser] = await Promise.all([serveLab(), launch()]);
  });
  afterAll(() => Promise.all([server?.stop(), browser?.close()]));
  afterEach(async () => {
    await lab.close();
    expect(lab.pageErrors).toEqual([]);
  });
  return {
    get url() {
      return server.url;
    },
    // `address` is a path on the server, or a complete URL.
    open: async (address: string, options?: BrowserContextOptions) =>
      (lab = await LabPage.open(browser, new URL(address, server.url).href, options)),
  };
}

// Returns the path of the sandbox, paused at the time `t`. `setup` overrides the fields of a cluster with three nodes.
export function sandboxPath(t: number, setup: object): string {
  const json = JSON.stringify({ nodes: 3, seed: 8, off: [], actions: [], ...setup });
  return `/lab/sandbox#t=${t}&setup=${deflateSync(json).toString("base64url")}`;
}

export class LabPage {
  // Uncaught errors, and errors in the browser's console.
  readonly pageErrors: string[] = [];

  private constructor(readonly page: Page) {}

  static async open(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<LabPage> {
    const permissions = ["clipboard-read", "clipboard-write"];
    const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, permissions, ...options });
    context.setDefaultTimeout(TIMEOUT_MS);
    const lab = new LabPage(await context.newPage());
    lab.page.on("pageerror", (error) => lab.pageErrors.push(error.message));
    lab.page.on("console", (message) => message.type() === "error" && lab.pageErrors.push(message.text()));
    await lab.page.goto(url);
    return lab;
  }

  close(): Promise<void> {
    return this.page.context().close();
  }

  // Waits until the page shows a story and the engine has finished.
  waitForStory(): Promise<void> {
    return this.page.locator("#root:not(:has([data-busy])) [data-story]").waitFor();
  }

  press(name: string | RegExp): Promise<void> {
    return this.page.getByRole("button", { name, exact: true }).first().click();
  }

  openTab(name: string): Promise<void> {
    return this.page.getByRole("tab", { name }).click();
  }

  // Opens a section of the sidebar, such as "JSON".
  unfold(title: string): Promise<void> {
    return this.page.locator("aside summary", { hasText: title }).click();
  }

  region(name: string | RegExp): Locator {
    return this.page.getByRole("region", { name });
  }

  // The sentence that says how a run has ended.
  outcome(run: "on" | "off"): Locator {
    return this.page.locator(`[data-outcome="${run}"]`);
  }

  // Adds an action in the editor. `fields` maps the labels of the form to their values.
  async addAction(kind: string, fields: Record<string, string> = {}): Promise<void> {
    await this.press("Add an action");
    const form = this.page.getByRole("form", { name: "Action" });
    await form.getByLabel("What happens").selectOption(kind);
    for (const [label, value] of Object.entries(fields)) await form.getByLabel(label, { exact: true }).fill(value);
    await this.press("Add");
    await form.waitFor({ state: "detached" });
  }

  // Presses a button that copies text, and waits for the confirmation.
  async copy(button: string): Promise<void> {
    await this.press(button);
    await this.page.getByRole("button", { name: "Copied" }).first().waitFor();
  }

  clipboard(): Promise<string> {
    return this.page.evaluate(() => navigator.clipboard.readText());
  }
}
