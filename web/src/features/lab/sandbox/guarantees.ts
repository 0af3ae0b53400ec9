// The checker "raft-safety" checks many rules, and starts each report with the name of the broken rule. This table
// states those rules in plain words.
const SAFETY_RULES = new Map([
  ["election safety", "a term has at most one leader"],
  ["one vote per term", "a node votes at most once in each term"],
  ["elected by a quorum", "a leader has the votes of a majority"],
  ["terms never decrease", "a node’s term never decreases"],
  ["leader completeness", "a new leader has every committed entry"],
  ["log matching", "logs that share an entry are equal up to that entry"],
  ["durable on a quorum", "an entry is committed only after a majority has it on disk"],
  ["commit never moves back", "a running node’s commitIndex never decreases"],
  ["state machine safety", "all nodes commit the same entry at the same index"],
  ["applied only when committed", "a node applies only committed entries"],
  ["equal states", "nodes that have applied the same entries have the same data"],
  ["durability", "a node keeps its vote and its stored entries, even after a crash"],
  ["acknowledged write", "a write is confirmed only after it is committed"],
]);

// Returns the guarantee that a checker's report shows to be broken. `rule` is the general rule of the checker.
export function brokenGuarantee(checker: string, rule: string, report: string): string {
  return (checker === "raft-safety" && SAFETY_RULES.get(report.split(":")[0]!)) || rule;
}
