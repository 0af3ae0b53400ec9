// Runs the commands of the lab's engine one after another in a web worker, and stops commands that take too long.
import { getEngineFile, startWorker } from "@/api/engine/files";
import type { Command, CommandResult } from "@/api/engine/wasi";
import type { WorkerReply, WorkerRequest } from "@/api/engine/worker";

export interface RunOptions {
  // Aborting this signal stops the work. The promise is then rejected with the signal's reason.
  signal?: AbortSignal | undefined;
  // Receives the share of the work that is done, from 0 to 1.
  onProgress?: ((fraction: number) => void) | undefined;
}

// The time limit of a command must exceed the 20 s that the command `shrink` allows itself (lab/shrink.h).
export const TIME_LIMIT_S = 60;

let idleWorker: Worker | undefined;
let lastCommand: Promise<unknown> = Promise.resolve();

async function runInWorker(command: Command, { signal, onProgress }: RunOptions): Promise<CommandResult> {
  const request: WorkerRequest = { engine: await getEngineFile(), command };
  signal?.throwIfAborted();
  const worker = idleWorker ?? startWorker();
  idleWorker = undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    const result = await new Promise<CommandResult>((resolve, reject) => {
      const tooLong = `The experiment takes longer than ${TIME_LIMIT_S} s. Shorten it, or run it with raftly-lab.`;
      const cannotStart = (why: string) => reject(new Error(`The lab's engine cannot start: ${why}`));
      timer = setTimeout(() => reject(new Error(tooLong)), TIME_LIMIT_S * 1000);
      signal?.addEventListener("abort", () => reject(signal.reason));
      worker.onerror = (event) => cannotStart(event.message || "its script did not load. Reload the page.");
      worker.onmessage = ({ data }: MessageEvent<WorkerReply>) => {
        if ("progress" in data) onProgress?.(data.progress);
        else if ("result" in data) resolve(data.result);
        else cannotStart(data.failure);
      };
      worker.postMessage(request);
    });
    idleWorker = worker;
    return result;
  } catch (error) {
    // A running WebAssembly function cannot be interrupted in any other way.
    worker.terminate();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

export function enqueue(command: Command, options: RunOptions = {}): Promise<CommandResult> {
  const result = lastCommand.then(() => runInWorker(command, options));
  lastCommand = result.catch(() => undefined);
  // A command that is stopped fails at once, even while it still waits for an earlier command or for a download.
  return new Promise((resolve, reject) => {
    options.signal?.addEventListener("abort", () => reject(options.signal?.reason));
    result.then(resolve, reject);
  });
}
