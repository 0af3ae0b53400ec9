// Chooses what the picture of a run shows. A lesson switches off the details that it has not explained yet.
import type { LabDocument } from "@/api/lab";
import type { Story } from "@/api/story";

export interface Details {
  // Whether the clients are drawn as the shop of the lessons.
  shop: boolean;
  leader: boolean;
  follower: boolean;
  candidate: boolean;
  committed: boolean;
  votes: boolean;
  terms: boolean;
  heartbeats: boolean;
  timers: boolean;
  // Whether each log is divided into the entries on disk and the entries that are only in memory.
  disks: boolean;
  // Whether a write that its client may retry shows its request id.
  tickets: boolean;
  // Whether a leader counts the replies that confirm a read.
  reads: boolean;
  // Whether a node shows the result of the additions in its log.
  sums: boolean;
  // If set, a protection in which the runs do not differ gets a badge only if it is listed here, with plain words.
  explained?: Record<string, string>;
  // A "conflicting" no-op is one that makes some node delete a write.
  noops: "none" | "conflicting" | "all";
}

export const RAFT_DETAILS: Details = {
  shop: false,
  leader: true,
  follower: true,
  candidate: true,
  committed: true,
  votes: true,
  terms: true,
  heartbeats: true,
  timers: true,
  disks: false,
  tickets: false,
  reads: true,
  sums: true,
  noops: "conflicting",
};

// Adds the details that the story is about.
export function detailsOf({ document: { compare, experiment } }: Story): Details {
  const topics = [...compare, ...experiment.off, ...experiment.actions.map((action) => action.do)].join(" ");
  return {
    ...RAFT_DETAILS,
    disks: /sync|torn|slow_disk|full_disk/.test(topics),
    tickets: /deduplication|idempotency/.test(topics),
    reads: topics.includes("read_confirmation"),
    noops: /current_term_commit|no_op|match_proposal_term/.test(topics) ? "all" : "conflicting",
  };
}

// Makes the traces of a document report election timers. The runs stay the same.
export const withTimers = (document: LabDocument): LabDocument => ({
  ...document,
  experiment: { ...document.experiment, trace_cores: true },
});
