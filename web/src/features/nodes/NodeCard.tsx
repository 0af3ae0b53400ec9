import { classNames } from "@/components/classNames";
import { shortIndex } from "@/components/shortIndex";
import { HighlightOnChange } from "@/components/HighlightOnChange";
import { STATUS_COLOR, StateGlyph } from "@/components/StateGlyph";
import type { ClusterNode } from "@/api/types";
import { styleOfProblem, wordsOf } from "@/components/healthStyles";
import type { NodeView } from "@/state/nodes";
import { MemoryMeter } from "@/features/nodes/MemoryMeter";

interface NodeCardProps {
  view: NodeView;
  // The node's id, shortened to fit into the card.
  name: string;
  // Whether the browser has loaded the page from this node.
  serves: boolean;
}

export function NodeCard({ view: { node, status, label, problems }, name, serves }: NodeCardProps) {
  const lost = status === "down" || status === "partitioned";
  const problem = problems[0];
  return (
    <li
      data-node={node.id}
      data-status={status}
      className={classNames(
        "@container relative min-w-0 rounded-md border px-1.5 py-1 @min-[26.5rem]:px-2",
        lost ? "border-down bg-critical-tint" : "border-line bg-panel",
      )}
    >
      <div className={classNames("flex items-center gap-1", STATUS_COLOR[status])}>
        <StateGlyph status={status} />
        <span className="min-w-0 font-semibold wrap-anywhere text-ink" title={node.id}>
          {name}
        </span>
        {status === "partitioned" && (
          <span className="hidden shrink-0 text-2xs font-semibold text-down @min-[8.5rem]:inline">· cut off</span>
        )}
        {serves && status !== "partitioned" && (
          <span
            className="hidden shrink-0 text-2xs text-muted @min-[8.5rem]:inline"
            title="This page is served by this node"
          >
            · here
          </span>
        )}
      </div>
      <div
        className={classNames("truncate text-2xs font-medium @min-[6.5rem]:text-xs", STATUS_COLOR[status])}
        title={node.error ? `${label}: ${node.error}` : label}
      >
        {label}
      </div>
      <div className="flex flex-wrap justify-between gap-x-2 text-xs whitespace-nowrap text-muted">
        <HighlightOnChange value={node.term}>term {node.reachable ? node.term : "—"}</HighlightOnChange>
        <span title={aboutLog(node)}>commit {node.reachable ? shortIndex(node.commit_index) : "—"}</span>
      </div>
      {node.reachable && !!node.first_index && (
        <div className="hidden flex-wrap justify-between gap-x-2 text-2xs whitespace-nowrap text-muted tall:flex">
          <span title={`The log begins at index ${node.first_index}`}>log from {shortIndex(node.first_index)}</span>
          <span title="Last index in the latest snapshot">
            {node.snapshot_index ? `snapshot ${shortIndex(node.snapshot_index)}` : "no snapshot"}
          </span>
        </div>
      )}
      {!!node.memory_limit_bytes && <MemoryMeter bytes={node.memory_bytes ?? 0} limit={node.memory_limit_bytes} />}
      {problem && !lost && (
        <p className={classNames("text-2xs", styleOfProblem(problem).text)} title={problem.evidence}>
          {wordsOf(problem.kind)}
        </p>
      )}
    </li>
  );
}

// Describes the node's log in a tooltip, because small cards do not show all details.
function aboutLog({ first_index, snapshot_index = 0 }: ClusterNode): string {
  if (!first_index) return "Commit index";
  const snapshot = snapshot_index ? `snapshot up to index ${snapshot_index}` : "no snapshot";
  return `Commit index; log from index ${first_index}, ${snapshot}`;
}
