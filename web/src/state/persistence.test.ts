// @vitest-environment jsdom
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { persist, restore } from "@/state/persistence";
import { initialState, reduce } from "@/state/state";
import { createStore } from "@/state/store";

beforeEach(() => {
  localStorage.clear();
  sessionStorage.clear();
  vi.useFakeTimers();
});
afterEach(() => void vi.useRealTimers());

it("starts with the defaults if there is no valid stored state", () => {
  expect(restore()).toEqual(initialState);
  localStorage.setItem("raftly.preferences", '{"autoHealMs":1,"theme":"pink"}');
  sessionStorage.setItem("raftly.tab", "{");
  expect(restore()).toEqual(initialState);
});

it("restores preferences, the timeline and the latest runs", () => {
  const store = createStore(reduce, initialState);
  persist(store);
  store.dispatch({ type: "preferences", change: { autoHealMs: 9_000, theme: "dark" } });
  store.dispatch({ type: "note", kind: "kv", at: 1, title: "PUT a" });
  store.dispatch({ type: "run_started", scenario: "s", steps: ["one"], at: 2 });
  store.dispatch({ type: "run_ended", scenario: "s", verdict: { outcome: "passed", message: "Seen.", facts: [] } });
  vi.runAllTimers();

  const state = restore();
  expect(state.preferences).toEqual({ autoHealMs: 9_000, theme: "dark" });
  expect(state.timeline).toEqual(store.get().timeline);
  expect(state.runs).toEqual(store.get().runs);
});

it("restores nothing of an earlier login", () => {
  const store = createStore(reduce, initialState);
  persist(store);
  localStorage.setItem("raftly.login", '"another"');
  store.dispatch({ type: "note", kind: "kv", at: 1, title: "PUT secret" });
  vi.runAllTimers();
  expect(restore()).toEqual(initialState);
});

it("does not report the end of the old page's event stream", () => {
  const store = createStore(reduce, initialState);
  persist(store);
  store.dispatch({ type: "stream", status: "reconnecting", at: 1 });
  window.dispatchEvent(new Event("pagehide"));
  expect(restore().timeline.events).toEqual([]);
});

it("cancels a run that the page left unfinished", () => {
  const store = createStore(reduce, initialState);
  persist(store);
  store.dispatch({ type: "run_started", scenario: "s", steps: ["one", "two"], at: 2 });
  store.dispatch({ type: "run_step_started", scenario: "s", step: 1 });
  store.dispatch({ type: "run_heals_at", scenario: "s", at: 99 });
  window.dispatchEvent(new Event("pagehide"));

  const state = restore();
  expect(state.runs.running).toBeNull();
  expect(state.runs.latest["s"]?.verdict).toMatchObject({ outcome: "cancelled" });
  expect(state.runs.latest["s"]?.verdict?.message).toContain("during “two”");
  expect(state.runs.latest["s"]?.steps[1]?.status).toBe("failed");
  expect(state.runs.latest["s"]).not.toHaveProperty("healAt");
});
