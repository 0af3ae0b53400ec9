import { expect, it, vi } from "vitest";
import { watchKeys, type KeyChange } from "@/api/watch";

// Calls watchKeys with a fake response whose body arrives in the given chunks. Returns everything that it reported.
async function watch(chunks: (string | Uint8Array)[], status = 200, lastId = "") {
  const fetch = vi.fn(() => {
    const body = new ReadableStream<Uint8Array>({
      start(controller) {
        for (const chunk of chunks)
          controller.enqueue(typeof chunk === "string" ? new TextEncoder().encode(chunk) : chunk);
        controller.close();
      },
    });
    return Promise.resolve(new Response(body, { status }));
  });
  vi.stubGlobal("fetch", fetch);
  const seen: (KeyChange | string)[] = [];
  const onOpen = vi.fn();
  const { signal } = new AbortController();
  const record = (what: KeyChange | string) => void seen.push(what);
  const end = await watchKeys({ prefix: "a&b", from: 7, lastId, signal, onOpen, onChange: record, onId: record });
  const [path, { headers }] = fetch.mock.calls[0] as unknown as [string, { headers: Record<string, string> }];
  return { end, seen, opened: onOpen.mock.calls.length, path, after: headers["Last-Event-ID"] };
}

const put = { op: "put", key: "kä", value: "line\nbreak", version: 8 };
const frame = `id: 8\ndata: ${JSON.stringify(put)}\n\n`;

it("requests changes to keys with a prefix, starting at an index", async () => {
  expect(await watch([])).toMatchObject({ path: "/api/watch?prefix=a%26b&from=7", after: undefined });
  expect(await watch([], 200, "12.1")).toMatchObject({ after: "12.1" });
});

it("reports each change, however the stream is split into chunks", async () => {
  const bytes = new TextEncoder().encode(`: hello\n\nid: 7\n\n${frame}retry: 100\n\n${frame.replaceAll("8", "9")}`);
  const singles = [...bytes].map((byte) => Uint8Array.of(byte));
  const expected = ["7", put, "8", { ...put, version: 9 }, "9"];
  for (const chunks of [[bytes], singles]) {
    expect(await watch(chunks)).toMatchObject({ end: "broken", opened: 1, seen: expected });
  }
});

it("skips invalid changes", async () => {
  const odd = ["{", "null", "[]", '{"op":"put"}', '{"op":"burn","key":"k","version":1}'].map(
    (data) => `data: ${data}\n\n`,
  );
  expect(await watch([...odd, frame])).toMatchObject({ seen: [put, "8"] });
});

it("ends as lost if the server reports that the page was too slow", async () => {
  expect(await watch([frame, "event: gone\ndata: {}\n\n", frame])).toMatchObject({ end: "lost", seen: [put, "8"] });
});

it("ends as broken if the node cannot continue", async () => {
  expect(await watch([frame, "event: unavailable\ndata: {}\n\n"])).toMatchObject({ end: "broken", seen: [put, "8"] });
});

it("ends as lost after status 410", async () => {
  expect(await watch(['{"error":"no"}'], 410)).toMatchObject({ end: "lost", opened: 0 });
});

it("throws any other error of the server", async () => {
  await expect(watch(['{"error":"too many streams"}'], 503)).rejects.toThrow("too many streams");
});
