// Converts the server's history into the lines of charts.
import type { History, Sample } from "@/api/health";
import { percentOf, type Period } from "@/components/time";

export interface Series {
  name: string;
  color: string;
  // The values by the time of their samples. A time is missing if nothing was measured then.
  values: ReadonlyMap<number, number>;
}

// The time axis that all charts share.
export interface TimeRange extends Period {
  // The time between two samples.
  step: number;
}

const MINUTE_MS = 60_000;
const NODE_COLORS = 7;

// Returns the period that the server's history covers. It is shorter if all nodes have started recently.
export function rangeOf({ timestamp, window_ms, sample_interval_ms, nodes }: History): TimeRange {
  const oldest = Math.min(timestamp, ...nodes.map(({ samples }) => samples[0]?.timestamp ?? timestamp));
  const minutes = Math.max(2, Math.ceil((timestamp - oldest) / MINUTE_MS));
  return { from: timestamp - Math.min(window_ms, minutes * MINUTE_MS), to: timestamp, step: sample_interval_ms };
}

export function sumOverNodes(history: History, valueOf: (sample: Sample) => number): Map<number, number> {
  const sums = new Map<number, number>();
  for (const sample of history.nodes.flatMap(({ samples }) => samples)) {
    sums.set(sample.timestamp, (sums.get(sample.timestamp) ?? 0) + valueOf(sample));
  }
  return sums;
}

// Returns one line for each node. `valueOf` returns undefined for a sample without a measurement.
export function seriesPerNode(history: History, valueOf: (sample: Sample) => number | undefined): Series[] {
  return history.nodes.map(({ node, samples }, i) => {
    const values = new Map<number, number>();
    for (const sample of samples) {
      const value = valueOf(sample);
      if (value !== undefined) values.set(sample.timestamp, value);
    }
    return { name: node, color: `var(--series-${i % NODE_COLORS})`, values };
  });
}

// Returns an SVG path in a box of 100 x 100. The line has gaps where samples are missing. A lone sample becomes a dot.
export function pathOf({ values }: Series, range: TimeRange, top: number): string {
  return [...values]
    .sort(([a], [b]) => a - b)
    .map(([time, value]) => {
      const point = `${percentOf(time, range).toFixed(2)} ${(100 - (100 * value) / top).toFixed(2)}`;
      return values.has(time - range.step) ? `L${point}` : `M${point}h0`;
    })
    .join("");
}

// Returns the upper end of a chart's axis: a round number that is not below any value.
export function axisTop(series: readonly Series[]): number {
  const max = Math.max(1, ...series.flatMap(({ values }) => [...values.values()]));
  const magnitude = 10 ** Math.floor(Math.log10(max));
  return magnitude * [1, 2, 4, 6, 8, 10].find((factor) => factor * magnitude >= max)!;
}

export function formatValue(value: number): string {
  return value.toLocaleString("en", { notation: "compact", maximumSignificantDigits: value < 10 ? 2 : 3 });
}
