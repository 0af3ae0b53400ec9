import { expect, it, vi } from "vitest";
import { healAll, injectFault } from "@/api/chaos";

const fetch = vi.fn<typeof globalThis.fetch>();
const answer = (body: unknown) => {
  fetch.mockReset().mockResolvedValue(new Response(JSON.stringify(body)));
  vi.stubGlobal("fetch", fetch);
};
const sent = () => [fetch.mock.calls[0]?.[0], fetch.mock.calls[0]?.[1]?.body];

it("posts a fault with its duration to the path of its kind", async () => {
  answer({ action: "delay", results: [{ node: "node1", installed: ["x"] }] });
  expect(await injectFault({ kind: "delay", node: "node1", delay_ms: 200, jitter_ms: 50 }, 4_000)).toEqual([]);
  expect(sent()).toEqual(["/api/cluster/chaos/delay", '{"node":"node1","delay_ms":200,"jitter_ms":50,"for_ms":4000}']);
});

it("returns the nodes that did not install the fault", async () => {
  answer({
    action: "isolate",
    results: [
      { node: "node1", installed: ["x"] },
      { node: "node2", error: "rejected" },
    ],
  });
  expect(await injectFault({ kind: "isolate", node: "node1" }, 4_000)).toEqual(["node2"]);
});

it("throws if no node installed the fault", async () => {
  answer({ action: "isolate", results: [{ node: "node2", error: "rejected" }] });
  await expect(injectFault({ kind: "isolate", node: "node1" }, 4_000)).rejects.toThrow("no node installed the fault");
});

it("returns the result of healing for each node", async () => {
  answer({ healed: { node1: "ok", node2: "rejected" } });
  expect(await healAll()).toEqual({ node1: "ok", node2: "rejected" });
});
