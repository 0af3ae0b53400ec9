import { useState, type FormEvent } from "react";
import { injectFault, type Fault } from "@/api/chaos";
import { ActionMessage } from "@/components/ActionMessage";
import { Button } from "@/components/Button";
import { FaultConfirmation } from "@/components/FaultConfirmation";
import { NodeSelect } from "@/components/NodeSelect";
import { NumberField } from "@/components/NumberField";
import { useAction } from "@/components/useAction";
import {
  DELAY_MS,
  DURATION_S,
  JITTER_MS,
  initialDraft,
  parseFault,
  withoutRemovedNodes,
  type Draft,
} from "@/features/chaos/draft";
import { LossSlider } from "@/features/chaos/LossSlider";
import { describeConsequence, describeFault } from "@/scenarios/describeFault";
import { isInjected } from "@/state/faults";
import { useSelector } from "@/state/hooks";
import { currentHealth, mustConfirmFaults } from "@/state/state";

interface FaultFormProps {
  kind: Fault["kind"];
  nodes: readonly string[];
  leader: string;
}

const ACTIONS: Record<Fault["kind"], string> = {
  isolate: "Isolate",
  partition: "Partition",
  delay: "Delay",
  loss: "Drop messages",
};

export function FaultForm({ kind, nodes, leader }: FaultFormProps) {
  const health = useSelector(currentHealth);
  const mustConfirm = useSelector(mustConfirmFaults);
  const servedBy = useSelector((state) => state.connection.servedBy);
  const [unconfirmed, setUnconfirmed] = useState<Fault>();
  const [draft, setDraft] = useState<Draft>(initialDraft);
  const action = useAction("chaos", { input: [kind, draft] });
  const change = (part: Partial<Draft>) => setDraft((before) => ({ ...before, ...part }));
  const chosen = withoutRemovedNodes(draft, nodes);
  // The node that serves this page is the last choice, because a fault there also hits the page's own requests.
  const targets = [...nodes].sort((a, b) => Number(a === servedBy) - Number(b === servedBy));
  const fault = parseFault(kind, chosen, targets);
  const node = chosen.node || targets[0]!;
  const other = chosen.other || targets.find((id) => id !== node)!;
  const forMs = Number(draft.seconds) * 1000;

  // The list of active faults confirms the fault, and names the nodes that do not respond.
  const inject = (confirmed: Fault) =>
    action.run(
      describeFault(confirmed),
      async () => void (await injectFault(confirmed, forMs)),
      ({ chaos }) => isInjected(chaos, confirmed, nodes),
    );

  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (typeof fault === "string") return;
    if (mustConfirm) setUnconfirmed(fault);
    else void inject(fault);
  };
  const close = (confirmed: boolean) => {
    setUnconfirmed(undefined);
    if (confirmed && unconfirmed) void inject(unconfirmed);
  };

  return (
    <form onSubmit={submit} data-fault={kind} className="space-y-2.5">
      <div className="grid grid-cols-2 items-end gap-2.5">
        <NodeSelect
          label={kind === "partition" ? "Between" : "Node"}
          nodes={nodes}
          leader={leader}
          selected={node}
          onSelect={(id) => change({ node: id })}
        />
        {kind === "partition" && (
          <NodeSelect
            label="and"
            nodes={nodes}
            leader={leader}
            selected={other}
            onSelect={(id) => change({ other: id })}
          />
        )}
        {kind === "loss" && (
          <LossSlider percent={draft.lossPercent} onChange={(lossPercent) => change({ lossPercent })} />
        )}
        {kind === "delay" && (
          <>
            <NumberField
              {...DELAY_MS}
              label="Delay"
              unit="ms"
              text={draft.delay_ms}
              onChange={(delay_ms) => change({ delay_ms })}
            />
            <NumberField
              {...JITTER_MS}
              label="Jitter"
              unit="ms"
              text={draft.jitter_ms}
              onChange={(jitter_ms) => change({ jitter_ms })}
            />
          </>
        )}
        <NumberField
          {...DURATION_S}
          label="Duration"
          unit="s"
          text={draft.seconds}
          onChange={(seconds) => change({ seconds })}
        />
      </div>
      {typeof fault !== "string" && (
        <p className="text-xs wrap-anywhere text-muted">{describeConsequence(fault, health)}</p>
      )}
      <div className="flex items-center gap-3">
        <Button
          type="submit"
          variant="danger"
          busy={action.busy}
          disabled={typeof fault === "string" || !!action.forbidden}
        >
          {ACTIONS[kind]}
        </Button>
        {typeof fault === "string" && <p className="text-xs text-down">{fault}</p>}
        <ActionMessage action={action} />
      </div>
      {unconfirmed && <FaultConfirmation fault={unconfirmed} forMs={forMs} onClose={close} />}
    </form>
  );
}
