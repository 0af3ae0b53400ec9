import { useEffect, useState } from "react";
import { App } from "@/app/App";
import { connect } from "@/app/connect";
import { RunnerContext } from "@/scenarios/hooks";
import { createRunner } from "@/scenarios/runner";
import { StoreContext } from "@/state/hooks";
import { persist, restore } from "@/state/persistence";
import { reduce } from "@/state/state";
import { createStore } from "@/state/store";

// Owns all state and all connections of the dashboard, so that nothing of them remains once it is unmounted.
export function ConnectedApp() {
  const [store] = useState(() => createStore(reduce, restore()));
  const [runner] = useState(() => createRunner(store));
  useEffect(() => persist(store), [store]);
  useEffect(() => connect(store), [store]);
  useEffect(() => runner.cancel, [runner]);
  return (
    <StoreContext.Provider value={store}>
      <RunnerContext.Provider value={runner}>
        <App />
      </RunnerContext.Provider>
    </StoreContext.Provider>
  );
}
