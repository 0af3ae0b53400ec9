// A form for the size of the cluster, the seed, and the duration of an experiment.
import type { FormEvent } from "react";
import type { Experiment } from "@/api/lab";
import { Button } from "@/components/Button";
import { MAX_DURATION_MS } from "@/features/lab/editor/actionKinds";
import { MAX_NODES } from "@/features/lab/editor/edits";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";

type Setting = [name: "nodes" | "spares" | "seed" | "swarm" | "duration_ms", label: string, min: number, max: number];

const MAX_SWARM_DURATION_MS = 3_600_000;

interface ClusterFormProps {
  experiment: Experiment;
  onChange: (settings: Partial<Experiment>) => void;
}

export function ClusterForm({ experiment, onChange }: ClusterFormProps) {
  const scripted = experiment.swarm === undefined;
  const lastAction = Math.ceil(experiment.actions.at(-1)?.at_ms ?? 0);
  const settings: Setting[] = [
    ["nodes", "Nodes", 1, MAX_NODES],
    ...(scripted ? [["spares", "Spare nodes", 0, MAX_NODES - 1] as Setting] : []),
    [scripted ? "seed" : "swarm", "Seed", 0, Number.MAX_SAFE_INTEGER],
    ["duration_ms", "Duration (ms)", Math.max(lastAction, 1), scripted ? MAX_DURATION_MS : MAX_SWARM_DURATION_MS],
  ];
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    onChange(Object.fromEntries([...new FormData(event.currentTarget)].map(([name, value]) => [name, Number(value)])));
  };
  return (
    <form aria-label="Cluster" onSubmit={submit} className="grid grid-cols-2 gap-2">
      {settings.map(([name, label, min, max]) => (
        <Labelled key={`${name} ${experiment[name]}`} label={label}>
          <input
            className={INPUT}
            type="number"
            required
            name={name}
            min={min}
            max={max}
            step={name === "duration_ms" ? "any" : 1}
            defaultValue={experiment[name] ?? 0}
          />
        </Labelled>
      ))}
      <Button type="submit" className="col-span-2 justify-self-end">
        Apply
      </Button>
    </form>
  );
}
