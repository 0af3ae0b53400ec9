// A draft is what the user has typed into a form of the editor, and has neither applied nor discarded. The page owns
// the drafts, so they outlive their forms: when the user selects another tab, step or incident, nothing is lost.
import { useState } from "react";
import { useLeaveWarning } from "@/components/useLeaveWarning";

export type DraftStore = Map<string, unknown>;

export interface Draft<Values> {
  // The form's values: the draft, or else the values of the open experiment.
  values: Values;
  exists: boolean;
  set: (values: Values) => void;
  discard: () => void;
}

// Returns the draft of the form with the given name. `applied` are that form's values in the open experiment.
export type DraftOf = <Values>(form: string, applied: Values) => Draft<Values>;

// Creates the store of a page. While it holds a draft, the browser asks before it leaves or reloads the page.
export function useDraftStore(): DraftStore {
  const [store] = useState<DraftStore>(() => new Map());
  useLeaveWarning(() => store.size > 0);
  return store;
}

// Gives access to the drafts for one experiment. A keystroke renders only the calling component, not the whole page.
export function useDrafts(store: DraftStore, subject: string): DraftOf {
  const [, setChanges] = useState(0);
  return <Values>(form: string, applied: Values) => {
    const key = `${subject}/${form}`;
    const set = (values: Values) => {
      if (JSON.stringify(values) === JSON.stringify(applied)) store.delete(key);
      else store.set(key, values);
      setChanges((count) => count + 1);
    };
    return { values: (store.get(key) as Values) ?? applied, exists: store.has(key), set, discard: () => set(applied) };
  };
}
