import { useEffect, useRef, useState } from "react";
import { applyConfig, readConfig, type Timings } from "@/api/config";
import { requireConfirmations } from "@/api/outcome";
import type { NodeConfig } from "@/api/types";
import { useAction } from "@/components/useAction";
import { useSelector } from "@/state/hooks";

// A restart or another user can change the timings, and no event says so.
const READ_INTERVAL_MS = 2_000;

// Returns the current timings of every node, and functions to change them. Reads them while `active` is true.
export function useTimings(active: boolean) {
  const connected = useSelector((state) => state.connection.status === "open");
  const [nodes, setNodes] = useState<NodeConfig[]>([]);
  const action = useAction("settings", {
    result: nodes.map((row) => [row.node, row.election_timeout_ms, row.heartbeat_ms]),
  });
  const latest = useRef(nodes);
  latest.current = nodes;
  const allHave = ({ election_timeout_ms, heartbeat_ms }: Timings) =>
    latest.current.every((row) => row.election_timeout_ms === election_timeout_ms && row.heartbeat_ms === heartbeat_ms);
  const { busy } = action;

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

  const change = (title: string, body: Timings | { reset: true }, verb: string) =>
    action.run(
      title,
      async () => {
        const rows = await applyConfig(body);
        // A node that has refused the change still has timings.
        setNodes(rows.map((row) => (row.error && nodes.find(({ node }) => node === row.node)) || row));
        requireConfirmations(rows);
        return `${verb} ${rows.length === 1 ? rows[0]!.node : `all ${rows.length} nodes`}`;
      },
      () => !("reset" in body) && allHave(body),
    );

  return {
    nodes,
    action,
    apply: (timings: Timings) =>
      change(
        `Election timeout ${timings.election_timeout_ms} ms, heartbeat ${timings.heartbeat_ms} ms`,
        timings,
        "Applied to",
      ),
    reset: () => change("Reset the timings", { reset: true }, "Restored the timings of the flags on"),
  };
}
