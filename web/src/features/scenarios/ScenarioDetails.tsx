import { useState, type MouseEvent } from "react";
import type { Fault } from "@/api/chaos";
import { Button } from "@/components/Button";
import { FaultConfirmation } from "@/components/FaultConfirmation";
import { Lanes } from "@/components/lanes/Lanes";
import { StepList } from "@/features/scenarios/StepList";
import { VerdictBox } from "@/features/scenarios/VerdictBox";
import { HealCountdown } from "@/features/scenarios/HealCountdown";
import { useRunner } from "@/scenarios/hooks";
import { plannedFault } from "@/scenarios/plannedFault";
import type { Scenario } from "@/scenarios/scenario";
import { useSelector, useStore } from "@/state/hooks";
import { votersOf } from "@/state/members";
import type { StepState } from "@/state/run";
import { usePermissionError } from "@/state/session";
import { mustConfirmFaults } from "@/state/state";

export function ScenarioDetails({ scenario }: { scenario: Scenario }) {
  const { id, title, summary, steps } = scenario;
  const runner = useRunner();
  const run = useSelector((state) => state.runs.latest[id]);
  const running = useSelector((state) => state.runs.running);
  const forMs = useSelector((state) => state.preferences.autoHealMs);
  const store = useStore();
  const mustConfirm = useSelector(mustConfirmFaults);
  const [unconfirmed, setUnconfirmed] = useState<Fault>();
  const start = () => {
    const fault = plannedFault(scenario, store.get());
    if (fault && mustConfirm) setUnconfirmed(fault);
    else void runner.run(scenario);
  };
  const close = (confirmed: boolean) => {
    setUnconfirmed(undefined);
    if (confirmed) void runner.run(scenario, unconfirmed);
  };
  const disabledReason = useDisabledReason(scenario);
  const shown = run?.steps ?? steps.map((step): StepState => ({ title: step, status: "waiting" }));
  return (
    <div data-scenario={id} className="min-w-0 space-y-2">
      <div className="flex items-center justify-between gap-2">
        <div>
          <h3 className="font-semibold">{title}</h3>
          <p className="text-xs text-muted">{summary}</p>
        </div>
        {running === id ? (
          <Button onClick={oncePerDoubleClick(runner.cancel)}>Cancel</Button>
        ) : (
          <Button variant="primary" disabled={disabledReason !== undefined} onClick={oncePerDoubleClick(start)}>
            {run ? "Run again" : "Run"}
          </Button>
        )}
      </div>
      {disabledReason && running !== id && <p className="text-xs text-candidate">{disabledReason}</p>}
      {unconfirmed && <FaultConfirmation fault={unconfirmed} forMs={forMs} onClose={close} />}
      <Lanes scenario={id} />
      <StepList steps={shown} />
      {run?.healAt !== undefined && <HealCountdown healAt={run.healAt} />}
      {run?.verdict ? (
        <VerdictBox verdict={run.verdict} />
      ) : (
        running !== id && (
          <p className="text-xs text-muted">
            {scenario.fault
              ? `The fault is healed automatically after ${forMs / 1000} s (see Settings), or when you cancel.`
              : "This scenario injects no fault."}
          </p>
        )
      )}
    </div>
  );
}

// Run and Cancel replace each other, so the second click of a double click would undo the first.
function oncePerDoubleClick(handle: () => void): (event: MouseEvent) => void {
  return ({ detail }) => detail < 2 && handle();
}

// Returns why the scenario cannot be run now, or undefined if it can.
function useDisabledReason(scenario: Scenario): string | undefined {
  const { minNodes } = scenario;
  const lacksTarget = useSelector((state) => scenario.fault !== undefined && !plannedFault(scenario, state));
  const running = useSelector((state) => state.runs.running);
  const nodes = useSelector(({ clusterState: { cluster, members } }) =>
    cluster ? votersOf(cluster, members).length : 0,
  );
  const forbidden = usePermissionError(...(scenario.fault ? (["chaos"] as const) : []), "write");
  if (forbidden) return forbidden;
  if (running) return "Another scenario is running.";
  if (nodes === 0) return "Waiting for data from the cluster.";
  if (nodes < minNodes) return `This scenario needs at least ${minNodes} nodes.`;
  return lacksTarget ? "This scenario needs a leader and a follower." : undefined;
}
