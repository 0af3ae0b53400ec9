------------------------------ MODULE RaftTrace ------------------------------
(* Checks runs of the real code: every line of a trace must be a step that module Raft allows.                       *)
(*                                                                                                                   *)
(* translate.py writes module TraceData. It defines `Traces`, a sequence of records [waived, unjudged, lines]. A     *)
(* line is a tuple <<action, server, arguments...>>, and determines its step completely, so TLC does not search. The *)
(* first `unjudged` lines may break any rule, and all lines may break the rules in `waived`.                         *)
EXTENDS Raft, TraceData, TLC
VARIABLES trace,  \* the number of the trace that is being checked
          line    \* the number of its next line

\* Prints the verdict on the trace and ends it. TLC's register 1 holds <<trace, line>>, because the operator that
\* replaces the constant Waived must not mention variables.
Stop(rule, sentence) ==
  ~PrintT("verdict|" \o ToString(TLCGet(1)[1]) \o "|" \o ToString(TLCGet(1)[2]) \o "|" \o rule \o "|" \o sentence)

\* TLC evaluates conjunctions from left to right, so the verdict names the first rule that fails.
WaivedOrReported(name, sentence) ==
  LET checked == Traces[TLCGet(1)[1]] IN
  IF name \in checked.waived \/ TLCGet(1)[2] <= checked.unjudged THEN TRUE ELSE Stop(name, sentence)

\* ---- Observations: what the code shows must equal the state of the specification ----

HasState(s, term, vote, mayVote, role, end, commit) ==
  /\ Rule("same_state", "A server changes its term, vote and role only by the actions of the specification.",
          <<s.term, s.vote, s.mayVote, s.role>> = <<term, vote, mayVote, role>>)
  /\ Rule("same_log", "A server changes its log and commit index only by the actions of the specification.",
          End(s.log) = end /\ s.commit = commit)

HasInstalled(s, end) ==
  Rule("discard_conflicting_log", "A snapshot replaces a log that lacks its last entry, and only such a log.",
       End(s.log) = end)

\* `cause` says whether the step has loaded a snapshot or truncated the log, so that a rejection can name the rule.
UsesConfiguration(s, voters, outgoing, learners, cause) ==
  LET config == Config(s)
      same == <<config.voters, config.outgoing, config.learners>> = <<voters, outgoing, learners>>
  IN
  /\ Rule("configuration_in_snapshot",
          "A server that loads a snapshot uses the configuration that the snapshot covers.",
          cause = "snapshot" => same)
  /\ Rule("configuration_rollback", "A server that deletes a configuration from its log returns to the previous one.",
          cause = "truncation" => same)
  /\ Rule("configuration_effective_on_append", "A server uses the latest configuration in its log, committed or not.",
          same)

HasWritten(s, term, vote) ==
  Rule("vote_persistence", "A server writes each new term and vote to its disk.", term = s.term /\ vote = s.vote)

CountsAsDurable(s, index) ==
  Rule("lower_in_flight_writes", "A server counts an entry as durable only if its disk holds that very entry.",
       index <= Len(s.log) /\ Holds(DurableLog(s), At(s.log, index)))

Addresses(s, j, incarnation) ==
  Rule("addressed_incarnation", "A leader addresses the incarnation that its configuration names.",
       incarnation = IncarnationOf(Config(s), j))

Applies(s, from, entries) ==
  LET to == from + Len(entries) - 1 IN
  Rule("applies_committed", "A server applies only the committed entries of its log.",
       to <= s.commit /\ entries = SubSeq(s.log, from, to))

TakesSnapshot(s, last) ==
  Rule("snapshot_is_committed", "A server takes snapshots only of its committed log.",
       last.index <= s.commit /\ Holds(s.log, last))

ConfirmsWrite(at, data) ==
  Rule("match_proposal_term", "A server confirms a write only if that very write is committed.",
       Holds(history.committed, at) /\ history.committed[at.index].data = data)

\* ---- Lines ----

\* A server reports its log as a position and the entries after it. The part before that position is in a snapshot.
Started(Action(_, _, _, _), i, l) ==
  LET base == l[7]
      found == [term |-> l[3], vote |-> l[4], mayVote |-> l[5], incarnation |-> l[6],
                log |-> Prefix(history.committed, base.index) \o l[8]]
  IN
  /\ Rule("snapshot_is_committed", "A server compacts only committed entries.", Holds(history.committed, base))
  /\ Action(i, found, l[9], Configuration(l[10], {}, {}, {}))

Take(l) ==
  LET i == l[2]
      s == server[i]
      Check(holds) == holds /\ UNCHANGED vars
  IN
  CASE l[1] = "Send"                -> Check(MaySend(l[3]))
    [] l[1] = "HasState"            -> Check(HasState(s, l[3], l[4], l[5], l[6], l[7], l[8]))
    [] l[1] = "CountAck"            -> CountAck(i, l[3])
    [] l[1] = "AcceptEntries"       -> AcceptEntries(i, l[3], l[4])
    [] l[1] = "FollowLeader"        -> FollowLeader(i, l[3])
    [] l[1] = "Sync"                -> Sync(i, l[3])
    [] l[1] = "CountsAsDurable"     -> Check(CountsAsDurable(s, l[3]))
    [] l[1] = "Applies"             -> Check(Applies(s, l[3], l[4]))
    [] l[1] = "Propose"             -> Propose(i, l[3])
    [] l[1] = "Commit"              -> Commit(i, l[3])
    [] l[1] = "ConfirmsWrite"       -> Check(ConfirmsWrite(l[3], l[4]))
    [] l[1] = "ReceiveRead"         -> ReceiveRead(i)
    [] l[1] = "ReceiveReadIndex"    -> ReceiveReadIndex(i, l[3])
    [] l[1] = "ServeRead"           -> ServeRead(i, l[3], l[4])
    [] l[1] = "ServeReadAsFollower" -> ServeReadAsFollower(i, l[3], l[4], l[5])
    [] l[1] = "StartPreVote"        -> StartPreVote(i)
    [] l[1] = "GrantPreVote"        -> GrantPreVote(i, l[3], l[4])
    [] l[1] = "CountPreVote"        -> CountPreVote(i, l[3])
    [] l[1] = "Campaign"            -> Campaign(i)
    [] l[1] = "TakeOver"            -> TakeOver(i, l[3])
    [] l[1] = "Vote"                -> Vote(i, l[3], l[4])
    [] l[1] = "CountVote"           -> CountVote(i, l[3])
    [] l[1] = "BecomeLeader"        -> BecomeLeader(i)
    [] l[1] = "AdoptTerm"           -> AdoptTerm(i, l[3], l[4])
    [] l[1] = "StepDown"            -> StepDown(i)
    [] l[1] = "GainVotingRight"     -> GainVotingRight(i)
    [] l[1] = "LoseVotingRight"     -> LoseVotingRight(i, l[3])
    [] l[1] = "InstallSnapshot"     -> InstallSnapshot(i, l[3], l[4])
    [] l[1] = "LoseSnapshot"        -> LoseSnapshot(i)
    [] l[1] = "HasInstalled"        -> Check(HasInstalled(s, l[3]))
    [] l[1] = "TakesSnapshot"       -> Check(TakesSnapshot(s, l[3]))
    [] l[1] = "UsesConfiguration"   -> Check(UsesConfiguration(s, l[3], l[4], l[5], l[6]))
    [] l[1] = "HasWritten"          -> Check(HasWritten(s, l[3], l[4]))
    [] l[1] = "Addresses"           -> Check(Addresses(s, l[3], l[4]))
    [] l[1] = "Restart"             -> Started(Restart, i, l)
    [] l[1] = "Reincarnate"         -> Started(Reincarnate, i, l)
    \* An operator has replaced the data directory by an old copy. No rule of the protocol can forbid that.
    [] l[1] = "RestoreOldCopy"      -> Started(StartFrom, i, l)

\* The invariants compare whole logs. To save time, each is checked only after the actions that could break it first.
IsSafeAfter(action) ==
  /\ Rule("election_safety", "A term has at most one leader.", action = "BecomeLeader" => ElectionSafety')
  /\ Rule("leader_completeness", "A leader has all entries that were committed in earlier terms.",
          action \in {"BecomeLeader", "Commit"} => LeaderCompleteness')
  /\ Rule("state_machine_safety", "No two servers commit different entries at the same index.",
          action = "Commit" => StateMachineSafety')
  /\ Rule("no_stale_read", "A read sees every write that was committed before the read began.", NoStaleRead')

Init ==
  /\ server = [i \in Server |-> Blank(EmptyDisk, NoConfiguration)] /\ history = NoHistory
  /\ trace \in DOMAIN Traces /\ line = 1

Next ==
  LET lines == Traces[trace].lines IN
  /\ TLCSet(1, <<trace, line>>)
  /\ IF line > Len(lines) THEN Stop("", "accepted")
     ELSE Take(lines[line]) /\ IsSafeAfter(lines[line][1])
  /\ line' = line + 1 /\ UNCHANGED trace

\* The position in the trace identifies a state, so TLC need not hash the logs.
View == <<trace, line>>
=============================================================================
