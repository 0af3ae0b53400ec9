// A form for the size of the cluster, the seed, and the duration of an experiment.
import { MAX_DURATION_MS } from "@/features/lab/editor/actionKinds";
import { EditForm, type FormProps } from "@/features/lab/editor/EditForm";
import { MAX_NODES, withSettings } from "@/features/lab/editor/edits";
import { INPUT, Labelled } from "@/features/lab/editor/Labelled";
import { checked, LABELS } from "@/features/lab/editor/refusal";

type Setting = [name: "nodes" | "spares" | "seed" | "swarm" | "duration_ms", min: number, max: number];

const MAX_SWARM_DURATION_MS = 3_600_000;

// The draft holds the text of each field that the user has changed.
export function ClusterForm(props: FormProps<Record<string, string>>) {
  const { document, draft } = props;
  const { experiment } = document;
  const scripted = experiment.swarm === undefined;
  const lastAction = Math.ceil(experiment.actions.at(-1)?.at_ms ?? 0);
  const settings: Setting[] = [
    ["nodes", 1, MAX_NODES],
    ...(scripted ? [["spares", 0, MAX_NODES - 1] as Setting] : []),
    [scripted ? "seed" : "swarm", 0, Number.MAX_SAFE_INTEGER],
    ["duration_ms", Math.max(lastAction, 1), scripted ? MAX_DURATION_MS : MAX_SWARM_DURATION_MS],
  ];
  const changes = Object.fromEntries(Object.entries(draft.values).map(([name, text]) => [name, Number(text)]));
  return (
    <EditForm name="Cluster" check={(options) => checked(withSettings(document, changes), options)} {...props}>
      {settings.map(([name, min, max]) => (
        <Labelled key={name} label={LABELS[name]!}>
          <input
            className={INPUT}
            type="number"
            required
            min={min}
            max={max}
            step={name === "duration_ms" ? "any" : 1}
            value={draft.values[name] ?? experiment[name] ?? 0}
            onChange={(event) => draft.set({ ...draft.values, [name]: event.target.value })}
          />
        </Labelled>
      ))}
    </EditForm>
  );
}
