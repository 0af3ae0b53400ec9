// Records what happens in the cluster while a scenario's fault is active, as far as this page sees it. For a scenario
// without a fault, the recording covers the whole run.
import type { AppStore, State } from "@/state/state";

export interface Recording {
  readonly leaders: readonly string[];
  readonly firstTerm: number;
  readonly lastTerm: number;
  readonly firstCommit: number;
  readonly lastCommit: number;
  // Total time without a leader. An isolated leader does not count as a leader.
  leaderlessMs(): number;
  // Number of lost messages to and from this node, as reported by the nodes.
  lossesOf(node: string): number;
  wasLeader(node: string): boolean;
}

export class Recorder implements Recording {
  readonly leaders: string[] = [];
  readonly firstTerm: number;
  readonly firstCommit: number;
  lastTerm = 0;
  lastCommit = 0;
  stopped = false;
  readonly #store: AppStore;
  readonly #stop: () => void;
  readonly #losses = new Map<string, number>();
  #lastSequence: number;
  // The node that the scenario has isolated, or "". leaderlessMs() does not count this node as a leader, even while the
  // cluster still reports it as one.
  #cutOff = "";
  #leaderlessSince: number | null = null;
  #leaderlessMs = 0;

  constructor(store: AppStore) {
    this.#store = store;
    const state = store.get();
    this.#lastSequence = state.clusterState.traffic.at(-1)?.sequence ?? 0;
    this.firstTerm = state.clusterState.cluster?.term ?? 0;
    this.firstCommit = commitOf(state);
    this.#see(state);
    this.#stop = store.subscribe(() => this.#see(store.get()));
  }

  stop(): void {
    this.stopped = true;
    this.#stop();
    this.#clock(true);
  }

  setIsolatedNode(node: string): void {
    this.#cutOff = node;
    this.#see(this.#store.get());
  }

  leaderlessMs(): number {
    return this.#leaderlessMs + (this.#leaderlessSince === null ? 0 : performance.now() - this.#leaderlessSince);
  }

  lossesOf(node: string): number {
    return this.#losses.get(node) ?? 0;
  }

  wasLeader(node: string): boolean {
    return this.leaders.includes(node);
  }

  #see(state: State): void {
    const { cluster, traffic } = state.clusterState;
    for (const { sequence, links } of traffic) {
      if (sequence <= this.#lastSequence) continue;
      this.#lastSequence = sequence;
      for (const { from, to, losses } of links) {
        for (const node of [from, to]) this.#losses.set(node, this.lossesOf(node) + losses);
      }
    }
    if (!cluster) return;
    const { leader_id } = cluster;
    if (leader_id && leader_id !== this.leaders.at(-1)) this.leaders.push(leader_id);
    this.lastTerm = Math.max(this.lastTerm, cluster.term);
    this.lastCommit = Math.max(this.lastCommit, commitOf(state));
    this.#clock(leader_id !== "" && leader_id !== this.#cutOff);
  }

  #clock(led: boolean): void {
    const now = performance.now();
    if (!led) {
      this.#leaderlessSince ??= now;
    } else if (this.#leaderlessSince !== null) {
      this.#leaderlessMs += now - this.#leaderlessSince;
      this.#leaderlessSince = null;
    }
  }
}

function commitOf({ clusterState }: State): number {
  return Math.max(0, ...(clusterState.cluster?.nodes.map((node) => node.commit_index) ?? []));
}
