import { request } from "@/api/request";
import type { NodeConfig, RequestOf, ResponseOf } from "@/api/types";

export type Timings = Pick<NodeConfig, "election_timeout_ms" | "heartbeat_ms">;

export async function readConfig(signal?: AbortSignal): Promise<NodeConfig[]> {
  return (await request<ResponseOf<"getClusterConfig">>("GET", "/api/cluster/config", { signal })).data.nodes;
}

export async function applyConfig(body: RequestOf<"setClusterConfig">): Promise<NodeConfig[]> {
  return (await request<ResponseOf<"setClusterConfig">>("POST", "/api/cluster/config", { body })).data.nodes;
}
