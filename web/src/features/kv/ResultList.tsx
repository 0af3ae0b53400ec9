import { classNames } from "@/components/classNames";
import { CutOffNote } from "@/components/CutOffNote";
import { BinaryValue } from "@/features/kv/BinaryValue";
import { describeRouting, type OperationResult } from "@/features/kv/operation";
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

// Maximum number of characters of a value that are shown. A value may be 1 MiB long.
const MAX_SHOWN_CHARS = 1_000;

interface ResultProps {
  result: OperationResult;
  route: string;
  newest: boolean;
}

function Result({ result: { operation, status, elapsedMs, text, value_base64 }, route, newest }: ResultProps) {
  const style = STYLES[status === 404 ? "absent" : status >= 200 && status < 300 ? "good" : "bad"];
  return (
    <li data-status={status} className={classNames("rounded-md border px-2.5 py-1.5", style.box)}>
      <div className="flex items-baseline justify-between gap-2">
        <span className="truncate font-mono font-medium" title={operation.key}>
          {operation.kind.toUpperCase()} {operation.key}
        </span>
        <span className={classNames("shrink-0 font-mono text-xs", style.code)}>
          {status || "no response"} · {elapsedMs.toFixed(1)} ms
        </span>
      </div>
      <p className="line-clamp-3 font-mono break-words" title={text.slice(0, MAX_SHOWN_CHARS)}>
        {status === 404 ? "Key not found." : text.slice(0, MAX_SHOWN_CHARS)}
      </p>
      {value_base64 && <BinaryValue name={operation.key} base64={value_base64} />}
      <p className="text-xs text-muted">{route}</p>
      {newest && status >= 500 && <CutOffNote />}
    </li>
  );
}
