import { useRef, useState } from "react";
import { getKey, type KeyEntry } from "@/api/keys";
import { getErrorMessage, RequestError } from "@/api/request";
import type { KeyChange } from "@/api/watch";
import {
  isOutcomeUnknown,
  newIdempotencyKey,
  rejectsOnlyThisAttempt,
  withCurrentExpiry,
  write,
  type Write,
} from "@/api/writes";
import { useDispatch } from "@/state/hooks";
import { recordWrite } from "@/state/lanes";

export interface Writing {
  busy: boolean;
  // The latest error, or why the write is being retried; "" if there is none.
  problem: string;
  // Set if another client changed the key first. Contains the current entry, or null if the key was deleted.
  conflict: KeyEntry | null | undefined;
  // Resolves to true if the write succeeded.
  send(change: Write): Promise<boolean>;
  reset(): void;
}

const OUTCOMES = { put: "written", delete: "deleted", add: "added" };

// Sends one write at a time, and returns its progress and errors. Calls `onChange` with the result of a write.
export function useWrite(onChange: (change: KeyChange) => void): Writing {
  const dispatch = useDispatch();
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const [conflict, setConflict] = useState<KeyEntry | null>();
  // Remembers the last write while its outcome is unknown. If the user repeats that write, we reuse its idempotency
  // key, so that the server does not apply the write twice.
  const unresolvedWrite = useRef<{ text: string; id: string; sent: Write }>();

  const reset = () => {
    setProblem("");
    setConflict(undefined);
  };

  const send = async (change: Write): Promise<boolean> => {
    setBusy(true);
    reset();
    const text = JSON.stringify(change);
    const repeated = unresolvedWrite.current?.text === text ? unresolvedWrite.current : undefined;
    const note = (title: string, detail: string) =>
      dispatch({ type: "note", kind: "kv", at: Date.now(), title: `${title} ${change.key.slice(0, 80)}`, detail });
    try {
      unresolvedWrite.current = repeated ?? {
        text,
        id: await newIdempotencyKey(),
        sent: await withCurrentExpiry(change),
      };
      const { sent, id } = unresolvedWrite.current;
      const { data, version } = await write(
        sent,
        id,
        (why) => setProblem(`${why}; retrying…`),
        (attempt) => recordWrite(dispatch, attempt),
      );
      unresolvedWrite.current = undefined;
      const { op, key } = change;
      const value = op === "put" ? change.value : data?.value;
      if (op === "delete") onChange({ op, key, version });
      else if (value !== undefined) onChange({ op: "put", key, version, value });
      reset();
      note(op.toUpperCase(), `${OUTCOMES[op]}, version ${version}`);
      return true;
    } catch (error) {
      const unknown = isOutcomeUnknown(error) || (repeated !== undefined && rejectsOnlyThisAttempt(error));
      // After 410, the server refuses every retry with this key, so only a new write can succeed.
      if (!unknown || (error instanceof RequestError && error.status === 410)) unresolvedWrite.current = undefined;
      if (error instanceof RequestError && error.status === 412) {
        setProblem("");
        await getCurrentEntry(change.key).then(setConflict, (thrown: unknown) =>
          setProblem(`Another client changed the key, but its new value cannot be read: ${getErrorMessage(thrown)}`),
        );
        note(change.op.toUpperCase(), "rejected: another client changed the key");
      } else {
        const outcome = unknown ? "Outcome unknown" : "Failed";
        const reason = getErrorMessage(error).replace(/^outcome unknown[:,] /, "");
        setProblem(`${outcome}: ${reason}`);
        note(change.op.toUpperCase(), `${outcome.toLowerCase()}: ${reason}`);
      }
      return false;
    } finally {
      setBusy(false);
    }
  };

  return { busy, problem, conflict, send, reset };
}

async function getCurrentEntry(key: string): Promise<KeyEntry | null> {
  try {
    const { data, version } = await getKey(key);
    return { ...data, version };
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return null;
    throw error;
  }
}
