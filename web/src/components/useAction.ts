// Every control that changes the cluster sends its request through this hook, and shows the result with ActionMessage.
import { useState } from "react";
import { reportFailure, type Report } from "@/api/outcome";
import type { LocalKind } from "@/state/actions";
import { useDispatch, useSelector } from "@/state/hooks";
import { usePermissionError, type Role } from "@/state/session";
import { situationOf } from "@/state/state";

const ROLES = { kv: "write", chaos: "chaos", members: "operate", settings: "operate" } satisfies Partial<
  Record<LocalKind, Role>
>;

export interface UserAction {
  busy: boolean;
  // Why the node would refuse the action. The control must then be disabled.
  forbidden: string | undefined;
  // The outcome of the latest attempt, until the state that it describes changes.
  report: Report | undefined;
  // Runs `work`, and resolves to true if it is done. `work` may return a text that confirms this. All reports also go
  // to the timeline, under `title`, where their time keeps them true.
  run(title: string, work: () => Promise<string | void>): Promise<boolean>;
  clear(): void;
}

// A report ends when the cluster's situation or `subject` changes. `subject` is any other state that it describes.
export function useAction(kind: keyof typeof ROLES, subject: unknown = null): UserAction {
  const dispatch = useDispatch();
  const forbidden = usePermissionError(ROLES[kind]);
  const now = useSelector(situationOf) + JSON.stringify(subject);
  const [busy, setBusy] = useState(false);
  // `about` is the state in which the report was first shown.
  const [shown, setShown] = useState<{ report: Report; about?: string }>();
  // The page shows the faults, members and timings that are in force, but nothing reveals who has changed a key.
  const lasting = kind === "kv" && shown?.report.outcome === "unknown";
  if (shown && shown.about !== now && !lasting) setShown(shown.about ? undefined : { ...shown, about: now });

  const run = async (title: string, work: () => Promise<string | void>) => {
    setBusy(true);
    setShown(undefined);
    const report = await work().then((text): Report => ({ outcome: "done", text: text ?? "" }), reportFailure);
    setBusy(false);
    if (report.text) {
      setShown({ report });
      dispatch({ type: "note", kind, at: Date.now(), title, detail: report.text });
    }
    return report.outcome === "done";
  };

  return { busy, forbidden, report: shown?.report, run, clear: () => setShown(undefined) };
}
