import tests from "../vitest.config";

// Tests the lab's engine, the static site and saved pages. `tools/engine.sh test` builds what these tests need.
export default { ...tests, test: { ...tests.test, include: ["engine/*.e2e.ts"], testTimeout: 300_000 } };
