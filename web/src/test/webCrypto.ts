// Browsers have the global `crypto`, but Node.js 18 does not.
import { webcrypto } from "node:crypto";

if (!("crypto" in globalThis)) Object.assign(globalThis, { crypto: webcrypto });
