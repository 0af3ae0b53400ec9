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

it("does not know the outcome if no node has confirmed the fault", async () => {
  answer({ action: "isolate", results: [{ node: "node2", error: "no answer in time" }] });
  await expect(injectFault({ kind: "isolate", node: "node1" }, 4_000)).rejects.toMatchObject({
    name: "UnknownOutcomeError",
    message: "no confirmation from node2 (no answer in time)",
  });
});

it("names the nodes that have not confirmed the healing", async () => {
  answer({ healed: { node1: "ok", node2: "rejected" } });
  await expect(healAll()).rejects.toThrow("no confirmation from node2 (rejected); all other nodes confirmed");
});
