// Controls the dashboard in a real browser. It finds buttons and fields by their labels, as a user does.
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  chromium,
  type Browser,
  type BrowserContext,
  type BrowserContextOptions,
  type Locator,
  type Page,
} from "playwright-core";

const CHROMIUM = process.env["RAFTLY_CHROMIUM"] ?? "/usr/bin/chromium";
const ARGUMENTS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];
// Optional directory with a dashboard build to test instead of the one embedded in the server. For development only.
const DIST = process.env["RAFTLY_DIST"];
// A time limit so long that only a test that is stuck reaches it.
export const TIMEOUT_MS = 60_000;

export function launch(moreArguments: string[] = []): Promise<Browser> {
  return chromium.launch({ executablePath: CHROMIUM, args: [...ARGUMENTS, ...moreArguments] });
}

export async function newContext(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<BrowserContext> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 720 }, ...options });
  context.setDefaultTimeout(TIMEOUT_MS);
  if (DIST) await serveFrom(DIST, context, url);
  return context;
}

export class Dashboard {
  // Problems that a test must not cause: uncaught errors, errors and warnings in the console, and requests to other
  // servers.
  readonly pageErrors: string[] = [];

  private constructor(readonly page: Page) {}

  static async open(browser: Browser, url: string, hash = "", options: BrowserContextOptions = {}): Promise<Dashboard> {
    const page = await (await newContext(browser, url, options)).newPage();
    const dashboard = new Dashboard(page);
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") dashboard.pageErrors.push(message.text());
    });
    page.on("pageerror", (error) => dashboard.pageErrors.push(error.message));
    page.on("request", (request) => {
      if (!request.url().startsWith(url)) dashboard.pageErrors.push(`requested ${request.url()}`);
    });
    await page.goto(`${url}/${hash}`);
    await page.locator('[data-stream="open"]').waitFor();
    await page.locator("[data-node]").first().waitFor({ state: "attached" });
    return dashboard;
  }

  close(): Promise<void> {
    return this.page.context().close();
  }

  go(hash: string): Promise<void> {
    return this.page.evaluate((to) => void (location.hash = to), hash);
  }

  press(name: string | RegExp): Promise<void> {
    return this.page.getByRole("button", { name, exact: true }).click();
  }

  field(label: string): Locator {
    return this.page
      .getByLabel(label, { exact: true })
      .and(this.page.locator("input:not([type=radio]), select, textarea"));
  }

  // Selects an option, for example the kind of fault on the Chaos tab.
  choose(title: string): Promise<void> {
    return this.page.locator('[role="tabpanel"]:not([hidden])').getByText(title, { exact: true }).first().click();
  }

  pill(name: string): Promise<string> {
    return this.page.locator(`[data-pill="${name}"] [data-value]`).innerText();
  }

  // Waits until a field of the health display, for example "voters", contains the text.
  async waitForPill(name: string, text: string): Promise<void> {
    await this.page.locator(`[data-pill="${name}"] [data-value]`, { hasText: text }).waitFor();
  }

  async waitForNodeStatus(node: string, status: string): Promise<void> {
    await this.page.locator(`[data-node="${node}"][data-status="${status}"]`).waitFor();
    await this.page.locator(`[data-mark="${node}"][data-status="${status}"]`).waitFor({ state: "attached" });
  }

  async waitForEdge(ends: string, kind: string): Promise<void> {
    await this.page.locator(`[data-edge="${ends}"][data-kind="${kind}"]`).waitFor({ state: "attached" });
  }

  // Returns the label of an edge ("node1/node2") or a node ("node1") in the topology drawing.
  labelOf(what: string): Promise<string | null> {
    return this.page.locator(`[data-label="${what}"] text`).textContent();
  }

  async waitForTimelineEvent(kind: string, text: string | RegExp): Promise<void> {
    await this.page
      .locator(`[role="log"] [data-kind="${kind}"]`, { hasText: text })
      .first()
      .waitFor({ state: "attached" });
  }

  // Whether the header stays in the window, and no part of the page is too narrow for its content.
  fits(): Promise<boolean> {
    return this.page.evaluate(() => {
      const { scrollWidth, scrollHeight } = document.documentElement;
      const columns = [...document.querySelectorAll("main, main [id^=column-]")].filter(
        (column) => column.clientWidth > 0,
      );
      return (
        scrollWidth <= innerWidth &&
        scrollHeight <= innerHeight &&
        columns.every((column) => {
          return column.getBoundingClientRect().right <= innerWidth && column.scrollWidth <= column.clientWidth;
        })
      );
    });
  }
}

function serveFrom(directory: string, context: BrowserContext, url: string): Promise<void> {
  return context.route(`${url}/**`, (route) => {
    const { pathname } = new URL(route.request().url());
    const path = join(directory, pathname === "/" ? "index.html" : pathname);
    return existsSync(path) && /\.\w+$/.test(path) ? route.fulfill({ path }) : route.fallback();
  });
}
