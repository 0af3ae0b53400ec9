// Runs seeds in several workers until one seed fails.
import { runSeed, type SeedResult } from "@/api/engine/seeds";

export const SEEDS = 1000;

const MAX_WORKERS = 8;

// One processor core stays free for the page and for other programs.
const countWorkers = () => Math.min(Math.max(navigator.hardwareConcurrency - 1, 1), MAX_WORKERS) || 1;

// Returns the lowest failing seed from `first` on, or undefined if all seeds pass. The result does not depend on which
// worker is faster.
export async function findFailingSeed(
  first: number,
  off: string[],
  signal: AbortSignal,
  onResult: (result: SeedResult) => void,
): Promise<SeedResult | undefined> {
  let next = first;
  const failures: SeedResult[] = [];
  const work = async () => {
    while (next <= SEEDS && failures.length === 0) {
      const result = await runSeed(next++, off, signal);
      if (!result.passed) failures.push(result);
      onResult(result);
    }
  };
  await Promise.all(Array.from({ length: countWorkers() }, work));
  return failures.sort((a, b) => a.seed - b.seed)[0];
}
