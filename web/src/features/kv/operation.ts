import { deleteKey, getKey, putKey, type Consistency } from "@/api/keys";
import { getErrorMessage, RequestError } from "@/api/request";

export interface Operation {
  kind: "put" | "get" | "delete";
  key: string;
  value: string;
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
  // The value that was read, a confirmation, or an error message.
  text: string;
  // Set instead of `text` if the value that was read is not UTF-8.
  value_base64?: string | undefined;
}

// Sends the operation. Returns errors as results, and never throws.
export async function perform(operation: Operation): Promise<OperationResult> {
  try {
    const { status, node, elapsedMs, text, value_base64 } = await send(operation);
    return { operation, status, node, elapsedMs, text, value_base64 };
  } catch (error) {
    const { status, node, elapsedMs } = error instanceof RequestError ? error : new RequestError("", 0);
    return { operation, status, node, elapsedMs, text: getErrorMessage(error) };
  }
}

async function send({ kind, key, value, consistency }: Operation): Promise<Omit<OperationResult, "operation">> {
  switch (kind) {
    case "put":
      return { ...(await putKey(key, value)), text: "committed and applied" };
    case "get": {
      const answer = await getKey(key, consistency);
      return { ...answer, text: answer.data.value ?? "", value_base64: answer.data.value_base64 };
    }
    case "delete":
      return { ...(await deleteKey(key)), text: "deleted" };
  }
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
