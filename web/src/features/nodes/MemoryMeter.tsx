import { formatBytes } from "@/components/bytes";

// Shows how much of a node's memory limit its data uses, as a bar along the bottom edge of the node's card.
export function MemoryMeter({ bytes, limit }: { bytes: number; limit: number }) {
  const percent = Math.min(100, Math.round((100 * bytes) / limit));
  const text = `${formatBytes(bytes)} of ${formatBytes(limit)}`;
  return (
    <div
      role="meter"
      aria-label="Memory for data"
      aria-valuenow={percent}
      aria-valuetext={text}
      title={`Memory for data: ${text}. At the limit, writes fail but deletes still work.`}
      className="absolute inset-x-1.5 bottom-px h-0.75 overflow-hidden rounded-full bg-line"
    >
      <div className="h-full bg-muted" style={{ width: `${percent}%` }} />
    </div>
  );
}
