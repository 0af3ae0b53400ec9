// Tests the nginx configuration in docker/README.md, and the dashboard behind it: under a path prefix, with compressed
// responses, and in many tabs.
import { spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { freePorts, newToken, terminate, TestCluster } from "./support/cluster";
import { Dashboard, launch, TIMEOUT_MS } from "./support/dashboard";
import { eventually } from "./support/eventually";

const directory = mkdtempSync(join(tmpdir(), "raftly-nginx-"));
const [token, tokenEntry] = newToken("all", "read,write,chaos");
// Chromium resolves this name to the loopback address, and sends Sec-Fetch-Site to it.
const PROXY_NAME = "raftly.localhost";
let cluster: TestCluster;
let browser: Browser;
let nginx: ChildProcess;
let url: string;

// `host` is the header Host that nginx sends to the node, and `upstream` the address at which it reaches it.
function startNginx(port: number, host = "$http_host", upstream = new URL(cluster.url()).host): ChildProcess {
  const readme = readFileSync(new URL("../../docker/README.md", import.meta.url), "utf8");
  const example = /```nginx\n(.*?)```/s
    .exec(readme)![1]!
    .replace(/127\.0\.0\.1:800\d/g, upstream)
    .replace("Host $http_host", `Host ${host}`)
    .replace("listen 8080", `listen 127.0.0.1:${port}`);
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  writeFileSync(
    join(directory, `${port}.conf`),
    `daemon off; master_process off; pid ${port}.pid; events {} http { access_log off; ${paths.join(" ")} ${example} }`,
  );
  const env = { PATH: `${process.env["PATH"]}:/usr/sbin` };
  return spawn("nginx", ["-p", directory, "-c", `${port}.conf`, "-e", "stderr"], { env, stdio: "inherit" });
}

beforeAll(async () => {
  const tokens = join(directory, "tokens.json");
  writeFileSync(tokens, `[${tokenEntry}]`);
  [cluster, browser] = await Promise.all([
    TestCluster.start(["node1"], undefined, { flags: ["-tokens", tokens, "-allowed-hosts", PROXY_NAME], token }),
    launch(),
  ]);
  const [port] = await freePorts(1);
  nginx = startNginx(port!);
  url = `http://127.0.0.1:${port}/raftly`;
  await eventually("nginx answers", async () => (await fetch(`${url}/readyz`)).ok);
});
afterAll(async () => {
  await Promise.all([cluster?.stop(), browser?.close(), nginx && terminate(nginx, "SIGKILL")]);
  rmSync(directory, { recursive: true });
});

const ask = (method: string, path: string, headers = {}, value?: string) =>
  fetch(url + path, {
    method,
    headers: { Authorization: `Bearer ${token}`, ...headers },
    body: value === undefined ? null : JSON.stringify({ value }),
  });

async function logIn(hash = ""): Promise<Dashboard> {
  const context = await browser.newContext();
  await context.request.post(`${url}/api/session`, { data: { token } });
  const storageState = await context.storageState();
  await context.close();
  expect(storageState.cookies.map(({ path }) => path)).toEqual(["/raftly/"]);
  return Dashboard.open(browser, url, hash, { storageState });
}

it("passes keys unchanged, and conditions work with the weak ETags of compressed responses", async () => {
  const key = "a//b/../c?%";
  const path = `/keys/${encodeURIComponent(key)}`;
  await ask("PUT", path, {}, "old");
  const read = await ask("GET", path);
  await expect(read.json()).resolves.toEqual({ key, value: "old" });
  const etag = read.headers.get("ETag");
  expect(etag).toMatch(/^W\/"\d+"$/);
  await expect(ask("GET", path, { "If-None-Match": etag })).resolves.toHaveProperty("status", 304);
  await expect(ask("PUT", path, { "If-Match": etag }, "new")).resolves.toHaveProperty("status", 200);
  await expect(ask("PUT", path, { "If-Match": etag }, "newer")).resolves.toHaveProperty("status", 412);
});

// Sends a request through an nginx whose first attempt reaches the node, but loses its response.
async function askLosingFirstResponse(method: string, path: string, headers = {}, body?: string): Promise<Response> {
  let losses = 0;
  const relay = createServer((client) => {
    const node = connect(Number(new URL(cluster.url()).port), "127.0.0.1");
    client.on("error", () => node.destroy()).pipe(node);
    node.on("error", () => client.destroy());
    node.on("data", (data) => {
      if (losses > 0) return void client.write(data);
      losses++;
      client.destroy();
    });
  });
  await new Promise<void>((resolve) => relay.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void relay.close());
  const [port] = await freePorts(1);
  const proxy = startNginx(port!, "$http_host", `127.0.0.1:${(relay.address() as AddressInfo).port}`);
  onTestFinished(() => terminate(proxy, "SIGKILL"));
  await eventually("nginx answers", async () => (await fetch(`http://127.0.0.1:${port}/`)).status > 0);
  const response = await fetch(`http://127.0.0.1:${port}/raftly${path}`, {
    method,
    headers: { Authorization: `Bearer ${token}`, ...headers },
    body: body ?? null,
  });
  expect(losses).toBe(1);
  return response;
}

it("a write that nginx repeats gets its first response", async () => {
  const put = await askLosingFirstResponse("PUT", "/keys/seat", { "If-None-Match": "*" }, '{"value":"ada"}');
  expect(put.status).toBe(200);
  const deletion = await askLosingFirstResponse("DELETE", "/keys/seat", { "If-Match": put.headers.get("ETag") });
  expect(deletion.status).toBe(200);
  const headers = { Authorization: `Bearer ${token}` };
  const grant = await fetch(`${url}/api/leases`, { method: "POST", headers, body: '{"ttl_ms":600000}' });
  const { id } = (await grant.json()) as { id: number };
  await expect(askLosingFirstResponse("DELETE", `/api/leases/${id}`)).resolves.toHaveProperty("status", 200);
});

it("a write keeps the client's idempotency key, and other requests get none", async () => {
  const headers = { "Idempotency-Key": "own", "If-None-Match": "*" };
  await expect(ask("PUT", "/keys/own", headers, "v")).resolves.toHaveProperty("status", 200);
  await expect(ask("PUT", "/keys/own", headers, "v")).resolves.toHaveProperty("status", 200);
  await expect(ask("PUT", "/keys/own", { "If-None-Match": "*" }, "v")).resolves.toHaveProperty("status", 412);
  await expect(ask("DELETE", "/api/chaos/rules/absent")).resolves.not.toHaveProperty("status", 400);
});

it("the dashboard and the lab request nothing outside of the prefix", async () => {
  const dashboard = await logIn("#/kv/keys");
  const { page } = dashboard;
  await page.locator('[data-mode="watching"]').waitFor();
  await ask("PUT", "/keys/watched", {}, "v");
  await page.locator('[data-key="watched"]').waitFor();
  await page.locator('a[href="/raftly/lab"]').click();
  await page.getByRole("link", { name: "Start lesson 1" }).waitFor();
  await page.goto(`${url}/lab/stale-read`);
  await page.getByRole("region", { name: "Simulation" }).waitFor();
  await page.locator("[data-story]").waitFor();
  await expect.poll(() => page.getByRole("link", { name: "Home" }).getAttribute("href")).toBe("/raftly/");
  expect(dashboard.pageErrors).toEqual([]);
  await dashboard.close();
});

it.each([
  ["passes Host on", "$http_host"],
  ["rewrites Host", "127.0.0.1"],
])("the dashboard logs in and writes under an allowed name if nginx %s", async (key, host) => {
  const [port] = await freePorts(1);
  const proxy = startNginx(port!, host);
  onTestFinished(() => terminate(proxy, "SIGKILL"));
  await eventually("nginx answers", async () => (await fetch(`http://127.0.0.1:${port}/raftly/readyz`)).ok);
  const page = await browser.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  onTestFinished(() => page.close());
  await page.goto(`http://${PROXY_NAME}:${port}/raftly/#/kv/keys`);
  await page.getByLabel("Token").fill(token);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await page.locator('[data-stream="open"]').waitFor();
  await page.locator('[data-mode="watching"]').waitFor();
  await page.getByRole("button", { name: "New key…" }).click();
  await page.getByLabel("New key", { exact: true }).fill(key);
  const [put] = await Promise.all([
    page.waitForResponse((response) => response.request().method() === "PUT"),
    page.getByRole("button", { name: "Create", exact: true }).click(),
  ]);
  await expect(put.request().headerValue("Sec-Fetch-Site")).resolves.toBe("same-origin");
  expect(put.status()).toBe(200);
});

it("eight tabs follow the cluster, also after the tab with the event stream is closed", async () => {
  const dashboard = await logIn("#/kv/put");
  const tabs = [dashboard.page];
  while (tabs.length < 8) {
    const tab = await dashboard.page.context().newPage();
    await tab.goto(`${url}/#/kv/put`);
    await tab.locator('[data-stream="open"]').waitFor();
    tabs.push(tab);
  }
  for (const key of ["eight", "seven"]) {
    const write = async (name: string) =>
      (await fetch(`keys/${name}`, { method: "PUT", body: '{"value":"tabs"}' })).status;
    await expect.poll(() => dashboard.page.evaluate(write, key)).toBe(200);
    for (const tab of tabs) await expect.poll(() => tab.content()).toContain(`put ${key}=tabs`);
    await tabs.pop()!.close();
  }
  await dashboard.close();
});
