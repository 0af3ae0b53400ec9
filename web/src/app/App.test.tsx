import { act, fireEvent, screen } from "@testing-library/react";
import { beforeAll, beforeEach, expect, it, vi } from "vitest";
import { App } from "@/app/App";
import { cluster, isolated, members, renderWith, storeWith } from "@/test/fixtures";

// Rendering the whole dashboard in jsdom can take several seconds on a busy machine.
vi.setConfig({ testTimeout: 60_000 });
// Some tabs are imported on demand. Import them in advance, so that a slow import cannot make a test time out.
beforeAll(() => import("@/app/lazyTabs"));
beforeEach(() => vi.stubGlobal("fetch", () => Promise.reject(new TypeError("no network in this test"))));

const go = (hash: string) =>
  act(() => {
    location.hash = hash;
    window.dispatchEvent(new HashChangeEvent("hashchange"));
  });
const controls = () => screen.getByRole("tablist", { name: "Dashboard" });
const selected = () => controls().querySelector("[aria-selected=true]")?.textContent;

it("opens the tab and the item in the address", async () => {
  location.hash = "#/chaos/loss";
  renderWith(<App />, storeWith({ cluster: cluster() }));
  expect(selected()).toBe("Chaos");
  expect(screen.getByLabelText("Loss")).toBeChecked();
  go("#/kv/delete");
  expect(selected()).toBe("KV ops");
  expect(await screen.findByRole("button", { name: "DELETE" })).toBeVisible();
});

it("opens on three columns: the cluster, the controls and the events", () => {
  renderWith(<App />, storeWith({ cluster: cluster() }));
  const columns = [...document.querySelectorAll("[id^=column-]")];
  expect(columns.map(({ id }) => id)).toEqual(["column-cluster", "column-controls", "column-timeline"]);
  for (const column of columns) expect(column).toBeVisible();
});

it("switches tabs with the arrow keys, and updates the address", () => {
  renderWith(<App />, storeWith({ cluster: cluster() }));
  fireEvent.keyDown(screen.getByRole("tab", { name: "Scenarios" }), { key: "ArrowLeft" });
  expect(location.hash).toBe("#/overview");
  expect(screen.getByRole("tab", { name: "Overview" })).toHaveFocus();
  go(location.hash);
  fireEvent.keyDown(screen.getByRole("tab", { name: "Overview" }), { key: "Home" });
  expect(location.hash).toBe("#/scenarios/happy-path");
});

it("adds no step to the history when a field of Settings gets the focus", () => {
  location.hash = "#/settings/heartbeat";
  renderWith(<App />, storeWith({ cluster: cluster() }));
  const steps = history.length;
  fireEvent.focus(screen.getByLabelText("Auto-heal delay"));
  expect([location.hash, history.length]).toEqual(["#/settings/auto-heal", steps]);
});

it("keeps text that was typed into a hidden tab", async () => {
  location.hash = "#/kv/put";
  renderWith(<App />, storeWith({ cluster: cluster() }));
  fireEvent.change(await screen.findByLabelText("Key"), { target: { value: "mine" } });
  go("#/chaos");
  go("#/kv");
  expect(screen.getByLabelText("Key")).toHaveValue("mine");
});

it("shows that it is reconnecting, how old the data is, and where the other dashboards are", () => {
  const known = { members: members([{ id: "node1" }, { id: "node2" }]), assessedAt: Date.now() - 125_000 };
  const { store } = renderWith(<App />, storeWith({ cluster: cluster(), ...known }));
  expect(screen.queryByText(/Reconnecting/)).toBeNull();
  act(() => store.dispatch({ type: "servedBy", node: "node1" }));
  act(() => store.dispatch({ type: "stream", status: "reconnecting", at: Date.now() }));
  expect(screen.getByRole("region", { name: "Connection" })).toHaveTextContent(/to node1.*is 2 min \d+ s old/);
  expect(screen.getByRole("link", { name: "node2" })).toHaveAttribute("href", "//node2:8000/");
  expect(document.title).toBe("? Unknown · Raftly");
  act(() => store.dispatch({ type: "stream", status: "open", at: Date.now() }));
  expect(screen.queryByText(/Reconnecting/)).toBeNull();
});

it("shows an injected fault and a button to heal it on every tab", () => {
  renderWith(<App />, storeWith({ cluster: cluster(), chaos: isolated("node2") }));
  expect(screen.getByRole("link", { name: "node2 is isolated" })).toHaveAttribute("href", "#/chaos");
  expect(screen.getByRole("button", { name: "Heal" })).toBeEnabled();
});

it("names no fault in the header while the node is lost, because the fault may have expired", () => {
  const { store } = renderWith(<App />, storeWith({ cluster: cluster(), chaos: isolated("node2") }));
  act(() => store.dispatch({ type: "stream", status: "reconnecting", at: Date.now() }));
  expect(screen.queryByRole("link", { name: "node2 is isolated" })).toBeNull();
});

it("cycles through the system, light and dark themes", () => {
  renderWith(<App />);
  const theme = () => document.documentElement.dataset["theme"];
  const button = screen.getByRole("button", { name: /^Theme/ });
  expect(theme()).toBeUndefined();
  fireEvent.click(button);
  expect(theme()).toBe("light");
  fireEvent.click(button);
  expect(theme()).toBe("dark");
  fireEvent.click(button);
  expect(theme()).toBeUndefined();
});
