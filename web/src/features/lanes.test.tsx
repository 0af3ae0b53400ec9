// Tests the picture of roles, faults and writes over time, through its text alternative.
import { act, fireEvent, screen } from "@testing-library/react";
import { beforeEach, expect, it, vi } from "vitest";
import type { Cluster } from "@/api/types";
import { ChaosTab } from "@/features/chaos/ChaosTab";
import { KvTab } from "@/features/kv/KvTab";
import { ScenariosTab } from "@/features/scenarios/ScenariosTab";
import { persist, restore } from "@/state/persistence";
import type { AppStore } from "@/state/state";
import { cluster, down, isolated, renderWith, status, storeWith } from "@/test/fixtures";

const TWO_LEADERS = cluster(3, { node2: { state: "Leader", term: 4 } });
const REPLACED = cluster(3, { node1: { state: "Follower", term: 4 }, node2: { state: "Leader", term: 4 } });

let store: AppStore;
beforeEach(() => void (store = storeWith()));

const at = (second: number) => new Date(2030, 0, 1, 12, 0, second).getTime();
const showChaos = () => renderWith(<ChaosTab selected="isolate" onSelect={vi.fn()} />, store);
const showScenario = () => renderWith(<ScenariosTab selected="leader-crash" onSelect={vi.fn()} />, store);
const lane = (name: string) =>
  document.querySelector(`[data-lane="${name}"]`)?.getAttribute("aria-label")?.replaceAll("12:0", "").split("; ");

// Reports the same state once in each second from `first` to `last`.
function report(nodes: Cluster, first: number, last: number): void {
  for (let second = first; second <= last; second++)
    store.dispatch({ type: "frame", frame: status(nodes), at: at(second) });
}

it("shows the fault, both leaders and the old one's return, but no candidate that was not seen", () => {
  report(cluster(), 0, 2);
  store.dispatch({ type: "frame", frame: { type: "chaos", timestamp: 0, data: isolated("node1") }, at: at(2) });
  report(TWO_LEADERS, 3, 5);
  store.dispatch({ type: "frame", frame: { type: "chaos", timestamp: 0, data: { peers: [] } }, at: at(5) });
  report(REPLACED, 6, 9);
  showChaos();
  expect(lane("Fault")).toEqual(["node1 is isolated from 0:02 to 0:05"]);
  expect(lane("node1")).toEqual(["Leader in term 3 from 0:00 to 0:06", "Follower in term 4 from 0:06 to 0:09"]);
  expect(lane("node2")).toEqual(["Follower in term 3 from 0:00 to 0:03", "Leader in term 4 from 0:03 to 0:09"]);
});

it("draws no two leaders if no report has had two", () => {
  report(cluster(), 0, 1);
  const data = { from: "node1", to: "node2" };
  store.dispatch({ type: "frame", frame: { type: "leader_change", timestamp: 0, node_id: data.to, data }, at: at(2) });
  showChaos();
  expect(lane("node2")?.slice(1)).toEqual([]);
  act(() => report(REPLACED, 3, 4));
  expect(lane("node2")?.slice(1)).toEqual(["Leader in term 4 from 0:03 to 0:04"]);
  expect(lane("node1")?.[0]).toBe("Leader in term 3 from 0:00 to 0:03");
  expect([lane("Fault"), lane("Writes")]).toEqual([["none injected"], ["none from this page"]]);
});

it("leaves a gap where the page received nothing", () => {
  const nodes = cluster(3, { node3: down("node3") });
  report(nodes, 0, 2);
  report(nodes, 8, 9);
  showChaos();
  expect(lane("node3")).toEqual(["Unreachable from 0:00 to 0:02", "Unreachable from 0:08 to 0:09"]);
});

it("forgets what is older than a minute", () => {
  report(cluster(4), 0, 9);
  report(cluster(3), 10, 100);
  showChaos();
  expect([lane("node1"), lane("node4")]).toEqual([["Leader in term 3 from 0:40 to 1:40"], undefined]);
});

it("keeps the whole run of a scenario, with the moments before and after it", () => {
  report(cluster(), 0, 10);
  store.dispatch({ type: "run_started", scenario: "leader-crash", steps: [], at: at(10) });
  report(REPLACED, 11, 80);
  store.dispatch({
    type: "run_ended",
    scenario: "leader-crash",
    verdict: { outcome: "passed", message: "", facts: [] },
  });
  report(REPLACED, 81, 200);
  showScenario();
  expect(lane("node1")).toEqual(["Leader in term 3 from 0:08 to 0:11", "Follower in term 4 from 0:11 to 1:22"]);
});

it("keeps the picture of a run that a reload has interrupted, and adds nothing to it", () => {
  persist(store);
  store.dispatch({ type: "run_started", scenario: "leader-crash", steps: [], at: at(0) });
  report(cluster(), 0, 5);
  window.dispatchEvent(new Event("pagehide"));
  store = storeWith({}, restore());
  report(REPLACED, 6, 9);
  showScenario();
  expect(lane("node1")).toEqual(["Leader in term 3 from 0:00 to 0:05"]);
});

it("gives writes that are close together one label, and shows errors apart", () => {
  report(cluster(), 0, 9);
  for (const elapsedMs of [2, 4, 3]) store.dispatch({ type: "write", at: at(9), elapsedMs, status: 200 });
  report(cluster(), 10, 50);
  store.dispatch({ type: "write", at: at(50), elapsedMs: 30, status: 200 });
  store.dispatch({ type: "write", at: at(50), elapsedMs: 5_000, status: 503 });
  showChaos();
  expect(document.querySelector("[data-lane=Writes]")).toHaveTextContent("3 × 2.0–4.0 ms30 ms");
  expect(lane("Errors")).toEqual(["503 after 5000 ms from 0:45 to 0:50"]);
});

it.each([
  ["put", 1],
  ["delete", 1],
  ["get", undefined],
])("shows a failed %s of the KV tab only if it is a write", async (kind, count) => {
  vi.stubGlobal("fetch", async () => new Response('{"error":"no leader"}', { status: 503 }));
  renderWith(<KvTab selected={kind} onSelect={vi.fn()} active />, store);
  fireEvent.click(screen.getByRole("button", { name: kind.toUpperCase() }));
  await screen.findByText("no leader");
  showChaos();
  expect(lane("Errors")?.length).toBe(count);
});
