import { act, fireEvent, screen, within } from "@testing-library/react";
import { expect, it, vi } from "vitest";
import { Overview } from "@/app/Overview";
import { cluster, health, problem, renderWith, send, silentNode3, status, storeWith } from "@/test/fixtures";

const value = (name: string) => document.querySelector(`[data-pill=${name}] [data-value]`)?.textContent;
const replicating = () => document.querySelectorAll("[data-kind=replication]").length;

it("shows the server's assessment, although every node reports that it is fine", () => {
  renderWith(<Overview />, storeWith({ cluster: cluster(), health: silentNode3() }));
  expect(["health", "voters", "margin"].map(value)).toEqual(["▲ Degraded", "2/3", "0 voters"]);
  const item = within(screen.getByRole("region", { name: "Problems (1)" })).getByRole("listitem");
  expect(item).toHaveTextContent(/node3 is ill.*for 41 s.*Seen\.What to do: Run this\./);
  expect(within(item).getByText("this").closest("code")?.textContent).toBe("this");
  expect(screen.getByRole("row", { name: /node3/ })).toHaveTextContent("443");
  expect(within(item).queryByRole("button")).toBeNull();
  expect(replicating()).toBe(1);
});

it("names the first problem in the banner of a degraded cluster", () => {
  renderWith(<Overview />, storeWith({ cluster: cluster(), health: silentNode3() }));
  expect(screen.getByRole("region", { name: "Cluster health" })).toHaveTextContent("node3 is ill.");
});

it("counts the reachable voters if the node has no majority", () => {
  const lost = { reachable: false };
  const change = { state: "critical", leader_id: "", voters_available: 0, failures_tolerated: -1 } as const;
  const alone = health(3, change, { node2: lost, node3: lost });
  renderWith(<Overview />, storeWith({ cluster: cluster(), health: alone }));
  expect(document.querySelector("[data-pill=voters]")).toHaveTextContent("Voters reachable1/3a majority is 2");
});

it("claims nothing about the present while the event stream is lost", () => {
  const { store } = renderWith(<Overview />, storeWith({ cluster: cluster(), health: health() }));
  expect([value("health"), replicating()]).toEqual(["✓ Healthy", 2]);
  act(() => store.dispatch({ type: "stream", status: "reconnecting", at: 2_000 }));
  expect([...["health", "voters", "margin"].map(value), replicating()]).toEqual(["? Unknown", "—", "—", 0]);
  expect(screen.getByRole("table")).not.toHaveTextContent("Healthy");
});

it("claims nothing if the stream is open but the server repeats an old assessment", () => {
  const { store } = renderWith(<Overview />);
  send(store, { type: "health", timestamp: 1_000, data: health() });
  send(store, { type: "health", timestamp: 9_000, data: health() });
  send(store, status(cluster()), 9_000);
  expect(value("health")).toBe("? Unknown");
  send(store, { type: "health", timestamp: 9_500, data: health(3, { timestamp: 9_500 }) });
  expect(value("health")).toBe("✓ Healthy");
});

it.each(["HTTPS", "plain HTTP"])("shows the command that solves a problem, and copies it over %s", async (origin) => {
  const command = "raftly-client node1:8000 member replace node3";
  const copied = vi.fn();
  vi.stubGlobal("navigator", origin === "HTTPS" ? { clipboard: { writeText: copied } } : {});
  document.execCommand = () => !fireEvent.copy(document, { clipboardData: { setData: copied } });
  const problems = [problem("directory_lost", "node3", { command })];
  renderWith(<Overview />, storeWith({ cluster: cluster(), health: { ...silentNode3(), problems } }));
  expect(screen.getByText("replace").closest("code")?.textContent).toBe(command);
  fireEvent.click(screen.getByRole("button", { name: "Copy" }));
  await screen.findByText("Copied");
  expect(copied.mock.lastCall).toContain(command);
});

it.each([
  ["directory_lost", "Directory lost"],
  ["address_wrong", "Address wrong"],
])("names the problem %s instead of a partition", (kind, label) => {
  const nodes = cluster(3, { node3: { state: "PreCandidate", leader_id: "" } });
  const problems = [problem(kind, "node3")];
  renderWith(<Overview />, storeWith({ cluster: nodes, health: { ...silentNode3(), problems } }));
  expect(value("health")).toBe("▲ Degraded");
  expect(document.querySelector("[data-mark=node3]")).toHaveTextContent(label);
});
