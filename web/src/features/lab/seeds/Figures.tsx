import type { ReactNode } from "react";

export const formatCount = (count: number): string => count.toLocaleString("en-US");

// Shows a few numbers side by side. The keys of `figures` are their labels.
export function Figures({ figures }: { figures: Record<string, ReactNode> }) {
  return (
    <dl className="grid grid-cols-2 gap-x-6 gap-y-2 @xl:grid-cols-4">
      {Object.entries(figures).map(([label, value]) => (
        <div key={label}>
          <dt className="text-xs text-muted">{label}</dt>
          <dd className="text-lg font-semibold tabular-nums">{value}</dd>
        </div>
      ))}
    </dl>
  );
}
