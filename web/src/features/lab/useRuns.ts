// Runs the experiments that the user has chosen. The previous results stay visible until the new ones are available.
import { useEffect, useState } from "react";
import { runExperiment, type Experiment, type Trace } from "@/api/lab";
import { RequestError } from "@/api/request";
import { experimentsOf, type ExperimentSetup } from "@/features/lab/editHistory";
import { TraceReplay } from "@/features/lab/traceReplay";
import { firstDifference, diagramOf, type DiagramData } from "@/features/lab/diagramData";

export interface Run {
  trace: Trace;
  diagram: DiagramData;
  replay: TraceReplay;
}

export interface Runs {
  on?: Run;
  off?: Run;
  difference?: number | undefined;
  busy: boolean;
  error?: string;
}

// Maximum number of attempts to run an experiment while the server answers that it is busy (HTTP 429).
const TRIES = 10;
const WAIT_MS = 400;

// Requests to run an experiment are chained onto this promise, so that the page sends only one at a time.
let lastRequest: Promise<unknown> = Promise.resolve();

function runWithRetries(experiment: Experiment, signal: AbortSignal): Promise<Run> {
  const run = async (): Promise<Run> => {
    for (let tries = 1; ; tries++) {
      signal.throwIfAborted();
      try {
        const trace = await runExperiment(experiment);
        return { trace, diagram: diagramOf(trace), replay: new TraceReplay(trace) };
      } catch (error) {
        if (!(error instanceof RequestError) || error.status !== 429 || tries === TRIES) throw error;
        await new Promise((resolve) => setTimeout(resolve, WAIT_MS));
      }
    }
  };
  const turn = lastRequest.then(run);
  lastRequest = turn.catch(() => undefined);
  return turn;
}

export function useRuns(setup: ExperimentSetup | undefined): Runs {
  const [runs, setRuns] = useState<Runs>({ busy: false });
  useEffect(() => {
    if (!setup) return;
    const abort = new AbortController();
    const { on, off } = experimentsOf(setup);
    setRuns((before) => ({ ...before, busy: true }));
    Promise.all([runWithRetries(on, abort.signal), off && runWithRetries(off, abort.signal)])
      .then(([with_, without]) => {
        if (abort.signal.aborted) return;
        setRuns({
          on: with_,
          ...(without && { off: without, difference: firstDifference(with_.trace, without.trace) }),
          busy: false,
        });
      })
      .catch((error: unknown) => {
        if (abort.signal.aborted) return;
        const words = error instanceof Error ? error.message : String(error);
        setRuns((before) => ({ ...before, busy: false, error: words }));
      });
    return () => abort.abort();
  }, [setup]);
  return runs;
}
