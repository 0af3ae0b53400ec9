// The checker "raft-safety" checks many rules, and names the broken one as the `property` of its finding. This table
// states those rules in plain words.
export const SAFETY_RULES = new Map([
  ["election_safety", "a term has at most one leader"],
  ["one_vote_per_term", "a node votes at most once in each term"],
  ["elected_by_quorum", "a leader has the votes of a majority"],
  ["terms_never_decrease", "a node’s term never decreases"],
  ["leader_completeness", "a new leader has every committed entry"],
  ["log_matching", "logs that share an entry are equal up to that entry"],
  ["durable_on_quorum", "an entry is committed only after a majority has it on disk"],
  ["commit_never_moves_back", "a running node’s commitIndex never decreases"],
  ["state_machine_safety", "all nodes commit the same entry at the same index"],
  ["applied_only_when_committed", "a node applies only committed entries"],
  ["equal_states", "nodes that have applied the same entries have the same data"],
  ["durability", "a node keeps its vote and its stored entries, even after a crash"],
  ["acknowledged_write", "a write is confirmed only after it is committed"],
]);
