// Runs the commands of the lab's engine in web workers, and stops commands that take too long.
import { getEngineFile, startWorker } from "@/api/engine/files";
import type { Command, CommandResult, OnProgress } from "@/api/engine/wasi";
import type { WorkerReply, WorkerRequest } from "@/api/engine/worker";

export interface RunOptions {
  // Aborting this signal stops the work. The promise is then rejected with the signal's reason.
  signal?: AbortSignal | undefined;
  onProgress?: OnProgress | undefined;
  // Starts the command at once, in a further worker if necessary. By default, a command waits for all earlier ones.
  parallel?: boolean;
}

// The time limit for one experiment. The command `shrink` runs many experiments, and each of them gets this much time.
export const TIME_LIMIT_S = 60;

const idleWorkers: Worker[] = [];
let lastCommand: Promise<unknown> = Promise.resolve();

async function runInWorker(command: Command, { signal, onProgress }: RunOptions): Promise<CommandResult> {
  const request: WorkerRequest = { engine: await getEngineFile(), command };
  signal?.throwIfAborted();
  const worker = idleWorkers.pop() ?? startWorker();
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    const result = await new Promise<CommandResult>((resolve, reject) => {
      const tooLong = `The experiment takes longer than ${TIME_LIMIT_S} s. Shorten it, or run it with raftly-lab.`;
      const cannotStart = (why: string) => reject(new Error(`The lab's engine cannot start: ${why}`));
      const restartTimer = () => {
        clearTimeout(timer);
        timer = setTimeout(() => reject(new Error(tooLong)), TIME_LIMIT_S * 1000);
      };
      restartTimer();
      signal?.addEventListener("abort", () => reject(signal.reason));
      worker.onerror = (event) => cannotStart(event.message || "its script did not load. Reload the page.");
      worker.onmessage = ({ data }: MessageEvent<WorkerReply>) => {
        if ("progress" in data) {
          if (data.details) restartTimer();
          onProgress?.(data.progress, data.details);
        } else if ("result" in data) resolve(data.result);
        else cannotStart(data.failure);
      };
      worker.postMessage(request);
    });
    idleWorkers.push(worker);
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
  const result = options.parallel
    ? runInWorker(command, options)
    : lastCommand.then(() => runInWorker(command, options));
  if (!options.parallel) lastCommand = result.catch(() => undefined);
  // A command that is stopped fails at once, even while it still waits for an earlier command or for a download.
  return new Promise((resolve, reject) => {
    options.signal?.addEventListener("abort", () => reject(options.signal?.reason));
    result.then(resolve, reject);
  });
}
