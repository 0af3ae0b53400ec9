// Tests that a page of another site can neither change nor read data, even in the browser of a user who is logged in.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { newToken, TestCluster } from "./support/cluster";
import { launch } from "./support/dashboard";

const directory = mkdtempSync(join(tmpdir(), "raftly-tokens-"));
let cluster: TestCluster;
let browser: Browser;
let elsewhere: Server;
let context: BrowserContext;
let ours: Page;
let theirs: Page;

beforeAll(async () => {
  const [token, line] = newToken("all", "read,write,operate,chaos");
  const tokens = join(directory, "tokens.json");
  writeFileSync(tokens, `[${line}]`);
  elsewhere = createServer((_, answer) => answer.setHeader("Content-Type", "text/html").end("<body>elsewhere</body>"));
  await new Promise<void>((resolve) => elsewhere.listen(0, "127.0.0.1", resolve));
  [cluster, browser] = await Promise.all([
    TestCluster.start(["node1"], undefined, { flags: ["-tokens", tokens], token }),
    launch(),
  ]);
});
afterAll(async () => {
  elsewhere.close();
  await Promise.all([cluster?.stop(), browser?.close()]);
  rmSync(directory, { recursive: true, force: true });
});

beforeEach(async () => {
  await cluster.send("PUT", "/keys/k", { value: "untouched" });
  context = await browser.newContext();
  ours = await context.newPage();
  await ours.goto(cluster.url());
  await expect
    .poll(() =>
      ours.evaluate(
        async (token) => (await fetch("/api/session", { method: "POST", body: JSON.stringify({ token }) })).status,
        cluster.access.token!,
      ),
    )
    .toBe(200);
  theirs = await context.newPage();
  // Load the attacker's page from localhost, which browsers treat as a different site from the cluster's 127.0.0.1. A
  // different port alone would not make it a different site.
  await theirs.goto(`http://localhost:${(elsewhere.address() as AddressInfo).port}/`);
});
afterEach(() => context.close());

// Starts recording the HTTP status of every response for `path`, on all pages. The returned array grows as they arrive.
function answersFrom(path: string): number[] {
  const statuses: number[] = [];
  context.on("response", (response) => {
    if (response.url() === cluster.url() + path) statuses.push(response.status());
  });
  return statuses;
}
const valueNow = async () => (await cluster.get<{ value: string }>("/keys/k")).value;

it("our own page can write with its session", async () => {
  const writeHere = () =>
    ours.evaluate(
      async () => (await fetch("/keys/k", { method: "PUT", body: JSON.stringify({ value: "ours" }) })).status,
    );
  await expect.poll(writeHere).toBe(200);
  await expect.poll(valueNow).toBe("ours");
});

// Browsers send simple cross-site POST requests without a CORS preflight, so the server itself must reject them.
it.each([
  ["/keys/k", `{"append":"!"}`],
  ["/api/txn", `{"then":[{"op":"put","key":"k","value":"theirs"}]}`],
  ["/api/cluster/config", `{"heartbeat_ms":99}`],
  ["/api/session", `{"token":"guess"}`],
])("a simple request to %s changes nothing", async (path, body) => {
  const answers = answersFrom(path);
  await theirs.evaluate(
    ([url, text]) => void fetch(url!, { method: "POST", mode: "no-cors", credentials: "include", body: text! }),
    [cluster.url() + path, body],
  );
  await expect.poll(() => answers).toEqual([403]);
  await expect.poll(valueNow).toBe("untouched");
});

it("a form that submits itself changes nothing", async () => {
  const answers = answersFrom("/keys/k");
  await theirs.setContent(
    `<form action="${cluster.url()}/keys/k" method="POST" enctype="text/plain">
       <input name='{"append":"' value='"}'>
     </form>
     <script>document.forms[0].submit()</script>`,
  );
  await expect.poll(() => answers).toEqual([403]);
  await expect.poll(valueNow).toBe("untouched");
});

it.each(["PUT", "DELETE"])("%s is blocked by the browser before it is sent", async (method) => {
  const sendFromThere = () =>
    theirs.evaluate(
      async ([url, verb]) => {
        try {
          return (await fetch(url!, { method: verb!, credentials: "include", body: '{"value":"theirs"}' })).status;
        } catch {
          return "rejected by the browser";
        }
      },
      [`${cluster.url()}/keys/k`, method],
    );
  await expect.poll(sendFromThere).toBe("rejected by the browser");
  await expect.poll(valueNow).toBe("untouched");
});

it("a link from another site opens the dashboard", async () => {
  await theirs.setContent(`<a href="${cluster.url()}/#/kv/keys">Raftly</a>`);
  const [request] = await Promise.all([theirs.waitForRequest(`${cluster.url()}/`), theirs.getByRole("link").click()]);
  await expect(request.headerValue("Sec-Fetch-Site")).resolves.toBe("cross-site");
  await theirs.locator('[data-stream="open"]').waitFor();
  await theirs.locator('[data-key="k"]').waitFor();
});

it("responses cannot be read, and a link from another site is rejected", async () => {
  const readFromThere = () =>
    theirs.evaluate(async (url) => {
      try {
        return await (await fetch(url, { credentials: "include" })).text();
      } catch {
        return "rejected by the browser";
      }
    }, `${cluster.url()}/keys/k`);
  await expect.poll(readFromThere).toBe("rejected by the browser");
  // A link sends no Origin header, so the server has to recognize it by Sec-Fetch-Site.
  const answers = answersFrom("/keys/k");
  await theirs.evaluate((url) => void (location.href = url), `${cluster.url()}/keys/k`);
  await expect.poll(() => answers).toEqual([403]);
});
