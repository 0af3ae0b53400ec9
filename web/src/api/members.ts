import { request } from "@/api/request";
import type { Members, RequestOf, ResponseOf } from "@/api/types";

export type NewMember = RequestOf<"addMember">;

const BASE = "/api/cluster/members";
const pathOf = (id: string) => `${BASE}/${encodeURIComponent(id)}`;

export function addMember(node: NewMember) {
  return request<Members>("POST", BASE, { body: node });
}

export function replaceMember(old: string, node: RequestOf<"replaceMember">) {
  return request<Members>("POST", `${pathOf(old)}/replace`, { body: node });
}

export function removeMember(id: string) {
  return request<Members>("DELETE", pathOf(id));
}

export function promoteMember(id: string) {
  return request<Members>("POST", `${pathOf(id)}/promote`);
}

export function transferLeadership(id: string) {
  return request<ResponseOf<"transferLeadership">>("POST", "/api/cluster/leader", { body: { id } });
}
