// API calls for logging in and out. Logging in exchanges an access token for an HttpOnly session cookie.
import { request } from "@/api/request";

export interface Session {
  // Whether this node requires a token.
  required: boolean;
  // Name of the token that the user logged in with; empty if there is none.
  name: string;
  roles: string[];
  // Whether the page was loaded over TLS.
  encrypted: boolean;
}

export async function readSession(): Promise<Session> {
  return (await request<Session>("GET", "/api/session")).data;
}

export async function beginSession(token: string): Promise<Session> {
  return (await request<Session>("POST", "/api/session", { body: { token } })).data;
}

export async function endSession(): Promise<void> {
  await request<Session>("DELETE", "/api/session");
}
