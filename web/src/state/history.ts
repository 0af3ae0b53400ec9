import type { History } from "@/api/health";
import type { Action } from "@/state/actions";

export interface HistoryState {
  // The history that the server sent last; null until the first response.
  latest: History | null;
  // Why the latest request for the history failed; "" if that request succeeded.
  error: string;
  // Whether the node refused that request, for example because the user's token lacks a role.
  refused: boolean;
}

export const initialHistory: HistoryState = { latest: null, error: "", refused: false };

export function reduceHistory(state: HistoryState, action: Action): HistoryState {
  switch (action.type) {
    case "history":
      return { latest: action.history, error: "", refused: false };
    case "history_failed":
      return { ...state, error: action.error, refused: action.refused };
    default:
      return state;
  }
}
