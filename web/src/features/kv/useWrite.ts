import { useRef, useState } from "react";
import { getKey, type KeyEntry } from "@/api/keys";
import { isOutcomeUnknown, UnknownOutcomeError } from "@/api/outcome";
import { getErrorMessage, RequestError } from "@/api/request";
import type { KeyChange } from "@/api/watch";
import { newIdempotencyKey, rejectsOnlyThisAttempt, withCurrentExpiry, write, type Write } from "@/api/writes";
import { useAction, type UserAction } from "@/components/useAction";
import { keyLabel } from "@/features/kv/escapes";
import { useDispatch } from "@/state/hooks";
import { recordWrite } from "@/state/lanes";

export interface Writing extends Omit<UserAction, "run"> {
  // Set if the key did not have the expected version. Contains its entry, or null if it did not exist.
  conflict: KeyEntry | null | undefined;
  // Resolves to true if the write succeeded.
  send(change: Write): Promise<boolean>;
  reset(): void;
}

const OUTCOMES = { put: "written", delete: "deleted", add: "added" };

// Sends one write at a time, and returns its progress and errors. Calls `onChange` with the result of a write.
export function useWrite(onChange: (change: KeyChange) => void): Writing {
  const dispatch = useDispatch();
  const action = useAction("kv");
  const [retryReason, setRetryReason] = useState("");
  const [conflict, setConflict] = useState<KeyEntry | null>();
  // Remembers the last write while its outcome is unknown. If the user repeats that write, we reuse its idempotency
  // key, so that the server does not apply the write twice.
  const unresolvedWrite = useRef<{ text: string; id: string; sent: Write }>();

  const reset = () => {
    action.clear();
    setConflict(undefined);
  };

  const attempt = async (change: Write): Promise<string> => {
    const text = JSON.stringify(change);
    const repeated = unresolvedWrite.current?.text === text ? unresolvedWrite.current : undefined;
    try {
      unresolvedWrite.current = repeated ?? {
        text,
        id: await newIdempotencyKey(),
        sent: await withCurrentExpiry(change),
      };
      const { sent, id } = unresolvedWrite.current;
      const { data, version } = await write(sent, id, setRetryReason, (attempt) => recordWrite(dispatch, attempt));
      unresolvedWrite.current = undefined;
      const { op, key } = change;
      const value = op === "put" ? change.value : data?.value;
      if (op === "delete") onChange({ op, key, version });
      else if (value !== undefined) onChange({ op: "put", key, version, value });
      return `${OUTCOMES[op]}, version ${version}`;
    } catch (error) {
      const status = error instanceof RequestError && error.status;
      const unknown = isOutcomeUnknown(error) || (repeated !== undefined && rejectsOnlyThisAttempt(error));
      // After 410, the server refuses every retry with this key, so only a new write can succeed.
      if (!unknown || status === 410) unresolvedWrite.current = undefined;
      if (status !== 412) throw unknown ? new UnknownOutcomeError(getErrorMessage(error)) : error;
      // If the key cannot be read, the report takes the place of the box for the conflict.
      await getCurrentEntry(change.key).then(setConflict, () => undefined);
      throw new Error("the key had another version than expected");
    } finally {
      setRetryReason("");
    }
  };

  const send = (change: Write) => {
    reset();
    return action.run(`${change.op.toUpperCase()} ${keyLabel(change.key)}`, () => attempt(change));
  };

  // The list of keys shows a success, and a conflict has its own box.
  const failure = conflict === undefined && action.report?.outcome !== "done" ? action.report : undefined;
  const report = retryReason ? { outcome: "unknown" as const, text: `${retryReason}; retrying…` } : failure;
  return { busy: action.busy, forbidden: action.forbidden, report, clear: action.clear, conflict, send, reset };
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
