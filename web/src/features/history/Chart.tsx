import type { PointerEvent } from "react";
import { percentOf } from "@/components/time";
import { TimeAxis } from "@/components/TimeAxis";
import { axisTop, formatValue, pathOf, type Series, type TimeRange } from "@/features/history/series";

interface ChartProps {
  title: string;
  series: readonly Series[];
  range: TimeRange;
  // The time of the sample whose values the legend shows.
  shownTime: number;
  // Whether the pointer is over any chart. If so, a vertical line marks `shownTime`.
  pointing: boolean;
  onPoint(time: number | undefined): void;
}

export function Chart({ title, series, range, shownTime, pointing, onPoint }: ChartProps) {
  const top = axisTop(series);
  const point = ({ clientX, currentTarget }: PointerEvent) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const time = range.from + ((clientX - left) / width) * (range.to - range.from);
    onPoint(Math.round(time / range.step) * range.step);
  };
  const peaks = series.map(({ name, values }) =>
    values.size > 0 ? `${name} at most ${formatValue(Math.max(...values.values()))}` : `${name} not measured`,
  );
  return (
    <div data-chart={title} className="grid min-w-0 grid-cols-[2rem_1fr] content-start gap-x-1.5 text-2xs text-muted">
      <h3 className="col-span-2 pb-2 text-xs font-medium text-ink">{title}</h3>
      <div aria-hidden="true" className="-my-1.5 flex flex-col justify-between text-right leading-3 tabular-nums">
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{formatValue(value)}</span>
        ))}
      </div>
      <svg
        role="img"
        aria-label={`${title}: ${peaks.join(", ")}`}
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        onPointerMove={point}
        onPointerLeave={() => onPoint(undefined)}
        className="h-16 w-full overflow-visible fill-none *:[vector-effect:non-scaling-stroke] 2xl:h-28"
      >
        <path d="M0 0H100M0 50H100M0 100H100" className="stroke-line" />
        {series.map((line) => (
          <path
            key={line.name}
            d={pathOf(line, range, top)}
            stroke={line.color}
            strokeWidth="1.75"
            strokeLinecap="round"
            strokeLinejoin="round"
          />
        ))}
        {pointing && <path d={`M${percentOf(shownTime, range)} 0V100`} className="stroke-muted" />}
      </svg>
      <TimeAxis range={range} />
      <ul className="col-start-2 flex flex-wrap gap-x-3">
        {series.map(({ name, color, values }) => (
          <li key={name} className="flex items-center gap-1">
            <span className="h-0.75 w-2.5 rounded-full" style={{ background: color }} />
            {name}
            <span className="font-medium text-ink tabular-nums">
              {values.has(shownTime) ? formatValue(values.get(shownTime)!) : "—"}
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}
