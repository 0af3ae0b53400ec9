// Connects the page's state to the cluster's event stream.
import { openEventStream } from "@/api/eventStream";
import { getNodeId } from "@/api/nodeId";
import { healUntilDone } from "@/scenarios/heal";
import type { AppStore } from "@/state/state";

export function connect(store: AppStore, interrupted: boolean): void {
  openEventStream({
    onFrame: (frame) => store.dispatch({ type: "frame", frame, at: Date.now() }),
    onStatus(status) {
      const before = store.get().connection;
      store.dispatch({ type: "stream", status, at: Date.now() });
      // After each reconnect, ask which node serves the page, because the same URL may now lead to a different node.
      if (status === "open" && before.status !== "open") void loadServingNode(store);
    },
  });
  if (interrupted) void healLeftoverFaults(store);
}

async function loadServingNode(store: AppStore): Promise<void> {
  try {
    store.dispatch({ type: "servedBy", node: await getNodeId() });
  } catch {
    // Ignore the error. The page works without the node's name, and the event stream shows whether the node is
    // reachable.
  }
}

async function healLeftoverFaults(store: AppStore): Promise<void> {
  const note = (title: string, detail: string) =>
    store.dispatch({ type: "note", kind: "chaos", at: Date.now(), title, detail });
  const unhealedNodes = await healUntilDone();
  const except = unhealedNodes.length > 0 ? `, except on ${unhealedNodes.join(", ")}` : "";
  note("All faults healed", `A scenario was running when the page was closed${except}`);
}
