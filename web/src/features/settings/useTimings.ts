import { useCallback, useEffect, useState } from "react";
import { applyConfig, readConfig, type Timings } from "@/api/config";
import { getErrorMessage } from "@/api/request";
import type { NodeConfig } from "@/api/types";
import { useDispatch, useSelector } from "@/state/hooks";

interface Applied {
  failed: boolean;
  message: string;
}

// A restart or another user can change the timings, and no event says so.
const READ_INTERVAL_MS = 2_000;

// Returns the current timings of every node, and a function to change them. Reads them while `active` is true.
export function useTimings(active: boolean) {
  const dispatch = useDispatch();
  const connected = useSelector((state) => state.connection.status === "open");
  const [nodes, setNodes] = useState<NodeConfig[]>([]);
  const [busy, setBusy] = useState(false);
  const [applied, setApplied] = useState<Applied>();

  useEffect(() => {
    // A response from before a change must not replace the result of that change.
    if (!active || !connected || busy) return;
    const abort = new AbortController();
    let timer: ReturnType<typeof setTimeout>;
    const read = async () => {
      if (!document.hidden) await readConfig(abort.signal).then(setNodes, () => undefined);
      if (!abort.signal.aborted) timer = setTimeout(read, READ_INTERVAL_MS);
    };
    void read();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [active, connected, busy]);

  const apply = useCallback(
    async (timings: Timings) => {
      setBusy(true);
      try {
        const rows = await applyConfig(timings);
        setNodes(rows);
        const outcome = outcomeOf(rows);
        setApplied(outcome);
        const title = `Election timeout ${timings.election_timeout_ms} ms, heartbeat ${timings.heartbeat_ms} ms`;
        dispatch({ type: "note", kind: "settings", at: Date.now(), title, detail: outcome.message });
      } catch (error) {
        setApplied({ failed: true, message: `Not applied: ${getErrorMessage(error)}` });
      } finally {
        setBusy(false);
      }
    },
    [dispatch],
  );

  return { nodes, busy, applied, apply, forgetApplied: () => setApplied(undefined) };
}

function outcomeOf(rows: NodeConfig[]): Applied {
  const failed = rows.filter(({ error }) => error);
  if (failed.length === 0) return { failed: false, message: `Applied to all ${rows.length} nodes` };
  const where = failed.map(({ node, error }) => `${node} (${error})`).join(", ");
  return {
    failed: true,
    message: `Applied to ${rows.length - failed.length} of ${rows.length} nodes, not to ${where}`,
  };
}
