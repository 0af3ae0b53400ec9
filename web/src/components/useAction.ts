// Every control that changes the cluster sends its request through this hook, and shows the result with ActionMessage.
import { useState } from "react";
import { reportFailure, type Report } from "@/api/outcome";
import type { LocalKind } from "@/state/actions";
import type { ClusterState } from "@/state/clusterState";
import { useSelector, useStore } from "@/state/hooks";
import { usePermissionError, type Role } from "@/state/session";
import { situationOf } from "@/state/state";

const ROLES = { kv: "write", chaos: "chaos", members: "operate", settings: "operate" } satisfies Partial<
  Record<LocalKind, Role>
>;

export interface UserAction {
  busy: boolean;
  // Why the node would refuse the action. The control must then be disabled.
  forbidden: string | undefined;
  // The outcome of the latest attempt.
  report: Report | undefined;
  // Runs `work`, and resolves to true if it is done. `work` may return a text that confirms this. All reports also go
  // to the timeline, under `title`, where their time keeps them true.
  run(title: string, work: () => Promise<string | void>, goal?: Goal): Promise<boolean>;
  clear(): void;
}

// Tells whether the state that an action asks for is in force.
type Goal = (state: ClusterState) => boolean;

interface Subjects {
  // The user's input. Every report ends when it changes.
  input?: unknown;
  // The subject of a confirmation, besides the cluster's situation.
  result?: unknown;
}

// A confirmation ends when the state that it describes changes. Any other report stays until the user dismisses it or
// its goal is reached, because no message means that the action is done.
export function useAction(kind: keyof typeof ROLES, { input, result }: Subjects = {}): UserAction {
  const store = useStore();
  const forbidden = usePermissionError(ROLES[kind]);
  const situation = useSelector(situationOf);
  const [busy, setBusy] = useState(false);
  // `about` is the state in which the report was first shown.
  const [shown, setShown] = useState<{ report: Report; goal: Goal | undefined; about?: string }>();
  const now = JSON.stringify(shown?.report.outcome === "done" ? [input, result, situation] : [input]);
  const reached = useSelector((state) => shown?.goal?.(state.clusterState) ?? false);
  if (reached) setShown(undefined);
  else if (shown && shown.about !== now) setShown(shown.about ? undefined : { ...shown, about: now });

  const run = async (title: string, work: () => Promise<string | void>, goal?: Goal) => {
    // A goal that was reached before the attempt says nothing about the attempt.
    const reachedBefore = goal?.(store.get().clusterState);
    setBusy(true);
    setShown(undefined);
    const report = await work().then((text): Report => ({ outcome: "done", text: text ?? "" }), reportFailure);
    const done = report.outcome === "done";
    setBusy(false);
    if (report.text) {
      setShown({ report, goal: done || reachedBefore ? undefined : goal });
      store.dispatch({ type: "note", kind, at: Date.now(), title, detail: report.text });
    }
    return done;
  };

  return { busy, forbidden, report: shown?.report, run, clear: () => setShown(undefined) };
}
