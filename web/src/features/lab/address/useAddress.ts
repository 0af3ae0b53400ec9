// Keeps the state of the lab's page in the URL. Every edit is an entry of the browser's history, so edits survive a
// reload, and Undo is the same as the Back button.
import { useCallback, useEffect, useRef, useState } from "react";
import type { LabDocument, RunName } from "@/api/lab";
import { formatAddress, parseAddress, type Address } from "@/features/lab/address/address";
import { LAB_PATH } from "@/features/lab/address/paths";

export interface Place extends Address {
  // The selected run (with or without the protection), and a time unless a step is selected. Not stored in the URL.
  moment?: { t?: number; run: RunName } | undefined;
  // The number of edits that Undo can revert.
  edits: number;
}

export interface Navigation {
  open: (incident: string, document?: LabDocument) => void;
  // Replaces the open experiment. Passing undefined restores the incident's original experiment.
  edit: (document: LabDocument | undefined) => void;
  // Changes the view or the selection without adding an entry to the browser's history.
  look: (change: Partial<Pick<Place, "view" | "row" | "moment">>) => void;
}

// Each function is undefined if there is no such edit.
export interface EditHistory {
  undo: (() => void) | undefined;
  redo: (() => void) | undefined;
}

// Reading and writing the URL are asynchronous, because the experiment in the URL is compressed. This queue keeps the
// operations on the browser's history in order.
let queue: Promise<unknown> = Promise.resolve();
const enqueue = (task: () => unknown) => void (queue = queue.then(task).catch(console.error));

// `place` is undefined until the URL has been read.
export function useAddress(): EditHistory & { place: Place | undefined; navigation: Navigation } {
  const [place, setPlace] = useState<Place>();
  const [newestEdit, setNewestEdit] = useState(0);
  const latest = useRef<Place>({ view: "story", edits: 0 });
  const show = useCallback((next: Place) => setPlace((latest.current = next)), []);

  useEffect(() => {
    const read = () =>
      enqueue(async () => {
        const edits = (history.state as { edits?: number } | null)?.edits ?? 0;
        const address = await parseAddress(new URL(location.href), LAB_PATH);
        const sameIncident = address.incident === latest.current.incident;
        setNewestEdit((newest) => (sameIncident ? Math.max(newest, edits) : edits));
        show({ ...address, edits });
      });
    read();
    addEventListener("popstate", read);
    return () => removeEventListener("popstate", read);
  }, [show]);

  const [navigation] = useState((): Navigation => {
    const write = (next: Place, how: "pushState" | "replaceState") =>
      enqueue(async () => history[how]({ edits: next.edits }, "", await formatAddress(next, LAB_PATH)));
    const push = (next: Place) => {
      show(next);
      setNewestEdit(next.edits);
      write(next, "pushState");
    };
    return {
      open: (incident, document) => push({ incident, document, view: "story", edits: 0 }),
      edit: (document) => push({ ...latest.current, document, edits: latest.current.edits + 1 }),
      look: (change) => {
        const before = latest.current;
        const next = { ...before, ...change };
        show(next);
        // An embedded page leaves its URL alone, because a sandboxed frame may not change its history.
        if (next.view !== "embed" && (next.view !== before.view || next.row !== before.row))
          write(next, "replaceState");
      },
    };
  });

  // The browser moves through its history some time after the request. A second request from the same place, as in a
  // double click, could move beyond the edits and leave the page.
  const left = useRef<Place>();
  const travel = (steps: number) => () => {
    if (left.current !== place) enqueue(() => history.go(steps));
    left.current = place;
  };
  const undo = place && place.edits > 0 ? travel(-1) : undefined;
  const redo = place && place.edits < newestEdit ? travel(1) : undefined;
  return { place, undo, redo, navigation };
}
