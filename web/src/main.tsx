import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "@/app/App";
import { connect } from "@/app/connect";
import { SessionGate } from "@/app/SessionGate";
import "@/main.css";
import { RunnerContext } from "@/scenarios/hooks";
import { createRunner } from "@/scenarios/runner";
import { StoreContext } from "@/state/hooks";
import { persist, restore } from "@/state/persistence";
import { reduce } from "@/state/state";
import { createStore } from "@/state/store";

const store = createStore(reduce, restore());
persist(store);

// Whether the event stream has been opened. The page waits until the user is authorized before opening the stream.
let connected = false;
const enter = () => {
  if (connected) return;
  connected = true;
  connect(store);
};

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <StoreContext.Provider value={store}>
      <RunnerContext.Provider value={createRunner(store)}>
        <SessionGate onAuthorized={enter}>
          <App />
        </SessionGate>
      </RunnerContext.Provider>
    </StoreContext.Provider>
  </StrictMode>,
);
