import { request } from "@/api/request";
import type { NodeConfig, RequestOf, ResponseOf } from "@/api/types";

export type Timings = Required<RequestOf<"setClusterConfig">>;

export async function readConfig(signal?: AbortSignal): Promise<NodeConfig[]> {
  return (await request<ResponseOf<"getClusterConfig">>("GET", "/api/cluster/config", { signal })).data.nodes;
}

export async function applyConfig(timings: Timings): Promise<NodeConfig[]> {
  return (await request<ResponseOf<"setClusterConfig">>("POST", "/api/cluster/config", { body: timings })).data.nodes;
}
