// A scenario is a scripted experiment that the user can run on the real cluster. The page lists the scenario's steps in
// advance, and marks each one when it is complete.
import type { ApiResponse } from "@/api/request";
import type { Fault } from "@/api/chaos";
import type { Cluster, ClusterNode } from "@/api/types";
import type { Recording } from "@/scenarios/recorder";
import type { Fact } from "@/state/run";
import type { State } from "@/state/state";

export type NodeFault = Extract<Fault, { node: string }>;

export interface Scenario {
  // A short name, also used in the page's URL: #/scenarios/<id>.
  id: string;
  title: string;
  summary: string;
  // Minimum number of voters that the scenario needs.
  minNodes: number;
  // Returns the fault that the scenario injects, given the leader and one follower. Absent if there is no fault.
  fault?(leader: string, follower: string): NodeFault;
  steps: readonly string[];
  explainer: { text: string; section: string };
  run(context: ScenarioContext): Promise<ScenarioResult>;
}

// The result of the scenario. `passed` is true if the cluster behaved as expected.
export interface ScenarioResult {
  passed: boolean;
  message: string;
  facts?: Fact[];
}

// Everything that a running scenario can observe and do. When the run is cancelled, asynchronous methods reject,
// usually with CancelledError.
export interface ScenarioContext {
  // The changes in the cluster between the start and the end of the scenario's fault.
  readonly recording: Recording;
  state(): State;
  cluster(): Cluster;
  node(id: string): ClusterNode;
  // Runs `work` as the next step of the scenario, and shows its progress. `work` can call `note` to show a remark
  // beside the step.
  step<Result>(work: (note: (text: string) => void) => Promise<Result>): Promise<Result>;
  // Waits until every node acknowledges the leader, no problem is critical, and no fault is active. Returns the leader.
  waitUntilHealthy(): Promise<ClusterNode>;
  // Waits until all nodes follow one leader and have its commit index. Returns the leader.
  waitUntilConverged(): Promise<ClusterNode>;
  // Waits until `condition` returns a truthy value, and returns that value. Rejects with ConditionNotMetError if the
  // deadline passes first. After inject(), the deadline is the time at which the fault is scheduled to end.
  waitUntil<Result>(what: string, condition: (state: State) => Result | false | null | undefined): Promise<Result>;
  // Injects the scenario's fault as the next step, and returns the node that the fault targets. The nodes remove the
  // fault after the auto-heal delay from the Settings tab. If the fault ends sooner, or another one appears, the
  // following calls reject with InconclusiveError, so a scenario never judges a run that it did not plan.
  inject(): Promise<string>;
  waitForAutoHeal(): Promise<void>;
  // Writes a new key, which is deleted after the run. Rejects with InconclusiveError if the scenario's fault ends
  // before the write is committed.
  write(): Promise<ApiResponse<undefined>>;
}

export class CancelledError extends Error {
  override readonly name = "CancelledError";
}

// The conditions of the experiment did not hold, so the run proves nothing about the cluster.
export class InconclusiveError extends Error {
  override readonly name = "InconclusiveError";
}

// The cluster did not behave as predicted.
export class ConditionNotMetError extends Error {
  override readonly name = "ConditionNotMetError";
}
