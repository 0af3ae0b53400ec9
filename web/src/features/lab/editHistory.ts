// The experiment that the user edits, with undo and redo.
import type { Action, Experiment, Incident } from "@/api/lab";

export interface ExperimentSetup {
  // The baseline experiment. The lab runs it as it is, and a second time with the protections in `switches` disabled.
  experiment: Experiment;
  // Names of the protections (safety rules) that are enabled in the baseline run and disabled in the comparison run.
  switches: string[];
}

export interface EditHistory {
  past: ExperimentSetup[];
  present: ExperimentSetup;
  future: ExperimentSetup[];
}

export type Edit =
  | { type: "open"; setup: ExperimentSetup }
  | { type: "action"; action: Action }
  | { type: "remove"; action: number }
  | { type: "switch"; name: string }
  | { type: "seed"; seed: number }
  | { type: "nodes"; nodes: number }
  | { type: "spares"; spares: number }
  | { type: "duration"; duration_ms: number }
  | { type: "undo" }
  | { type: "redo" };

export const DEFAULT_SETUP: ExperimentSetup = {
  experiment: { format: 1, nodes: 3, seed: 1, duration_ms: 3000, off: [], actions: [] },
  switches: [],
};

export const setupFromIncident = (incident: Incident): ExperimentSetup =>
  incident.on ? { experiment: incident.on, switches: incident.switches } : DEFAULT_SETUP;

// Returns a setup whose clients and faults the simulator generates at random from the seed `swarm`.
export const createSwarmSetup = (swarm: number, nodes: number): ExperimentSetup => ({
  experiment: { ...DEFAULT_SETUP.experiment, nodes, duration_ms: 5000, swarm },
  switches: [],
});

// Builds the editor's setup from two experiments. `on` becomes the baseline, and `switches` lists the protections
// (safety rules) that are enabled in `on` but disabled in `off`.
export const setupFromRuns = (on: Experiment, off: Experiment | undefined): ExperimentSetup => ({
  experiment: on,
  switches: off ? off.off.filter((name) => !on.off.includes(name)) : [],
});

// Builds the editor's setup from the experiment in a shared link. The lab compares that experiment with a baseline, in
// which the disabled protections (safety rules) are enabled again. If the link names an incident, protections unrelated
// to the incident stay as they are.
export function setupFromLink(experiment: Experiment, incidents: Incident[] = []): ExperimentSetup {
  const incident = incidents.find(({ name }) => name === experiment.incident);
  const switches = experiment.off.filter((name) => !incident || incident.switches.includes(name));
  return { experiment: { ...experiment, off: experiment.off.filter((name) => !switches.includes(name)) }, switches };
}

export const MAX_NODES = 7;

// Sets the experiment's `members_change` flag if `action` is a membership change. The server rejects such an action
// unless the experiment has this flag or spare nodes.
const allowMembershipChanges = (experiment: Experiment, action: Action): Experiment =>
  action.do !== "member" || experiment.spares || experiment.members_change
    ? experiment
    : { ...experiment, members_change: true };

export const createEditHistory = (setup: ExperimentSetup): EditHistory => ({ past: [], present: setup, future: [] });

const withSpares = ({ spares }: Experiment, nodes: number): Partial<Experiment> => ({
  nodes,
  ...(spares && { spares: Math.min(spares, MAX_NODES - nodes) }),
});

function applyEdit(setup: ExperimentSetup, edit: Edit): ExperimentSetup {
  const { experiment, switches } = setup;
  switch (edit.type) {
    case "action":
      return {
        ...setup,
        experiment: {
          ...allowMembershipChanges(experiment, edit.action),
          actions: [...experiment.actions, edit.action].sort((a, b) => a.at_ms - b.at_ms),
        },
      };
    case "remove":
      return {
        ...setup,
        experiment: { ...experiment, actions: experiment.actions.filter((_, i) => i !== edit.action) },
      };
    case "switch":
      return {
        ...setup,
        switches: switches.includes(edit.name)
          ? switches.filter((name) => name !== edit.name)
          : [...switches, edit.name],
      };
    case "seed":
      return { ...setup, experiment: { ...experiment, seed: edit.seed } };
    case "nodes":
      return { ...setup, experiment: { ...experiment, ...withSpares(experiment, edit.nodes), actions: [] } };
    case "spares":
      return { ...setup, experiment: { ...experiment, spares: edit.spares, actions: [] } };
    case "duration":
      return {
        ...setup,
        experiment: {
          ...experiment,
          duration_ms: edit.duration_ms,
          actions: experiment.actions.filter((action) => action.at_ms <= edit.duration_ms),
        },
      };
    default:
      return setup;
  }
}

export function reduceEditHistory(editHistory: EditHistory, edit: Edit): EditHistory {
  const { past, present, future } = editHistory;
  switch (edit.type) {
    case "open":
      return createEditHistory(edit.setup);
    case "undo":
      return past.length === 0
        ? editHistory
        : { past: past.slice(0, -1), present: past.at(-1)!, future: [present, ...future] };
    case "redo":
      return future.length === 0
        ? editHistory
        : { past: [...past, present], present: future[0]!, future: future.slice(1) };
    default:
      return { past: [...past, present], present: applyEdit(present, edit), future: [] };
  }
}

// Returns the two experiments to compare. `on` is the experiment unchanged. `off` is a copy with the protections
// (safety rules) in `switches` disabled, and is omitted if `switches` is empty.
export const experimentsOf = ({ experiment, switches }: ExperimentSetup): { on: Experiment; off?: Experiment } => ({
  on: experiment,
  ...(switches.length > 0 && { off: { ...experiment, off: [...experiment.off, ...switches] } }),
});
