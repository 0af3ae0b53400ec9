// Runs seeds of the simulator in the lab's engine, and shrinks the seeds that fail.
import { call, EngineCrash, shrinkExperiment } from "@/api/engine";
import type { Experiment } from "@/api/lab";

export interface SeedResult {
  seed: number;
  passed: boolean;
  // The simulated time.
  ms: number;
  faults: number;
  operations: number;
  // Set if the linearizability checker has given up on this seed.
  undecided?: boolean;
  // The checker's report on a seed that has failed.
  violation?: string;
  // Replays a seed that has failed. It is missing if an assertion has ended the program.
  experiment?: Experiment;
}

export interface RunSize {
  nodes: number;
  faults: number;
  operations: number;
}

export interface ShrinkProgress {
  fraction: number;
  runs: number;
  before: RunSize;
  after: RunSize;
}

// Each seed is a command of its own, so the engine's limits on time and memory apply to one seed, not to a search.
export async function runSeed(seed: number, off: string[], signal: AbortSignal): Promise<SeedResult> {
  try {
    return (await call<SeedResult>(["seeds", `${seed}`, off.join(",")], "", { signal, parallel: true }))[0];
  } catch (error) {
    if (!(error instanceof EngineCrash)) throw error;
    return { seed, passed: false, ms: 0, faults: 0, operations: 0, violation: error.reason };
  }
}

export async function shrinkSeed(
  experiment: Experiment,
  signal: AbortSignal,
  report: (progress: ShrinkProgress) => void,
): Promise<Experiment> {
  const onProgress = (fraction: number, details?: string) =>
    report({ ...(JSON.parse(details!) as ShrinkProgress), fraction });
  return (await shrinkExperiment(experiment, { signal, onProgress })).experiment;
}
