// API calls for logging in and out. Logging in exchanges an access token for an HttpOnly session cookie.
import { request } from "@/api/request";
import type { ResponseOf } from "@/api/types";

export type Session = ResponseOf<"getSession">;

export async function readSession(signal: AbortSignal): Promise<Session> {
  return (await request<Session>("GET", "/api/session", { signal })).data;
}

export async function beginSession(token: string): Promise<void> {
  await request<Session>("POST", "/api/session", { body: { token } });
}

export async function endSession(signal: AbortSignal): Promise<void> {
  await request<Session>("DELETE", "/api/session", { signal });
}
