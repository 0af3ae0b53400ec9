// Tests the column with the live cluster: health, topology, node cards and log.
import { screen, within } from "@testing-library/react";
import { describe, expect, it } from "vitest";
import type { NodeLog } from "@/api/types";
import { Assessment } from "@/features/health/Assessment";
import { HealthStrip } from "@/features/health/HealthStrip";
import { headingOf } from "@/features/health/wording";
import { ReplicationLog } from "@/features/log/ReplicationLog";
import { NodeCards } from "@/features/nodes/NodeCards";
import { Topology } from "@/features/topology/Topology";
import {
  cluster,
  down,
  entry,
  health,
  isolated,
  problem,
  silentNode3,
  members,
  nodeLog,
  renderWith,
  rulesOn,
  send,
  status,
  storeWith,
} from "@/test/fixtures";

const pills = (container: HTMLElement) =>
  Object.fromEntries(
    [...container.querySelectorAll<HTMLElement>("[data-pill]")].map((pill) => [
      pill.dataset["pill"],
      pill.querySelector("dd")?.textContent,
    ]),
  );

describe("HealthStrip", () => {
  it("shows no values before the first report", () => {
    const { container } = renderWith(<HealthStrip />);
    expect(pills(container)).toEqual({ health: "? Unknown", leader: "—", term: "—", voters: "—" });
  });

  it("follows the server's assessment", () => {
    const { container, store } = renderWith(<HealthStrip />);
    send(store, { type: "health", timestamp: 1, data: health() });
    expect(pills(container)).toEqual({ health: "✓ Healthy", leader: "node1", term: "3", voters: "3/3" });
    send(store, { type: "health", timestamp: 2, data: silentNode3() });
    expect(pills(container)).toMatchObject({ health: "▲ Degraded", voters: "2/3" });
  });

  it("says Partitioned for a cut link, unless the cluster is critical", () => {
    const store = storeWith({ cluster: cluster(), chaos: isolated("node3"), health: silentNode3() });
    const { container } = renderWith(<HealthStrip />, store);
    expect(pills(container)).toMatchObject({ health: "⊘ Partitioned" });
    expect(screen.getByRole("status")).toHaveTextContent("node3 is ill.");
    send(store, { type: "health", timestamp: 2, data: health(3, { state: "critical" }) });
    expect(pills(container)).toMatchObject({ health: "✕ Critical" });
  });

  it("highlights a change of the term, but not its first value", () => {
    const { container, store } = renderWith(<HealthStrip />);
    const highlighted = () => container.querySelectorAll(".highlighted").length;
    send(store, { type: "health", timestamp: 1, data: health() });
    expect(highlighted()).toBe(0);
    send(store, { type: "health", timestamp: 2, data: health(3, { term: 4, timestamp: 2 }) });
    expect(highlighted()).toBe(1);
  });
});

describe("NodeCards", () => {
  it("shows the start of the log and the snapshot, but not the log's size", () => {
    const reported = { first_index: 2049, log_bytes: 12_582_912, snapshot_index: 2500 };
    const store = storeWith({
      cluster: cluster(3, { node1: reported, node2: { ...reported, snapshot_index: 0 }, node3: { first_index: 0 } }),
    });
    renderWith(<NodeCards />, store);
    const cards = screen.getAllByRole("listitem");
    expect(cards[0]).toHaveTextContent("log from 2049snapshot 2500");
    expect(cards[0]!.innerHTML).not.toContain("MiB");
    expect(cards[1]).toHaveTextContent("no snapshot");
    expect(cards[2]).not.toHaveTextContent("log");
  });

  it("shows the memory of nodes that have a limit", () => {
    const using = (mib: number) => ({ memory_bytes: mib << 20, memory_limit_bytes: 100 << 20 });
    renderWith(<NodeCards />, storeWith({ cluster: cluster(3, { node1: using(12), node2: using(95) }) }));
    const meters = screen.getAllByRole("meter").map((meter) => meter.getAttribute("aria-valuetext"));
    expect(meters).toEqual(["12 MiB of 100 MiB", "95 MiB of 100 MiB"]);
  });

  it("names a node's problem on its card", () => {
    const assessment = health(3, { problems: [problem("state_corrupt", "node2")] });
    renderWith(<NodeCards />, storeWith({ cluster: cluster(), health: assessment }));
    expect(screen.getByText("state corrupt").closest("li")).toHaveAttribute("data-node", "node2");
  });

  it("shows state, term and commit index, and marks the node that serves the page", () => {
    const store = storeWith({ cluster: cluster(3, { node2: { state: "PreCandidate", term: 4, commit_index: 9 } }) });
    store.dispatch({ type: "servedBy", node: "node1" });
    renderWith(<NodeCards />, store);
    const cards = screen.getAllByRole("listitem");
    expect(cards).toHaveLength(3);
    expect(cards[0]).toHaveTextContent(/node1· hereLeaderterm 3commit 10/);
    expect(cards[1]).toHaveTextContent(/node2Pre-candidateterm 4commit 9/);
  });

  it("marks nodes that are down or cut off in red and in words", () => {
    const { container } = renderWith(
      <NodeCards />,
      storeWith({ cluster: cluster(3, { node3: down("node3") }), chaos: isolated("node1") }),
    );
    const look = (id: string) => container.querySelector<HTMLElement>(`[data-node=${id}]`)!;
    expect(look("node1").className).toContain("border-down");
    expect(look("node1")).toHaveTextContent("cut off");
    expect(look("node2").className).not.toContain("border-down");
    expect(look("node3").className).toContain("border-down");
    expect(look("node3")).toHaveTextContent("node3Unreachableterm —commit —");
  });
});

describe("Topology", () => {
  const edge = (container: HTMLElement, name: string) => container.querySelector<HTMLElement>(`[data-edge="${name}"]`)!;
  const label = (container: HTMLElement, name: string) =>
    container.querySelector(`[data-label="${name}"] text`)?.textContent;

  it("has an accessible description", () => {
    renderWith(<Topology />, storeWith({ cluster: cluster(), health: health(4) }));
    expect(screen.getByRole("img")).toHaveAccessibleName(
      "node1: Leader; node2: Follower; node3: Follower; node1 to node2: replication; node1 to node3: replication",
    );
  });

  it("labels edges with their faults", () => {
    const rules = [
      { id: "l", to_node: "node2", action: "loss" as const, params: { loss_rate: 0.3 } },
      { id: "l2", from_node: "node2", action: "loss" as const, params: { loss_rate: 0.3 } },
      { id: "d", from_node: "node1", to_node: "node3", action: "delay" as const, params: { delay_ms: 200 } },
    ];
    const { container } = renderWith(<Topology />, storeWith({ cluster: cluster(), chaos: rulesOn("node1", rules) }));
    expect(edge(container, "node1/node2").dataset["kind"]).toBe("lossy");
    expect(label(container, "node1/node2")).toBe("30%");
    expect(edge(container, "node1/node3").dataset["kind"]).toBe("delayed");
    expect(label(container, "node1/node3")).toMatch(/^200 ms .$/);
    expect(edge(container, "node2/node3").dataset["kind"]).toBe("follower");
  });

  it("shows roles and a joint change, and follows added and removed members", () => {
    const { container, store } = renderWith(<Topology />, storeWith({ cluster: cluster(), health: health(4) }));
    const marks = () =>
      [...container.querySelectorAll<SVGElement>("[data-mark]")].map(({ dataset }) => [
        dataset["mark"],
        dataset["status"],
        dataset["role"],
      ]);
    const rings = () => container.querySelectorAll("[data-mark] .text-accent").length;
    send(store, status(cluster(4)));
    const list = [{ id: "node1" }, { id: "node2" }, { id: "node3" }, { id: "node4", role: "learner" as const }];
    send(store, { type: "members", timestamp: 2, data: members(list) });
    expect(marks()[3]).toEqual(["node4", "learner", "learner"]);
    expect(screen.queryByText(/joint/)).toBeNull();
    expect(rings()).toBe(0);
    const changing = [{ id: "node1" }, { id: "node2", role: "leaving" as const }, { id: "node3" }, { id: "node4" }];
    send(store, { type: "members", timestamp: 3, data: members(changing, { joint: true }) });
    expect(screen.getByText(/joint/)).toBeInTheDocument();
    expect(marks()[1]).toEqual(["node2", "leaving", "leaving"]);
    expect(rings()).toBe(4);
    send(store, status({ ...cluster(4), nodes: cluster(4).nodes.filter(({ id }) => id !== "node2") }));
    expect(marks().map(([id]) => id)).toEqual(["node1", "node3", "node4"]);
    expect(edge(container, "node1/node4").dataset["kind"]).toBe("replication");
  });

  it("shows pulses only for reported messages between known nodes", () => {
    const { container, store } = renderWith(<Topology />, storeWith({ cluster: cluster(), health: health(4) }));
    const pulses = () =>
      [...container.querySelectorAll<SVGElement>("[data-pulse]")].map((pulse) => pulse.dataset["pulse"]);
    expect(pulses()).toEqual([]);
    const links = [
      { from: "node1", to: "node2", appends: 1, votes: 0, losses: 0 },
      { from: "node3", to: "node1", appends: 0, votes: 1, losses: 1 },
      { from: "node1", to: "unknown", appends: 5, votes: 0, losses: 0 },
    ];
    send(store, { type: "links", timestamp: 2, data: { links } });
    expect(pulses()).toEqual(["append", "lost"]);
  });

  it("shows no appends to a node that does not acknowledge them", () => {
    const { container, store } = renderWith(<Topology />, storeWith({ cluster: cluster(), health: silentNode3() }));
    const links = ["node2", "node3"].map((to) => ({ from: "node1", to, appends: 1, votes: 0, losses: 0 }));
    send(store, { type: "links", timestamp: 2, data: { links } });
    expect(container.querySelectorAll("[data-pulse=append]")).toHaveLength(1);
    expect(label(container, "node1/node3")).toBe("no acks");
  });

  it("draws a ring around a new leader, but not around the first one", () => {
    const { container, store } = renderWith(<Topology />, storeWith({ cluster: cluster(), health: health(4) }));
    const ringing = () => container.querySelector(".ring")?.closest<SVGElement>("[data-mark]")?.dataset["mark"];
    expect(ringing()).toBeUndefined();
    send(
      store,
      status({ ...cluster(3, { node1: { state: "Follower" }, node2: { state: "Leader" } }), leader_id: "node2" }),
    );
    expect(ringing()).toBe("node2");
  });

  it("explains that a single node is its own majority", () => {
    renderWith(<Topology />, storeWith({ cluster: cluster(1) }));
    expect(screen.getByText(/its own majority/)).toBeInTheDocument();
  });

  it("shows that there is no leader", () => {
    renderWith(<Topology />, storeWith({ cluster: cluster(), health: health(3, { leader_id: "" }) }));
    expect(screen.getByText(/No leader/)).toBeInTheDocument();
  });
});

it("shows no figures of the cluster from a node that does not take part in it", () => {
  const outside = health(3, { leader_id: "", term: 0, voters: 0, voters_available: 0, failures_tolerated: -1 });
  const store = storeWith({ cluster: cluster(), health: outside });
  expect.soft(pills(renderWith(<HealthStrip />, store).container)).toMatchObject({ term: "—", voters: "—" });
  expect
    .soft(pills(renderWith(<Assessment />, store).container))
    .toMatchObject({ leader: "—", voters: "—", margin: "—" });
  renderWith(<Topology />, store);
  expect(screen.queryByText(/No leader/)).toBeNull();
});

it("keeps the spelling of a removed node's id in the title of its problem", () => {
  expect(headingOf(problem("removed", "node4"), health())).toBe("node4 is ill");
});

describe("ReplicationLog", () => {
  it("says that a committed write may have had no effect", () => {
    renderWith(<ReplicationLog />, storeWith({ log: { nodes: [nodeLog("node1", [entry(1)])] } }));
    expect(screen.getByText(/may have had no effect/)).toBeInTheDocument();
  });

  it("has a row per index and a cell per node", () => {
    const log = {
      nodes: [nodeLog("node1", [entry(1), entry(2, { committed: false })], 1), nodeLog("node2", [entry(1)], 1)],
    };
    renderWith(<ReplicationLog />, storeWith({ log }));
    const [newest, oldest] = screen.getAllByRole("row").slice(1);
    expect(
      within(newest!)
        .getAllByRole("cell")
        .slice(0, 2)
        .map((cell) => cell.dataset["status"]),
    ).toEqual(["replicated", "absent"]);
    expect(
      within(oldest!)
        .getAllByRole("cell")
        .slice(0, 2)
        .map((cell) => cell.title),
    ).toEqual(["node1: committed, term 3", "node2: committed, term 3"]);
    expect(screen.getByRole("progressbar")).toHaveAttribute("aria-valuenow", "1");
    expect(screen.getByText("1 of 2 committed")).toBeInTheDocument();
  });

  describe("with a deposed leader", () => {
    const doomed = (index: number) => entry(index, { term: 2, committed: false, data: `put doomed=${index}` });
    const noOp = entry(1, { kind: "noop", data: "" });
    // Returns the lines in the last column, row by row. Those that are struck out begin with a minus sign.
    function linesOf(...nodes: NodeLog[]) {
      const { container } = renderWith(<ReplicationLog />, storeWith({ log: { nodes } }));
      return [...container.querySelectorAll("[data-index] td:last-child")].map((cell) =>
        [...cell.children].map((line) => (line.querySelector("s") ? "-" : "") + line.textContent),
      );
    }

    it("names each side of a conflict, and strikes out the one that will be overwritten", () => {
      expect(linesOf(nodeLog("node1", [doomed(1)], 0), nodeLog("node2", [noOp], 1))).toEqual([
        ["t3 no-op of a new leader", "-t2 put doomed=1"],
      ]);
    });

    it("strikes out nothing before one side is committed", () => {
      const logs = [nodeLog("node1", [doomed(1)], 0), nodeLog("node2", [{ ...noOp, committed: false }], 0)];
      expect(linesOf(...logs)).toEqual([["t3 no-op of a new leader", "t2 put doomed=1"]]);
    });

    it("does not fold writes into the new leader's internal entries", () => {
      const log = { ...nodeLog("node2", [noOp], 2), last_index: 2 };
      expect(linesOf(nodeLog("node1", [doomed(1), doomed(2)], 0), log)).toEqual([
        ["t3 clock for leases", "-t2 put doomed=2"],
        ["t3 no-op of a new leader", "-t2 put doomed=1"],
      ]);
    });

    it("also strikes out the writes beyond the end of the new leader's log", () => {
      expect(linesOf(nodeLog("node1", [doomed(1), doomed(2)], 0), nodeLog("node2", [noOp], 1))[0]).toEqual([
        "-put doomed=2",
      ]);
    });
  });

  it("distinguishes an empty log from one that is not known yet", () => {
    const { store } = renderWith(<ReplicationLog />);
    expect(screen.getByText(/Waiting/)).toBeInTheDocument();
    send(store, { type: "commands", timestamp: 1, data: { nodes: [nodeLog("node1", [], 0)] } });
    expect(screen.getByText(/No recent writes/)).toBeInTheDocument();
  });
});
