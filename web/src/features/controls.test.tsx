// Tests the tabs with controls.
import { act, fireEvent, screen, waitFor, within } from "@testing-library/react";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { FaultsMark } from "@/app/FaultsMark";
import { ChaosTab } from "@/features/chaos/ChaosTab";
import { KvTab } from "@/features/kv/KvTab";
import { ScenariosTab } from "@/features/scenarios/ScenariosTab";
import { SettingsTab } from "@/features/settings/SettingsTab";
import { SessionContext } from "@/state/session";
import {
  asksBeforeLeaving,
  cluster,
  down,
  health,
  isolated,
  members,
  renderWith,
  rulesOn,
  send,
  session,
  status,
  storeWith,
} from "@/test/fixtures";
import type { Run } from "@/state/run";

const fetch = vi.fn<typeof globalThis.fetch>();
// The responses of the fake server, by method and path.
let answers: Record<string, { status?: number; body?: unknown; node?: string }>;
beforeEach(() => {
  answers = {};
  fetch.mockReset().mockImplementation((path, init) => {
    const {
      status: code = 200,
      body,
      node = "node1",
    } = answers[`${init?.method} ${path as string}`] ?? { status: 404, body: { error: "unexpected" } };
    return Promise.resolve(
      new Response(body === undefined ? null : JSON.stringify(body), {
        status: code,
        headers: { "Raftly-Node": node },
      }),
    );
  });
  vi.stubGlobal("fetch", fetch);
});
const bodies = (path: string) =>
  fetch.mock.calls
    .filter(([requestedPath, init]) => requestedPath === path && init?.body)
    .map(([, init]) => JSON.parse(init!.body as string) as unknown);
const press = (name: string) => fireEvent.click(screen.getByRole("button", { name }));
const type = (label: string, value: string) => fireEvent.change(screen.getByLabelText(label), { target: { value } });

const serving = health(3, { clients: { active: true, requests_last_minute: 1_200, watchers: 1, leases: 0 } });

it.each([
  ["a reader", session("eve", ["read"]), /requires the role (chaos|operate), which the token “eve” lacks/, true],
  ["-chaos=false", session("", [], { required: false, chaos: false }), /switched off on this node/, false],
])("disables what the node would refuse with %s, and says why", async (_, user, reason, noSettings) => {
  answers["GET /api/cluster/config"] = { body: { nodes: [{ node: "n", election_timeout_ms: 300, heartbeat_ms: 40 }] } };
  renderWith(
    <SessionContext.Provider value={user}>
      <ScenariosTab selected="leader-crash" onSelect={vi.fn()} />
      <ChaosTab selected="loss" onSelect={vi.fn()} />
      <SettingsTab selected="heartbeat" onSelect={vi.fn()} />
    </SessionContext.Provider>,
    storeWith({ cluster: cluster(), health: health() }),
  );
  await screen.findByText("300 ms");
  const names = ["Run", "Heal all", "Drop messages", "Apply to all nodes", "Reset"];
  const disabled = names.map((name) => screen.getByText<HTMLButtonElement>(name, { selector: "button" }).disabled);
  expect(disabled).toEqual([true, true, true, noSettings, noSettings]);
  expect(screen.getAllByText(reason)).toHaveLength(noSettings ? 3 : 2);
});

describe("ScenariosTab", () => {
  const runs = (run: Partial<Run>, running: string | null = null) => ({
    runs: { running, latest: { "leader-crash": { scenario: "leader-crash", startedAt: 0, steps: [], ...run } } },
  });

  it("shows the steps before the first run, and starts it", () => {
    const run = vi.fn(() => Promise.resolve());
    renderWith(
      <ScenariosTab selected="leader-crash" onSelect={vi.fn()} />,
      storeWith({ cluster: cluster(), health: health() }),
      {
        run,
        cancel: vi.fn(),
      },
    );
    expect(screen.getAllByText("pending")).toHaveLength(6);
    expect(screen.getByText(/healed automatically after 4 s/)).toBeInTheDocument();
    expect(screen.getByRole("complementary")).toHaveTextContent("§5.2");
    press("Run");
    expect(run).toHaveBeenCalledWith(expect.objectContaining({ id: "leader-crash" }));
  });

  it("asks before it injects a fault into a cluster that serves clients", () => {
    const run = vi.fn(() => Promise.resolve());
    const store = storeWith({ cluster: cluster(), health: serving });
    renderWith(<ScenariosTab selected="leader-crash" onSelect={vi.fn()} />, store, { run, cancel: vi.fn() });
    press("Run");
    expect(screen.getByRole("alertdialog", { name: "Isolate node1 for 4 s?" })).toHaveTextContent("all writes stop");
    press("Cancel");
    expect(run).not.toHaveBeenCalled();
    press("Run");
    press("Inject the fault");
    expect(run).toHaveBeenCalledExactlyOnceWith(expect.anything(), { kind: "isolate", node: "node1" });
  });

  it("shows the progress of a run, and can cancel it", () => {
    const cancel = vi.fn();
    const steps: Run["steps"] = [
      { title: "one", status: "done", note: "node1" },
      { title: "two", status: "running" },
    ];
    const store = storeWith(
      { cluster: cluster(), health: health() },
      runs({ steps, healAt: Date.now() + 2_000 }, "leader-crash"),
    );
    renderWith(<ScenariosTab selected="leader-crash" onSelect={vi.fn()} />, store, { run: vi.fn(), cancel });
    expect(screen.getByText("running").closest("li")).toHaveAttribute("aria-current", "step");
    expect(screen.getByRole("timer")).toHaveTextContent(/healed in \d\.\d s/);
    fireEvent.click(screen.getByRole("button", { name: "Cancel" }), { detail: 2 });
    expect(cancel, "after the second click of a double click on Run").not.toHaveBeenCalled();
    press("Cancel");
    expect(cancel).toHaveBeenCalled();
  });

  it("shows the verdict with its facts", () => {
    const verdict = {
      outcome: "passed" as const,
      message: "node2 replaced node1.",
      facts: [{ label: "Term", value: "3 → 4" }],
    };
    const store = storeWith({ cluster: cluster(), health: health() }, runs({ verdict }));
    renderWith(<ScenariosTab selected="leader-crash" onSelect={vi.fn()} />, store);
    const box = screen.getByRole("status");
    expect(box).toHaveTextContent("Verdict: as expected. node2 replaced node1.");
    expect(within(box).getByText("3 → 4")).toBeInTheDocument();
    expect(screen.getByRole("button", { name: "Run again" })).toBeEnabled();
  });

  it("disables a scenario that needs more nodes", () => {
    renderWith(<ScenariosTab selected="leader-crash" onSelect={vi.fn()} />, storeWith({ cluster: cluster(2) }));
    expect(screen.getByRole("button", { name: "Run" })).toBeDisabled();
    expect(screen.getByText("This scenario needs at least 3 nodes.")).toBeInTheDocument();
  });
});

describe("ChaosTab", () => {
  const show = (selected: string) =>
    renderWith(
      <ChaosTab selected={selected} onSelect={vi.fn()} />,
      storeWith({ cluster: cluster(), health: health() }),
    );

  it("isolates the selected node for a limited time", async () => {
    answers["POST /api/cluster/chaos/isolate"] = { body: { action: "isolate", results: [] } };
    show("isolate");
    fireEvent.change(screen.getByLabelText("Node"), { target: { value: "node3" } });
    fireEvent.submit(screen.getByLabelText("Node").closest("form")!);
    await waitFor(() => expect(bodies("/api/cluster/chaos/isolate")).toEqual([{ node: "node3", for_ms: 60_000 }]));
  });

  it.each([
    [serving, "This cluster serves clients: 1,200 requests in the last minute, 1 watcher."],
    [null, "This cluster may be serving clients."],
  ])("sends nothing without a confirmation, unless the cluster is known to be idle (case %#)", async (now, text) => {
    renderWith(<ChaosTab selected="loss" onSelect={vi.fn()} />, storeWith({ cluster: cluster(), health: now }));
    press("Drop messages");
    expect(screen.getByRole("alertdialog")).toHaveTextContent(text);
    press("Cancel");
    expect(fetch).not.toHaveBeenCalled();
    press("Drop messages");
    press("Inject the fault");
    await waitFor(() => expect(bodies("/api/cluster/chaos/loss")).toHaveLength(1));
  });

  it.each([
    ["isolate", { node: "node2" }],
    ["partition", { a: "node2", b: "node3" }],
    ["delay", { node: "node2" }],
    ["loss", { node: "node2" }],
  ])("spares the page's own node with the defaults of %s", async (kind, targets) => {
    const { store } = show(kind);
    act(() => store.dispatch({ type: "servedBy", node: "node1" }));
    fireEvent.submit(document.querySelector("form")!);
    await screen.findByRole("alert");
    expect(bodies(`/api/cluster/chaos/${kind}`)).toMatchObject([targets]);
  });

  it("does not send a delay that is out of range", () => {
    show("delay");
    fireEvent.change(screen.getByRole("spinbutton", { name: "Delay" }), { target: { value: "6000" } });
    const button = screen.getByRole("button", { name: "Delay" });
    expect(button).toBeDisabled();
    fireEvent.submit(button.closest("form")!);
    expect(fetch).not.toHaveBeenCalled();
  });

  it("shows the server's error", async () => {
    answers["POST /api/cluster/chaos/loss"] = { status: 400, body: { error: "loss_rate: too high" } };
    show("loss");
    press("Drop messages");
    expect(await screen.findByRole("alert")).toHaveTextContent("Failed: loss_rate: too high");
  });

  it("does not know the outcome without a response, until the nodes list the fault", async () => {
    fetch.mockRejectedValue(new TypeError());
    const { store } = show("isolate");
    press("Isolate");
    expect(await screen.findByRole("alert")).toHaveTextContent("Outcome unknown");
    send(store, { type: "chaos", timestamp: 2, data: isolated("node3") });
    expect(screen.getByRole("alert")).toBeInTheDocument();
    send(store, { type: "chaos", timestamp: 2, data: isolated("node1") });
    expect(screen.queryByRole("alert")).toBeNull();
  });

  it("lists the active faults, and heals them", async () => {
    answers["POST /api/cluster/chaos/heal"] = { body: { healed: { node1: "ok", node2: "ok", node3: "rejected" } } };
    const { store } = renderWith(
      <ChaosTab selected="isolate" onSelect={vi.fn()} />,
      storeWith({ cluster: cluster(3, { node3: down("node3") }), chaos: isolated("node2") }),
    );
    expect(screen.getByText("1 fault is active.")).toBeInTheDocument();
    expect(within(screen.getByRole("region", { name: "Active faults" })).getByRole("listitem")).toHaveTextContent(
      "node2 is isolateduntil healed",
    );
    press("Heal all");
    expect(await screen.findByRole("alert")).toHaveTextContent("no confirmation from node3 (rejected)");
    send(store, status(cluster()));
    expect(screen.getByRole("alert")).toBeInTheDocument();
    send(store, { type: "chaos", timestamp: 2, data: rulesOn("node1", []) });
    expect(screen.queryByRole("alert")).toBeNull();
  });

  it("keeps the header's message about Heal while a node may still have a fault", async () => {
    answers["POST /api/cluster/chaos/heal"] = { body: { healed: { node1: "ok", node3: "no answer" } } };
    const { store } = renderWith(<FaultsMark />, storeWith({ cluster: cluster(), chaos: isolated("node2") }));
    press("Heal");
    await screen.findByRole("alert");
    send(store, { type: "chaos", timestamp: 2, data: { peers: [{ node: "node3", rules: [], error: "no answer" }] } });
    expect(screen.getByRole("alert")).toHaveTextContent("no confirmation from node3");
  });
});

describe("KvTab", () => {
  it("writes a key, and shows which node handled the request", async () => {
    answers["PUT /keys/hello"] = { node: "node2" };
    const store = storeWith();
    store.dispatch({ type: "servedBy", node: "node1" });
    renderWith(<KvTab selected="put" onSelect={vi.fn()} active />, store);
    press("PUT");
    expect(await screen.findByText("Forwarded by node1 to the leader node2")).toBeInTheDocument();
    expect(bodies("/keys/hello")).toEqual([{ value: "world" }]);
    expect(store.get().timeline.events[0]).toMatchObject({ kind: "kv", title: "PUT hello" });
  });

  it.each([
    ["node2", true],
    ["node3", false],
  ])("blames an error on the page's node2 only if it is cut off (%s is isolated)", async (target, blamed) => {
    answers["PUT /keys/hello"] = { status: 503, body: { error: "no leader" } };
    const nodes = members([{ id: "node1" }, { id: "node2" }, { id: "node3" }]);
    const store = storeWith({ cluster: cluster(), health: health(), chaos: isolated(target), members: nodes });
    store.dispatch({ type: "servedBy", node: "node2" });
    renderWith(<KvTab selected="put" onSelect={vi.fn()} active />, store);
    press("PUT");
    const result = (await screen.findByText("no leader")).closest("li")!;
    expect(result.textContent!.includes("node2, which serves this page, is cut off")).toBe(blamed);
    expect(within(result).queryByRole("link")?.getAttribute("href")).toBe(blamed ? "//node1:8000/" : undefined);
  });

  it("sends a stale read if it is selected", async () => {
    answers["GET /keys/hello?consistency=stale"] = { body: { key: "hello", value: "old" } };
    renderWith(<KvTab selected="get" onSelect={vi.fn()} active />);
    fireEvent.click(screen.getByLabelText(/^Stale/));
    press("GET");
    expect(await screen.findByText("old")).toBeInTheDocument();
  });

  it("lets the browser ask before it discards a value that was not written", async () => {
    answers["PUT /keys/hello"] = {};
    renderWith(<KvTab selected="put" onSelect={vi.fn()} active />);
    expect(asksBeforeLeaving()).toBe(false);
    type("Value", "mine");
    expect(asksBeforeLeaving()).toBe(true);
    press("PUT");
    await waitFor(() => expect(asksBeforeLeaving()).toBe(false));
  });

  it("puts a key with a time to live", async () => {
    answers["PUT /keys/hello"] = {};
    renderWith(<KvTab selected="put" onSelect={vi.fn()} active />);
    type("Time to live (s)", "90");
    press("PUT");
    await screen.findByText("Written with a time to live of 1 min 30 s");
    expect(bodies("/keys/hello")).toEqual([{ value: "world", ttl_ms: 90_000 }]);
  });

  it("gets the whole value with its line breaks, and the remaining time", async () => {
    const value = " a\n\n  b\n".repeat(200);
    answers["GET /keys/hello"] = { body: { key: "hello", value, remaining_ms: 41_500 } };
    renderWith(<KvTab selected="get" onSelect={vi.fn()} active />);
    press("GET");
    await screen.findByText(/Had 41 s left to live/);
    expect(document.querySelector("li pre")?.textContent).toBe(value);
  });

  it("shows a missing key as a result", async () => {
    answers["GET /keys/hello"] = { status: 404, body: { error: "not found" } };
    renderWith(<KvTab selected="get" onSelect={vi.fn()} active />);
    press("GET");
    expect(await screen.findByText("Key not found.")).toBeInTheDocument();
  });

  it("does not send a key that is too long", () => {
    renderWith(<KvTab selected="delete" onSelect={vi.fn()} active />);
    type("Key", "k".repeat(1025));
    expect(screen.getByRole("button", { name: "DELETE" })).toBeDisabled();
  });
});

describe("SettingsTab", () => {
  const row = (node: string, error?: string) => ({
    node,
    election_timeout_ms: 300,
    heartbeat_ms: 40,
    ...(error && { error }),
  });
  const restarted = { ...row("node2"), heartbeat_ms: 77 };
  const show = () => {
    const store = storeWith();
    store.dispatch({ type: "stream", status: "open", at: 1 });
    return renderWith(<SettingsTab selected="heartbeat" onSelect={vi.fn()} />, store);
  };
  beforeEach(() => void (answers["GET /api/cluster/config"] = { body: { nodes: [row("node1"), row("node2")] } }));

  it("starts with the current timings", async () => {
    show();
    await waitFor(() => expect(screen.getByLabelText("Election timeout")).toHaveValue(300));
    expect(screen.getByLabelText("Heartbeat")).toHaveValue(40);
    expect(screen.getAllByRole("row")).toHaveLength(3);
  });

  it("applies new timings to all nodes", async () => {
    answers["POST /api/cluster/config"] = { body: { nodes: [row("node1"), row("node2")] } };
    show();
    await screen.findByText("node2");
    type("Heartbeat", "40");
    press("Apply to all nodes");
    expect(await screen.findByText("Applied to all 2 nodes")).toBeInTheDocument();
    expect(bodies("/api/cluster/config")).toEqual([{ election_timeout_ms: 300, heartbeat_ms: 40 }]);
  });

  it.each([
    [
      "a restart with other values",
      () => (answers["GET /api/cluster/config"] = { body: { nodes: [row("node1"), restarted] } }),
    ],
    ["an edit", () => type("Heartbeat", "41")],
  ])(
    "no longer calls the timings applied after %s",
    async (_, change) => {
      answers["POST /api/cluster/config"] = { body: { nodes: [row("node1"), row("node2")] } };
      show();
      await screen.findByText("node2");
      press("Apply to all nodes");
      await screen.findByText("Applied to all 2 nodes");
      change();
      await waitFor(() => expect(screen.queryByText(/^Applied/)).toBeNull(), { timeout: 20_000 });
    },
    30_000,
  );

  it("rejects a heartbeat that is not below the timeout, and warns about one above half of it", async () => {
    show();
    await screen.findByText("node2");
    type("Heartbeat", "300");
    expect(screen.getByText("The heartbeat must be below the election timeout")).toBeInTheDocument();
    expect(screen.getByRole("button", { name: "Apply to all nodes" })).toBeDisabled();
    type("Heartbeat", "151");
    expect(screen.getByText(/more than half/)).toBeInTheDocument();
    expect(screen.getByRole("button", { name: "Apply to all nodes" })).toBeEnabled();
  });

  it.each([
    [
      { body: { nodes: [row("node1"), row("node2", "no answer")] } },
      "no confirmation from node2 (no answer); all other nodes confirmed",
    ],
    [{ status: 504 }, "HTTP 504"],
  ])("does not know whether timings were applied without a confirmation (case %#)", async (answer, reason) => {
    answers["POST /api/cluster/config"] = answer;
    show();
    await screen.findByText("node2");
    press("Apply to all nodes");
    expect(await screen.findByRole("alert")).toHaveTextContent(`Outcome unknown: ${reason}`);
  });

  it("reports unconfirmed timings until every node has them", async () => {
    const changed = (node: string) => ({ ...row(node), heartbeat_ms: 41 });
    answers["POST /api/cluster/config"] = { status: 504 };
    const { store } = show();
    await screen.findByText("node2");
    type("Heartbeat", "41");
    answers["GET /api/cluster/config"] = { body: { nodes: [changed("node1"), row("node2")] } };
    press("Apply to all nodes");
    await screen.findByText("41 ms");
    act(() => store.dispatch({ type: "stream", status: "reconnecting", at: 2 }));
    expect(screen.getByRole("alert")).toHaveTextContent("Outcome unknown");
    answers["GET /api/cluster/config"] = { body: { nodes: [changed("node1"), changed("node2")] } };
    act(() => store.dispatch({ type: "stream", status: "open", at: 3 }));
    await waitFor(() => expect(screen.queryByRole("alert")).toBeNull());
  });

  it("lets the browser ask before it discards timings that are not in force", async () => {
    show();
    await screen.findByText("node2");
    type("Heartbeat", "41");
    expect(asksBeforeLeaving()).toBe(true);
    type("Heartbeat", "40");
    expect(asksBeforeLeaving()).toBe(false);
  });

  it("saves the auto-heal delay as soon as it is valid, but not the beginning of an invalid one", async () => {
    const { store } = show();
    await screen.findByText("node2");
    for (const text of ["6", "60"]) type("Auto-heal delay", text);
    expect(store.get().preferences.autoHealMs).toBe(4_000);
    type("Auto-heal delay", "12");
    expect(store.get().preferences.autoHealMs).toBe(12_000);
  });

  it("resets the timings of all nodes, and the auto-heal delay", async () => {
    const { store } = show();
    await screen.findByText("node2");
    type("Auto-heal delay", "12");
    type("Heartbeat", "41");
    answers["GET /api/cluster/config"] = answers["POST /api/cluster/config"] = { body: { nodes: [restarted] } };
    press("Reset");
    await screen.findByText("Restored the timings of the flags on node2");
    expect(bodies("/api/cluster/config")).toEqual([{ reset: true }]);
    expect(screen.getByLabelText("Heartbeat")).toHaveValue(77);
    expect(store.get().preferences.autoHealMs).toBe(4_000);
  });
});
