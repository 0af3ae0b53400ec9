// Holds the progress of the running scenario, and the latest result of each scenario.

// How a scenario ended. "unexpected" means that the cluster did not behave as predicted, "inconclusive" that the run
// proves nothing about the cluster, and "failed" that an error stopped the run.
export type Outcome = "passed" | "unexpected" | "inconclusive" | "cancelled" | "failed";

export interface Fact {
  label: string;
  value: string;
}

export interface Verdict {
  outcome: Outcome;
  message: string;
  facts: Fact[];
}

export interface StepState {
  title: string;
  status: "waiting" | "running" | "done" | "failed";
  note?: string;
}

export interface Run {
  scenario: string;
  startedAt: number;
  steps: StepState[];
  // The time at which the current fault will be healed; absent if there is none.
  healAt?: number;
  // Absent while the scenario is running.
  verdict?: Verdict;
}

export interface Runs {
  running: string | null;
  latest: Readonly<Record<string, Run>>;
}

export const initialRuns: Runs = { running: null, latest: {} };

export type RunAction =
  | { type: "run_started"; scenario: string; steps: readonly string[]; at: number }
  | { type: "run_step_started"; scenario: string; step: number }
  | { type: "run_step_ended"; scenario: string; step: number; failed: boolean; note?: string }
  | { type: "run_heals_at"; scenario: string; at: number | null }
  | { type: "run_ended"; scenario: string; verdict: Verdict };

export function reduceRuns(runs: Runs, action: RunAction): Runs {
  switch (action.type) {
    case "run_started": {
      const steps = action.steps.map((title): StepState => ({ title, status: "waiting" }));
      const run: Run = { scenario: action.scenario, startedAt: action.at, steps };
      return { running: action.scenario, latest: { ...runs.latest, [action.scenario]: run } };
    }
    case "run_step_started":
      return updateRun(runs, action.scenario, (run) => withStep(run, action.step, { status: "running" }));
    case "run_step_ended":
      return updateRun(runs, action.scenario, (run) =>
        withStep(run, action.step, {
          status: action.failed ? "failed" : "done",
          ...(action.note !== undefined && { note: action.note }),
        }),
      );
    case "run_heals_at":
      return updateRun(runs, action.scenario, ({ healAt: _, ...run }) =>
        action.at === null ? run : { ...run, healAt: action.at },
      );
    case "run_ended": {
      const ended = updateRun(runs, action.scenario, ({ healAt: _, ...run }) => ({ ...run, verdict: action.verdict }));
      return { ...ended, running: null };
    }
  }
}

function updateRun(runs: Runs, scenario: string, change: (run: Run) => Run): Runs {
  const run = runs.latest[scenario];
  return run ? { ...runs, latest: { ...runs.latest, [scenario]: change(run) } } : runs;
}

function withStep(run: Run, index: number, change: Partial<StepState>): Run {
  return { ...run, steps: run.steps.map((step, i) => (i === index ? { ...step, ...change } : step)) };
}
