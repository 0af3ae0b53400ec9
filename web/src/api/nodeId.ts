import { request } from "@/api/request";
import type { ResponseOf } from "@/api/types";

export async function getNodeId(): Promise<string> {
  return (await request<ResponseOf<"getStatus">>("GET", "/status")).data.id;
}
