// Sends HTTP requests to the node that served this page.
import { PATH_PREFIX } from "@/api/pathPrefix";

// How long to wait for a response. This exceeds the server's own timeout, so that the user normally sees
// the server's error message.
const TIMEOUT_MS = 15_000;

// Marks the page's own requests, so that the server does not count the page as a client of the cluster.
export const DASHBOARD_HEADER = { "Raftly-Dashboard": "1" };

export interface ApiResponse<Data> {
  data: Data;
  // The node that responded, from the header Raftly-Node. If the request was forwarded, this is the leader.
  node: string;
  status: number;
  elapsedMs: number;
  // The key's version, from the header ETag; 0 if the response is not about a single key.
  version: number;
}

// Thrown if the server returned an error, or if there was no response. Without a response, the status is 0.
export class RequestError extends Error {
  override readonly name = "RequestError";

  constructor(
    message: string,
    readonly status: number,
    readonly node = "",
    readonly elapsedMs = 0,
  ) {
    super(message);
  }
}

interface RequestOptions {
  body?: unknown;
  headers?: Readonly<Record<string, string>>;
  signal?: AbortSignal | undefined;
  timeoutMs?: number;
}

export async function request<Data>(
  method: "GET" | "POST" | "PUT" | "DELETE",
  path: string,
  { body, headers, signal, timeoutMs = TIMEOUT_MS }: RequestOptions = {},
): Promise<ApiResponse<Data>> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const start = performance.now();
  let response: Response;
  let text: string;
  try {
    response = await fetch(PATH_PREFIX + path, {
      method,
      cache: "no-store",
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
      ...(body !== undefined && { body: JSON.stringify(body) }),
      headers: { ...DASHBOARD_HEADER, ...(body !== undefined && { "Content-Type": "application/json" }), ...headers },
    });
    text = await response.text();
  } catch (error) {
    signal?.throwIfAborted();
    const why = timeout.aborted ? `no response within ${timeoutMs / 1000} s` : "the node cannot be reached";
    throw new RequestError(why, 0, "", performance.now() - start);
  }
  const elapsedMs = performance.now() - start;
  const node = response.headers.get("Raftly-Node") ?? "";
  if (!response.ok) throw toRequestError(text, response.status, node, elapsedMs);
  const data = parse(text);
  // Proxies that compress a response put W/ before its ETag.
  const version = Number(/^(?:W\/)?"(\d+)"$/.exec(response.headers.get("ETag") ?? "")?.[1] ?? 0);
  return { data: data as Data, node, status: response.status, elapsedMs, version };
}

export function toRequestError(text: string, status: number, node = "", elapsedMs = 0): RequestError {
  return new RequestError(getErrorField(parse(text)) ?? `HTTP ${status}`, status, node, elapsedMs);
}

function parse(text: string): unknown {
  if (text === "") return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function getErrorField(data: unknown): string | undefined {
  if (typeof data !== "object" || data === null || !("error" in data)) return undefined;
  // A position refers to JSON that the page has written, and that the user never sees.
  return typeof data.error === "string" ? data.error.replace(/ \(line \d+, column \d+\)/, "") : undefined;
}

export function getErrorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
