// The fault that the user is entering in the form on the Chaos tab.
import type { Fault } from "@/api/chaos";
import { validateNumber } from "@/components/number";

export const DELAY_MS = { min: 1, max: 5_000 };
export const JITTER_MS = { min: 0, max: 2_000 };
export const DURATION_S = { min: 1, max: 3_600 };
export const LOSS_PERCENT = { min: 5, max: 95, step: 5 };

export interface Draft {
  // The node that the fault targets. "" selects the first of the nodes that parseFault() gets.
  node: string;
  other: string;
  // `delay_ms`, `jitter_ms` and `seconds` are strings, because the user's input may not be a valid number yet.
  delay_ms: string;
  jitter_ms: string;
  seconds: string;
  lossPercent: number;
}

export const initialDraft: Draft = {
  node: "",
  other: "",
  delay_ms: "200",
  jitter_ms: "50",
  seconds: "60",
  lossPercent: 30,
};

export function withoutRemovedNodes(draft: Draft, nodes: readonly string[]): Draft {
  const there = (id: string) => (nodes.includes(id) ? id : "");
  return { ...draft, node: there(draft.node), other: there(draft.other) };
}

// Returns the fault, or an error message if the form is not valid.
export function parseFault(kind: Fault["kind"], draft: Draft, nodes: readonly string[]): Fault | string {
  const node = draft.node || nodes[0];
  if (!node) return "The cluster has no nodes";
  if (validateNumber(draft.seconds, DURATION_S)) return "Check the duration";
  switch (kind) {
    case "isolate":
      return { kind, node };
    case "partition": {
      const other = draft.other || nodes.find((id) => id !== node);
      if (!other) return "A partition needs two nodes";
      return node === other ? "Choose two different nodes" : { kind, a: node, b: other };
    }
    case "delay": {
      if (validateNumber(draft.delay_ms, DELAY_MS) || validateNumber(draft.jitter_ms, JITTER_MS))
        return "Check the delay and the jitter";
      return { kind, node, delay_ms: Number(draft.delay_ms), jitter_ms: Number(draft.jitter_ms) };
    }
    case "loss":
      return { kind, node, loss_rate: draft.lossPercent / 100 };
  }
}
