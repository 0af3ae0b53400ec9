// GET /api/watch: a stream of changes to keys.
//
// This module uses fetch, because EventSource hides the HTTP status of an error response. We need to detect status 410,
// which means that changes were missed and the page must list the keys again.
import { PATH_PREFIX } from "@/api/pathPrefix";
import { DASHBOARD_HEADER, toRequestError } from "@/api/request";
import type { Schemas } from "@/api/types";

export type KeyChange = Schemas["KeyChange"];

// Why a watch ended. After "broken" (the connection failed, or the node is cut off or stopping), the caller can resume
// from the last event. After "lost" (changes were missed), the caller must list the keys again.
export type WatchEnd = "broken" | "lost";

// The connection counts as lost after this time without data. Normally, the server sends a line at least every 5 s.
const IDLE_TIMEOUT_MS = 6_000;

interface WatchHandlers {
  prefix: string;
  // The first log index whose changes are reported. Ignored when resuming an earlier watch with `lastId`.
  from: number;
  // Id of the last event received, or "" if there is none. Any node can resume the watch after that event.
  lastId: string;
  signal: AbortSignal;
  onOpen(): void;
  onId(id: string): void;
  onChange(change: KeyChange): void;
}

// Calls `onChange` for every change to a key with `prefix`, until the stream ends. Resolves to "lost" if the server has
// already discarded some of the requested changes (HTTP 410). Rejects on any other HTTP error, if the server cannot be
// reached, or if `signal` is aborted.
export async function watchKeys({
  prefix,
  from,
  lastId,
  signal,
  onOpen,
  onId,
  onChange,
}: WatchHandlers): Promise<WatchEnd> {
  const query = new URLSearchParams({ prefix, from: String(from) });
  const response = await fetch(`${PATH_PREFIX}/api/watch?${query}`, {
    headers: { ...DASHBOARD_HEADER, Accept: "text/event-stream", ...(lastId && { "Last-Event-ID": lastId }) },
    cache: "no-store",
    signal,
  });
  if (response.status === 410) return "lost";
  if (!response.ok || !response.body) throw toRequestError(await response.text(), response.status);
  onOpen();
  try {
    for await (const { event, id, data } of events(response.body)) {
      // Changes arrive as "message" events. Any other event ends the stream, and "gone" means that the server has
      // discarded changes before we received them.
      if (event !== "message") return event === "gone" ? "lost" : "broken";
      const change = parseChange(data);
      if (change) onChange(change);
      if (id) onId(id);
    }
  } catch {
    signal.throwIfAborted();
  }
  return "broken";
}

interface ServerSentEvent {
  event: string;
  id: string;
  data: string;
}

// Parses a stream of server-sent events. Supports only \n line endings, which is what the Raftly server sends.
async function* events(body: ReadableStream<Uint8Array>): AsyncGenerator<ServerSentEvent> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = "";
  let silence: ReturnType<typeof setTimeout> | undefined;
  try {
    for (;;) {
      // Close the stream after a while without data, because a dead connection may stay open.
      silence = setTimeout(() => void reader.cancel(), IDLE_TIMEOUT_MS);
      const { done, value } = await reader.read();
      clearTimeout(silence);
      if (done) return;
      const blocks = (rest + decoder.decode(value, { stream: true })).split("\n\n");
      rest = blocks.pop()!;
      yield* blocks.map(parseEvent);
    }
  } finally {
    clearTimeout(silence);
    void reader.cancel().catch(() => undefined);
  }
}

function parseEvent(block: string): ServerSentEvent {
  const event: ServerSentEvent = { event: "message", id: "", data: "" };
  const data: string[] = [];
  for (const line of block.split("\n")) {
    const [, field, text] = /^([^:]+): ?(.*)$/s.exec(line) ?? [];
    if (field === "data") data.push(text!);
    if (field === "id") event.id = text!;
    if (field === "event") event.event = text!;
  }
  return { ...event, data: data.join("\n") };
}

function parseChange(text: string): KeyChange | undefined {
  try {
    const change = JSON.parse(text) as Partial<KeyChange> | null;
    const known = change?.op === "put" || change?.op === "delete";
    return known && typeof change.key === "string" && typeof change.version === "number"
      ? (change as KeyChange)
      : undefined;
  } catch {
    return undefined;
  }
}
