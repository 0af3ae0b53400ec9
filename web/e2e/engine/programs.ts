// Runs the native programs of the repository.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { CommandResult } from "../../src/api/engine/wasi";
import type { Incident } from "../../src/api/lab";

export const inRepository = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

export function runProgram(path: string, args: string[], input = ""): CommandResult {
  const result = spawnSync(inRepository(path), args, { input, encoding: "utf8", maxBuffer: 2 ** 30 });
  if (result.status === null) throw result.error ?? new Error(`${path} ended with ${result.signal}: ${result.stderr}`);
  return { exitCode: result.status, output: result.stdout, errors: result.stderr };
}

export const raftlyLab = (args: string[], input?: string) => runProgram("build/release/bin/raftly-lab", args, input);
export const raftlySim = (args: string[]) => runProgram("build/release/bin/raftly-sim", args);

export const INCIDENTS = JSON.parse(raftlyLab(["catalogue"]).output) as Incident[];
