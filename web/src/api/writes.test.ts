import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { newIdempotencyKey, withCurrentExpiry, write, type Write } from "@/api/writes";
import { FakeKeys } from "@/test/fakeKeys";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("generates unique keys with the current index, even without crypto.randomUUID", async () => {
  new FakeKeys({ a: "1", b: "2" });
  vi.stubGlobal("crypto", { getRandomValues: crypto.getRandomValues.bind(crypto) });
  const keys = await Promise.all(Array.from({ length: 100 }, newIdempotencyKey));
  expect(new Set(keys).size).toBe(100);
  expect(keys.every((key) => /^[0-9a-f]{32}@index=2$/.test(key))).toBe(true);
});

it.each<[Write, string, Record<string, string>]>([
  [{ op: "put", key: "a/b", value: "v", expectedVersion: 7 }, "PUT /keys/a/b", { "If-Match": '"7"' }],
  [{ op: "put", key: "a b", value: "", expectedVersion: 0 }, "PUT /keys/a%20b", { "If-None-Match": "*" }],
  [{ op: "delete", key: "\n", expectedVersion: 7 }, "DELETE /keys/%0A", { "If-Match": '"7"' }],
  [{ op: "add", key: "n", amount: -2 }, "POST /keys/n", {}],
])("sends %j with its condition", async (change, what, condition) => {
  const server = new FakeKeys();
  await write(change, "id").catch(() => undefined);
  const { "Content-Type": _, ...headers } = server.requests[0]!.headers;
  expect([server.requests[0]!.what, headers]).toEqual([
    what,
    { "Raftly-Dashboard": "1", "Idempotency-Key": "id", ...condition },
  ]);
});

it.each([
  [5_000, 5_000],
  [999, 1_000],
  [0, 1_000],
  [undefined, undefined],
])("a put to a key with remaining_ms %s gets ttl_ms %s", async (remaining_ms, ttl_ms) => {
  vi.stubGlobal("fetch", async () => new Response(JSON.stringify({ key: "k", value: "old", remaining_ms })));
  const put: Write = { op: "put", key: "k", value: "new", expectedVersion: 1 };
  expect(await withCurrentExpiry(put)).toEqual({ ...put, ttl_ms });
});

it.each([503, 504])("repeats the request after %i, and the server applies it once", async (status) => {
  const server = new FakeKeys({ n: "1" });
  // Attempt 1 fails after the server has applied the write. Attempt 2 fails without any effect.
  server.instead.push({ what: /POST/, status, after: true }, { what: /POST/, status });
  const again = vi.fn();
  const answer = write({ op: "add", key: "n", amount: 5 }, "id", again);
  await vi.runAllTimersAsync();
  expect((await answer).data).toEqual({ value: "6", version: 2 });
  expect(server.count("POST")).toBe(3);
  expect(again.mock.calls).toEqual([[`status ${status}`], [`status ${status}`]]);
});

it("keeps the outcome unknown if the server refuses a retry as too late", async () => {
  const server = new FakeKeys();
  server.instead.push({ what: /POST/, status: 504 }, { what: /POST/, status: 410 });
  const answer = write({ op: "add", key: "n", amount: 5 }, "id").catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  expect(await answer).toMatchObject({ status: 504 });
  expect(server.count("POST")).toBe(2);
});

it("gives up after five attempts", async () => {
  const server = new FakeKeys();
  server.instead.push(...Array.from({ length: 9 }, () => ({ what: /PUT/, status: 504 })));
  const answer = write({ op: "put", key: "k", value: "v", expectedVersion: 0 }, "id").catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  expect(await answer).toMatchObject({ status: 504 });
  expect(server.count("PUT")).toBe(5);
});

it.each([409, 412, 422, 501, 507])("does not retry after %i", async (status) => {
  const server = new FakeKeys();
  server.instead.push({ what: /PUT/, status });
  await expect(write({ op: "put", key: "k", value: "v", expectedVersion: 1 }, "id")).rejects.toMatchObject({ status });
  expect(server.count("PUT")).toBe(1);
});
