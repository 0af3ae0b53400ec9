// @vitest-environment jsdom
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { healAll, injectFault, type Fault } from "@/api/chaos";
import { deleteKeys, putKey } from "@/api/keys";
import { RequestError } from "@/api/request";
import type { ClusterNode, Rule } from "@/api/types";
import { scenarios } from "@/scenarios";
import { createRunner } from "@/scenarios/runner";
import type { AppStore } from "@/state/state";
import { cluster, health, isolated, silentNode3, rulesOn, status, storeWith } from "@/test/fixtures";

vi.mock("@/api/chaos", async (original) => ({ ...(await original<object>()), injectFault: vi.fn(), healAll: vi.fn() }));
vi.mock("@/api/keys", () => ({ putKey: vi.fn(), deleteKeys: vi.fn() }));

// A fake cluster for scenarios. It commits every write. A test defines its reaction to faults with `onFault`.
class StubCluster {
  commit_index = 10;
  nodes: Record<string, Partial<ClusterNode>> = {};
  onFault: (fault: Fault) => void = () => undefined;
  onHeal: () => void = () => undefined;

  constructor(readonly store: AppStore) {
    vi.mocked(injectFault).mockImplementation((fault, for_ms) => {
      setTimeout(() => this.removeFault(), for_ms);
      if ("node" in fault) this.listRules([{ id: `${fault.kind}-${fault.node}-in`, action: "drop" }]);
      this.onFault(fault);
      return Promise.resolve([]);
    });
    vi.mocked(healAll).mockImplementation(() => {
      this.removeFault();
      return Promise.resolve();
    });
    vi.mocked(putKey).mockImplementation(() => {
      ++this.commit_index;
      this.report();
      return Promise.resolve({ data: undefined, node: "node1", status: 200, elapsedMs: 4, version: this.commit_index });
    });
    this.report();
  }

  listRules(rules: Rule[]) {
    this.store.dispatch({
      type: "frame",
      frame: { type: "chaos", timestamp: 1, data: rulesOn("node1", rules) },
      at: 1,
    });
  }

  removeFault() {
    this.listRules([]);
    this.nodes = Object.fromEntries(
      Object.entries(this.nodes).map(([id, node]) => [id, { ...node, commit_index: this.commit_index }]),
    );
    this.onHeal();
    this.report();
  }

  report() {
    const base = { commit_index: this.commit_index };
    const all = ["node1", "node2", "node3"].map((id): [string, Partial<ClusterNode>] => [
      id,
      { ...base, ...this.nodes[id] },
    ]);
    const frame = status(cluster(3, Object.fromEntries(all)));
    this.store.dispatch({ type: "frame", frame, at: Date.now() });
  }

  // After a delay, updates the given nodes and advances the commit index.
  later(ms: number, nodes: Record<string, Partial<ClusterNode>>, commits = 0) {
    setTimeout(() => {
      this.nodes = { ...this.nodes, ...nodes };
      this.commit_index += commits;
      this.report();
    }, ms);
  }
}

const scenario = (id: string) => scenarios.find((each) => each.id === id)!;
let store: AppStore;
let stub: StubCluster;

beforeEach(() => {
  vi.resetAllMocks();
  vi.useFakeTimers();
  store = storeWith({ health: health(), assessedAt: Date.now() });
  store.dispatch({ type: "servedBy", node: "node2" });
  stub = new StubCluster(store);
});
afterEach(() => void vi.useRealTimers());

async function runToTheEnd(id: string) {
  const done = createRunner(store).run(scenario(id));
  await vi.runAllTimersAsync();
  await done;
  return store.get().runs.latest[id]!;
}

const fact = (run: { verdict?: { facts: { label: string; value: string }[] } }, label: string) =>
  run.verdict?.facts.find((each) => each.label === label)?.value;
const stepStatuses = (run: { steps: { status: string }[] }) => run.steps.map((step) => step.status);

const replaceLeader = () => {
  stub.onFault = () => {
    stub.nodes = { node1: { commit_index: 10 } };
    stub.later(
      200,
      { node2: { state: "Leader", term: 4, leader_id: "node2" }, node3: { term: 4, leader_id: "node2" } },
      1,
    );
    stub.later(250, { node1: { state: "PreCandidate", leader_id: "", commit_index: 10 } });
  };
  stub.onHeal = () => (stub.nodes["node1"] = { state: "Follower", term: 4, leader_id: "node2" });
};

describe("verdicts", () => {
  it("happy path: every node commits every write, and no fault is injected", async () => {
    const run = await runToTheEnd("happy-path");
    expect(run.verdict).toMatchObject({ outcome: "passed" });
    expect(stepStatuses(run)).toEqual(["done", "done", "done"]);
    expect(fact(run, "Commit index")).toBe("10 → 15");
    expect(fact(run, "Time without a leader")).toBe("none seen");
    expect(putKey).toHaveBeenCalledTimes(5);
    expect(injectFault).not.toHaveBeenCalled();
    expect(healAll).not.toHaveBeenCalled();
  });

  it("leader crash: reports the new leader, the time without a leader and the term", async () => {
    replaceLeader();
    const run = await runToTheEnd("leader-crash");
    expect(injectFault).toHaveBeenCalledWith({ kind: "isolate", node: "node1" }, 4_000, expect.any(AbortSignal));
    expect(run.verdict).toMatchObject({ outcome: "passed" });
    expect(run.verdict?.message).toContain("node2 replaced node1 200 ms after the isolation");
    expect(fact(run, "Leader")).toBe("node1 → node2");
    expect(fact(run, "Term")).toBe("3 → 4");
    expect(fact(run, "Time without a leader")).toBe("200 ms");
  });

  it("leader crash: measures the election even if it ends before the injection is confirmed", async () => {
    replaceLeader();
    const inject = vi.mocked(injectFault).getMockImplementation()!;
    vi.mocked(injectFault).mockImplementation((...args) => {
      const result = inject(...args);
      return new Promise((resolve) => setTimeout(() => resolve(result), 500));
    });
    expect(fact(await runToTheEnd("leader-crash"), "Time without a leader")).toBe("200 ms");
  });

  it("leader crash: waits for a commit if this page is served by the isolated node", async () => {
    replaceLeader();
    store.dispatch({ type: "servedBy", node: "node1" });
    const run = await runToTheEnd("leader-crash");
    expect(run.verdict).toMatchObject({ outcome: "passed" });
    expect(run.verdict?.message).toContain("could not write");
    expect(putKey).not.toHaveBeenCalled();
  });

  it("minority partition: the isolated node misses entries, and never leads", async () => {
    stub.onFault = () => stub.later(300, { node3: { state: "PreCandidate", leader_id: "", commit_index: 10 } });
    stub.onHeal = () => (stub.nodes = {});
    const run = await runToTheEnd("minority-partition");
    expect(injectFault).toHaveBeenCalledWith({ kind: "isolate", node: "node3" }, 4_000, expect.any(AbortSignal));
    expect(run.verdict).toMatchObject({ outcome: "passed" });
    expect(fact(run, "node3 missed")).toBe("3 writes");
    expect(fact(run, "Term")).toBe("3, unchanged");
  });

  it("packet loss: counts the losses that the nodes report", async () => {
    stub.onFault = () => {
      const links = [
        { from: "node1", to: "node3", appends: 9, votes: 0, losses: 4 },
        { from: "node1", to: "node2", appends: 9, votes: 0, losses: 0 },
      ];
      setTimeout(
        () =>
          store.dispatch({ type: "frame", frame: { type: "links", timestamp: 1, data: { links } }, at: Date.now() }),
        500,
      );
    };
    const run = await runToTheEnd("packet-loss");
    expect(injectFault).toHaveBeenCalledWith(
      { kind: "loss", node: "node3", loss_rate: 0.4 },
      4_000,
      expect.any(AbortSignal),
    );
    expect(run.verdict).toMatchObject({ outcome: "passed" });
    expect(fact(run, "Messages lost")).toBe("4 reported");
  });

  it("slow follower: the outcome is unexpected if writes wait for it", async () => {
    vi.mocked(putKey).mockResolvedValue({ data: undefined, node: "node1", status: 200, elapsedMs: 450, version: 1 });
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict).toMatchObject({ outcome: "unexpected" });
    expect(run.verdict?.message).toContain("no faster than the slow node");
  });

  it("packet loss: the outcome is unexpected if there was an election", async () => {
    stub.onFault = () =>
      stub.later(900, {
        node2: { state: "Leader", term: 4, leader_id: "node2" },
        node1: { state: "Follower", term: 4, leader_id: "node2" },
        node3: { term: 4, leader_id: "node2" },
      });
    const run = await runToTheEnd("packet-loss");
    expect(run.verdict).toMatchObject({ outcome: "unexpected" });
    expect(fact(run, "Leader")).toBe("node1 → node2");
  });
});

describe("what a scenario counts", () => {
  it("excludes an election after the fault has ended", async () => {
    const follower = { state: "Follower", term: 4, leader_id: "node2" } as const;
    stub.onFault = () => stub.later(1_000, { node3: { commit_index: 10 } });
    stub.onHeal = () => {
      stub.nodes = { node3: { commit_index: 10 } };
      stub.later(100, { node1: follower, node2: { ...follower, state: "Leader" }, node3: follower }, 50);
    };
    const run = await runToTheEnd("packet-loss");
    expect(run.verdict).toMatchObject({ outcome: "passed" });
    expect(["Leader", "Term", "Commit index"].map((label) => fact(run, label))).toEqual([
      "node1",
      "3, unchanged",
      "10 → 15",
    ]);
  });

  it("excludes outdated data after the page has lost its server", async () => {
    stub.onFault = () => store.dispatch({ type: "stream", status: "reconnecting", at: Date.now() });
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict).toMatchObject({ outcome: "inconclusive", message: "The page lost its node during the run." });
  });

  it.each(["slow-follower", "minority-partition", "leader-crash"])(
    "is nothing if the fault of %s is healed early",
    async (id) => {
      void createRunner(store).run(scenario(id));
      await vi.advanceTimersByTimeAsync(1_000);
      stub.removeFault();
      await vi.advanceTimersByTimeAsync(0);
      const run = store.get().runs.latest[id];
      expect(run?.verdict).toEqual({
        outcome: "inconclusive",
        message: expect.stringContaining("before its time"),
        facts: [],
      });
      expect(run).not.toHaveProperty("healAt");
    },
  );

  it.each([
    ["the fault is healed before the nodes list it", [], "never listed"],
    ["another fault appears", [{ id: "theirs", action: "drop" as const }], "Another fault"],
  ])("is nothing if %s", async (_, rules, text) => {
    vi.mocked(injectFault).mockImplementation(async () => (stub.listRules(rules), []));
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict).toMatchObject({ outcome: "inconclusive", message: expect.stringContaining(text) });
    expect(healAll).not.toHaveBeenCalled();
  });

  it("includes a fault whose node fails to report it for a moment", async () => {
    const data = { peers: [{ node: "node3", rules: [], error: "no answer in time" }] };
    stub.onFault = () => store.dispatch({ type: "frame", frame: { type: "chaos", timestamp: 1, data }, at: 1 });
    expect((await runToTheEnd("slow-follower")).verdict).toMatchObject({ outcome: "passed" });
  });

  it("excludes writes that were committed after the fault had ended", async () => {
    const response = { data: undefined, node: "node1", status: 200, elapsedMs: 4, version: 1 };
    vi.mocked(putKey).mockImplementation(() => new Promise((resolve) => setTimeout(resolve, 1_500, response)));
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict).toMatchObject({ outcome: "inconclusive", message: expect.stringContaining("The fault ended") });
  });
});

describe("on a cluster that serves clients, a scenario", () => {
  const clients = { active: true, requests_last_minute: 1, watchers: 0, leases: 0 };

  it.each([
    ["injects nothing without a confirmation", undefined, 0],
    ["injects nothing if the user has confirmed a fault of an earlier leader", { kind: "isolate", node: "node3" }, 0],
    ["injects the confirmed fault", { kind: "isolate", node: "node1" }, 1],
  ] as const)("%s", async (_, confirmed, injections) => {
    const data = health(3, { timestamp: 2_000, clients });
    store.dispatch({ type: "frame", frame: { type: "health", timestamp: 2_000, data }, at: Date.now() });
    const done = createRunner(store).run(scenario("leader-crash"), confirmed);
    await vi.runAllTimersAsync();
    await done;
    expect(injectFault).toHaveBeenCalledTimes(injections);
  });
});

describe("the keys of a scenario", () => {
  it("expire, and are deleted even after an error", async () => {
    vi.mocked(putKey).mockRejectedValueOnce(new RequestError("disk full", 507));
    await runToTheEnd("happy-path");
    expect(putKey).toHaveBeenCalledWith(
      expect.stringMatching(/^lab\/\w+\/1$/),
      "v1",
      expect.objectContaining({ ttl_ms: 60_000 }),
    );
    expect(deleteKeys).toHaveBeenCalledExactlyOnceWith([vi.mocked(putKey).mock.calls[0]![0]]);
  });

  it("are mentioned in the verdict if they could not be deleted", async () => {
    vi.mocked(deleteKeys).mockRejectedValueOnce(new RequestError("no leader", 503));
    const run = await runToTheEnd("happy-path");
    expect(run.verdict?.message).toContain("not confirmed (no leader). They were set to expire after 60 s.");
  });
});

describe("healing", () => {
  it("is left to the servers, after the delay set in Settings", async () => {
    store.dispatch({ type: "preferences", change: { autoHealMs: 7_000 } });
    await runToTheEnd("slow-follower");
    expect(injectFault).toHaveBeenCalledWith(expect.anything(), 7_000, expect.any(AbortSignal));
    expect(healAll).not.toHaveBeenCalled();
  });

  it("ends a wait for a missing event, and the verdict names that event", async () => {
    const run = await runToTheEnd("leader-crash");
    expect(run.verdict).toMatchObject({ outcome: "unexpected" });
    expect(run.verdict?.message).toMatch(/^4\.0 s passed without a new leader\./);
    expect(stepStatuses(run)).toEqual(["done", "done", "failed", "waiting", "waiting", "waiting"]);
  });

  it("happens after an error, and the verdict says so", async () => {
    vi.mocked(putKey).mockRejectedValueOnce(new RequestError("disk full", 507));
    const run = await runToTheEnd("packet-loss");
    expect(run.verdict).toMatchObject({
      outcome: "failed",
      message: "The scenario failed: disk full. All faults were healed.",
    });
    expect(healAll).toHaveBeenCalledTimes(1);
  });

  it("happens immediately after a cancellation", async () => {
    const runner = createRunner(store);
    const done = runner.run(scenario("minority-partition"));
    await vi.advanceTimersByTimeAsync(100);
    expect(healAll).not.toHaveBeenCalled();
    runner.cancel();
    await vi.advanceTimersByTimeAsync(0);
    await done;
    expect(healAll).toHaveBeenCalledTimes(1);
    expect(store.get().runs.latest["minority-partition"]?.verdict).toMatchObject({
      outcome: "cancelled",
      message: "Cancelled. All faults were healed.",
    });
    await vi.runAllTimersAsync();
    expect(healAll).toHaveBeenCalledTimes(1);
  });

  it("happens even if the injection fails, because the fault may be in force anyway", async () => {
    vi.mocked(injectFault).mockRejectedValueOnce(new RequestError("no response within 15 s", 0));
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict).toMatchObject({ outcome: "failed", message: expect.stringContaining("may still take effect") });
    expect(healAll).toHaveBeenCalledTimes(1);
  });

  it("is not mentioned after a refused injection, and neither are measurements", async () => {
    vi.mocked(injectFault).mockRejectedValueOnce(new RequestError("switched off", 403));
    const run = await runToTheEnd("leader-crash");
    expect(run.verdict).toEqual({ outcome: "failed", message: "The scenario failed: switched off.", facts: [] });
    expect(healAll).not.toHaveBeenCalled();
  });

  it("reports a node that does not respond", async () => {
    vi.mocked(putKey).mockRejectedValueOnce(new RequestError("disk full", 507));
    vi.mocked(healAll).mockRejectedValue(new Error("node3 is silent"));
    const run = await runToTheEnd("packet-loss");
    expect(run.verdict?.message).toContain(
      "Healing was not confirmed (node3 is silent), so the fault was left to expire.",
    );
  });
});

describe("a scenario", () => {
  it("does not start while other faults are in force", async () => {
    store.dispatch({ type: "frame", frame: { type: "chaos", timestamp: 1, data: isolated("node2") }, at: 1 });
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict).toMatchObject({ outcome: "inconclusive" });
    expect(run.verdict?.message).toContain("heal them first");
    expect(injectFault).not.toHaveBeenCalled();
    store.dispatch({ type: "frame", frame: { type: "chaos", timestamp: 1, data: rulesOn("node1", []) }, at: 1 });
  });

  it("does not start while a node does not acknowledge", async () => {
    store.dispatch({ type: "frame", frame: { type: "health", timestamp: 1, data: silentNode3() }, at: Date.now() });
    const run = await runToTheEnd("slow-follower");
    expect(run.verdict?.message).toContain("a healthy cluster");
    expect(injectFault).not.toHaveBeenCalled();
  });

  it("does not start while another one runs", async () => {
    const runner = createRunner(store);
    const first = runner.run(scenario("slow-follower"));
    await runner.run(scenario("happy-path"));
    expect(store.get().runs.running).toBe("slow-follower");
    expect(store.get().runs.latest).not.toHaveProperty("happy-path");
    await vi.runAllTimersAsync();
    await first;
  });
});

it("adds steps and the verdict to the timeline", async () => {
  await runToTheEnd("slow-follower");
  const titles = store
    .get()
    .timeline.events.map(({ kind, title }) => `${kind}: ${title}`)
    .reverse();
  expect(titles).toEqual([
    "scenario_step: Check that the cluster is healthy",
    "scenario_step: Delay a follower’s messages by 300 ms",
    "scenario_step: Write 5 keys and measure the latency",
    "scenario_step: Wait for the auto-heal delay, then heal the fault",
    "scenario_step: Wait until the follower has caught up",
    "scenario: Slow follower: passed",
  ]);
});
