import { classNames } from "@/components/classNames";
import { shortNames } from "@/components/shorten";
import { useNodeViews, useSelector } from "@/state/hooks";
import { NodeCard } from "@/features/nodes/NodeCard";

// CSS classes for the grid of cards, by the number of nodes. If the panel is wide enough, there are at most two rows,
// and no card is alone in a row.
const COLUMNS = [
  "",
  "grid-cols-1",
  "grid-cols-2",
  "grid-cols-3",
  "grid-cols-2 @min-[26.5rem]:grid-cols-4",
  "grid-cols-3",
  "grid-cols-3",
  "grid-cols-3 @min-[26.5rem]:grid-cols-4",
];

export function NodeCards() {
  const servedBy = useSelector((state) => state.connection.servedBy);
  const views = useNodeViews();
  const columns = COLUMNS[views.length] ?? "grid-cols-3 @min-[26.5rem]:grid-cols-4";
  const names = shortNames(
    views.map(({ node }) => node.id),
    views.length === 4 || views.length > 6 ? 9 : 12,
  );
  return (
    <div className="@container shrink-0">
      <ul aria-label="Nodes" className={classNames("grid gap-1.5", columns)}>
        {views.map((view, i) => (
          <NodeCard key={view.node.id} view={view} name={names[i]!} serves={view.node.id === servedBy} />
        ))}
      </ul>
    </div>
  );
}
