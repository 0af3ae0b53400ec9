// Functions that return a changed copy of a document.
import type { Action, Experiment, LabDocument, Screen } from "@/api/lab";
import { ACTION_KINDS } from "@/features/lab/editor/actionKinds";

export const MAX_NODES = 7;

const numbered = (prefix: string, count: number) =>
  Array.from({ length: Math.min(count, MAX_NODES) }, (_, index) => `${prefix}${index + 1}`);

// Returns the names by which actions can refer to nodes. "L" is the first leader, and "F1" is its first follower.
export const nodeNamesOf = ({ nodes, non_members = 0, spares = 0 }: Experiment): string[] => [
  "leader",
  "L",
  ...numbered("F", nodes - 1),
  ...numbered("n", nodes + non_members + spares),
];

const clientsOf = (actions: Action[]) => actions.filter((action) => ACTION_KINDS.get(action.do)?.group === "Clients");

// Replaces the actions of a document. Sentences and the highlight refer to actions and clients by their numbers, so
// this function renumbers those references. `before` holds the old actions, with any edited action already replaced.
function withActions({ focus, ...document }: LabDocument, before: Action[], after: Action[]): LabDocument {
  const actions = after.toSorted((a, b) => a.at_ms - b.at_ms);
  const oldActions = document.experiment.actions;
  const renumberClient = (client: number) =>
    clientsOf(actions).indexOf(before[oldActions.indexOf(clientsOf(oldActions)[client - 1]!)]!) + 1;
  const renumber = (screen: Screen): Screen => {
    const [, kind, old, attempt = ""] = /^(op|answer|action):(\d+)(\.\d+)?$/.exec(screen.step) ?? [];
    if (!kind) return screen;
    const number = kind === "action" ? actions.indexOf(before[Number(old)]!) : renumberClient(Number(old)) || -1;
    return { ...screen, step: number < 0 ? "none" : `${kind}:${number}${attempt}` };
  };
  const newFocus = focus && renumberClient(focus);
  return {
    ...document,
    ...(newFocus && { focus: newFocus }),
    ...(document.screens && { screens: document.screens.map(renumber) }),
    experiment: { ...document.experiment, actions },
  };
}

export const withoutAction = (document: LabDocument, index: number): LabDocument =>
  withActions(document, document.experiment.actions, document.experiment.actions.toSpliced(index, 1));

// Adds an action, or replaces the action at `index`. A membership change also makes the experiment allow such changes.
export function withAction(document: LabDocument, action: Action, index = Infinity): LabDocument {
  const actions = document.experiment.actions.toSpliced(index, 1, action);
  const changed = withActions(document, actions, actions);
  const needsPermission = action.do === "member" && !document.experiment.spares;
  return needsPermission ? withSettings(changed, { members_change: true }) : changed;
}

export const withSettings = (document: LabDocument, settings: Partial<Experiment>): LabDocument => ({
  ...document,
  experiment: { ...document.experiment, ...settings },
});

// If `on` is true, enables the protection in both runs. Otherwise disables it in the second run only.
export function withProtection(document: LabDocument, name: string, on: boolean): LabDocument {
  const without = (names: string[]) => names.filter((other) => other !== name);
  const compare = on ? without(document.compare) : [...without(document.compare), name];
  return { ...withSettings(document, { off: without(document.experiment.off) }), compare };
}

// Returns the experiment of the run without the compared protections.
export const unprotected = ({ experiment, compare }: LabDocument): Experiment => ({
  ...experiment,
  off: [...experiment.off, ...compare],
});

// Puts a shrunk experiment into a document. The document's sentences are dropped, because they describe other actions.
export const withShrunk = (
  { focus: _, screens: _screens, ...document }: LabDocument,
  shrunk: Experiment,
): LabDocument => ({
  ...document,
  compare: document.compare.filter((name) => shrunk.off.includes(name)),
  experiment: { ...shrunk, off: shrunk.off.filter((name) => !document.compare.includes(name)) },
});

// Returns an action that drops a message. The action runs just before the message is sent, so no earlier event changes.
export const dropMessage = (number: number, sent: number): Action => ({
  at_ms: Math.max(0, Math.round(sent * 1000 - 1) / 1000),
  do: "drop_message",
  number,
});
