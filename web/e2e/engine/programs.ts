// Runs the native programs of the repository.
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { CommandResult } from "../../src/api/engine/wasi";
import type { Incident } from "../../src/api/lab";
import type { Lesson } from "../../src/api/lessons";

export const inRepository = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

export function runProgram(path: string, args: string[], input = ""): CommandResult {
  const result = spawnSync(inRepository(path), args, { input, encoding: "utf8", maxBuffer: 2 ** 30 });
  if (result.status === null) throw result.error ?? new Error(`${path} ended with ${result.signal}: ${result.stderr}`);
  return { exitCode: result.status, output: result.stdout, errors: result.stderr };
}

export const raftlyLab = (args: string[], input?: string) => runProgram("build/release/bin/raftly-lab", args, input);
export const raftlySim = (args: string[]) => runProgram("build/release/bin/raftly-sim", args);

export const INCIDENTS = JSON.parse(raftlyLab(["catalogue"]).output) as Incident[];

export const LESSONS = readdirSync(inRepository("lab/lessons"))
  .filter((name) => name.endsWith(".json"))
  .sort()
  .map((name) => JSON.parse(readFileSync(inRepository(`lab/lessons/${name}`), "utf8")) as Lesson);
