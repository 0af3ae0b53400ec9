import { expect, it, vi } from "vitest";
import { request, RequestError } from "@/api/request";

const answer = (body: string | null, init: ResponseInit = {}) =>
  vi.stubGlobal("fetch", () =>
    Promise.resolve(new Response(body, { ...init, headers: { "Raftly-Node": "node2", ...init.headers } })),
  );

it("returns the data, the status and the node that responded", async () => {
  answer('{"id":"node2"}');
  expect(await request("GET", "/status")).toMatchObject({ data: { id: "node2" }, node: "node2", status: 200 });
});

it("treats an empty body as no data", async () => {
  answer(null);
  expect((await request("PUT", "/keys/a")).data).toBeUndefined();
});

it("throws the server's error message, without a position in the page's own JSON", async () => {
  answer('{"error":"heartbeat_ms: too high (line 1, column 18)"}', { status: 400 });
  await expect(request("POST", "/api/config")).rejects.toMatchObject({
    name: "RequestError",
    message: "heartbeat_ms: too high",
    status: 400,
    node: "node2",
  });
});

it("throws the status if there is no error message", async () => {
  answer("<html>", { status: 502 });
  await expect(request("GET", "/status")).rejects.toThrow("HTTP 502");
});

it("reports a node that cannot be reached", async () => {
  vi.stubGlobal("fetch", () => Promise.reject(new TypeError("Failed to fetch")));
  const failed = request("GET", "/status");
  await expect(failed).rejects.toBeInstanceOf(RequestError);
  await expect(failed).rejects.toMatchObject({ status: 0, message: "the node cannot be reached" });
});

it("throws the caller's abort reason instead of a RequestError", async () => {
  const abort = new AbortController();
  vi.stubGlobal("fetch", (_: string, { signal }: RequestInit) => {
    abort.abort();
    return Promise.reject(signal?.reason as Error);
  });
  await expect(request("GET", "/status", { signal: abort.signal })).rejects.toMatchObject({ name: "AbortError" });
});

it.each(['"17"', 'W/"17"'])("reads the version in the ETag %s", async (ETag) => {
  vi.stubGlobal("fetch", () => Promise.resolve(new Response("{}", { headers: { ETag } })));
  expect((await request("GET", "/keys/k")).version).toBe(17);
});
