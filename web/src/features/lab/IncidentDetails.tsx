import type { ReactNode } from "react";
import type { Incident } from "@/api/lab";
import { MAX_NODES, type Edit, type ExperimentSetup } from "@/features/lab/editHistory";

interface IncidentDetailsProps {
  incident: Incident | undefined;
  setup: ExperimentSetup;
  onEdit: (edit: Edit) => void;
}

const MAX_DURATION_S = 60;

function Field({ label, children }: { label: string; children: ReactNode }) {
  return (
    <label className="flex items-center gap-1.5">
      {label} {children}
    </label>
  );
}

// A form for the cluster size, the seed and the duration of a custom experiment. Shown if no incident is selected.
function CustomExperimentForm({ setup, onEdit }: { setup: ExperimentSetup; onEdit: (edit: Edit) => void }) {
  const { experiment } = setup;
  const style = "w-20 rounded-md border border-line bg-raised px-1.5 py-1";
  const number = (value: string, low: number, high: number) =>
    Math.min(Math.max(Math.round(Number(value)) || low, low), high);
  return (
    <section className="px-3 py-2">
      <h2 className="text-base font-bold">
        {experiment.swarm === undefined ? "Free lab" : `Simulator seed ${experiment.swarm}`}
      </h2>
      <p className="mt-1">
        {experiment.swarm === undefined
          ? "Real nodes run in simulated time. Move the cursor in the diagram, add actions there, and see what the " +
            "checkers find. Everything before the cursor stays the same."
          : "A seed of the simulator determines the clients and the faults: crashes, partitions, disk errors. With all " +
            "protections on, no violation should occur. Switch one off, or add actions at the cursor."}
      </p>
      <div className="mt-2 flex flex-wrap gap-x-4 gap-y-1">
        <Field label="Nodes">
          <select
            className={style}
            value={experiment.nodes}
            onChange={(event) => onEdit({ type: "nodes", nodes: Number(event.target.value) })}
          >
            {Array.from({ length: MAX_NODES }, (_, i) => (
              <option key={i}>{i + 1}</option>
            ))}
          </select>
        </Field>
        {experiment.swarm === undefined && (
          <Field label="Spare nodes">
            <select
              className={style}
              value={experiment.spares ?? 0}
              onChange={(event) => onEdit({ type: "spares", spares: Number(event.target.value) })}
            >
              {Array.from({ length: MAX_NODES - experiment.nodes + 1 }, (_, i) => (
                <option key={i}>{i}</option>
              ))}
            </select>
          </Field>
        )}
        {experiment.swarm === undefined && (
          <Field label="Seed">
            <input
              className={style}
              type="number"
              min={0}
              value={experiment.seed}
              onChange={(event) =>
                onEdit({ type: "seed", seed: number(event.target.value, 0, Number.MAX_SAFE_INTEGER) })
              }
            />
          </Field>
        )}
        <Field label="Duration (s)">
          <input
            className={style}
            type="number"
            min={1}
            max={MAX_DURATION_S}
            value={experiment.duration_ms / 1000}
            onChange={(event) =>
              onEdit({ type: "duration", duration_ms: 1000 * number(event.target.value, 1, MAX_DURATION_S) })
            }
          />
        </Field>
      </div>
    </section>
  );
}

export function IncidentDetails({ incident, setup, onEdit }: IncidentDetailsProps) {
  if (!incident) return <CustomExperimentForm setup={setup} onEdit={onEdit} />;
  return (
    <section className="px-3 py-2">
      <h2 className="text-base font-bold">{incident.title}</h2>
      <p className="mt-1 font-medium">{incident.in_short.join(" ")}</p>
      {incident.waits_for && (
        <p className="mt-2 rounded-md border border-line bg-raised px-2 py-1.5">
          <b>This incident cannot be run yet.</b> It requires {incident.waits_for}
        </p>
      )}
      <details className="mt-1" open={incident.waits_for !== undefined}>
        <summary className="text-muted">What happened, and which rule prevents it</summary>
        <p className="mt-1">{incident.happened}</p>
        <p className="mt-1">
          <b>The rule:</b> {incident.rule} <span className="text-muted">({incident.paper.join(", ")})</span>
        </p>
        <ul className="mt-1 text-xs">
          {incident.sources.map((source) => {
            const address = /^https?:\/\/\S+/.exec(source)?.[0];
            return (
              <li key={source} className="truncate">
                {address ? (
                  <a className="text-accent underline" href={address} rel="noreferrer" target="_blank">
                    {source}
                  </a>
                ) : (
                  source
                )}
              </li>
            );
          })}
        </ul>
      </details>
    </section>
  );
}
