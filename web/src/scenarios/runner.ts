// Runs one scenario at a time, and removes its fault and its keys afterwards, even if the run fails or is cancelled.
import type { Fault } from "@/api/chaos";
import { getErrorMessage } from "@/api/request";
import { ScenarioExecution } from "@/scenarios/scenarioExecution";
import { CancelledError, ConditionNotMetError, type ScenarioResult, type Scenario } from "@/scenarios/scenario";
import type { Recording } from "@/scenarios/recorder";
import type { Fact, Outcome, Verdict } from "@/state/run";
import type { AppStore } from "@/state/state";

export interface ScenarioRunner {
  // Runs the scenario, and resolves when its result is known. Does nothing while another scenario is running.
  // If the cluster serves clients, the scenario may inject only the fault that the user has confirmed.
  run(scenario: Scenario, confirmed?: Fault): Promise<void>;
  cancel(): void;
}

export function createRunner(store: AppStore): ScenarioRunner {
  let running: AbortController | undefined;

  return {
    cancel: () => running?.abort(),
    async run(scenario, confirmed) {
      if (running) return;
      const abort = new AbortController();
      const context = new ScenarioExecution(store, scenario, abort.signal, confirmed);
      running = abort;
      const { id, title, steps } = scenario;
      store.dispatch({ type: "run_started", scenario: id, steps, at: Date.now() });
      const verdict = await executeScenario(scenario, context, abort.signal);
      running = undefined;
      store.dispatch({ type: "run_ended", scenario: id, verdict });
      store.dispatch({
        type: "note",
        kind: "scenario",
        at: Date.now(),
        title: `${title}: ${verdict.outcome}`,
        detail: verdict.message,
      });
    },
  };
}

async function executeScenario(scenario: Scenario, context: ScenarioExecution, signal: AbortSignal): Promise<Verdict> {
  let verdict: Verdict;
  try {
    verdict = toVerdict(await scenario.run(context), context.recording);
  } catch (error) {
    verdict = errorToVerdict(error, signal, context.recording);
  }
  return { ...verdict, message: [verdict.message, ...(await context.cleanUp())].join(" ") };
}

function toVerdict({ passed, message, facts = [] }: ScenarioResult, recording: Recording): Verdict {
  return { outcome: passed ? "passed" : "unexpected", message, facts: [...generalFacts(recording), ...facts] };
}

function errorToVerdict(error: unknown, signal: AbortSignal, recording: Recording): Verdict {
  const [outcome, message]: [Outcome, string] =
    signal.aborted || error instanceof CancelledError
      ? ["cancelled", "Cancelled."]
      : error instanceof ConditionNotMetError
        ? ["unexpected", `${error.message}.`]
        : ["failed", `The scenario failed: ${getErrorMessage(error)}.`];
  return { outcome, message, facts: generalFacts(recording) };
}

function generalFacts(recording: Recording): Fact[] {
  const leaderlessMs = recording.leaderlessMs();
  return [
    { label: "Leader", value: recording.leaders.join(" → ") || "none seen" },
    { label: "Term", value: change(recording.firstTerm, recording.lastTerm) },
    { label: "Commit index", value: change(recording.firstCommit, recording.lastCommit) },
    { label: "Time without a leader", value: leaderlessMs < 1 ? "none seen" : `${Math.round(leaderlessMs)} ms` },
  ];
}

function change(before: number, after: number): string {
  return before === after ? `${before}, unchanged` : `${before} → ${after}`;
}
