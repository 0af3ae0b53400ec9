import { request, RequestError } from "@/api/request";
import type { ResponseOf, Schemas } from "@/api/types";

// A fault that delays or loses messages between nodes.
export type Fault =
  | { kind: "isolate"; node: string }
  | { kind: "partition"; a: string; b: string }
  | { kind: "delay"; node: string; delay_ms: number; jitter_ms: number }
  | { kind: "loss"; node: string; loss_rate: number };

// Injects a fault, which the nodes remove after `for_ms`. Returns the names of the nodes that failed to install the
// fault. Throws if all nodes failed.
export async function injectFault(fault: Fault, for_ms: number, signal?: AbortSignal): Promise<string[]> {
  const { kind, ...fields } = fault;
  const body = { ...fields, for_ms };
  const { data } = await request<Schemas["Installed"]>("POST", `/api/cluster/chaos/${kind}`, { body, signal });
  const failed = data.results.filter((row) => row.error);
  if (failed.length > 0 && failed.length === data.results.length) {
    throw new RequestError(`no node installed the fault: ${failed[0]?.error}`, 0);
  }
  return failed.map((row) => row.node);
}

// Removes all faults. Returns "ok" or an error message for each node.
export async function healAll(): Promise<Record<string, string>> {
  const { data } = await request<ResponseOf<"healAll">>("POST", "/api/cluster/chaos/heal");
  return data.healed;
}
