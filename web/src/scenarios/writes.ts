import type { ScenarioContext } from "@/scenarios/scenario";

// Writes `count` keys one after another. Returns the latency of each in ms.
export async function writeKeys(context: ScenarioContext, count: number): Promise<number[]> {
  const times: number[] = [];
  while (times.length < count) times.push((await context.write()).elapsedMs);
  return times;
}

export function formatMilliseconds(ms: number): string {
  return ms < 10 ? `${ms.toFixed(1)} ms` : `${Math.round(ms)} ms`;
}

// Formats the shortest and the longest time, for example "1.2–8.4 ms".
export function formatRange(times: readonly number[]): string {
  if (times.length === 0) return "—";
  const low = Math.min(...times);
  const high = Math.max(...times);
  const digits = high < 10 ? 1 : 0;
  return `${low.toFixed(digits)}–${high.toFixed(digits)} ms`;
}

export function median(times: readonly number[]): number {
  const sorted = [...times].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}
