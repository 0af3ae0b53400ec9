import { act, fireEvent, screen } from "@testing-library/react";
import { expect, it } from "vitest";
import { Timeline } from "@/features/timeline/Timeline";
import { health, history, historyEvent, renderWith, send, silentNode3, storeWith } from "@/test/fixtures";

function someEvents() {
  const store = storeWith();
  const events = [
    historyEvent(1_000, "problem_began", { severity: "warning", text: "node3 is silent." }),
    historyEvent(1_500, "problem_began", { severity: "critical", text: "No majority.", reported_by: ["node3"] }),
    historyEvent(3_000, "leader_elected"),
  ];
  store.dispatch({ type: "history", history: history(events) });
  store.dispatch({ type: "note", kind: "kv", at: 2_000, title: "PUT a" });
  renderWith(<Timeline />, store);
}
const kinds = () => screen.queryAllByRole("listitem").map((item) => item.dataset["kind"]);

it("merges the server's history with the page's own events, newest first", () => {
  someEvents();
  expect(kinds()).toEqual(["leader_elected", "kv", "problem_began", "problem_began"]);
});

it("names the source of a problem that only a minority of the nodes has reported", () => {
  someEvents();
  expect(screen.getByText("No majority.").closest("li")).toHaveTextContent("reported only by node3");
  expect(screen.getByText("node3 is silent.").closest("li")).not.toHaveTextContent("reported");
});

it("shows a lost node in red as soon as the assessment names it, and only once", () => {
  const { store } = renderWith(<Timeline />);
  send(store, { type: "health", timestamp: 0, data: silentNode3() });
  expect(screen.getByText("Seen.").closest("li")!.firstChild).toHaveClass("text-down");
  expect(screen.getByText("Seen.")).not.toHaveClass("text-down");
  const events = [
    historyEvent(900, "fault_injected"),
    historyEvent(1_000, "problem_began", { kind: "not_acknowledging" }),
    historyEvent(1_000, "problem_began", { kind: "fault_injected", node_id: "" }),
  ];
  act(() => store.dispatch({ type: "history", history: history(events) }));
  expect(kinds()).toEqual(["problem_began", "fault_injected"]);
});

it("keeps a problem that has ended before the history recorded it", () => {
  const { store } = renderWith(<Timeline />);
  send(store, { type: "health", timestamp: 0, data: silentNode3() });
  const data = { ...silentNode3(), timestamp: silentNode3().timestamp + 500, problems: [] };
  send(store, { type: "health", timestamp: 0, data });
  expect(kinds()).toEqual(["problem_ended", "problem_began"]);
});

it("shows a problem at the time of its evidence, after the events that led to it", () => {
  const { store } = renderWith(<Timeline />);
  const { timestamp, problems } = silentNode3();
  act(() => store.dispatch({ type: "note", kind: "kv", at: timestamp - 1, title: "PUT a" }));
  const data = { ...silentNode3(), problems: problems.map((problem) => ({ ...problem, since: timestamp - 900 })) };
  send(store, { type: "health", timestamp: 0, data });
  expect(kinds()).toEqual(["problem_began", "kv"]);
});

it("marks a new term in amber", () => {
  const { store } = renderWith(<Timeline />);
  act(() => store.dispatch({ type: "history", history: history([historyEvent(1_000, "term_began")]) }));
  expect(screen.getByRole("listitem").firstChild).toHaveClass("text-candidate");
});

it("can be filtered", () => {
  someEvents();
  fireEvent.click(screen.getByLabelText("Problems"));
  expect(kinds()).toEqual(["problem_began", "problem_began"]);
  fireEvent.click(screen.getByLabelText("This page"));
  expect(kinds()).toEqual(["kv"]);
});

it("shows a scenario's steps only under This page, and its verdict also under All", () => {
  const { store } = renderWith(<Timeline />);
  act(() => store.dispatch({ type: "note", kind: "scenario_step", at: 1, title: "Write 5 keys" }));
  act(() => store.dispatch({ type: "note", kind: "scenario", at: 2, title: "Happy path: passed" }));
  expect(kinds()).toEqual(["scenario"]);
  fireEvent.click(screen.getByLabelText("This page"));
  expect(kinds()).toEqual(["scenario", "scenario_step"]);
});

it("claims that nothing has happened only if the server says so", () => {
  const { store } = renderWith(<Timeline />);
  expect(screen.queryByText("No events.")).toBeNull();
  act(() => store.dispatch({ type: "history", history: history([]) }));
  expect(screen.getByText("No events.")).toBeInTheDocument();
  act(() => store.dispatch({ type: "history_failed", error: "HTTP 502", refused: false }));
  expect(screen.queryByText("No events.")).toBeNull();
  expect(screen.getByText("Events may be missing: HTTP 502.")).toBeInTheDocument();
});

it.each([
  ["was no member", health(2), []],
  ["had not started", health(3, {}, { node3: { reachable: false, acknowledging: false } }), []],
  ["was acknowledging", health(), ["problem_ended", "problem_began"]],
])("reports a brief silence only of a node that has lost contact: it %s", (_, before, expected) => {
  const { store } = renderWith(<Timeline />);
  [before, silentNode3(), silentNode3(), health()].forEach((data, i) =>
    send(store, { type: "health", timestamp: 0, data: { ...data, timestamp: 1_000 + i } }),
  );
  expect(kinds()).toEqual(expected);
});
