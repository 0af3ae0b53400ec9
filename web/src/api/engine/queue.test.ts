import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { WorkerReply, WorkerRequest } from "@/api/engine/worker";

class FakeWorker {
  readonly commands: string[] = [];
  terminated = false;
  onmessage?: (event: { data: WorkerReply }) => void;
  postMessage = ({ command }: WorkerRequest) => this.commands.push(command.input);
  terminate = () => (this.terminated = true);
  reply = (data: WorkerReply) => this.onmessage!({ data });
}

const result = { exitCode: 0, output: "{}", errors: "" };
const workers: FakeWorker[] = [];
let queue: typeof import("@/api/engine/queue");

vi.mock("@/api/engine/files", () => ({
  getEngineFile: async () => new Uint8Array(),
  startWorker: () => workers[workers.push(new FakeWorker()) - 1],
}));

const run = (input: string, options = {}) => queue.enqueue({ args: [], input }, options);
const settle = () => vi.advanceTimersByTimeAsync(0);

beforeEach(async () => {
  workers.length = 0;
  vi.resetModules();
  queue = await import("@/api/engine/queue");
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

it("runs commands one after another in the same worker, and passes on their progress", async () => {
  const onProgress = vi.fn();
  const first = run("first", { onProgress });
  void run("second");
  await settle();
  expect(workers.map(({ commands }) => commands)).toEqual([["first"]]);
  workers[0]!.reply({ progress: 0.5 });
  workers[0]!.reply({ result });
  await expect(first).resolves.toEqual(result);
  await settle();
  expect(onProgress.mock.calls).toEqual([[0.5, undefined]]);
  expect(workers.map(({ commands }) => commands)).toEqual([["first", "second"]]);
});

it("ends the worker of a command that is stopped, and starts a new worker for the next command", async () => {
  const stop = new AbortController();
  const stopped = run("endless", { signal: stop.signal });
  void run("next");
  await settle();
  stop.abort(new Error("stopped"));
  await expect(stopped).rejects.toThrow("stopped");
  await settle();
  expect(workers).toMatchObject([{ terminated: true }, { terminated: false, commands: ["next"] }]);
});

it("never starts a command that is stopped while it waits", async () => {
  const stop = new AbortController();
  void run("first");
  const stopped = run("waiting", { signal: stop.signal });
  await settle();
  stop.abort(new Error("stopped"));
  await expect(stopped).rejects.toThrow("stopped");
  workers[0]!.reply({ result });
  await settle();
  expect(workers).toMatchObject([{ terminated: false, commands: ["first"] }]);
});

it("ends the worker of a command that exceeds the time limit", async () => {
  const failure = expect(run("endless")).rejects.toThrow("takes longer than 60 s");
  await vi.advanceTimersByTimeAsync(queue.TIME_LIMIT_S * 1000);
  await failure;
  expect(workers).toMatchObject([{ terminated: true }]);
});

it("gives each run of a long shrinking its own time limit", async () => {
  const shrinking = run("shrink");
  for (let runs = 0; runs < 3; runs++) {
    await vi.advanceTimersByTimeAsync(queue.TIME_LIMIT_S * 1000 - 1);
    workers[0]!.reply({ progress: 0.5, details: "{}" });
  }
  workers[0]!.reply({ result });
  await expect(shrinking).resolves.toEqual(result);
});

it("runs parallel commands in workers of their own, and uses those workers again", async () => {
  void run("first", { parallel: true });
  void run("second", { parallel: true });
  await settle();
  workers[1]!.reply({ result });
  await settle();
  void run("third", { parallel: true });
  await settle();
  expect(workers.map(({ commands }) => commands)).toEqual([["first"], ["second", "third"]]);
});

it("explains why a browser cannot run the engine", async () => {
  const failed = run("any");
  await settle();
  workers[0]!.reply({ failure: "WebAssembly is not defined" });
  await expect(failed).rejects.toThrow("The lab's engine cannot start: WebAssembly is not defined");
});
