import { readHistory } from "@/api/health";
import { getErrorMessage, RequestError } from "@/api/request";
import { situationOf, type AppStore } from "@/state/state";

// The page reloads the history as often as the servers sample their measurements.
const INTERVAL_MS = 5_000;
const CHECK_INTERVAL_MS = 200;

// Loads the history regularly while the page is visible, and sooner when the leader, the members, the faults or the
// problems change. Each request loads the whole history, because a node that comes back contributes old events.
export async function pollHistory(store: AppStore, signal: AbortSignal): Promise<void> {
  let loadedAt = -Infinity;
  let loadedFor = "";
  while (!signal.aborted) {
    const situation = situationOf(store.get());
    if (!document.hidden && (situation !== loadedFor || performance.now() - loadedAt >= INTERVAL_MS)) {
      [loadedAt, loadedFor] = [performance.now(), situation];
      try {
        store.dispatch({ type: "history", history: await readHistory() });
      } catch (error) {
        const refused = error instanceof RequestError && error.status === 403;
        store.dispatch({ type: "history_failed", error: getErrorMessage(error), refused });
      }
    }
    await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
  }
}
