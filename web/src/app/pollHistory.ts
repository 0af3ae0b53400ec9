import { readHistory } from "@/api/health";
import { getErrorMessage, RequestError } from "@/api/request";
import { activeFaults } from "@/state/faults";
import type { AppStore, State } from "@/state/state";

// The page reloads the history as often as the servers sample their measurements.
const INTERVAL_MS = 5_000;
const CHECK_INTERVAL_MS = 200;

// Loads the history regularly while the page is visible, and sooner when the leader, the members, the faults or the
// problems change. Each request loads the whole history, because a node that comes back contributes old events.
export async function pollHistory(store: AppStore): Promise<never> {
  let loadedAt = -Infinity;
  let loadedFor = "";
  for (;;) {
    const situation = situationOf(store.get());
    if (!document.hidden && (situation !== loadedFor || performance.now() - loadedAt >= INTERVAL_MS)) {
      [loadedAt, loadedFor] = [performance.now(), situation];
      try {
        store.dispatch({ type: "history", history: await readHistory() });
      } catch (error) {
        const refused = error instanceof RequestError && (error.status === 401 || error.status === 403);
        store.dispatch({ type: "history_failed", error: getErrorMessage(error), refused });
      }
    }
    await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
  }
}

// Returns a text that changes whenever the history is likely to have a new event.
function situationOf({ connection, clusterState: { health, members, chaos } }: State): string {
  const problems = health?.problems.map(({ kind, node }) => [kind, node]);
  return JSON.stringify([
    connection.status,
    health?.leader_id,
    health?.term,
    members?.index,
    activeFaults(chaos),
    problems,
  ]);
}
