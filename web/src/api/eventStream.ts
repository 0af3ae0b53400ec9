// The cluster's event stream. It is reopened after every failure, for as long as the page is open.
//
// After a lost connection, the browser's EventSource reconnects automatically and sends Last-Event-ID. But it gives up
// after a response other than 200, and it does not notice a connection on which the server sends nothing. This module
// handles those two cases.
//
// Browsers open at most six connections to a server, so all tabs share one stream. Each new tab connects, because a new
// stream begins with the current state, and passes its events on to the other tabs. A tab disconnects when it gets an
// event from a newer tab, and connects again when that tab is closed or falls silent.
import { PATH_PREFIX } from "@/api/pathPrefix";
import type { Frame } from "@/api/types";

export type StreamStatus = "connecting" | "open" | "reconnecting";

export interface EventStreamHandlers {
  onFrame(frame: Frame): void;
  onStatus(status: StreamStatus): void;
}

// A message from one browser tab to the others. It forwards an `event` from the server. A message without `event`
// announces that the sending tab is closing. `rank` is the sending tab's id; newer tabs have higher ranks.
interface TabMessage {
  rank: number;
  event?: string;
}

const STREAM_URL = `${PATH_PREFIX}/api/events?include=chaos,commands,health,links,members`;
// The connection counts as lost after this time without data. Normally, the server sends a status every 500 ms.
export const IDLE_TIMEOUT_MS = 2_500;
// How long the browser's EventSource may try to reconnect before we replace it with a new one.
const BROWSER_RETRY_MS = 6_000;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_DELAY_MS = 5_000;

// Opens the event stream. Returns a function that closes it permanently.
export function openEventStream({ onFrame, onStatus }: EventStreamHandlers): () => void {
  let source: EventSource | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let retryMs = FIRST_RETRY_MS;
  const otherTabs = new BroadcastChannel(STREAM_URL);
  const rank = Date.now() + Math.random();
  // The `rank` (a tab's id) of the browser tab that is connected to the server. That tab forwards the events to all
  // other tabs. Undefined until our own tab has received its first event.
  let provider: number | undefined;

  // Calls `task` after `ms`. Cancels the previous task if it has not run yet.
  const after = (ms: number, task: () => void) => {
    clearTimeout(timer);
    timer = setTimeout(task, ms);
  };

  const scheduleReconnect = () => {
    onStatus("reconnecting");
    after(retryMs, open);
    retryMs = Math.min(retryMs * 2, MAX_RETRY_DELAY_MS);
  };

  const receive = (event: string, from: number) => {
    const frame = parseFrame(event);
    if (!frame) return;
    provider = from;
    retryMs = FIRST_RETRY_MS;
    after(IDLE_TIMEOUT_MS, scheduleReconnect);
    onStatus("open");
    onFrame(frame);
  };

  otherTabs.onmessage = ({ data: message }: MessageEvent<TabMessage>) => {
    if (provider === undefined || message.rank < provider) return;
    if (message.event === undefined) return open();
    source?.close();
    receive(message.event, message.rank);
  };

  const leave = () => {
    source?.close();
    if (provider === rank) otherTabs.postMessage({ rank } satisfies TabMessage);
  };

  function open() {
    provider &&= rank;
    source?.close();
    const opened = new EventSource(STREAM_URL);
    source = opened;
    after(IDLE_TIMEOUT_MS, scheduleReconnect);
    opened.onmessage = (message: MessageEvent<string>) => {
      otherTabs.postMessage({ rank, event: message.data } satisfies TabMessage);
      receive(message.data, rank);
    };
    opened.onerror = () => {
      if (opened.readyState === EventSource.CLOSED) return scheduleReconnect();
      onStatus("reconnecting");
      after(BROWSER_RETRY_MS, scheduleReconnect);
    };
  }

  onStatus("connecting");
  open();
  addEventListener("pagehide", leave);
  return () => {
    removeEventListener("pagehide", leave);
    clearTimeout(timer);
    leave();
    otherTabs.close();
  };
}

// Parses one event of the stream, or returns undefined if it is malformed. Does not check that the event type is known.
export function parseFrame(text: string): Frame | undefined {
  try {
    const frame: unknown = JSON.parse(text);
    const isFrame = typeof frame === "object" && frame !== null && "type" in frame && "data" in frame;
    return isFrame ? (frame as Frame) : undefined;
  } catch {
    return undefined;
  }
}
