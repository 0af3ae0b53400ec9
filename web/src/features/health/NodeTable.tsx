import { formatBytes } from "@/components/bytes";
import { classNames } from "@/components/classNames";
import { HEALTH_STYLES, styleOfProblem, wordsOf } from "@/components/healthStyles";
import { Panel } from "@/components/Panel";
import { shortIndex } from "@/components/shortIndex";
import { useNodeViews } from "@/state/hooks";
import type { NodeView } from "@/state/nodes";

// Narrow windows leave out the cells with this class.
const DETAIL = "whitespace-nowrap text-right max-md:hidden";

export function NodeTable() {
  const views = useNodeViews();
  return (
    <Panel title="Nodes">
      <table className="mx-3 mb-1.5 text-left tabular-nums [&_:is(td,th)]:py-1 [&_:is(td,th)+*]:pl-3">
        <thead className="text-xs text-muted **:font-normal">
          <tr>
            <th scope="col">Node</th>
            <th scope="col">Health</th>
            <th scope="col">Role</th>
            <th scope="col" className="text-right">
              Entries behind
            </th>
            {["Commit index", "Data", "Version"].map((title) => (
              <th key={title} scope="col" className={DETAIL}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {views.map((view) => (
            <NodeRow key={view.node.id} view={view} />
          ))}
        </tbody>
      </table>
    </Panel>
  );
}

function NodeRow({ view: { node, status, label, health, problems } }: { view: NodeView }) {
  const { word, glyph, text } = problems[0] ? styleOfProblem(problems[0]) : HEALTH_STYLES[health?.state ?? "unknown"];
  const reported = health && node.reachable ? node : undefined;
  return (
    <tr data-node={node.id} data-status={status} className="border-t border-line">
      <th scope="row" className="min-w-18 font-semibold wrap-anywhere">
        {node.id}
      </th>
      <td className={classNames("font-medium", text)}>
        <div className="flex gap-1.5">
          <span aria-hidden="true">{glyph}</span>
          <span className="first-letter:uppercase">{problems.map(({ kind }) => wordsOf(kind)).join(", ") || word}</span>
        </div>
      </td>
      <td>{health && status !== "down" ? label : "—"}</td>
      <td className="text-right">{health?.lag?.toLocaleString("en") ?? "—"}</td>
      <td className={DETAIL}>{reported ? shortIndex(reported.commit_index) : "—"}</td>
      <td className={DETAIL}>{reported?.memory_bytes === undefined ? "—" : formatBytes(reported.memory_bytes)}</td>
      <td className={DETAIL}>{health?.version || "—"}</td>
    </tr>
  );
}
