// Sends writes to keys. The server applies each write only once, even if it is sent several times, because every write
// has an id (the header Idempotency-Key). Puts and deletes also name the version that they replace, so that they cannot
// overwrite a change that the user has not seen.
import { pathOf } from "@/api/keys";
import { request, RequestError, type ApiResponse } from "@/api/request";

// A write to one key. A put or delete succeeds only if the key has `expectedVersion` (0 if the key must not exist).
export type Write =
  | { op: "put"; key: string; value: string; expectedVersion: number }
  | { op: "delete"; key: string; expectedVersion: number }
  | { op: "add"; key: string; amount: number };

// Delays between the attempts to send a write.
const RETRY_DELAYS_MS = [250, 500, 1_000, 2_000];

// Returns a random id for a write. crypto.randomUUID cannot be used, because it exists only over TLS or on localhost.
export function newIdempotencyKey(): string {
  return [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

// Whether a failed write may have been applied anyway: there was no response, or the server timed out (HTTP 504).
export function isOutcomeUnknown(error: unknown): boolean {
  return error instanceof RequestError && (error.status === 0 || error.status === 504);
}

// Sends a write, several times if necessary. Before each retry it calls `onRetry` with the reason.
export async function write(
  change: Write,
  idempotencyKey: string,
  onRetry: (why: string) => void = () => undefined,
): Promise<ApiResponse<{ value: string } | undefined>> {
  for (const waitMs of RETRY_DELAYS_MS) {
    try {
      return await send(change, idempotencyKey);
    } catch (error) {
      if (!isOutcomeUnknown(error) && !(error instanceof RequestError && error.status === 503)) throw error;
      onRetry((error as RequestError).message);
    }
    await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
  return send(change, idempotencyKey);
}

async function send(change: Write, idempotencyKey: string): Promise<ApiResponse<{ value: string } | undefined>> {
  const path = pathOf(change.key);
  const headers = { "Idempotency-Key": idempotencyKey };
  if (change.op === "add") return request("POST", path, { body: { add: change.amount }, headers });
  const condition: Record<string, string> =
    change.expectedVersion === 0 ? { "If-None-Match": "*" } : { "If-Match": `"${change.expectedVersion}"` };
  return change.op === "put"
    ? request("PUT", path, { body: { value: change.value }, headers: { ...headers, ...condition } })
    : request("DELETE", path, { headers: { ...headers, ...condition } });
}
