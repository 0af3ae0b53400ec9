// Runs one scenario at a time, and removes its fault and its keys afterwards, even if the run fails or is cancelled.
import type { Fault } from "@/api/chaos";
import { isOutcomeUnknown } from "@/api/outcome";
import { getErrorMessage } from "@/api/request";
import { ScenarioExecution } from "@/scenarios/scenarioExecution";
import { CancelledError, ConditionNotMetError, InconclusiveError, type Scenario } from "@/scenarios/scenario";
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
  const verdict = await scenario.run(context).then(
    ({ passed, message, facts = [] }): Verdict => ({ outcome: passed ? "passed" : "unexpected", message, facts }),
    (error: unknown) => errorToVerdict(error, signal),
  );
  const measured = verdict.outcome !== "inconclusive" && (!scenario.fault || context.faultConfirmed);
  const facts = measured ? [...generalFacts(context.recording), ...verdict.facts] : [];
  return { ...verdict, facts, message: [verdict.message, ...(await context.cleanUp())].join(" ") };
}

function errorToVerdict(error: unknown, signal: AbortSignal): Verdict {
  const verdict = (outcome: Outcome, text: string) => ({ outcome, message: `${text}.`, facts: [] });
  if (signal.aborted || error instanceof CancelledError) return verdict("cancelled", "Cancelled");
  if (error instanceof InconclusiveError) return verdict("inconclusive", error.message);
  if (error instanceof ConditionNotMetError) return verdict("unexpected", error.message);
  const what = isOutcomeUnknown(error) ? "stopped at a request that may still take effect" : "failed";
  return verdict("failed", `The scenario ${what}: ${getErrorMessage(error)}`);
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
