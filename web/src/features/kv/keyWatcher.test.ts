import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { KeyWatcher, INITIAL_WATCHED_KEYS, type WatchedKeys } from "@/features/kv/keyWatcher";
import { FakeKeys } from "@/test/fakeKeys";

let watchedKeys: WatchedKeys;
let end: AbortController;
const shown = () => watchedKeys.list.rows.map(({ key, value }) => `${key}=${value}`).join(" ");
const advanceTime = (ms = 150) => vi.advanceTimersByTimeAsync(ms);

beforeEach(() => {
  vi.useFakeTimers();
  watchedKeys = INITIAL_WATCHED_KEYS;
  end = new AbortController();
});
afterEach(() => {
  end.abort();
  vi.useRealTimers();
});

async function follow(prefix = ""): Promise<KeyWatcher> {
  const watcher = new KeyWatcher(prefix, (now) => (watchedKeys = now));
  void watcher.run(end.signal);
  await advanceTime();
  return watcher;
}
const hundreds = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`k${String(i).padStart(3, "0")}`, "v"]));

it("lists keys, and follows their changes", async () => {
  const server = new FakeKeys({ a: "1", c: "3" });
  await follow();
  expect([watchedKeys.mode, shown()]).toEqual(["watching", "a=1 c=3"]);
  server.put("b", "2");
  server.put("c", "4");
  server.delete("a");
  await advanceTime();
  expect(shown()).toBe("b=2 c=4");
  expect(server.requests.map(({ what }) => what)).toEqual(["GET /keys?limit=100", "GET /api/watch?prefix=&from=3"]);
});

it("ignores keys without the prefix, even if the page itself changed them", async () => {
  new FakeKeys({ "a/1": "x", b: "y" });
  const watcher = await follow("a/");
  watcher.applyLocalChange({ op: "put", key: "b", value: "z", version: 3 });
  watcher.applyLocalChange({ op: "put", key: "a/2", value: "z", version: 4 });
  expect(shown()).toBe("a/1=x a/2=z");
});

it("resumes after the last index if the connection is lost, without listing again", async () => {
  const server = new FakeKeys({ a: "1" });
  await follow();
  server.put("a", "2");
  await advanceTime();
  server.hangUp();
  await advanceTime(10);
  expect(watchedKeys).toMatchObject({ mode: "broken", error: "connection lost" });
  await advanceTime(1_000);
  expect([watchedKeys.mode, server.count("GET /keys"), server.requests.at(-1)!.what]).toEqual([
    "watching",
    1,
    "GET /api/watch?prefix=&from=2",
  ]);
  expect(server.requests.at(-1)!.headers["Last-Event-ID"]).toBe("2");
});

it.each(["410", "too slow"])("lists again if changes were missed: %s", async (why) => {
  const server = new FakeKeys({ a: "1" });
  if (why === "410") server.instead.push({ what: /watch/, status: 410 });
  await follow();
  server.entries.set("b", { key: "b", value: "unseen", version: ++server.index });
  if (why === "too slow") server.say("event: gone\ndata: {}\n\n");
  await advanceTime(1_000);
  expect([watchedKeys.mode, shown()]).toEqual(["watching", "a=1 b=unseen"]);
  expect(server.requests.at(-1)!.what).toBe("GET /api/watch?prefix=&from=3");
  expect(server.requests.at(-1)!.headers["Last-Event-ID"]).toBeUndefined();
});

it("reports errors, and recovers", async () => {
  const server = new FakeKeys({ a: "1" });
  server.instead.push({ what: /keys/, status: 503 }, { what: /watch/, status: 429 });
  await follow();
  expect(watchedKeys).toMatchObject({ mode: "broken", error: "status 503" });
  await advanceTime(10_000);
  expect([watchedKeys.mode, watchedKeys.error, shown()]).toEqual(["watching", "", "a=1"]);
});

it("follows only the pages that were read, and reads as many again", async () => {
  const server = new FakeKeys(hundreds(250));
  const watcher = await follow();
  expect(watchedKeys.list.rows).toHaveLength(100);
  server.put("k150", "not shown yet");
  await advanceTime();
  expect(watchedKeys.list.rows).toHaveLength(100);
  await watcher.loadMore(end.signal);
  expect(watchedKeys.list.rows).toHaveLength(200);
  server.put("k150", "shown");
  server.put("k249", "beyond");
  await advanceTime();
  expect(watchedKeys.list.rows.filter(({ changed }) => changed).map(({ value }) => value)).toEqual(["shown"]);
  server.say("event: gone\ndata: {}\n\n");
  await advanceTime(1_000);
  expect(watchedKeys.list.rows).toHaveLength(200);
  expect(server.requests.map(({ what }) => what)).toContain("GET /keys?limit=200");
});

it("keeps changes that arrive while a page is being read", async () => {
  const server = new FakeKeys(hundreds(150));
  const watcher = await follow();
  const answered = server.hold(/after=/);
  const read = watcher.loadMore(end.signal);
  server.put("k120", "meanwhile");
  await advanceTime(1_000);
  answered();
  await read;
  expect(watchedKeys.list.rows.find(({ key }) => key === "k120")?.value).toBe("meanwhile");
});

it("sends no requests after it was stopped, and resumes when started again", async () => {
  const server = new FakeKeys({ a: "1" });
  const watcher = await follow();
  end.abort();
  server.put("a", "2");
  await advanceTime(10_000);
  expect([shown(), server.requests.length]).toEqual(["a=1", 2]);
  end = new AbortController();
  void watcher.run(end.signal);
  await advanceTime();
  expect(server.requests.at(-1)!.what).toBe("GET /api/watch?prefix=&from=2");
});

it("treats silence as a lost connection", async () => {
  const server = new FakeKeys({ a: "1" });
  await follow();
  for (let i = 0; i < 5; ++i) {
    await advanceTime(4_000);
    server.say("id: 1\n\n");
  }
  expect([watchedKeys.mode, server.count("GET /api/watch")]).toEqual(["watching", 1]);
  await advanceTime(9_000);
  expect([watchedKeys.mode, server.count("GET /api/watch")]).toEqual(["watching", 2]);
});
