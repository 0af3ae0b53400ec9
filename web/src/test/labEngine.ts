// Runs commands in the lab's engine, for tests without a browser.
import { readFileSync } from "node:fs";
import { compileEngine, runCommand } from "@/api/engine/wasi";
import type { LabDocument } from "@/api/lab";
import type { Story } from "@/api/story";
import { withTimers } from "@/features/lab/player/details";

const engine = await compileEngine(readFileSync(new URL("../../../lab/engine/lab.wasm.gz", import.meta.url)));

export async function call<Output>(command: string, input = "", ...args: string[]): Promise<Output> {
  const { output, errors } = await runCommand(engine, { args: [command, ...args], input }, () => undefined);
  if (output === "") throw new Error(errors);
  return JSON.parse(output) as Output;
}

export const tell = (document: LabDocument): Promise<Story> => call("story", JSON.stringify(withTimers(document)));
