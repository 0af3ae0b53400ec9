// Connects the page's state to the cluster's event stream and history.
import { openEventStream } from "@/api/eventStream";
import { getNodeId } from "@/api/nodeId";
import { pollHistory } from "@/app/pollHistory";
import type { AppStore } from "@/state/state";

// Returns a function that disconnects it.
export function connect(store: AppStore): () => void {
  const abort = new AbortController();
  const closeStream = openEventStream({
    onFrame: (frame) => store.dispatch({ type: "frame", frame, at: Date.now() }),
    onStatus(status) {
      const before = store.get().connection;
      store.dispatch({ type: "stream", status, at: Date.now() });
      // After each reconnect, ask which node serves the page, because the same URL may now lead to a different node.
      if (status === "open" && before.status !== "open") void loadServingNode(store);
    },
  });
  void pollHistory(store, abort.signal);
  return () => {
    closeStream();
    abort.abort();
  };
}

async function loadServingNode(store: AppStore): Promise<void> {
  try {
    store.dispatch({ type: "servedBy", node: await getNodeId() });
  } catch {
    // Ignore the error. The page works without the node's name, and the event stream shows whether the node is
    // reachable.
  }
}
