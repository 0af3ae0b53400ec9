-------------------------------- MODULE Logs --------------------------------
(* Logs, positions in logs, and the cluster configurations that logs contain. *)
EXTENDS Naturals, Sequences, FiniteSets

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b

\* ---- Logs (section 5.3; include/raftly/advanced/log.h) ----
\* A log is a sequence of entries [term, data, config], and always begins at index 1. The compacted part of a real log
\* lives on in its snapshot, so the specification keeps that part.

Position(term, index) == [term |-> term, index |-> index]
Start == Position(0, 0)
At(log, index) == IF index = 0 THEN Start ELSE Position(log[index].term, index)
End(log) == At(log, Len(log))
Holds(log, position) == position.index <= Len(log) /\ At(log, position.index) = position
Prefix(log, length) == SubSeq(log, 1, length)
IsPrefix(short, long) == Len(short) <= Len(long) /\ short = Prefix(long, Len(short))

\* Section 5.4.1: a log that ends at position a is at least as up to date as a log that ends at position b.
AtLeast(a, b) == a.term > b.term \/ (a.term = b.term /\ a.index >= b.index)

\* ---- Configurations (section 6; include/raftly/advanced/membership.h, raft/storage/members.h) ----
\* `outgoing` contains the old voters of a joint configuration, and is empty otherwise.
\* `named` is a set of pairs <<member, incarnation>>. An incarnation is the id of one data directory.

Configuration(voters, outgoing, learners, named) ==
  [voters |-> voters, outgoing |-> outgoing, learners |-> learners, named |-> named]
NoConfiguration == Configuration({}, {}, {}, {})
IsJoint(config) == config.outgoing # {}
Voters(config) == config.voters \cup config.outgoing
Members(config) == Voters(config) \cup config.learners

Unknown == 0
IncarnationOf(config, i) ==
  IF \E pair \in config.named : pair[1] = i THEN (CHOOSE pair \in config.named : pair[1] = i)[2] ELSE Unknown

IsMajority(servers, voters) == 2 * Cardinality(servers \cap voters) > Cardinality(voters)
IsQuorum(servers, config) ==
  IsMajority(servers, config.voters) /\ (IsJoint(config) => IsMajority(servers, config.outgoing))

\* CheckTransition in raft/core/membership.cc.
IsJointStep(old, new) ==
  CASE IsJoint(old) -> new.voters = old.voters /\ new.outgoing = {} /\ new.learners = old.learners
    [] IsJoint(new) -> new.outgoing = old.voters
    [] OTHER        -> new.voters = old.voters

Entry(term, data, config) == [term |-> term, data |-> data, config |-> config]
IsChange(entry) == entry.config.voters # {}
\* The index of the last configuration at or before `index`, or 0 if there is none.
LastChange(log, index) ==
  LET earlier == {0} \cup {k \in 1..index : IsChange(log[k])}
  IN  CHOOSE k \in earlier : \A other \in earlier : other <= k
=============================================================================
