import { requireConfirmations } from "@/api/outcome";
import { request } from "@/api/request";
import type { ResponseOf, Schemas } from "@/api/types";

// A fault that delays or loses messages between nodes.
export type Fault =
  | { kind: "isolate"; node: string }
  | { kind: "partition"; a: string; b: string }
  | { kind: "delay"; node: string; delay_ms: number; jitter_ms: number }
  | { kind: "loss"; node: string; loss_rate: number };

// Injects a fault, which the nodes remove after `for_ms`. Returns the names of the nodes that have not confirmed it.
// Throws only if none has, because one end of a link is enough to cut it.
export async function injectFault(fault: Fault, for_ms: number, signal?: AbortSignal): Promise<string[]> {
  const { kind, ...fields } = fault;
  const body = { ...fields, for_ms };
  const { data } = await request<Schemas["Installed"]>("POST", `/api/cluster/chaos/${kind}`, { body, signal });
  const failed = data.results.filter((row) => row.error);
  if (failed.length === data.results.length) requireConfirmations(failed);
  return failed.map((row) => row.node);
}

// Removes all faults. Throws unless every node confirms that.
export async function healAll(): Promise<void> {
  const { data } = await request<ResponseOf<"healAll">>("POST", "/api/cluster/chaos/heal");
  requireConfirmations(
    Object.entries(data.healed).map(([node, error]) => (error === "ok" ? { node } : { node, error })),
  );
}
