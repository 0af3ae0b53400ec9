import { request } from "@/api/request";
import type { ResponseOf } from "@/api/types";

// Returns the id of a new lease.
export async function grantLease(ttl_ms: number, signal?: AbortSignal): Promise<number> {
  return (await request<ResponseOf<"grantLease">>("POST", "/api/leases", { body: { ttl_ms }, signal })).data.id;
}

// Ends a lease, and deletes all keys that are attached to it.
export async function revokeLease(lease: number): Promise<void> {
  await request("DELETE", `/api/leases/${lease}`);
}
