import { classNames } from "@/components/classNames";
import { CutOffNote } from "@/components/CutOffNote";
import { describeRouting, type OperationResult } from "@/features/kv/operation";
import { PrintableText } from "@/features/kv/PrintableText";
import { ValueView } from "@/features/kv/ValueView";
import { useSelector } from "@/state/hooks";

export function ResultList({ results }: { results: readonly OperationResult[] }) {
  const servedBy = useSelector((state) => state.connection.servedBy);
  if (results.length === 0) return <p className="text-xs text-muted">Responses will appear here.</p>;
  return (
    <ol aria-label="Responses, newest first" aria-live="polite" className="space-y-1.5">
      {results.map((result, i) => (
        <Result key={results.length - i} result={result} route={describeRouting(result, servedBy)} newest={i === 0} />
      ))}
    </ol>
  );
}

const STYLES = {
  good: { box: "border-line bg-raised", code: "text-leader" },
  absent: { box: "border-line bg-raised", code: "text-candidate" },
  bad: { box: "border-down bg-down/10", code: "text-down" },
};

interface ResultProps {
  result: OperationResult;
  route: string;
  newest: boolean;
}

function Result({ result: { operation, status, elapsedMs, text, found, expiry }, route, newest }: ResultProps) {
  const style = STYLES[status === 404 ? "absent" : status >= 200 && status < 300 ? "good" : "bad"];
  return (
    <li data-status={status} className={classNames("rounded-md border px-2.5 py-1.5", style.box)}>
      <div className="flex items-baseline justify-between gap-2">
        <span className="overflow-hidden font-mono font-medium text-ellipsis whitespace-pre" title={operation.key}>
          {operation.kind.toUpperCase()} <PrintableText text={operation.key} />
        </span>
        <span className={classNames("shrink-0 font-mono text-xs", style.code)}>
          {status || "no response"} · {elapsedMs.toFixed(1)} ms
        </span>
      </div>
      {found ? (
        <ValueView name={operation.key} entry={found} />
      ) : (
        <p className="font-mono break-words">{status === 404 ? "Key not found." : text}</p>
      )}
      {expiry && <p className="text-xs text-muted">{found && text ? `${text} · ${expiry}` : expiry}</p>}
      <p className="text-xs text-muted">{route}</p>
      {newest && status >= 500 && <CutOffNote />}
    </li>
  );
}
