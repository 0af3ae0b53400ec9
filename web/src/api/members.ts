import { request } from "@/api/request";
import type { RequestOf } from "@/api/types";

export type NewMember = RequestOf<"addMember">;

const BASE = "/api/cluster/members";
const pathOf = (id: string) => `${BASE}/${encodeURIComponent(id)}`;

export async function addMember(node: NewMember): Promise<void> {
  await request("POST", BASE, { body: node });
}

export async function replaceMember(old: string, node: RequestOf<"replaceMember">): Promise<void> {
  await request("POST", `${pathOf(old)}/replace`, { body: node });
}

export async function removeMember(id: string): Promise<void> {
  await request("DELETE", pathOf(id));
}

export async function promoteMember(id: string): Promise<void> {
  await request("POST", `${pathOf(id)}/promote`);
}

export async function transferLeadership(id: string): Promise<void> {
  await request("POST", "/api/cluster/leader", { body: { id } });
}
