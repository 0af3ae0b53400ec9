// The interface between the lab's page and the lab's engine, which is raftly-lab compiled to WebAssembly (see
// lab/engine/README.md). The messages of all errors are written for the user.
import { enqueue, type RunOptions } from "@/api/engine/queue";
import { findSavedStory, savedDocument } from "@/api/engine/savedPage";
import type { Experiment, Incident, LabDocument, Protection } from "@/api/lab";
import type { Story } from "@/api/story";

export type { RunOptions };
export { savedDocument, savedReport, savePage } from "@/api/engine/savedPage";

const isSite = Boolean(globalThis.document?.querySelector('meta[name="raftly-site"]'));

// Where the page comes from: raftly-server or raftly-lab, the static files of `tools/web.sh site`, or a saved page.
export const host: "server" | "site" | "file" = savedDocument ? "file" : isSite ? "site" : "server";

// These exit codes are defined in lab/cli/commands.h.
const BAD_DOCUMENT = 2;
const OUT_OF_MEMORY = 3;

// The command has succeeded, but has nothing to print. The message says why.
export class NoResultError extends Error {}

// The engine has aborted, usually because an assertion has failed. `reason` is the first line of its report.
export class EngineCrash extends Error {
  readonly reason: string;

  constructor(report: string) {
    super(`The lab's engine has crashed. Please report this bug: ${report}`);
    this.reason = report.split("\n")[0]!;
  }
}

// Runs a command of raftly-lab. Returns the JSON that it prints, and the lines that it writes to standard error.
export async function call<Output>(args: string[], input = "", options?: RunOptions): Promise<[Output, string[]]> {
  const { exitCode, output, errors } = await enqueue({ args, input }, options);
  const message = errors.replace(/^raftly-lab: /, "").trim();
  if (exitCode === OUT_OF_MEMORY) {
    throw new Error("The experiment needs more memory than the page may use. Shorten it, or run it with raftly-lab.");
  }
  if (exitCode > OUT_OF_MEMORY) throw new EngineCrash(message);
  if (exitCode === 0 && output === "") throw new NoResultError(message);
  if (exitCode === BAD_DOCUMENT || output === "") throw new Error(message);
  return [JSON.parse(output) as Output, message.split("\n")];
}

export const getIncidents = async () => (await call<Incident[]>(["catalogue"]))[0];

export const getProtections = async () => (await call<Protection[]>(["protections"]))[0];

// Validates the JSON of an experiment, with or without its title and explanations. Fills in the default values.
// Does not wait for a running simulation.
export const parseDocument = async (text: string, options?: RunOptions) =>
  (await call<LabDocument>(["check"], text, { ...options, parallel: true }))[0];

export async function runDocument(document: LabDocument, options?: RunOptions): Promise<Story> {
  return findSavedStory(document) ?? (await call<Story>(["story", "--progress"], JSON.stringify(document), options))[0];
}

// Returns the smallest experiment that still violates the same guarantee, and a report that lists the removed parts.
export async function shrinkExperiment(
  experiment: Experiment,
  options?: RunOptions,
): Promise<{ experiment: Experiment; report: string[] }> {
  const [smaller, report] = await call<Experiment>(["shrink", "--progress"], JSON.stringify(experiment), options);
  return { experiment: smaller, report };
}
