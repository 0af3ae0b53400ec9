import { request, RequestError, type ApiResponse } from "@/api/request";
import type { ResponseOf } from "@/api/types";

export type Consistency = "linearizable" | "stale";

// Returns the URL path of a key. Slashes stay unescaped unless the key has a "." or ".." segment, which browsers would
// remove from the path. Throws for the keys "." and "..", which a browser cannot request at all.
export function pathOf(key: string): string {
  if (key === "." || key === "..") throw new RequestError(`browsers cannot request the key "${key}"`, 400);
  const path = encodeURIComponent(key);
  return `/keys/${/(^|\/)\.{1,2}(\/|$)/.test(key) ? path : path.replaceAll("%2F", "/")}`;
}

export async function putKey(
  key: string,
  value: string,
  { ttl_ms, signal }: { ttl_ms?: number | undefined; signal?: AbortSignal } = {},
): Promise<ApiResponse<undefined>> {
  return request("PUT", pathOf(key), { body: { value, ttl_ms }, signal });
}

export async function getKey(
  key: string,
  consistency: Consistency = "linearizable",
  signal?: AbortSignal,
): Promise<ApiResponse<ResponseOf<"getKey">>> {
  const query = consistency === "stale" ? "?consistency=stale" : "";
  return request("GET", pathOf(key) + query, { signal });
}

export async function deleteKey(key: string, signal?: AbortSignal): Promise<ApiResponse<undefined>> {
  return request("DELETE", pathOf(key), { signal });
}

export async function deleteKeys(keys: readonly string[]): Promise<void> {
  await request("POST", "/api/txn", { body: { then: keys.map((key) => ({ op: "delete", key })) } });
}

export type KeyPage = ResponseOf<"listKeys">;
// Has `value`, or `value_base64` if the value is not UTF-8. The server omits both only on request.
export type KeyEntry = KeyPage["keys"][number];

export async function listKeys(
  { prefix, after, limit }: { prefix: string; after: string | null; limit: number },
  signal?: AbortSignal,
): Promise<KeyPage> {
  const query = new URLSearchParams({ limit: String(limit) });
  if (prefix) query.set("prefix", prefix);
  if (after !== null) query.set("after", after);
  return (await request<KeyPage>("GET", `/keys?${query}`, { signal })).data;
}
