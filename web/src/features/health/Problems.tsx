import type { Health, Problem } from "@/api/health";
import { classNames } from "@/components/classNames";
import { CopyButton } from "@/components/CopyButton";
import { styleOfProblem } from "@/components/healthStyles";
import { Panel } from "@/components/Panel";
import { formatDuration, formatTime } from "@/components/time";
import { WithShortNames } from "@/components/WithShortNames";
import { Words } from "@/components/Words";
import { headingOf, shownProblems } from "@/features/health/wording";
import { useSelector } from "@/state/hooks";
import { currentHealth } from "@/state/state";

// Lists the problems in the server's assessment, each with its evidence and what to do. Shows nothing without problems.
export function Problems() {
  const health = useSelector((state) => state.clusterState.health);
  const current = useSelector(currentHealth) !== null;
  if (!health || health.problems.length === 0) return null;
  const problems = shownProblems(health);
  return (
    <Panel title={`${current ? "Problems" : "Last known problems"} (${problems.length})`}>
      <ol className="divide-y divide-line px-3">
        {problems.map((problem) => (
          <ProblemItem key={`${problem.kind}/${problem.node}`} problem={problem} health={health} />
        ))}
      </ol>
    </Panel>
  );
}

function ProblemItem({ problem, health }: { problem: Problem; health: Health }) {
  const { kind, severity, node, since, evidence, action, command, docs } = problem;
  const { glyph, text } = styleOfProblem(problem);
  return (
    <li data-problem={`${kind}/${node}`} className="space-y-1 py-2.5 text-sm wrap-anywhere first:pt-0">
      <div className="flex flex-wrap items-baseline justify-between gap-x-4">
        <h3 className={classNames("text-base font-semibold", text)}>
          <span aria-hidden="true">{glyph}</span> <WithShortNames text={headingOf(problem, health)} />
        </h3>
        <p className="text-xs text-muted">
          {severity} for {formatDuration(health.timestamp - since)}, since {formatTime(since)}
        </p>
      </div>
      <p>
        <WithShortNames text={evidence} />
      </p>
      <p className="rounded-md bg-raised px-2.5 py-1.5">
        <strong className="font-semibold">What to do:</strong> <WithCommands text={action} />
        {command && (
          <span className="my-1.5 flex items-start gap-2">
            <code className="min-w-0 flex-1 rounded-md border border-line bg-panel px-2 py-2 font-mono text-xs whitespace-pre-wrap select-all">
              <Words text={command} />
            </code>
            <CopyButton text={async () => command}>Copy</CopyButton>
          </span>
        )}
        {docs && (
          <span className="block pt-0.5 text-xs text-muted">
            Details in Raftly’s repository: <code className="font-mono select-all">{docs}</code>
          </span>
        )}
      </p>
    </li>
  );
}

// Shows the parts of `text` that are enclosed in backticks as commands. One click selects a whole command.
function WithCommands({ text }: { text: string }) {
  return text.split("`").map((part, i) =>
    i % 2 === 0 ? (
      <WithShortNames key={i} text={part} />
    ) : (
      <code
        key={i}
        className="rounded border border-line bg-panel box-decoration-clone px-1 font-mono text-xs select-all"
      >
        <Words text={part} />
      </code>
    ),
  );
}
