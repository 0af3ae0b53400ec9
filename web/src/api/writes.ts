// Sends writes to keys. The server applies each write only once, even if it is sent several times, because every write
// has an id (the header Idempotency-Key). Puts and deletes also name the version that they replace, so that they cannot
// overwrite a change that the user has not seen.
import { getKey, pathOf } from "@/api/keys";
import { isOutcomeUnknown } from "@/api/outcome";
import { getErrorMessage, request, RequestError, type ApiResponse } from "@/api/request";
import type { ResponseOf } from "@/api/types";

// A key has a lease, or a time to live, or neither. A `ttl_ms` of 0 asks for neither.
interface Expiry {
  lease?: number | undefined;
  ttl_ms?: number | undefined;
}

// A write to one key. A put or delete succeeds only if the key has `expectedVersion` (0 if the key must not exist).
export type Write =
  | ({ op: "put"; key: string; value: string; expectedVersion: number } & Expiry)
  | { op: "delete"; key: string; expectedVersion: number }
  | { op: "add"; key: string; amount: number };

// `value` is the result of an "add"; other writes have none. It can also be missing when an "add" is retried, because
// the server does not keep the first attempt's result forever.
type WriteResponse = ApiResponse<ResponseOf<"changeKey"> | undefined>;

// The shortest time to live that the server accepts.
const MIN_TTL_MS = 1_000;
// Delays between the attempts to send a write.
const RETRY_DELAYS_MS = [250, 500, 1_000, 2_000];

// Returns a random id for a write. It ends with the current log index, with which the server refuses an attempt that
// arrives after it has forgotten the write.
export async function newIdempotencyKey(): Promise<string> {
  // crypto.randomUUID cannot be used, because it exists only over TLS or on localhost.
  const random = [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0"));
  try {
    const { data } = await request<ResponseOf<"getIndex">>("GET", "/api/index");
    return `${random.join("")}@index=${data.index}`;
  } catch (error) {
    // The write has not been sent, so throw a plain Error. A RequestError could suggest that it may have taken effect.
    throw new Error(getErrorMessage(error));
  }
}

// Whether a retried write may have been applied by an earlier attempt, even though this attempt failed with `error`.
export function rejectsOnlyThisAttempt(error: unknown): boolean {
  return error instanceof RequestError && (error.status >= 500 || [401, 403, 408, 410, 429].includes(error.status));
}

// Looks up the key's current lease or remaining time to live, and adds it to a put without `ttl_ms`. Otherwise the
// put would make the key permanent. Another client may change either after the lookup. That is safe: the key's version
// then differs from the put's `expectedVersion`, so the server rejects the put.
export async function withCurrentExpiry(change: Write): Promise<Write> {
  if (change.op !== "put" || change.expectedVersion === 0 || change.ttl_ms !== undefined) return change;
  try {
    const { lease, remaining_ms } = (await getKey(change.key)).data;
    return { ...change, lease, ttl_ms: remaining_ms === undefined ? undefined : Math.max(remaining_ms, MIN_TTL_MS) };
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return change;
    // The write has not been sent, so throw a plain Error. A RequestError could suggest that it may have taken effect.
    throw new Error(getErrorMessage(error));
  }
}

// Sends a write, several times if necessary. Before each retry it calls `onRetry` with the reason. It passes each
// attempt to `onSend`.
export async function write(
  change: Write,
  idempotencyKey: string,
  onRetry: (why: string) => void = () => undefined,
  onSend: (attempt: Promise<WriteResponse>) => void = () => undefined,
): Promise<WriteResponse> {
  let unknownOutcome: unknown;
  for (let attempt = 0; ; ++attempt) {
    try {
      const response = send(change, idempotencyKey);
      onSend(response);
      return await response;
    } catch (error) {
      if (isOutcomeUnknown(error)) unknownOutcome = error;
      const temporary = isOutcomeUnknown(error) || (error instanceof RequestError && error.status === 503);
      if (!temporary || attempt === RETRY_DELAYS_MS.length)
        throw rejectsOnlyThisAttempt(error) ? (unknownOutcome ?? error) : error;
      onRetry((error as RequestError).message);
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_DELAYS_MS[attempt]));
  }
}

async function send(change: Write, idempotencyKey: string): Promise<WriteResponse> {
  const path = pathOf(change.key);
  const headers = { "Idempotency-Key": idempotencyKey };
  if (change.op === "add") return request("POST", path, { body: { add: change.amount }, headers });
  const condition: Record<string, string> =
    change.expectedVersion === 0 ? { "If-None-Match": "*" } : { "If-Match": `"${change.expectedVersion}"` };
  return change.op === "put"
    ? request("PUT", path, {
        body: { value: change.value, lease: change.lease, ttl_ms: change.ttl_ms || undefined },
        headers: { ...headers, ...condition },
      })
    : request("DELETE", path, { headers: { ...headers, ...condition } });
}
