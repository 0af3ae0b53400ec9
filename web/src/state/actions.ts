import type { History } from "@/api/health";
import type { Frame } from "@/api/types";
import type { StreamStatus } from "@/api/eventStream";
import type { Preferences } from "@/state/preferences";
import type { RunAction } from "@/state/run";

// The kinds of timeline events that the dashboard creates itself, instead of receiving them from the cluster.
export type LocalKind = "scenario" | "scenario_step" | "kv" | "settings" | "chaos" | "members" | "stream";

// All actions that change the page's state. Timestamps (`at`, in ms since 1970) are passed in, to keep reducers pure.
export type Action =
  | { type: "frame"; frame: Frame; at: number }
  | { type: "stream"; status: StreamStatus; at: number }
  | { type: "servedBy"; node: string }
  | { type: "note"; kind: LocalKind; at: number; title: string; detail?: string }
  | { type: "history"; history: History }
  | { type: "history_failed"; error: string; refused: boolean }
  | { type: "preferences"; change: Partial<Preferences> }
  // A write of this page has ended. The HTTP status is 0 if there was no response.
  | { type: "write"; at: number; elapsedMs: number; status: number }
  | RunAction;
