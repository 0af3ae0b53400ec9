import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { PATH_PREFIX } from "@/api/pathPrefix";
import "@/lab.css";
import { LabRoot } from "@/features/lab/LabRoot";

// Give the icon an absolute path. A relative one would break when the page's URL changes between /lab and /lab/NAME.
document.querySelector('link[rel="icon"]')?.setAttribute("href", `${PATH_PREFIX}/favicon.svg`);

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <LabRoot />
  </StrictMode>,
);
