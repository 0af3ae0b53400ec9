import { deleteKey, getKey, putKey, type Consistency } from "@/api/keys";
import { isOutcomeUnknown, reportFailure } from "@/api/outcome";
import { getErrorMessage, RequestError } from "@/api/request";
import type { ResponseOf } from "@/api/types";
import { formatBytes } from "@/components/bytes";
import { formatDuration } from "@/components/time";
import { byteLength } from "@/features/kv/key";

export interface Operation {
  kind: "put" | "get" | "delete";
  key: string;
  value: string;
  // The time to live of a put. Without it, the key never expires.
  ttl_ms?: number | undefined;
  // Whether the node may return an outdated value; used only for a get.
  consistency: Consistency;
}

export interface OperationResult {
  operation: Operation;
  // HTTP status of the response; 0 if there was none.
  status: number;
  // The node that responded; "" if there was no response.
  node: string;
  elapsedMs: number;
  // A confirmation, an error message, or the size of the value that was read.
  text: string;
  // The result of a get.
  found?: ResponseOf<"getKey">;
  // Describes when the key that was read or written goes away.
  expiry?: string;
}

// Sends the operation. Returns errors as results, and never throws.
export async function perform(operation: Operation): Promise<OperationResult> {
  try {
    return { operation, ...(await send(operation)) };
  } catch (error) {
    const { status, node, elapsedMs } = error instanceof RequestError ? error : new RequestError("", 0);
    const unknown = operation.kind !== "get" && isOutcomeUnknown(error);
    return { operation, status, node, elapsedMs, text: unknown ? reportFailure(error).text : getErrorMessage(error) };
  }
}

async function send({ kind, key, value, ttl_ms, consistency }: Operation): Promise<Omit<OperationResult, "operation">> {
  switch (kind) {
    case "put": {
      const expiry = `Written ${ttl_ms ? `with a time to live of ${formatDuration(ttl_ms)}` : "without a time to live"}`;
      return { ...(await putKey(key, value, { ttl_ms })), text: "committed and applied", expiry };
    }
    case "get": {
      const { data: found, ...response } = await getKey(key, consistency);
      const text = found.value === undefined ? "" : formatBytes(byteLength(found.value));
      return { ...response, text, found, expiry: describeExpiry(found) };
    }
    case "delete":
      return { ...(await deleteKey(key)), text: "deleted" };
  }
}

function describeExpiry({ lease, remaining_ms }: ResponseOf<"getKey">): string {
  if (lease !== undefined) return `Was attached to lease ${lease}`;
  return remaining_ms === undefined ? "Had no time to live" : `Had ${formatDuration(remaining_ms)} left to live`;
}

// Describes which node handled the request. `servedBy` is the node to which the page sent it.
export function describeRouting({ node, status, operation }: OperationResult, servedBy: string): string {
  if (!node) return "No node responded";
  if (operation.kind === "get" && operation.consistency === "stale") return `Answered by ${node} from its own state`;
  // Any node may reject a request, and a follower answers reads itself. So only a write proves that its node leads.
  if (status >= 400) return `Answered by ${node}`;
  if (operation.kind === "get") return `Answered by ${node}${node === servedBy ? ", which serves this page" : ""}`;
  if (!servedBy || node === servedBy) return `Handled by the leader ${node}, which serves this page`;
  return `Forwarded by ${servedBy} to the leader ${node}`;
}
