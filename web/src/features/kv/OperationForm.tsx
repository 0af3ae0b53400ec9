import { useState, type FormEvent } from "react";
import { Button } from "@/components/Button";
import { SegmentedControl } from "@/components/SegmentedControl";
import { TextField } from "@/components/TextField";
import { useLeaveWarning } from "@/components/useLeaveWarning";
import type { Consistency } from "@/api/keys";
import { keyLabel } from "@/features/kv/escapes";
import { validateKey, byteLength, MAX_KEY_BYTES } from "@/features/kv/key";
import { perform, type Operation, type OperationResult } from "@/features/kv/operation";
import { ResultList } from "@/features/kv/ResultList";
import { parseTtl } from "@/features/kv/ttl";
import { TtlField } from "@/features/kv/TtlField";
import { useDispatch } from "@/state/hooks";
import { usePermissionError } from "@/state/session";

const CONSISTENCIES: { id: Consistency; title: string }[] = [
  { id: "linearizable", title: "Linearizable" },
  { id: "stale", title: "Stale (from this node)" },
];

const MAX_RESULTS = 10;

// A form that sends a single put, get or delete, and shows which node handled it.
export function OperationForm({ kind }: { kind: Operation["kind"] }) {
  const dispatch = useDispatch();
  const [key, setKey] = useState("hello");
  const [value, setValue] = useState("world");
  const [savedValue, setSavedValue] = useState(value);
  useLeaveWarning(() => value !== savedValue);
  const [ttl, setTtl] = useState("");
  const ttl_ms = kind === "put" ? parseTtl(ttl) : undefined;
  const [consistency, setConsistency] = useState<Consistency>("linearizable");
  const [busy, setBusy] = useState(false);
  const [results, setResults] = useState<OperationResult[]>([]);
  const permissionError = usePermissionError(kind === "get" ? "read" : "write");
  const problem = validateKey(key);

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    setBusy(true);
    const result = await perform({ kind, key, value, ttl_ms: ttl_ms || undefined, consistency });
    setBusy(false);
    if (kind === "put" && result.status >= 200 && result.status < 300) setSavedValue(value);
    setResults((before) => [result, ...before].slice(0, MAX_RESULTS));
    if (kind !== "get") dispatch({ type: "write", at: Date.now(), elapsedMs: result.elapsedMs, status: result.status });
    const detail = `${result.status || "no response"}${result.node && ` from ${result.node}`} in ${Math.round(result.elapsedMs)} ms`;
    dispatch({ type: "note", kind: "kv", at: Date.now(), title: `${kind.toUpperCase()} ${keyLabel(key)}`, detail });
  };

  return (
    <>
      <form onSubmit={(event) => void submit(event)} className="space-y-2.5">
        <TextField label="Key" text={key} onChange={setKey} hint={`${byteLength(key)} of ${MAX_KEY_BYTES} bytes`} />
        {kind === "put" && (
          <>
            <TextField label="Value" text={value} onChange={setValue} multiline />
            <TtlField text={ttl} onChange={setTtl} />
            <p className="text-xs text-muted">PUT replaces the key’s earlier time to live or lease.</p>
          </>
        )}
        {kind === "get" && (
          <SegmentedControl
            label="Consistency"
            options={CONSISTENCIES}
            selected={consistency}
            onSelect={setConsistency}
          />
        )}
        <div className="flex items-center gap-3">
          <Button
            type="submit"
            variant="primary"
            busy={busy}
            disabled={problem !== undefined || permissionError !== undefined || Number.isNaN(ttl_ms)}
          >
            {kind.toUpperCase()}
          </Button>
          {(problem ?? permissionError) && <p className="text-xs text-down">{problem ?? permissionError}</p>}
        </div>
      </form>
      <ResultList results={results} />
    </>
  );
}
