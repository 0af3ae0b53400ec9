import { expect, it, vi } from "vitest";
import { perform, describeRouting, type Operation } from "@/features/kv/operation";

const get: Operation = { kind: "get", key: "k", value: "", consistency: "linearizable" };
const answer = (status: number, body: unknown, node = "node2") =>
  vi.stubGlobal("fetch", () =>
    Promise.resolve(new Response(JSON.stringify(body), { status, headers: { "Raftly-Node": node } })),
  );

it("reads a value", async () => {
  answer(200, { key: "k", value: "v" });
  expect(await perform(get)).toMatchObject({ status: 200, node: "node2", found: { value: "v" } });
});

it("returns an error as a result", async () => {
  answer(503, { error: "no leader" });
  expect(await perform({ ...get, kind: "put" })).toMatchObject({ status: 503, node: "node2", text: "no leader" });
  vi.stubGlobal("fetch", () => Promise.reject(new TypeError()));
  expect(await perform({ ...get, kind: "delete" })).toMatchObject({
    status: 0,
    node: "",
    text: "Outcome unknown: the node cannot be reached",
  });
});

it.each([
  [200, "node2", get, "Answered by node2"],
  [403, "node1", { ...get, kind: "put" as const }, "Answered by node1"],
  [200, "node2", { ...get, kind: "put" as const }, "Forwarded by node1 to the leader node2"],
  [200, "node1", get, "Answered by node1, which serves this page"],
  [200, "node1", { ...get, kind: "put" as const }, "Handled by the leader node1, which serves this page"],
  [200, "node1", { ...get, consistency: "stale" as const }, "Answered by node1 from its own state"],
  [503, "node1", get, "Answered by node1"],
  [0, "", get, "No node responded"],
])("describes which node handled a request: status %i from node %s", (status, node, operation, words) => {
  expect(describeRouting({ operation, status, node, elapsedMs: 1, text: "" }, "node1")).toBe(words);
});
