import { formatTime, type Period } from "@/components/time";

export function TimeAxis({ range: { from, to } }: { range: Period }) {
  return (
    <div aria-hidden="true" className="col-start-2 flex justify-between py-0.5 text-2xs text-muted tabular-nums">
      {[from, (from + to) / 2, to].map((time, i) => (
        <span key={i}>{formatTime(time)}</span>
      ))}
    </div>
  );
}
