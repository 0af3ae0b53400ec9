// Combines the rules on all nodes into the faults that somebody has injected. An isolation, for example, consists of
// two rules on every node.
import type { Fault } from "@/api/chaos";
import type { ChaosState, Rule } from "@/api/types";
import { installedRules, isCut, isPartitioned } from "@/state/links";

export interface ActiveFault {
  action: Rule["action"];
  // The effect of the fault, for example "node1 is isolated".
  text: string;
  // When the last of its rules expires; Infinity if one of them stays until somebody heals it.
  expiresAt: number;
}

export function activeFaults(chaos: ChaosState | null): ActiveFault[] {
  const faults = new Map<string, ActiveFault>();
  const rules = installedRules(chaos);
  for (const rule of rules) {
    const bothWays = rules.some(
      (other) => other.from_node === rule.to_node && other.to_node === rule.from_node && effect(other) === effect(rule),
    );
    const text = describe(rule, rule.installedOn, bothWays);
    const expiresAt = Math.max(rule.expires_at ?? Infinity, faults.get(text)?.expiresAt ?? 0);
    faults.set(text, { action: rule.action, text, expiresAt });
  }
  return [...faults.values()];
}

// Whether the rules on the nodes include a fault of this kind at this place.
export function isInjected(chaos: ChaosState | null, fault: Fault, nodes: readonly string[]): boolean {
  if (fault.kind === "isolate") return isPartitioned(chaos, fault.node, nodes);
  if (fault.kind === "partition") return isCut(chaos, fault.a, fault.b);
  return installedRules(chaos).some(
    ({ action, from_node, to_node, installedOn }) =>
      action === fault.kind && (from_node ?? to_node ?? installedOn) === fault.node,
  );
}

function describe(rule: Rule, owner: string, bothWays: boolean): string {
  const { from_node: from, to_node: to } = rule;
  if (!bothWays) return `${from ?? "any"} → ${to ?? "any"} ${effect(rule)}`;
  if (from && to) return `${[from, to].sort().join(" ↔ ")} ${effect(rule)}`;
  return `${from ?? to ?? owner} ${rule.action === "drop" ? "is isolated" : effect(rule)}`;
}

function effect({ action, params = {} }: Rule): string {
  switch (action) {
    case "drop":
      return "is cut";
    case "loss":
      return `loses ${Math.round((params.loss_rate ?? 0) * 100)}% of its messages`;
    case "delay":
      return `is delayed by ${params.delay_ms ?? 0}${params.jitter_ms ? ` ± ${params.jitter_ms}` : ""} ms`;
  }
}
