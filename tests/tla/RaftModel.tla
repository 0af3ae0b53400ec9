------------------------------ MODULE RaftModel ------------------------------
(* Module Raft with a network and faults, for checking the specification itself within bounds.                       *)
(*                                                                                                                   *)
(* The network is the set `sent`. A message may be received any number of times, in any order, or never. So sending  *)
(* a message early loses no behaviour, and each step sends everything that may be sent. This saves many states.      *)
EXTENDS Raft, TLC
CONSTANTS InitialMembers,     \* the first voters; the other servers can join
          NamedFromTheStart,  \* whether the first configuration names the incarnations of the initial members
          Features,           \* a subset of {"pre_vote", "transfer", "snapshots", "members"}
          Off,                \* the names of the rules that are switched off
          WipeAfter,          \* a server loses its data directory only after a commit in this term
          Rarity,             \* 1 for an exhaustive search; see Rarely
          MaxTerm, MaxLog, MaxWrites, MaxReads, MaxRestarts, MaxWipes
VARIABLES sent, restarts, wipes

\* Without the feature "pre_vote", a server may campaign at any time. That allows more behaviours with fewer states.
IsOff(name, sentence) == name \in Off \/ (name = "pre_vote" /\ "pre_vote" \notin Features)

\* A random walk would use up its terms and faults in its first steps, and would then commit almost nothing. So a walk
\* considers a disruptive step only once in `Rarity` times.
Rarely(step) == IF Rarity = 1 \/ RandomElement(1..Rarity) = 1 THEN step ELSE FALSE

\* ---- The network ----

Requests(i) ==
  LET s == server[i]
      config == Config(s)
      To(servers, m) == {m @@ [from |-> i, to |-> j, incarnation |-> IncarnationOf(config, j), held |-> Start,
                               proven |-> TRUE] : j \in servers \ {i}}
      Appends == UNION {{[kind |-> "append", term |-> s.term, round |-> Len(s.reads), prev |-> At(s.log, prev),
                          entries |-> SubSeq(s.log, prev + 1, last), commit |-> Min(s.commit, last)] :
                         prev \in 0..last} : last \in 0..Len(s.log)}
      Snapshots == {[kind |-> "snapshot", term |-> s.term, round |-> Len(s.reads), last |-> At(s.log, k)] :
                    k \in 1..s.commit}
      If(condition, messages) == IF condition THEN messages ELSE {}
  IN
  If(s.role = "precandidate",
     To(Voters(config), [kind |-> "pre_vote", term |-> s.term + 1, last |-> End(s.log), transfer |-> FALSE]))
  \cup If(s.votes # {},
          To(Voters(config), [kind |-> "vote", term |-> s.term, last |-> End(s.log), transfer |-> s.takeover = s.term]))
  \cup If(s.role = "leader",
          UNION {To(Members(config), m) : m \in Appends \cup If("snapshots" \in Features, Snapshots)})
  \cup If(s.role = "leader" /\ "transfer" \in Features, To(Voters(config), [kind |-> "timeout_now", term |-> s.term]))
  \cup If(s.role = "follower" /\ s.leader # Nobody /\ s.reads # <<>>,
          To({s.leader}, [kind |-> "read", term |-> IF s.mayVote THEN s.term ELSE 0, round |-> Len(s.reads)]))

Replies(m) ==
  LET s == server[m.to]
      Reply(kind) == [kind |-> kind, from |-> m.to, to |-> m.from, term |-> m.term]
      Ack(last, mayVote) ==
        Reply("ack") @@ [last |-> last, round |-> m.round, incarnation |-> m.incarnation, mayVote |-> mayVote]
      Allowed(replies) == IF IsAddressee(s, m) THEN {reply \in replies : MaySend(reply)} ELSE {}
  IN
  CASE m.kind = "pre_vote" -> IF WouldVote(s, m, FALSE) THEN {Reply("pre_granted")} ELSE {}
    [] m.kind = "vote"     -> IF s.vote = m.from \/ s.disk.vote = m.from THEN Allowed({Reply("granted")}) ELSE {}
    [] m.kind = "append"   -> Allowed({Ack(Reach(m), s.mayVote \/ "only_voters_confirm" \in Off)})
    [] m.kind = "snapshot" -> Allowed({Ack(m.last, FALSE)})
    [] OTHER               -> {}

\* A message that can have no more effect is dropped, so that states which differ only in such messages are equal.
\* A server that loses its data directory returns to term 0, and old requests can then have an effect again.
IsObsolete(m) ==
  LET s == server[m.to] IN
  CASE m.kind = "granted"  -> s.votes = {} \/ s.term # m.term \/ m.from \in s.votes
    [] m.kind = "ack"      -> \/ s.role # "leader" \/ s.term # m.term
                              \/ /\ s.match[m.from] >= m.last.index
                                 /\ m.mayVote => s.stored[m.from] >= m.last.index /\ s.confirmed[m.from] >= m.round
    [] m.kind \in {"read", "readable"} -> FALSE
    [] OTHER               -> m.term < s.disk.term /\ wipes = MaxWipes

\* The network after a step of server i.
Network(old, i) ==
  LET requests == {m \in Requests(i) \ old : MaySend(m)}
      replies == UNION {Replies(m) : m \in requests \cup {m \in old : m.to = i}}
  IN  {m \in old \cup requests \cup replies : ~IsObsolete(m)}

\* ---- Steps ----

Receive(i, m) ==
  CASE m.kind = "vote"        -> Vote(i, m, FALSE)
    [] m.kind = "pre_granted" -> CountPreVote(i, m)
    [] m.kind = "granted"     -> CountVote(i, m)
    [] m.kind = "append"      -> AcceptEntries(i, m, Max(server[i].commit, m.commit))
    [] m.kind = "snapshot"    -> FollowLeader(i, m) \/ InstallSnapshot(i, m.last, FALSE)
    [] m.kind = "ack"         -> CountAck(i, m)
    [] m.kind = "timeout_now" -> server[i].term < MaxTerm /\ Rarely(TakeOver(i, m))
    [] m.kind = "read"        -> Len(server[i].reads) < MaxReads /\ ReceiveReadIndex(i, m)
    [] m.kind = "readable"    -> \E n \in DOMAIN server[i].reads : ServeReadAsFollower(i, n, m, m.commit)
    [] OTHER                  -> FALSE

\* The configurations that a leader tries to propose. The rules of Propose decide which of them it may.
NextConfigurations(old) ==
  LET With(voters, outgoing, learners) ==
        Configuration(voters, outgoing, learners, {pair \in old.named : pair[1] \in voters \cup outgoing \cup learners})
      Naming(config, j) == [config EXCEPT !.named = @ \cup {<<j, server[j].incarnation>>}]
  IN
  IF IsJoint(old) THEN {With(old.voters, {}, old.learners)}
  ELSE {With(voters, outgoing, old.learners \ voters) :
          voters \in (SUBSET Members(old)) \ {{}, old.voters}, outgoing \in {{}, old.voters}}
       \cup {With(old.voters, {}, old.learners \ {j}) : j \in old.learners}
       \cup {Naming(With(old.voters, {}, old.learners \cup {j}), j) : j \in Server \ Members(old)}
       \cup {Naming(old, j) : j \in {j \in Members(old) : IncarnationOf(old, j) = Unknown}}

Work(i) ==
  LET s == server[i] IN
  \/ s.writes # <<>> /\ Sync(i, 1)
  \/ restarts < MaxRestarts /\ ~HoldsSnapshot(s.disk.log, s) /\ LoseSnapshot(i)
  \/ "pre_vote" \in Features /\ s.term < MaxTerm /\ Rarely(StartPreVote(i))
  \/ s.term < MaxTerm /\ Campaign(i)
  \/ s.votes # {} /\ BecomeLeader(i)
  \/ s.role = "leader" /\ Rarely(StepDown(i))
  \/ \E term \in {server[j].term : j \in Server} : AdoptTerm(i, [kind |-> "reply", term |-> term], FALSE)
  \/ ~s.mayVote /\ GainVotingRight(i)
  \/ /\ s.role = "leader" /\ Len(s.log) < MaxLog
     /\ \/ LET command == Propose(i, Entry(s.term, 0, NoConfiguration))
           IN  IF End(s.log).term < s.term THEN command ELSE Rarely(command)
        \/ "members" \in Features /\ \E config \in NextConfigurations(Config(s)) : Propose(i, Entry(s.term, 0, config))
  \/ \E index \in (s.commit + 1)..Len(s.log) : Commit(i, index)
  \/ Len(s.reads) < MaxReads /\ Rarely(ReceiveRead(i))
  \/ \E m \in sent : m.to = i /\ Receive(i, m)

\* A follower's read ends with a reply, which only this step can send.
AnswerRead(i, n) ==
  LET s == server[i]
      read == s.reads[n]
  IN
  /\ ServeRead(i, n, s.commit)
  /\ sent' = IF read.from = i THEN sent
             ELSE sent \cup {[kind |-> "readable", from |-> i, to |-> read.from, round |-> read.round,
                              commit |-> s.commit]}

\* The rules of Restart decide which of these combinations a crash can leave on the disk.
Crash(i) ==
  LET s == server[i] IN
  \E saved \in Images(s), written \in Images(s) : \E length \in 0..Len(written.log) :
    LET log == Prefix(written.log, length)
        found == IF End(log).term > saved.term THEN [saved EXCEPT !.term = End(log).term, !.vote = i, !.log = log]
                 ELSE [saved EXCEPT !.log = log]
    IN  \E commit \in 0..(IF "snapshots" \in Features THEN s.commit ELSE 0) : Restart(i, found, commit, s.initial)

Wipe(i) ==
  \E mayVote \in BOOLEAN :
    LET empty == [EmptyDisk EXCEPT !.incarnation = server[i].incarnation + 1, !.mayVote = mayVote]
    IN  Reincarnate(i, empty, 0, NoConfiguration)

Init ==
  LET initial == Configuration(InitialMembers, {}, {}, IF NamedFromTheStart THEN InitialMembers \X {1} ELSE {}) IN
  /\ server = [i \in Server |-> IF i \in InitialMembers THEN Blank(EmptyDisk, initial)
                                ELSE Blank([EmptyDisk EXCEPT !.mayVote = FALSE], NoConfiguration)]
  /\ history = NoHistory /\ sent = {} /\ restarts = 0 /\ wipes = 0

Next ==
  \E i \in Server :
    \/ Rarity > 1 /\ UNCHANGED <<vars, sent, restarts, wipes>>  \* a walk waits here for a rare step
    \/ /\ \/ Work(i) /\ vars' # vars /\ UNCHANGED <<restarts, wipes>>
          \/ restarts < MaxRestarts /\ Rarely(Crash(i)) /\ restarts' = restarts + 1 /\ UNCHANGED wipes
          \/ /\ wipes < MaxWipes /\ End(history.committed).term >= WipeAfter
             /\ Rarely(Wipe(i)) /\ wipes' = wipes + 1 /\ UNCHANGED restarts
       /\ Len(server'[i].writes) <= MaxWrites
       /\ \E old \in {sent} : sent' = Network(old, i)'
    \/ \E n \in DOMAIN server[i].reads : AnswerRead(i, n) /\ UNCHANGED <<restarts, wipes>>

Symmetry == Permutations(InitialMembers)
=============================================================================
