// Shows the state of every node at the selected time.
import type { LogEntry } from "@/api/traceEvents";
import { classNames } from "@/components/classNames";
import { Panel } from "@/components/Panel";
import { getNonVoterRole } from "@/features/lab/diagram/members";
import { formatConfiguration } from "@/state/configuration";
import type { ReplayedNode } from "@/features/lab/diagram/traceReplay";

const COLOURS: Record<string, string> = {
  Leader: "text-leader",
  Follower: "text-follower",
  Candidate: "text-candidate",
  PreCandidate: "text-candidate",
};
const ENTRIES = 6;

function Entry({ node, entry: [index, term, command] }: { node: ReplayedNode; entry: LogEntry }) {
  const durable = index <= node.durable;
  const committed = index <= node.commit;
  return (
    <li
      className={classNames("flex gap-2 font-mono text-2xs", !committed && "text-muted", !durable && "italic")}
      title={`${committed ? "committed" : "not committed"}, ${durable ? "durable" : "not durable yet"}`}
    >
      <span className="w-6 shrink-0 text-right">{index}</span>
      <span className="w-6 shrink-0">t{term}</span>
      <span className="min-w-0 truncate">
        {committed ? "" : "○ "}
        {command}
      </span>
    </li>
  );
}

function NodeState({ node }: { node: ReplayedNode }) {
  const role = !node.up ? "down" : node.paused ? "paused" : node.role;
  const log = node.log.slice(-ENTRIES);
  const left = node.log.length - log.length;
  const nonVoterRole = node.members && getNonVoterRole(node.id, node.members);
  const registers = Object.entries(node.registers);
  return (
    <li className="rounded-md border border-line p-2">
      <p className="flex flex-wrap items-baseline gap-x-2">
        <b>{node.id}</b>
        <span className={COLOURS[role] ?? "text-down"}>{role}</span>
        {nonVoterRole && (
          <span className="rounded-md border border-line px-1 text-2xs text-delayed">{nonVoterRole}</span>
        )}
        <span className="text-xs text-muted">
          term {node.term}
          {node.vote && `, voted for ${node.vote}`}, committed {node.commit}, applied {node.applied}
        </span>
      </p>
      {node.members && <p className="text-2xs text-muted">members: {formatConfiguration(node.members)}</p>}
      <ul className="mt-1">
        {node.base > 0 && <li className="text-2xs text-muted">snapshot up to index {node.base}</li>}
        {left > 0 && <li className="text-2xs text-muted">{left} earlier entries</li>}
        {log.map((entry) => (
          <Entry key={entry[0]} node={node} entry={entry} />
        ))}
      </ul>
      {registers.length > 0 && (
        <p className="mt-1 truncate font-mono text-2xs text-muted">
          {registers
            .slice(-4)
            .map(([key, value]) => `${key}=${value}`)
            .join("  ")}
        </p>
      )}
    </li>
  );
}

export function StatePanel({ nodes, cursor, which }: { nodes: ReplayedNode[]; cursor: number; which: string }) {
  return (
    <Panel title={`Nodes at ${cursor.toFixed(1)} ms`}>
      <p className="px-3 pb-1.5 text-xs text-muted">{which}</p>
      <ul className="flex flex-col gap-1.5 px-3 pb-3">
        {nodes.map((node) => (
          <NodeState key={node.id} node={node} />
        ))}
      </ul>
    </Panel>
  );
}
