import { fireEvent, screen, waitFor, within } from "@testing-library/react";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Session } from "@/api/session";
import type { Member } from "@/api/types";
import { MembersTab } from "@/features/members/MembersTab";
import { SessionContext } from "@/state/session";
import { cluster, members, renderWith, send, session, status, storeWith } from "@/test/fixtures";

const fetch = vi.fn<typeof globalThis.fetch>();
const answer = (status: number, body: unknown) =>
  fetch.mockImplementation(() => Promise.resolve(new Response(JSON.stringify(body), { status })));
beforeEach(() => {
  fetch.mockReset();
  answer(200, {});
  vi.stubGlobal("fetch", fetch);
});
const sentRequests = () =>
  fetch.mock.calls.map(([path, init]) => [
    `${init?.method} ${path as string}`,
    init?.body ? (JSON.parse(init.body as string) as unknown) : undefined,
  ]);

const THREE = [{ id: "node1" }, { id: "node2" }, { id: "node3" }];
const show = (list: (Partial<Member> & { id: string })[] = THREE, joint = false, user: Session | null = null) =>
  renderWith(
    <SessionContext.Provider value={user}>
      <MembersTab />
    </SessionContext.Provider>,
    storeWith({ cluster: cluster(list.length), members: members(list, { joint }) }),
  );
const row = (id: string) => within(document.querySelector<HTMLElement>(`[data-member="${id}"]`)!);
const press = (id: string, name: string) => fireEvent.click(row(id).getByRole("button", { name }));
const type = (form: HTMLElement, label: string, text: string) =>
  fireEvent.change(within(form).getByLabelText(label), { target: { value: text } });

describe("a member's row", () => {
  it("shows role, addresses, version and how far the member is behind the leader", () => {
    show([{ id: "node1", match_index: 200 }, { id: "node2", match_index: 150, progress: "probe" }, { id: "node3" }]);
    expect(row("node1").getByText("leader, voter")).toBeInTheDocument();
    expect(row("node2").getByText("node2:7000")).toBeInTheDocument();
    expect(row("node2").getByText("node2:8000")).toBeInTheDocument();
    expect(row("node2").getByText("v0.1.0")).toBeInTheDocument();
    expect(row("node2").getByText(/, 50 behind/)).toBeInTheDocument();
    expect(row("node2").getByRole("meter")).toHaveAttribute("aria-valuenow", "75");
    expect(row("node1").queryByText(/behind/)).toBeNull();
  });

  it("shows a lag among the long indexes of a restored cluster", () => {
    show([0, 500, 5000].map((lag, i) => ({ id: `node${i + 1}`, match_index: 1.8e15 - lag })));
    expect(row("node2").getByRole("meter")).toHaveAttribute("aria-valuenow", "50");
    expect(row("node3").getByRole("meter")).toHaveAttribute("aria-valuenow", "0");
  });

  it("shows no replication progress without a report from the leader", () => {
    const { store } = show();
    const withoutMatchIndex = members(THREE);
    for (const member of withoutMatchIndex.members) delete member.match_index;
    send(store, { type: "members", timestamp: 2, data: withoutMatchIndex });
    expect(row("node2").queryByRole("meter")).toBeNull();
    expect(row("node2").getByText(/unknown without a report from the leader/)).toBeInTheDocument();
  });

  it("shows what happens to a learner next, and an error", () => {
    show([
      ...THREE,
      { id: "node4", role: "learner", caught_up: false, becomes_voter: true, replaces: "node2", error: "unreachable" },
      { id: "node5", role: "learner", caught_up: true, becomes_voter: false },
    ]);
    expect(row("node4").getByText("Catching up, then becomes a voter, replacing node2")).toBeInTheDocument();
    expect(row("node4").getByText("unreachable")).toBeInTheDocument();
    expect(row("node5").getByText("Read replica: stays a learner")).toBeInTheDocument();
  });

  it("has no buttons for a leaving member, and the tab shows the joint change", () => {
    show([{ id: "node1" }, { id: "node2", role: "leaving" }, { id: "node3" }, { id: "node4" }], true);
    expect(screen.getByRole("status")).toHaveTextContent("Membership change in progress");
    expect(row("node2").queryByRole("button")).toBeNull();
  });

  it("appears and disappears as members are added and removed", () => {
    const { store } = show();
    send(store, { type: "members", timestamp: 2, data: members([{ id: "node1" }, { id: "node4" }]) });
    const ids = screen.getAllByRole("listitem").map((item) => item.dataset["member"]);
    expect(ids).toEqual(["node1", "node4"]);
  });
});

describe("the Members tab", () => {
  it("transfers leadership only to voters other than the leader", async () => {
    show([...THREE, { id: "node4", role: "learner", becomes_voter: false }]);
    expect(row("node1").queryByRole("button", { name: "Make leader" })).toBeNull();
    expect(row("node4").queryByRole("button", { name: "Make leader" })).toBeNull();
    press("node2", "Make leader");
    await waitFor(() => expect(sentRequests()).toEqual([["POST /api/cluster/leader", { id: "node2" }]]));
    await waitFor(() => expect(row("node4").getByRole("button", { name: "Promote" })).toBeEnabled());
    press("node4", "Promote");
    await waitFor(() => expect(sentRequests()[1]).toEqual(["POST /api/cluster/members/node4/promote", undefined]));
  });

  it("removes a member only after confirmation", async () => {
    show();
    press("node3", "Remove…");
    expect(fetch).not.toHaveBeenCalled();
    press("node3", "Cancel");
    press("node3", "Remove…");
    press("node3", "Remove node3");
    await waitFor(() => expect(sentRequests()).toEqual([["DELETE /api/cluster/members/node3", undefined]]));
  });

  it.each([
    [412, "Failed: no majority"],
    [504, "Outcome unknown: no majority"],
  ])("reports status %i until it is dismissed", async (code, text) => {
    answer(code, { error: "no majority" });
    const { store } = show();
    press("node3", "Remove…");
    press("node3", "Remove node3");
    expect(await screen.findByRole("alert")).toHaveTextContent(text);
    send(store, { type: "members", timestamp: 2, data: members(THREE.slice(1)) });
    expect(screen.getByRole("alert")).toHaveTextContent(text);
    press("node3", "Dismiss");
    expect(screen.queryByRole("alert")).toBeNull();
    expect(store.get().timeline.events).toMatchObject([{ title: "Remove node3", detail: text }]);
  });

  it.each([503, 504])("reports status %i of Make leader until that node leads", async (code) => {
    answer(code, { error: "no answer" });
    const { store } = show();
    press("node2", "Make leader");
    await screen.findByRole("alert");
    send(store, status(cluster(3, { node2: { reachable: false }, node3: { state: "Leader", term: 4 } })));
    expect(screen.getByRole("alert")).toHaveTextContent("no answer");
    send(store, status(cluster(3, { node2: { state: "Leader", term: 5 } })));
    expect(screen.queryByRole("alert")).toBeNull();
  });

  it.each([
    ["node4", 0],
    ["node3", 1],
  ])("ends the failure to add %s only if the node was no member before", async (id, alerts) => {
    answer(409, { error: "refused" });
    const { store } = show();
    const form = screen.getByRole("form", { name: "Add a node" });
    type(form, "Id", id);
    type(form, "gRPC", "host:1");
    type(form, "HTTP", "host:2");
    fireEvent.submit(form);
    await screen.findByRole("alert");
    send(store, { type: "members", timestamp: 2, data: members([...THREE, { id: "node4" }]) });
    expect(screen.queryAllByRole("alert")).toHaveLength(alerts);
  });

  it("shows the command for a new node, with TLS and tokens, until the node has joined", () => {
    const added = { id: "node4", role: "learner", grpc: "[::1]:7004" } as const;
    const { store } = show([...THREE, { ...added, incarnation: "" }], false, session("admin", ["read", "operate"]));
    expect(document.querySelector("code")?.textContent).toBe(
      `raftly-server -id node4 -grpc-addr '[::1]:7004' -http-addr node4:8000 -join ${location.origin} -tls-cert FILE ` +
        "-tls-key FILE -tls-ca FILE -http-tls-cert FILE -http-tls-key FILE -tokens FILE -join-token-file FILE",
    );
    send(store, { type: "members", timestamp: 2, data: members([...THREE, added]) });
    expect(document.querySelector("code")).toBeNull();
  });

  it("adds a node only if its addresses are valid", async () => {
    show();
    const form = screen.getByRole("form", { name: "Add a node" });
    const button = within(form).getByRole("button", { name: "Add" });
    expect(button).toBeDisabled();
    type(form, "Id", "node4");
    type(form, "gRPC", "host:7004");
    expect(button).toBeDisabled();
    expect(within(form).getByText(/Enter an id and two addresses/)).toBeInTheDocument();
    type(form, "HTTP", ":8004");
    fireEvent.click(within(form).getByRole("checkbox"));
    fireEvent.submit(form);
    const sent = { id: "node4", grpc: "host:7004", http: ":8004", learner: true };
    await waitFor(() => expect(sentRequests()).toEqual([["POST /api/cluster/members", sent]]));
    await waitFor(() => expect(within(form).getByLabelText("Id")).toHaveValue(""));
  });

  it("replaces a node, by default with one of the same id", async () => {
    show();
    press("node2", "Replace…");
    const form = screen.getByRole("form", { name: "Replace node2" });
    expect(within(form).getByLabelText("Id")).toHaveValue("node2");
    type(form, "Id", "node9");
    type(form, "gRPC", "host:1");
    type(form, "HTTP", "host:2");
    answer(404, { error: "node2 is no member" });
    fireEvent.submit(form);
    expect(await within(form).findByRole("alert")).toHaveTextContent("node2 is no member");
    answer(200, {});
    fireEvent.submit(form);
    await waitFor(() => expect(screen.queryByRole("form", { name: "Replace node2" })).toBeNull());
    expect(sentRequests()[1]).toEqual([
      "POST /api/cluster/members/node2/replace",
      { id: "node9", grpc: "host:1", http: "host:2" },
    ]);
  });

  it("disables all buttons without the role operate", () => {
    show(THREE, false, session("guest", ["read"]));
    for (const button of screen.getAllByRole("button")) expect(button).toBeDisabled();
    expect(screen.getByText(/This requires the role operate/)).toBeInTheDocument();
  });
});
