// The editor's operations. They return a changed copy of a document (an experiment with its title and explanations).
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

// Replaces the experiment's actions with `after`. Explanations (`screens`) and the highlighted write (`focus`) refer to
// actions and clients by number, so they are renumbered. `before` holds the actions in their old order, with any edited
// action already replaced.
function withActions({ focus, ...document }: LabDocument, before: Action[], after: Action[]): LabDocument {
  const actions = [...after].sort((a, b) => a.at_ms - b.at_ms);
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

export const withoutAction = (document: LabDocument, index: number): LabDocument => {
  const { actions } = document.experiment;
  const remaining = actions.filter((_, at) => at !== index);
  return withActions(document, actions, remaining);
};

// Adds an action, or replaces the action at `index`.
export function withAction(document: LabDocument, action: Action, index = Infinity): LabDocument {
  const actions = [...document.experiment.actions];
  actions.splice(index, 1, action);
  return withSettings(withActions(document, actions, actions), {});
}

// Also sets `members_change` if an action needs that setting.
export function withSettings(document: LabDocument, settings: Partial<Experiment>): LabDocument {
  const experiment = { ...document.experiment, ...settings };
  const needsPermission = !experiment.spares && experiment.actions.some((action) => action.do === "member");
  return { ...document, experiment: needsPermission ? { ...experiment, members_change: true } : experiment };
}

// Switches the protection `name` on or off. Switching it off makes the lab compare a run with it to a run without it.
export function withProtection(document: LabDocument, name: string, on: boolean): LabDocument {
  const without = (names: string[]) => names.filter((other) => other !== name);
  const compare = on ? without(document.compare) : [...without(document.compare), name];
  return { ...withSettings(document, { off: without(document.experiment.off) }), compare };
}

// Returns the experiment with the protections in `compare` switched off as well.
export const unprotected = ({ experiment, compare }: LabDocument): Experiment => ({
  ...experiment,
  off: [...experiment.off, ...compare],
});

// Replaces the experiment with its minimized version, whose actions are some of the document's actions, in the same
// order. Requires: the engine has written both, so that equal actions have equal JSON.
export function withShrunk(document: LabDocument, shrunk: Experiment): LabDocument {
  const { actions } = document.experiment;
  const kept: Action[] = [];
  for (const action of actions) {
    if (JSON.stringify(action) === JSON.stringify(shrunk.actions[kept.length])) kept.push(action);
  }
  return {
    ...withActions(document, actions, kept),
    compare: document.compare.filter((name) => shrunk.off.includes(name)),
    experiment: { ...shrunk, off: shrunk.off.filter((name) => !document.compare.includes(name)) },
  };
}

// Returns an action that drops a message. The action runs just before the message is sent, so no earlier event changes.
export const dropMessage = (number: number, sent: number): Action => ({
  at_ms: Math.max(0, Math.round(sent * 1000 - 1) / 1000),
  do: "drop_message",
  number,
});
