// A request that changes something has three outcomes: it is done, it has failed without any effect, or nobody knows.
import { getErrorMessage, RequestError } from "@/api/request";

export interface Report {
  outcome: "done" | "failed" | "unknown";
  text: string;
}

// Thrown for a request that may take effect, although its last response, if any, does not say so.
export class UnknownOutcomeError extends Error {
  override readonly name = "UnknownOutcomeError";
}

// Whether a failed request may take effect anyway: there was no response, or the server or a proxy failed.
export function isOutcomeUnknown(error: unknown): boolean {
  return (
    error instanceof UnknownOutcomeError || (error instanceof RequestError && [0, 500, 502, 504].includes(error.status))
  );
}

export function reportFailure(error: unknown): Report {
  const reason = getErrorMessage(error).replace(/^outcome unknown[:,] /, "");
  return isOutcomeUnknown(error)
    ? { outcome: "unknown", text: `Outcome unknown: ${reason}` }
    : { outcome: "failed", text: `Failed: ${reason}` };
}

// Throws unless every node has confirmed a request that the page's node has passed on. A node's error does not prove
// that nothing has happened there: a frozen node executes the request when it wakes up.
export function requireConfirmations(rows: readonly { node: string; error?: string }[]): void {
  const missing = rows.filter(({ error }) => error).map(({ node, error }) => `${node} (${error})`);
  if (missing.length === 0) return;
  const others = missing.length < rows.length ? "; all other nodes confirmed" : "";
  throw new UnknownOutcomeError(`no confirmation from ${missing.join(", ")}${others}`);
}
