-------------------------------- MODULE Raft --------------------------------
(* The Raft protocol as Raftly implements it: the steps that one server may take.                                    *)
(*                                                                                                                   *)
(* This module has no network and no clock. RaftModel adds a network and searches for unsafe states. RaftTrace takes *)
(* the steps and messages from a run of the real code. docs/conformance.md explains the deviations from the paper.   *)
(*                                                                                                                   *)
(* "Section" refers to the extended Raft paper, "thesis" to Ongaro's thesis. Functions are in raft/core, unless      *)
(* another folder is named. Everywhere, i is a server, s is the state of i, and m is a message.                      *)
EXTENDS Logs

CONSTANTS Server, Nobody, Waived(_, _)
VARIABLES server,  \* the state of each server; see Blank
          history  \* facts that no server knows, for stating the invariants; see NoHistory
vars == <<server, history>>

\* Every condition of an action is a rule with a name and a sentence, so that a rejected trace can say which one failed.
\* A rule that can be switched off in the code has the name of its protection (include/raftly/advanced/config.h).
Rule(name, sentence, holds) == IF holds THEN TRUE ELSE Waived(name, sentence)

\* ---- State (Figure 2; PersistentState) ----

\* The part of a server's state that belongs on disk.
Image(s) == [term |-> s.term, vote |-> s.vote, mayVote |-> s.mayVote, incarnation |-> s.incarnation, log |-> s.log]
EmptyDisk == [term |-> 0, vote |-> Nobody, mayVote |-> TRUE, incarnation |-> 1, log |-> <<>>]

\* A server that has just started from `disk`.
Blank(disk, initial) ==
  [term |-> disk.term, vote |-> disk.vote, mayVote |-> disk.mayVote, incarnation |-> disk.incarnation, log |-> disk.log,
   disk      |-> disk,       \* the image that survives a crash
   writes    |-> <<>>,       \* newer images that are on their way to the disk, oldest first
   snapshot  |-> 0,          \* the end of the snapshot that it has installed since its start; see DurableLog
   initial   |-> initial,    \* the configuration that applies while the log contains none
   commit    |-> 0,
   role      |-> "follower",
   leader    |-> Nobody,     \* the leader that this server has followed in its term
   preVotes  |-> {},
   votes     |-> {},         \* not empty only during a candidacy
   takeover  |-> 0,          \* the last term in which this server campaigned because its leader asked it to
   match     |-> [j \in Server |-> 0],  \* for a leader: the length of the log that each peer has acknowledged
   stored    |-> [j \in Server |-> 0],  \* the same, but only from acknowledgements that count; see CountAck
   confirmed |-> [j \in Server |-> 0],  \* for a leader: the number of reads for which each peer has confirmed it
   reads     |-> <<>>]       \* all reads that have arrived; see ReceiveRead

NoHistory ==
  [committed |-> <<>>,   \* the longest log that any server has committed
   leaders   |-> {},     \* a pair <<term, server>> for each election that was won
   staleRead |-> FALSE]

Images(s) == {s.disk} \cup {s.writes[n] : n \in DOMAIN s.writes}

\* An installed snapshot is durable before the write that adjusts the log. After a crash, it replaces a log that lacks
\* its last entry.
HoldsSnapshot(log, s) == Holds(log, At(history.committed, s.snapshot))
DurableLog(s) == IF HoldsSnapshot(s.disk.log, s) THEN s.disk.log ELSE Prefix(history.committed, s.snapshot)

Summary(s) == <<s.term, s.vote, s.mayVote, s.incarnation, End(s.log)>>

\* Server i changes its state to `new`. A change of the persistent state starts a write, and does not wait for it.
Become(i, new) ==
  server' = [server EXCEPT ![i] = IF Summary(new) = Summary(@) THEN new
                                  ELSE [new EXCEPT !.writes = Append(@, Image(new))]]
Step(i, new) == Become(i, new) /\ UNCHANGED history
StepAndCommit(i, new) ==
  /\ Become(i, new)
  /\ history' = [history EXCEPT !.committed = @ \o SubSeq(new.log, Len(@) + 1, new.commit)]

\* Section 6: a server uses the latest configuration in its log, committed or not. AdoptConfiguration.
ConfigAt(s, index) == LET k == LastChange(s.log, index) IN IF k = 0 THEN s.initial ELSE s.log[k].config
Config(s) == ConfigAt(s, Len(s.log))

AsFollower(s) ==
  [s EXCEPT !.role = "follower", !.preVotes = {}, !.votes = {}, !.match = [j \in Server |-> 0],
            !.stored = [j \in Server |-> 0], !.confirmed = [j \in Server |-> 0]]
\* Section 5.1: a server that sees a higher term adopts that term. BecomeFollower.
InTerm(s, term) ==
  IF term > s.term THEN [AsFollower(s) EXCEPT !.term = term, !.vote = Nobody, !.leader = Nobody] ELSE s

\* ---- Which requests a server accepts (raft/membership/node_identity.cc, docs/identity.md, admission.cc) ----

\* ConfigurationHistory::MayBeMember. An uncommitted configuration may be rolled back, so the previous one counts too.
MayBeMember(s, j) ==
  LET k == LastChange(s.log, Len(s.log))
  IN  j \in Members(ConfigAt(s, k)) \/ (k > s.commit /\ j \in Members(ConfigAt(s, k - 1)))

\* Every request names the incarnation that it is meant for, and a committed entry that this incarnation once held.
IsAddressee(s, m) ==
  /\ Rule("addressed_incarnation", "A server ignores requests that are meant for another data directory.",
          m.incarnation \in {Unknown, s.incarnation})
  /\ Rule("old_copy_detection", "A server ignores requests which prove that its data directory is an old copy.",
          m.incarnation = s.incarnation => AtLeast(End(s.log), m.held))

\* `m.proven` says that the sender has proved its membership with a secret key.
\* `leaderAlive` says that the server has heard from a leader within the last election timeout (thesis 4.2.3).
HearsCandidate(s, m, leaderAlive) ==
  /\ IsAddressee(s, m)
  /\ Rule("member_check", "A server ignores candidates that are not members of its cluster.",
          m.proven \/ MayBeMember(s, m.from))
  /\ Rule("stickiness", "A server that has a live leader ignores candidates, except in a leadership transfer.",
          leaderAlive => m.transfer)
  /\ Rule("transfer_between_members", "Only a known member can claim a leadership transfer.",
          leaderAlive => MayBeMember(s, m.from))

HearsLeader(s, m) ==
  /\ IsAddressee(s, m)
  /\ Rule("leader_member_check", "A server follows only a member, or its own leader that has just removed itself.",
          m.proven \/ (m.term = s.term /\ m.from = s.leader) \/ MayBeMember(s, m.from))
  /\ Rule("current_leader", "A server ignores leaders of earlier terms.", m.term >= s.term)
  /\ Rule("one_leader", "A leader follows no other leader of its own term.", m.term = s.term => s.role # "leader")

\* ---- Elections (sections 5.2 and 5.4.1, thesis 9.6) ----

\* MayCampaign. A voter may campaign until its removal is committed (thesis 4.2.2).
MayCampaign(i) ==
  LET s == server[i] IN
  /\ Rule("leader_does_not_campaign", "A leader does not campaign.", s.role # "leader")
  /\ Rule("new_directory_cannot_vote", "A server without the right to vote does not campaign.", s.mayVote)
  /\ Rule("only_voters_campaign", "Only a voter campaigns.",
          \/ i \in Voters(ConfigAt(s, s.commit))
          \/ \E k \in (s.commit + 1)..Len(s.log) : i \in Voters(s.log[k].config))

\* CheckVote. The same conditions apply to pre-votes and votes.
WouldVote(s, m, leaderAlive) ==
  /\ HearsCandidate(s, m, leaderAlive)
  /\ Rule("new_directory_cannot_vote", "A server without the right to vote grants no vote.", s.mayVote)
  /\ Rule("current_candidate", "A server grants no vote for an earlier term.", m.term >= s.term)
  /\ Rule("election_restriction", "A server supports only a candidate whose log is at least as up to date as its own.",
          AtLeast(m.last, End(s.log)))
  /\ Rule("one_vote_per_term", "A server votes for at most one candidate per term.",
          m.term = s.term => s.vote \in {Nobody, m.from})

\* StartPreVote. The server keeps its term and `votes`, so late votes can still make it leader.
StartPreVote(i) == MayCampaign(i) /\ Step(i, [server[i] EXCEPT !.role = "precandidate", !.preVotes = {i}])

\* HandleVote. Granting a pre-vote changes nothing.
GrantPreVote(i, m, leaderAlive) == WouldVote(server[i], m, leaderAlive) /\ UNCHANGED vars

\* CountPreVote.
CountPreVote(i, m) ==
  LET s == server[i] IN
  /\ Rule("current_election", "A pre-vote counts only for the next term.",
          s.role = "precandidate" /\ m.term = s.term + 1)
  /\ Step(i, [s EXCEPT !.preVotes = @ \cup {m.from}])

AsCandidate(i) == [InTerm(server[i], server[i].term + 1) EXCEPT !.role = "candidate", !.vote = i, !.votes = {i}]

\* StartElection.
Campaign(i) ==
  /\ MayCampaign(i)
  /\ Rule("pre_vote", "A server starts an election only after a quorum has granted it a pre-vote.",
          IsQuorum(server[i].preVotes, Config(server[i])))
  /\ Step(i, AsCandidate(i))

\* HandleVote.
Vote(i, m, leaderAlive) ==
  WouldVote(server[i], m, leaderAlive) /\ Step(i, [InTerm(server[i], m.term) EXCEPT !.vote = m.from])

\* HandleVoteReply.
CountVote(i, m) ==
  LET s == server[i] IN
  /\ Rule("current_election", "A vote counts only in the election that asked for it.", s.votes # {} /\ m.term = s.term)
  /\ Step(i, [s EXCEPT !.votes = @ \cup {m.from}])

\* CountVote, BecomeLeader.
BecomeLeader(i) ==
  LET s == server[i] IN
  /\ Rule("quorum_of_votes", "A candidate needs the votes of a quorum.", IsQuorum(s.votes, Config(s)))
  /\ Rule("sync_before_send", "A candidate leads only after its own vote is durable.",
          s.disk.term = s.term /\ s.disk.vote = i)
  /\ Become(i, [AsFollower(s) EXCEPT !.role = "leader", !.leader = i])
  /\ history' = [history EXCEPT !.leaders = @ \cup {<<s.term, i>>}]

\* Section 5.1: a reply, or a request for a vote that the server denies, has a higher term. On(CallDone), HandleVote.
AdoptTerm(i, m, leaderAlive) ==
  LET s == server[i] IN
  /\ Rule("terms_increase", "A server adopts only a higher term.", m.term > s.term)
  /\ Rule("pre_vote", "A request for a pre-vote changes no term.", m.kind # "pre_vote")
  /\ m.kind = "vote" => HearsCandidate(s, m, leaderAlive)
  /\ Step(i, InTerm(s, m.term))

\* Thesis 6.2: a leader or candidate may give up at any time. BecomeFollower.
StepDown(i) == Step(i, AsFollower(server[i]))

\* Thesis 3.10: the leader has sent TimeoutNow, so the server campaigns without a pre-vote. HandleTimeoutNow.
TakeOver(i, m) ==
  LET s == server[i] IN
  /\ IsAddressee(s, m)
  /\ MayCampaign(i)
  /\ Rule("transfer_by_leader", "Only the current leader can transfer leadership.",
          m.term = s.term /\ m.from = s.leader)
  /\ Step(i, [AsCandidate(i) EXCEPT !.takeover = s.term + 1])

\* ---- Membership (section 6, thesis chapter 4) ----

\* CheckMembershipChange; raft/membership/membership_steps.cc.
MayChangeTo(s, new) ==
  LET old == Config(s) IN
  /\ Rule("no_op_before_membership_change",
          "A leader changes the membership only after it has committed an entry of its own term.",
          At(s.log, s.commit).term = s.term)
  /\ Rule("one_change_at_a_time", "A leader changes the membership only after the previous change is committed.",
          LastChange(s.log, Len(s.log)) <= s.commit)
  /\ Rule("joint_consensus", "The voters change only through a joint configuration.", IsJointStep(old, new))
  /\ Rule("learners_do_not_vote", "No learner is also a voter.", new.learners \cap Voters(new) = {})
  /\ Rule("remove_before_replace", "A member gets a new incarnation only by leaving the cluster and joining again.",
          \A j \in Members(old) \cap Members(new) : IncarnationOf(old, j) \in {Unknown, IncarnationOf(new, j)})

\* UpdateVotingRight in MembershipDriver.
GainVotingRight(i) ==
  LET s == server[i] IN
  /\ Rule("new_directory_cannot_vote", "A new data directory may vote only after a committed configuration names it.",
          \E k \in 1..s.commit : <<i, s.incarnation>> \in s.log[k].config.named)
  /\ Step(i, [s EXCEPT !.mayVote = TRUE])

\* The server learns that it may have lost data. If it runs on an old copy, it also takes a new incarnation.
\* On(VotingRightChanged), On(IncarnationChanged).
LoseVotingRight(i, incarnation) ==
  Step(i, [AsFollower(server[i]) EXCEPT !.mayVote = FALSE, !.incarnation = incarnation])

\* ---- Replication and commit (sections 5.3 and 5.4.2) ----

\* AppendAsLeader. A leader forgets what a removed member has acknowledged (SyncProgressWithConfiguration).
Propose(i, entry) ==
  LET s == server[i]
      OfMembers(known) == [j \in Server |-> IF IsChange(entry) /\ j \notin Members(entry.config) THEN 0 ELSE known[j]]
  IN
  /\ Rule("leader_appends", "Only a leader creates entries, and only in its own term.",
          s.role = "leader" /\ entry.term = s.term)
  /\ IsChange(entry) => MayChangeTo(s, entry.config)
  /\ Step(i, [s EXCEPT !.log = Append(@, entry), !.match = OfMembers(@), !.stored = OfMembers(@),
                       !.confirmed = OfMembers(@)])

Following(s, m) == [AsFollower(InTerm(s, m.term)) EXCEPT !.leader = m.from]

\* The server hears from a leader, but changes neither its log nor its commit index.
\* HandleAppend, HandleInstallSnapshot.
FollowLeader(i, m) == HearsLeader(server[i], m) /\ Step(i, Following(server[i], m))

\* The last position that an append covers.
Reach(m) == IF m.entries = <<>> THEN m.prev ELSE Position(m.entries[Len(m.entries)].term, m.prev.index + Len(m.entries))

\* HandleAppend. A follower that already holds the last entry of m keeps its log, because m may be a delayed message.
AcceptEntries(i, m, commit) ==
  LET s == server[i]
      log == IF Holds(s.log, Reach(m)) THEN s.log ELSE Prefix(s.log, m.prev.index) \o m.entries
  IN
  /\ HearsLeader(s, m)
  /\ Rule("log_matching", "A follower accepts entries only if its log contains the entry before them.",
          Holds(s.log, m.prev))
  /\ Rule("committed_entries_stay", "A follower never takes back a committed entry.",
          commit >= s.commit /\ Holds(log, At(s.log, s.commit)))
  /\ Rule("leader_commits_first", "A follower commits only entries that the leader has committed.",
          commit <= Max(s.commit, m.commit))
  /\ Rule("clamp_commit_on_receive", "A follower commits only entries that it has compared with the leader's log.",
          commit <= Max(s.commit, Reach(m).index))
  /\ StepAndCommit(i, [Following(s, m) EXCEPT !.log = log, !.commit = commit])

\* HandleAppendReply, HandleInstallSnapshotReply. An acknowledgement repeats the `incarnation` and `round` of its
\* request, because the code matches each reply with its call. A rejected append acknowledges the position Start.
\* A server without the right to vote may have forgotten a later term, so its acknowledgements count for no quorum.
CountAck(i, m) ==
  LET s == server[i]
      Counted(old, new) == IF m.mayVote THEN Max(old, new) ELSE old
  IN
  /\ Rule("current_ack", "A leader counts only acknowledgements of its own term.", s.role = "leader" /\ m.term = s.term)
  /\ Rule("ack_of_member", "A leader counts only acknowledgements from the incarnations of its members.",
          LET config == Config(s)
          IN  m.from \in Members(config) /\ m.incarnation \in {Unknown, IncarnationOf(config, m.from)})
  /\ Step(i, [s EXCEPT !.match[m.from] = Max(@, m.last.index), !.stored[m.from] = Counted(@, m.last.index),
                       !.confirmed[m.from] = Counted(@, m.round)])

\* AdvanceCommit. A leader sends entries while it writes them (thesis 10.2.1), so its own copy counts only once durable.
Commit(i, index) ==
  LET s == server[i]
      copies == {j \in Server : IF j = i THEN Holds(s.disk.log, At(s.log, index)) ELSE s.stored[j] >= index}
  IN
  /\ Rule("leader_commits", "Only a leader commits entries by itself, and only new entries of its own log.",
          s.role = "leader" /\ index \in (s.commit + 1)..Len(s.log))
  /\ Rule("quorum_commit", "A leader commits an entry only after a quorum has it on disk.", IsQuorum(copies, Config(s)))
  /\ Rule("current_term_commit", "A leader counts copies only for entries of its own term.", s.log[index].term = s.term)
  /\ StepAndCommit(i, [s EXCEPT !.commit = index])

\* ---- Snapshots (section 7 and Figure 13) ----

\* InstallSnapshot. A snapshot stands for the committed log up to `last`, and is durable before this step.
\* `requested` says that the server has asked for a snapshot to replace corrupt data.
InstallSnapshot(i, last, requested) ==
  LET s == server[i]
      log == IF Holds(s.log, last) THEN s.log ELSE Prefix(history.committed, last.index)
  IN
  /\ Rule("snapshot_is_committed", "A snapshot contains only committed entries.", Holds(history.committed, last))
  /\ Rule("reject_stale_snapshot", "A server installs only a snapshot that ends after its commit index.",
          last.index > s.commit \/ requested)
  /\ Rule("leader_keeps_log", "A snapshot never replaces the log of a leader.", s.role = "leader" => Holds(s.log, last))
  /\ Step(i, [s EXCEPT !.log = log, !.commit = Max(@, last.index), !.snapshot = Max(@, last.index)])

\* The file of the installed snapshot is damaged. If the server crashes before it has adjusted the log on its disk, it
\* starts from that log. It then forgets only entries that were committed without it.
LoseSnapshot(i) == Step(i, [server[i] EXCEPT !.snapshot = 0])

\* ---- Reads (thesis 6.4) ----
\* The reads of a server are numbered in the order of their arrival. Each request that the server sends carries the
\* number of its latest read as `round`. A reply to that request therefore speaks for all reads up to that number.

\* On(ReadRequested). The field `needs` is for the invariant: a read must see all that was committed before it began.
ReceiveRead(i) ==
  LET read == [from |-> i, term |-> 0, round |-> 0, needs |-> Len(history.committed)]
  IN  Step(i, [server[i] EXCEPT !.reads = Append(@, read)])

\* HandleReadIndex: a follower asks for the commit index. The invariant is checked when the follower serves its read.
ReceiveReadIndex(i, m) ==
  LET read == [from |-> m.from, term |-> m.term, round |-> m.round, needs |-> 0]
  IN  IsAddressee(server[i], m) /\ Step(i, [server[i] EXCEPT !.reads = Append(@, read)])

Serve(i, n, index) ==
  history' = [history EXCEPT !.staleRead = @ \/ index < server[i].reads[n].needs] /\ UNCHANGED server

\* ConfirmReads, HandleReadIndex. A follower that asks in the leader's term confirms the leader by asking.
ServeRead(i, n, index) ==
  LET s == server[i]
      read == s.reads[n]
      confirming == {j \in Server : j = i \/ s.confirmed[j] >= n \/ (j = read.from /\ read.term = s.term)}
  IN
  /\ Rule("leader_serves_reads", "A read index is the commit index of a leader.", s.role = "leader" /\ index = s.commit)
  /\ Rule("no_op_before_read", "A leader serves reads only after it has committed an entry of its own term.",
          At(s.log, s.commit).term = s.term)
  /\ Rule("read_confirmation",
          "A leader serves a read only after a quorum has answered requests that it sent after the read arrived.",
          IsQuorum(confirming, Config(s)))
  /\ Serve(i, n, index)

\* HandleReadIndexReply.
ServeReadAsFollower(i, n, m, index) ==
  /\ Rule("fresh_read_round",
          "A follower serves a read only with a read index that it requested after the read arrived.",
          m.round >= n /\ index = m.commit)
  /\ Serve(i, n, index)

\* ---- Sending (Figure 2: "updated on stable storage before responding to RPCs"; SendWhenDurable) ----

MaySendVoteRequest(s, m) ==
  /\ Rule("sync_before_send", "A candidate asks for votes only after its own vote is durable.",
          s.disk.term = m.term /\ s.disk.vote = m.from)
  /\ Rule("honest_candidate", "A candidate describes its log and its election truthfully.",
          m.last = End(s.disk.log) /\ (m.transfer => s.takeover >= m.term))

MaySendAppend(s, m) ==
  /\ Rule("leader_sends_its_log", "A leader sends only entries of its own log, without gaps.",
          /\ Holds(s.log, m.prev) /\ Holds(s.log, Reach(m))
          /\ m.entries = SubSeq(s.log, m.prev.index + 1, Reach(m).index))
  /\ Rule("leader_sends_its_commit", "A leader announces only entries that it has committed.", m.commit <= s.commit)
  /\ Rule("clamp_commit_on_send", "The commit index in an append ends at the last entry of that append.",
          m.commit <= Reach(m).index)

MaySendAck(s, m) ==
  /\ Rule("log_matching", "A follower acknowledges only entries that are in its log.",
          \E image \in Images(s) : image.term = m.term /\ Holds(image.log, m.last))
  /\ Rule("sync_before_send", "A follower acknowledges entries only after they and its term are durable.",
          s.disk.term = m.term /\ Holds(DurableLog(s), m.last))
  /\ Rule("only_voters_confirm", "A follower without the right to vote says so in its acknowledgements.",
          m.mayVote => \E image \in Images(s) : image.mayVote)

\* The conditions under which the sender may send m. The replies to pre-votes and reads have actions of their own.
MaySend(m) ==
  LET s == server[m.from]
      leads == Rule("leader_sends", "Only the leader of a term sends entries, snapshots and TimeoutNow in that term.",
                    s.role = "leader" /\ m.term = s.term)
  IN
  CASE m.kind = "pre_vote" ->
         Rule("honest_candidate", "A server asks for pre-votes with its next term and the end of its log.",
              s.role = "precandidate" /\ m.term = s.term + 1 /\ m.last = End(s.log) /\ ~m.transfer)
    [] m.kind = "vote" -> MaySendVoteRequest(s, m)
    [] m.kind = "granted" ->
         Rule("sync_before_send", "A server sends its vote only after that vote is durable.",
              s.disk.term = m.term /\ s.disk.vote = m.to)
    [] m.kind = "append" -> leads /\ MaySendAppend(s, m)
    [] m.kind = "snapshot" ->
         /\ leads
         /\ Rule("snapshot_is_committed", "A leader sends only snapshots of its committed log.",
                 m.last.index <= s.commit /\ Holds(s.log, m.last))
    [] m.kind = "ack" -> MaySendAck(s, m)
    [] m.kind = "read" ->
         Rule("only_voters_confirm", "A request for a read index has a term only if its sender has the right to vote.",
              m.term = 0 \/ (m.term = s.term /\ s.mayVote))
    [] m.kind = "timeout_now" ->
         /\ leads
         /\ Rule("transfer_after_catch_up", "A leader transfers leadership only to a voter that has its whole log.",
                 m.to \in Voters(Config(s)) /\ s.match[m.to] = Len(s.log))

\* ---- Disks and restarts (raft/state/disk_writer.cc, raft/node/startup.cc) ----

\* The oldest n writes become durable. PersistentState::OnWriteDone.
Sync(i, n) ==
  LET s == server[i] IN
  /\ Rule("writes_complete_once", "Only writes that have begun can complete.", n \in DOMAIN s.writes)
  /\ Step(i, [s EXCEPT !.disk = s.writes[n], !.writes = SubSeq(@, n + 1, Len(@))])

\* The server starts from the image `found`. Its snapshot ends at index `commit`. The numbers of reads are not reused.
StartFrom(i, found, commit, initial) ==
  /\ Rule("snapshot_is_committed", "A server starts from a snapshot of committed entries.",
          commit <= Len(found.log) /\ IsPrefix(Prefix(found.log, commit), history.committed))
  /\ server' = [server EXCEPT ![i] = [Blank(found, initial) EXCEPT !.commit = commit, !.reads = server[i].reads]]
  /\ UNCHANGED history

\* The server crashes and restarts. A write in progress may have reached the disk completely, in part, or not at all.
\* A snapshot can be newer than the saved term. The server then adopts the snapshot's term and votes for itself.
Restart(i, found, commit, initial) ==
  LET s == server[i]
      IsSavedVote(image) ==
        /\ found.incarnation = image.incarnation /\ (found.mayVote => image.mayVote)
        /\ IF End(found.log).term > image.term THEN found.term = End(found.log).term /\ found.vote = i
           ELSE found.term = image.term /\ found.vote = image.vote
  IN
  /\ Rule("vote_survives", "A server restarts with its durable term and vote, or with later ones that it was writing.",
          \E image \in Images(s) : IsSavedVote(image))
  /\ Rule("log_is_genuine", "A server restarts only with entries that it wrote, or with committed ones.",
          IsPrefix(found.log, history.committed) \/ \E image \in Images(s) : IsPrefix(found.log, image.log))
  /\ Rule("log_survives", "A server restarts with all its durable entries, unless it was replacing them.",
          ~(Len(found.log) < Len(s.disk.log) /\ IsPrefix(found.log, s.disk.log)))
  /\ Rule("snapshot_survives", "A server restarts with the snapshot that it has installed, unless that is damaged.",
          HoldsSnapshot(found.log, s))
  /\ StartFrom(i, found, commit, initial)

\* The server has lost all or some of its data, and knows it. So it starts as a new incarnation (docs/identity.md).
Reincarnate(i, found, commit, initial) ==
  /\ Rule("new_directory_cannot_vote", "A server that has lost data starts without the right to vote.", ~found.mayVote)
  /\ StartFrom(i, found, commit, initial)

\* ---- Safety (Figure 3, and thesis 6.4 for reads) ----

ElectionSafety == \A a, b \in history.leaders : a[1] = b[1] => a = b

LogMatching ==
  \A i, j \in Server :
    LET a == server[i].log
        b == server[j].log
    IN  \A k \in 1..Min(Len(a), Len(b)) : a[k].term = b[k].term => a[k] = b[k] /\ At(a, k - 1) = At(b, k - 1)

LeaderCompleteness ==
  \A i \in Server :
    LET s == server[i]
    IN  s.role = "leader" /\ s.term >= End(history.committed).term => IsPrefix(history.committed, s.log)

StateMachineSafety == \A i \in Server : IsPrefix(Prefix(server[i].log, server[i].commit), history.committed)

NoStaleRead == ~history.staleRead
=============================================================================
