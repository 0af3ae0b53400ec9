import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { ConnectedApp } from "@/app/ConnectedApp";
import { SessionGate } from "@/app/SessionGate";
import "@/main.css";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <SessionGate>
      <ConnectedApp />
    </SessionGate>
  </StrictMode>,
);
