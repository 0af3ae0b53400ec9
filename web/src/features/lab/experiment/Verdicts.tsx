// Shows what the checkers have found in each run, with links to the evidence, and the numbers that measure the damage.
import { savedReport } from "@/api/engine";
import type { RunName } from "@/api/lab";
import type { Story, Verdict } from "@/api/story";
import { classNames } from "@/components/classNames";
import { formatTime, runNamesOf, type RunTitles } from "@/features/lab/story/rows";
import { StepLink } from "@/features/lab/story/StepLink";

interface VerdictsProps {
  story: Story;
  titles: RunTitles;
  onStep: (row: number, run: RunName) => void;
  onEvidence: (events: number[], run: RunName) => void;
}

type RunProps = Omit<VerdictsProps, "titles"> & { run: RunName };

const NUMBERS: [field: string, words: string, format: (value: number) => string][] = [
  ["acknowledged", "Writes acknowledged", String],
  ["lost", "Acknowledged writes lost", String],
  ["without_write_ms", "Longest wait for a write", formatTime],
];

function Violation({ verdict, story, run, onStep, onEvidence }: RunProps & { verdict: Verdict }) {
  const { rule, finding, steps = [], events = [] } = verdict;
  const rows = steps.map((step) => story.rows.findIndex((row) => row[run] === step));
  return (
    <li className="border-l-2 border-down pl-3">
      <p className="font-medium text-down">Violated: the guarantee that {rule}.</p>
      {events.length > 0 && (
        <p className="mt-1.5 flex flex-wrap items-center gap-1.5 text-xs text-muted">
          Evidence:
          {rows.map((row) => (
            <StepLink key={row} row={row} onClick={() => onStep(row, run)} />
          ))}
          <button type="button" className="py-1 text-accent underline" onClick={() => onEvidence(events, run)}>
            Show in the diagram
          </button>
        </p>
      )}
      <details className="text-[0.8125rem] text-muted">
        <summary>Technical details</summary>
        <p
          className="mt-0.5 max-h-60 overflow-y-auto wrap-anywhere whitespace-pre-wrap"
          tabIndex={(finding?.length ?? 0) > 300 ? 0 : undefined}
        >
          {finding}
        </p>
      </details>
    </li>
  );
}

function RunVerdicts(props: RunProps) {
  const { verdicts, trace } = props.story[props.run]!;
  const violated = verdicts.filter(({ holds }) => !holds);
  const kept = verdicts.filter(({ holds }) => holds);
  return (
    <>
      <dl hidden={savedReport !== undefined} className="text-[0.8125rem]">
        {NUMBERS.map(([field, words, format]) => {
          const value = trace.summary[field];
          return (
            <div key={field} className="flex justify-between gap-3 border-b border-line py-1">
              <dt className="text-muted">{words}</dt>
              <dd className="font-medium whitespace-nowrap tabular-nums">
                {typeof value === "number" ? format(value) : "unknown"}
              </dd>
            </div>
          );
        })}
      </dl>
      {violated.length === 0 && <p className="font-medium text-leader">The checkers found no violations.</p>}
      <ul className="flex flex-col gap-3 empty:hidden">
        {violated.map((verdict) => (
          <Violation key={verdict.checker} verdict={verdict} {...props} />
        ))}
      </ul>
      <details hidden={kept.length === 0} className="text-[0.8125rem] text-muted">
        <summary>{kept.length === 1 ? "1 check" : `${kept.length} checks`} passed</summary>
        <ul className="mt-1 list-disc pl-5">
          {kept.map(({ checker, rule }) => (
            <li key={checker}>{rule}</li>
          ))}
        </ul>
      </details>
    </>
  );
}

export function Verdicts({ titles, ...props }: VerdictsProps) {
  return (
    <section aria-label="Verdicts">
      <h2 className="text-lg font-semibold">Verdicts</h2>
      <div className={classNames("mt-2 grid gap-6", props.story.off && "@2xl:grid-cols-2")}>
        {runNamesOf(props.story).map((run) => (
          <div key={run} data-verdicts={run} className="flex min-w-0 flex-col gap-3">
            {props.story.off && <h3 className="-mb-2 font-semibold">{titles[run]}</h3>}
            <RunVerdicts run={run} {...props} />
          </div>
        ))}
      </div>
    </section>
  );
}
