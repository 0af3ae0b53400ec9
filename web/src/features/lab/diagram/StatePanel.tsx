// Shows the state of every node at the cursor.
import type { LogEntry } from "@/api/traceEvents";
import { classNames } from "@/components/classNames";
import { Panel } from "@/components/Panel";
import type { Cursor } from "@/features/lab/cursor";
import { describeRole, getNonVoterRole } from "@/features/lab/diagram/members";
import { formatConfiguration } from "@/state/configuration";
import { isOnDisk, shownRole, type ReplayedNode, type TraceReplay } from "@/features/lab/diagram/traceReplay";
import { isOnlyBelieved } from "@/features/lab/diagram/beliefs";

const COLOURS: Record<string, string> = {
  Leader: "text-leader",
  Follower: "text-follower",
  Candidate: "text-candidate",
  PreCandidate: "text-candidate",
};
const ENTRIES = 6;

interface NodeProps {
  node: ReplayedNode;
  isBelieved: (entry: LogEntry) => boolean;
}

function Entry({ node, entry, isBelieved }: NodeProps & { entry: LogEntry }) {
  const [index, term, command] = entry;
  const [onDisk, committed] = [isOnDisk(node, entry), index <= node.commit];
  const believed = committed && isBelieved(entry);
  return (
    <li
      className={classNames("flex gap-2 font-mono text-2xs", !committed && "text-muted", !onDisk && "italic")}
      title={`${believed ? "believed " : committed ? "" : "not "}committed, ${onDisk ? "" : "not "}on disk`}
    >
      <span className="w-6 shrink-0 text-right">{index}</span>
      <span className="w-6 shrink-0">t{term}</span>
      <span className="min-w-0 truncate">
        {committed ? "" : "○ "}
        {command}
      </span>
      {believed && <span className="shrink-0 text-down">believed committed</span>}
    </li>
  );
}

function NodeState({ node, isBelieved }: NodeProps) {
  const role = shownRole(node);
  const log = node.log.slice(-ENTRIES);
  const left = node.log.length - log.length;
  const nonVoterRole = getNonVoterRole(node.id, node.members);
  const registers = Object.entries(node.registers);
  return (
    <li className="rounded-md border border-line p-2">
      <p className="flex flex-wrap items-baseline gap-x-2">
        <b>{node.id}</b>
        <span className={COLOURS[role] ?? "text-down"}>{describeRole(role)}</span>
        {nonVoterRole && (
          <span className="rounded-md border border-line px-1 text-2xs text-delayed">{nonVoterRole}</span>
        )}
        <span className="text-xs text-muted">
          term {node.term}
          {node.vote && `, voted for ${node.vote}`}, commit index {node.commit}, applied {node.applied}
        </span>
      </p>
      <p className="text-2xs text-muted">members: {formatConfiguration(node.members)}</p>
      <ul className="mt-1">
        {node.base > 0 && <li className="text-2xs text-muted">snapshot up to index {node.base}</li>}
        {left > 0 && <li className="text-2xs text-muted">{left} earlier entries</li>}
        {log.map((entry) => (
          <Entry key={entry[0]} node={node} entry={entry} isBelieved={isBelieved} />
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

interface StatePanelProps {
  replay: TraceReplay;
  cursor: Cursor;
  which: string;
}

export function StatePanel({ replay, cursor: { t, step }, which }: StatePanelProps) {
  const count = step?.end ?? replay.count(t);
  return (
    <Panel title={`Nodes at ${t.toFixed(1)} ms`}>
      <p className="px-3 pb-1.5 text-xs text-muted">
        {which}
        {step && `, after step ${step.number}`}
      </p>
      <ul className="flex flex-col gap-1.5 px-3 pb-3">
        {replay.after(count).map((node) => (
          <NodeState key={node.id} node={node} isBelieved={(entry) => isOnlyBelieved(replay.trace, entry, count)} />
        ))}
      </ul>
    </Panel>
  );
}
