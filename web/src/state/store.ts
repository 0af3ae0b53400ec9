// A Redux-style store for the state of the page. It does not depend on React, so code outside components can use it.

export interface Store<State, Action> {
  get(): State;
  dispatch(action: Action): void;
  // Calls `listener` after every change. Returns a function that unsubscribes it.
  subscribe(listener: () => void): () => void;
}

export function createStore<State, Action>(
  reduce: (state: State, action: Action) => State,
  initial: State,
): Store<State, Action> {
  let state = initial;
  const listeners = new Set<() => void>();
  return {
    get: () => state,
    dispatch(action) {
      const next = reduce(state, action);
      if (next === state) return;
      state = next;
      for (const listener of [...listeners]) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}
