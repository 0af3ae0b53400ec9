// Runs the steps of one scenario. The public methods are documented in scenario.ts.
import { healAll, injectFault, type Fault } from "@/api/chaos";
import { isOutcomeUnknown } from "@/api/outcome";
import { getErrorMessage, type ApiResponse } from "@/api/request";
import type { Cluster, ClusterNode } from "@/api/types";
import { describeFault } from "@/scenarios/describeFault";
import { plannedFault } from "@/scenarios/plannedFault";
import { Recorder } from "@/scenarios/recorder";
import {
  CancelledError,
  ConditionNotMetError,
  InconclusiveError,
  type NodeFault,
  type ScenarioContext,
  type Scenario,
} from "@/scenarios/scenario";
import { TemporaryKeys } from "@/scenarios/temporaryKeys";
import { installedRules } from "@/state/links";
import { currentHealth, mustConfirmFaults, type AppStore, type State } from "@/state/state";

// How long a scenario waits for the cluster before and after its fault.
const TIMEOUT_MS = 15_000;
// How long a scenario waits for other faults to end. The page may still list a fault that was healed a moment ago.
const FAULTS_CLEARED_TIMEOUT_MS = 3000;
const NOT_SEEN = "The nodes never listed the fault, so it may have been removed at once";

export class ScenarioExecution implements ScenarioContext {
  recording: Recorder;
  // Whether a node has confirmed the scenario's fault.
  faultConfirmed = false;
  readonly #store: AppStore;
  readonly #scenario: Scenario;
  readonly #signal: AbortSignal;
  readonly #confirmed: Fault | undefined;
  readonly #keys: TemporaryKeys;
  #step = -1;
  // The time at which the nodes remove the scenario's fault; null unless a fault is or may be in force.
  #faultEndsAt: number | null = null;
  #faultTimer: ReturnType<typeof setTimeout> | undefined;
  #stopWatching: (() => void) | undefined;
  // Whether the nodes' reports have listed the scenario's fault.
  #faultSeen = false;
  // Set once the faults in the cluster differ from the planned one.
  #disturbance: InconclusiveError | undefined;

  constructor(store: AppStore, scenario: Scenario, signal: AbortSignal, confirmed?: Fault) {
    this.#store = store;
    this.#scenario = scenario;
    this.#signal = signal;
    this.#confirmed = confirmed;
    this.#keys = new TemporaryKeys(store, signal);
    this.recording = new Recorder(store);
  }

  get #faultLeftMs(): number {
    return Math.max(0, (this.#faultEndsAt ?? 0) - Date.now());
  }

  state(): State {
    return this.#store.get();
  }

  cluster(): Cluster {
    const { cluster } = this.state().clusterState;
    if (!cluster) throw new InconclusiveError("There is no data from the cluster yet");
    return cluster;
  }

  node(id: string): ClusterNode {
    const node = this.cluster().nodes.find((other) => other.id === id);
    if (!node) throw new InconclusiveError(`${id} is not in the cluster`);
    return node;
  }

  async step<Result>(work: (note: (text: string) => void) => Promise<Result>): Promise<Result> {
    this.#throwIfStopped();
    const step = ++this.#step;
    const { id: scenario, title, steps } = this.#scenario;
    const dispatch = this.#store.dispatch;
    let remark: string | undefined;
    dispatch({ type: "run_step_started", scenario, step });
    dispatch({ type: "note", kind: "scenario_step", at: Date.now(), title: steps[step] ?? "", detail: title });
    let failed = true;
    try {
      const result = await work((text) => (remark = text));
      failed = false;
      return result;
    } finally {
      dispatch({ type: "run_step_ended", scenario, step, failed, ...(remark !== undefined && { note: remark }) });
    }
  }

  async waitUntilHealthy(): Promise<ClusterNode> {
    await this.waitUntil(
      "no other faults",
      ({ clusterState: { chaos } }) => installedRules(chaos).length === 0,
      FAULTS_CLEARED_TIMEOUT_MS,
    ).catch(notStarted("Other faults were active: heal them first on the Chaos tab"));
    // A scenario can run despite a warning, such as an expiring certificate, as long as every voter is available.
    return this.waitUntil("a healthy cluster with every node up", (state) => {
      const health = currentHealth(state);
      const { cluster } = state.clusterState;
      if (!health || health.state === "critical" || health.leader_id !== cluster?.leader_id) return undefined;
      const allUp = health.nodes.every((node) => node.reachable && node.acknowledging);
      return allUp && health.voters_available === health.voters && leaderOf(cluster);
    }).catch(notStarted("The scenario needs a healthy cluster with every node up, so it did not start"));
  }

  waitUntilConverged(): Promise<ClusterNode> {
    return this.waitUntil(
      "agreement of all nodes on leader and log",
      ({ clusterState: { cluster } }) => {
        const leader = cluster && leaderOf(cluster);
        const agree = (node: ClusterNode) =>
          node.reachable &&
          node.term === leader?.term &&
          node.leader_id === leader.id &&
          node.commit_index >= leader.commit_index;
        return cluster?.nodes.every(agree) && leader;
      },
      TIMEOUT_MS,
    );
  }

  waitUntil<Result>(
    what: string,
    condition: (state: State) => Result | false | undefined | null,
    limitMs = this.#faultEndsAt === null ? TIMEOUT_MS : this.#faultLeftMs,
  ): Promise<Result> {
    return new Promise((resolve, reject) => {
      const settle = (how: () => void) => {
        clearTimeout(timer);
        unsubscribe();
        this.#signal.removeEventListener("abort", cancelled);
        how();
      };
      const cancelled = () => settle(() => reject(new CancelledError()));
      const check = () => {
        if (this.#disturbance) return settle(() => reject(this.#disturbance));
        // While the event stream is lost, the page's state is outdated and proves nothing.
        const result = this.state().connection.status === "open" && condition(this.state());
        if (result) settle(() => resolve(result));
      };
      const timer = setTimeout(() => settle(() => reject(this.#timeoutError(what, limitMs))), limitMs);
      const unsubscribe = this.#store.subscribe(check);
      this.#signal.addEventListener("abort", cancelled);
      if (this.#signal.aborted) cancelled();
      else check();
    });
  }

  inject(): Promise<string> {
    return this.step(async (note) => {
      const fault = plannedFault(this.#scenario, this.state());
      if (!fault) throw new InconclusiveError("The cluster lacks a leader or a follower");
      // Clients may have connected, or the leader may have changed, since the user started the scenario.
      const confirmed = this.#confirmed && describeFault(this.#confirmed) === describeFault(fault);
      if (!confirmed && mustConfirmFaults(this.state())) {
        throw new InconclusiveError("The cluster has changed, so no fault was injected. Run the scenario again");
      }
      const for_ms = this.state().preferences.autoHealMs;
      // The recording starts before the request, because the fault takes effect before the response arrives.
      this.#beginFault(fault, for_ms);
      if (fault.kind === "isolate") this.recording.setIsolatedNode(fault.node);
      const failed = await injectFault(fault, for_ms, this.#signal).catch((error: unknown) => {
        if (!isOutcomeUnknown(error) && !this.#signal.aborted) this.#faultEndsAt = null;
        throw error;
      });
      this.faultConfirmed = true;
      if (!this.recording.stopped)
        this.#store.dispatch({ type: "run_heals_at", scenario: this.#scenario.id, at: this.#faultEndsAt });
      note(failed.length > 0 ? `${fault.node}; not confirmed by ${failed.join(", ")}` : fault.node);
      return fault.node;
    });
  }

  async waitForAutoHeal(): Promise<void> {
    await this.waitUntil(
      "the end of the fault",
      ({ clusterState: { chaos } }) => this.recording.stopped && installedRules(chaos).length === 0,
      this.#faultLeftMs + TIMEOUT_MS,
    );
    if (!this.#faultSeen) throw new InconclusiveError(NOT_SEEN);
  }

  async write(): Promise<ApiResponse<undefined>> {
    this.#throwIfStopped();
    const response = await this.#keys.write();
    this.#throwIfStopped();
    if (this.#faultEndsAt !== null && this.#faultLeftMs === 0) {
      throw new InconclusiveError(
        "The fault ended before the writes were committed, so they prove nothing. Raise the auto-heal delay in Settings",
      );
    }
    return response;
  }

  // Deletes the scenario's keys. If the scenario's fault may still be active, first heals all faults in the cluster,
  // unless somebody else has changed them. Returns sentences for the user.
  async cleanUp(): Promise<string[]> {
    const active = this.#faultLeftMs > 0 && !this.#disturbance;
    this.#stopWatching?.();
    this.#endFault();
    return [active ? await this.#heal() : undefined, await this.#keys.delete()].filter((text) => text !== undefined);
  }

  #beginFault(fault: NodeFault, for_ms: number): void {
    this.recording.stop();
    this.recording = new Recorder(this.#store);
    this.#faultEndsAt = Date.now() + for_ms;
    this.#faultTimer = setTimeout(() => this.#endFault(), for_ms);
    this.#stopWatching = this.#store.subscribe(() => this.#watch(fault));
  }

  // Compares the nodes' rules with the planned fault. The server derives a rule's id from the fault's kind and node.
  #watch({ kind, node }: NodeFault): void {
    const { chaos } = this.state().clusterState;
    const rules = installedRules(chaos);
    if (rules.some(({ id }) => id !== `${kind}-${node}-in` && id !== `${kind}-${node}-out`)) {
      this.#disturbance ??= new InconclusiveError(
        "Another fault was injected during the run, so both were left in place",
      );
    } else if (rules.length > 0) {
      this.#faultSeen = true;
    } else if (this.#faultSeen && this.#faultLeftMs > 0 && !chaos?.peers.some(({ error }) => error)) {
      this.#disturbance ??= new InconclusiveError("The fault was removed before its time, so the run was stopped");
    }
  }

  // A timeout is the cluster's failure only if the page has seen the cluster, and the fault in it.
  #timeoutError(what: string, limitMs: number): Error {
    if (this.state().connection.status !== "open")
      return new InconclusiveError("The page lost its node during the run");
    if (this.faultConfirmed && !this.#faultSeen) return new InconclusiveError(NOT_SEEN);
    return new ConditionNotMetError(`${(limitMs / 1000).toFixed(1)} s passed without ${what}`);
  }

  #endFault(): void {
    clearTimeout(this.#faultTimer);
    this.recording.stop();
    this.#store.dispatch({ type: "run_heals_at", scenario: this.#scenario.id, at: null });
  }

  async #heal(): Promise<string> {
    try {
      await healAll();
      return "All faults were healed.";
    } catch (error) {
      return `Healing was not confirmed (${getErrorMessage(error)}), so the fault was left to expire.`;
    }
  }

  #throwIfStopped(): void {
    if (this.#signal.aborted) throw new CancelledError();
    if (this.#disturbance) throw this.#disturbance;
  }
}

// Returns a handler for a wait that precedes the experiment. Its timeout says nothing about the prediction.
function notStarted(why: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof ConditionNotMetError ? new InconclusiveError(why) : error;
  };
}

function leaderOf(cluster: Cluster): ClusterNode | undefined {
  return cluster.nodes.find((node) => node.id === cluster.leader_id);
}
