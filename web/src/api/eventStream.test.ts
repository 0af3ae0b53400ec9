import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { openEventStream, parseFrame } from "@/api/eventStream";

class FakeEventSource {
  static readonly CONNECTING = 0;
  static readonly OPEN = 1;
  static readonly CLOSED = 2;
  static all: FakeEventSource[] = [];
  readyState = FakeEventSource.CONNECTING;
  onmessage?: (message: { data: string }) => void;
  onerror?: () => void;

  constructor(readonly url: string) {
    FakeEventSource.all.push(this);
  }
  close() {
    this.readyState = FakeEventSource.CLOSED;
  }
  say(type = "status") {
    this.onmessage?.({ data: JSON.stringify({ type, timestamp: 1, data: {} }) });
  }
  fail(readyState: number) {
    this.readyState = readyState;
    this.onerror?.();
  }
}

class FakeChannel {
  static all = new Set<FakeChannel>();
  onmessage?: (message: { data: unknown }) => void;

  constructor() {
    FakeChannel.all.add(this);
  }
  postMessage(data: unknown) {
    for (const other of FakeChannel.all) if (other !== this) other.onmessage?.({ data });
  }
  close() {
    FakeChannel.all.delete(this);
  }
}

const sources = FakeEventSource.all;
const latest = () => sources.at(-1)!;
let statuses: string[];
let frames: string[];
let close: () => void;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("EventSource", FakeEventSource);
  vi.stubGlobal("BroadcastChannel", FakeChannel);
  vi.stubGlobal("addEventListener", vi.fn());
  vi.stubGlobal("removeEventListener", vi.fn());
  FakeChannel.all.clear();
  sources.length = 0;
  statuses = [];
  frames = [];
  close = openEventStream({
    onFrame: ({ type }) => frames.push(type),
    onStatus: (status) => statuses.at(-1) !== status && statuses.push(status),
  });
});
afterEach(() => {
  close();
  vi.useRealTimers();
});

it("requests all types of events that the page shows", () => {
  expect(latest().url).toBe("/api/events?include=chaos,commands,health,links,members");
});

it("is open once the first frame has arrived", () => {
  expect(statuses).toEqual(["connecting"]);
  latest().say("log");
  expect(statuses).toEqual(["connecting", "open"]);
  expect(frames).toEqual(["log"]);
});

it("lets the browser reconnect after a lost connection", () => {
  latest().say();
  latest().fail(FakeEventSource.CONNECTING);
  expect(statuses.at(-1)).toBe("reconnecting");
  vi.advanceTimersByTime(2_000);
  expect(sources).toHaveLength(1);
  latest().say();
  expect(statuses.at(-1)).toBe("open");
});

it("reconnects with increasing delays if the browser has given up", () => {
  latest().say();
  for (const wait of [500, 1_000, 2_000, 4_000, 5_000, 5_000]) {
    const before = sources.length;
    latest().fail(FakeEventSource.CLOSED);
    vi.advanceTimersByTime(wait - 1);
    expect(sources).toHaveLength(before);
    vi.advanceTimersByTime(1);
    expect(sources).toHaveLength(before + 1);
  }
});

it("treats silence as a lost connection", () => {
  latest().say();
  vi.advanceTimersByTime(2_400);
  expect(statuses.at(-1)).toBe("open");
  latest().say();
  vi.advanceTimersByTime(2_400);
  expect(statuses.at(-1)).toBe("open");
  vi.advanceTimersByTime(100);
  expect(statuses.at(-1)).toBe("reconnecting");
  vi.advanceTimersByTime(500);
  expect(sources.map(({ readyState }) => readyState)).toEqual([FakeEventSource.CLOSED, FakeEventSource.CONNECTING]);
});

function openNewerTab() {
  latest().say();
  vi.advanceTimersByTime(10);
  const closeNewer = openEventStream({ onFrame() {}, onStatus() {} });
  latest().say("log");
  return closeNewer;
}

it("uses the stream of a newer tab until that tab is closed", () => {
  const closeNewer = openNewerTab();
  expect(sources.map(({ readyState }) => readyState)).toEqual([FakeEventSource.CLOSED, FakeEventSource.CONNECTING]);
  closeNewer();
  expect(sources).toHaveLength(3);
  latest().say("links");
  expect(frames).toEqual(["status", "log", "links"]);
  expect(statuses).toEqual(["connecting", "open"]);
});

it("connects again if the newer tab has crashed", () => {
  const closeNewer = openNewerTab();
  FakeChannel.all.clear();
  closeNewer();
  expect(sources).toHaveLength(2);
  vi.advanceTimersByTime(3_000);
  expect(sources).toHaveLength(3);
});

it("does not reconnect after it was closed", () => {
  latest().fail(FakeEventSource.CLOSED);
  close();
  vi.advanceTimersByTime(60_000);
  expect(sources).toHaveLength(1);
});

it.each(["", "{", "null", "[]", '{"type":"status"}'])("does not accept %j as a frame", (text) => {
  expect(parseFrame(text)).toBeUndefined();
});
