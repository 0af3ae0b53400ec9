// The server's assessment of the cluster, and its history. The page never judges the cluster's health itself.
import { request } from "@/api/request";
import type { Schemas } from "@/api/types";

export type Health = Schemas["ClusterHealth"];
export type HealthState = Health["state"];
export type NodeHealth = Schemas["MemberHealth"];
export type Problem = Schemas["Problem"];

// The schema also describes the history of a single node. In the cluster's history, every event has `reported_by`.
export type HistoryEvent = Schemas["HistoryEvent"] & Required<Pick<Schemas["HistoryEvent"], "reported_by">>;
// Events and samples are sorted oldest first.
export type History = Omit<Schemas["ClusterHistory"], "events"> & { events: HistoryEvent[] };
export type Sample = Schemas["HistorySample"];

export async function readHistory(): Promise<History> {
  return (await request<History>("GET", "/api/cluster/history")).data;
}

// Returns the assessment if its figures describe the cluster. A node that does not take part in it reports only zeros.
export function withFigures(health: Health | null): Health | null {
  return health?.voters ? health : null;
}

// Whether a majority would remain after another failure, but an injected fault keeps the server from promising that.
export function faultHidesMargin({ problems, voters, voters_available }: Health): boolean {
  return voters_available > (voters >> 1) + 1 && problems.some(({ kind }) => kind === "fault_injected");
}
