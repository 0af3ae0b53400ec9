// The web worker that runs the lab's engine, so that a long experiment does not freeze the page.
import { compileEngine, runCommand, type Bytes, type Command, type CommandResult } from "@/api/engine/wasi";

export interface WorkerRequest {
  engine: Bytes;
  command: Command;
}

export type WorkerReply =
  | { progress: number; details?: string | undefined }
  | { result: CommandResult }
  | { failure: string };

const reply = (message: WorkerReply) => postMessage(message);
let module: WebAssembly.Module | undefined;

onmessage = async ({ data: { engine, command } }: MessageEvent<WorkerRequest>) => {
  try {
    module ??= await compileEngine(engine);
    reply({ result: await runCommand(module, command, (progress, details) => reply({ progress, details })) });
  } catch (error) {
    reply({ failure: String(error) });
  }
};
