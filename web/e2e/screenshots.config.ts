import { mergeConfig } from "vitest/config";
import tests from "./vitest.config";

// Takes screenshots of a real cluster for the documents. This uses the setup of the browser tests, but tests nothing.
export default mergeConfig(
  { ...tests, test: { ...tests.test, include: [] } },
  { test: { include: ["screenshots.ts", "lab_screenshots.ts"] } },
);
