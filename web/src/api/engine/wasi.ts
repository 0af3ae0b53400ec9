// Runs a command of raftly-lab in the lab's WebAssembly module, in a browser or in Node. The module is a WASI program.
// It gets arguments, standard streams and a clock, but no files and no network.

export type Bytes = Uint8Array<ArrayBuffer>;

export interface Command {
  args: string[];
  input: string;
}

export interface CommandResult {
  exitCode: number;
  output: string;
  errors: string;
}

// Receives the share of the work that is done, from 0 to 1. The command `shrink` adds details as JSON after each run.
export type OnProgress = (fraction: number, details?: string) => void;

const SUCCESS = 0;
const BAD_DESCRIPTOR = 8;
const STANDARD_OUTPUT = 1;
// The exit code that shells report for a program that aborts.
const ABORTED = 134;

class Exit {
  constructor(readonly code: number) {}
}

// Compiles the gzipped module. Also accepts an unpacked module, because some web servers make browsers unpack .gz files.
export async function compileEngine(file: Bytes): Promise<WebAssembly.Module> {
  const gzipped = file[0] === 0x1f && file[1] === 0x8b;
  if (!gzipped) return WebAssembly.compile(file);
  const unpacked = new Response(file).body!.pipeThrough(new DecompressionStream("gzip"));
  return WebAssembly.compile(await new Response(unpacked).arrayBuffer());
}

// Returns the system calls of WASI preview 1 that the module needs. All their pointers are offsets in `memory()`.
function systemCalls(
  { args, input }: Command,
  memory: () => ArrayBuffer,
  write: (descriptor: number, bytes: Uint8Array) => void,
) {
  const encoder = new TextEncoder();
  const encodedArgs = ["raftly-lab", ...args].map((text) => encoder.encode(`${text}\0`));
  let unread = encoder.encode(input);
  const load = (pointer: number) => new DataView(memory()).getUint32(pointer, true);
  const store = (pointer: number, value: number) => new DataView(memory()).setUint32(pointer, value, true);
  // Calls `copy` for each buffer of a readv or writev call, and stores the total number of bytes that were copied.
  const transfer = (buffers: number, count: number, total: number, copy: (buffer: Uint8Array) => number) => {
    let bytes = 0;
    for (let at = buffers; at < buffers + 8 * count; at += 8) {
      bytes += copy(new Uint8Array(memory(), load(at), load(at + 4)));
    }
    store(total, bytes);
    return SUCCESS;
  };
  return {
    args_sizes_get(count: number, bytes: number) {
      const total = encodedArgs.reduce((sum, { length }) => sum + length, 0);
      store(count, encodedArgs.length);
      store(bytes, total);
      return SUCCESS;
    },
    args_get(pointers: number, text: number) {
      for (const [i, argument] of encodedArgs.entries()) {
        store(pointers + 4 * i, text);
        new Uint8Array(memory()).set(argument, text);
        text += argument.length;
      }
      return SUCCESS;
    },
    environ_sizes_get(count: number, bytes: number) {
      store(count, 0);
      store(bytes, 0);
      return SUCCESS;
    },
    clock_time_get(_clock: number, _precision: bigint, nanoseconds: number) {
      new DataView(memory()).setBigUint64(nanoseconds, BigInt(Math.round(performance.now() * 1e6)), true);
      return SUCCESS;
    },
    fd_read: (_descriptor: number, buffers: number, count: number, total: number) =>
      transfer(buffers, count, total, (buffer) => {
        const part = unread.subarray(0, buffer.length);
        buffer.set(part);
        unread = unread.subarray(part.length);
        return part.length;
      }),
    fd_write: (descriptor: number, buffers: number, count: number, total: number) =>
      transfer(buffers, count, total, (buffer) => {
        write(descriptor, buffer);
        return buffer.length;
      }),
    proc_exit(code: number) {
      throw new Exit(code);
    },
  };
}

// Runs the command in a new instance of the module, so that no command can affect a later one. Lines of standard error
// such as "progress: 40%" go to `onProgress`, and are left out of the result.
export async function runCommand(
  module: WebAssembly.Module,
  command: Command,
  onProgress: OnProgress = () => undefined,
): Promise<CommandResult> {
  const result = { exitCode: 0, output: "", errors: "" };
  const [outputDecoder, errorDecoder] = [new TextDecoder(), new TextDecoder()];
  const write = (descriptor: number, bytes: Uint8Array) => {
    if (descriptor === STANDARD_OUTPUT) {
      result.output += outputDecoder.decode(bytes, { stream: true });
      return;
    }
    result.errors += errorDecoder.decode(bytes, { stream: true });
    result.errors = result.errors.replace(/^progress: (\d+)%(?: (.+))?\n/gm, (_, percent: string, details?: string) => {
      onProgress(Number(percent) / 100, details);
      return "";
    });
  };
  const unsupported = WebAssembly.Module.imports(module).map(({ name }) => [name, () => BAD_DESCRIPTOR] as const);
  const calls = { ...Object.fromEntries(unsupported), ...systemCalls(command, () => program.memory.buffer, write) };
  const instance = await WebAssembly.instantiate(module, { wasi_snapshot_preview1: calls });
  const program = instance.exports as { memory: WebAssembly.Memory; _start: () => void };
  try {
    program._start();
  } catch (error) {
    result.exitCode = error instanceof Exit ? error.code : ABORTED;
    if (!(error instanceof Exit)) result.errors += String(error);
  }
  return result;
}
