// The Raft protocol as a deterministic state machine. It uses no threads, clocks, files, sockets or logging.
//
//   core.Step(now, Proposed{id, Bytes("x=1")});
//   core.Step(now, CallDone{call, reply});
//   Output output = core.TakeOutput();      // the combined output of both steps
//
// Not thread-safe. The owner of a core must
//   - send `output.send` immediately, and write each `output.write` to disk, in order;
//   - send `write.send_when_durable` once that write and all earlier ones are durable, and then call Step(WriteDone);
//   - call Step(TimePassed) at next_deadline(), which can change with every Step;
//   - load the snapshot `output.load`, if set, into the state machine before it applies `output.committed`;
//   - apply `output.committed` in order, each entry once;
//   - store each of `output.chunks`, and then call Step(ChunkStored);
//   - read the data for each Call with `chunk_bytes`, call Step(ChunkSent), and send these calls in order;
//   - read `output.reads` from disk after all earlier writes, and then call Step(LogReadDone).
// In return, the core never contradicts a vote, an acknowledgement or a response to a client, even if nodes crash and
// messages are lost, delayed or duplicated.
//
// Paper: "In Search of an Understandable Consensus Algorithm" (extended version), cited as "§"; Ongaro's thesis, cited
// as "thesis §". raft_core.cc contains the inputs and timers. The protocol is in election.cc, replication.cc,
// snapshot.cc, reads.cc, membership.cc and leadership_transfer.cc.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <variant>
#include <vector>

#include "raftly/advanced/config.h"
#include "raftly/advanced/configuration_history.h"
#include "raftly/advanced/core_event.h"
#include "raftly/advanced/input_output.h"
#include "raftly/advanced/log.h"
#include "raftly/advanced/membership.h"
#include "raftly/advanced/messages.h"
#include "raftly/advanced/persistent_state.h"
#include "raftly/advanced/progress_tracker.h"
#include "raftly/advanced/read_only.h"
#include "raftly/advanced/role_state.h"
#include "raftly/advanced/snapshot_receiver.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

class RaftCore {
 public:
  // All random numbers come from `seed`, so the same arguments and the same Step calls always give the same outputs.
  RaftCore(CoreConfig config, RecoveredState recovered, uint64_t seed, Time now);

  // Requires: `now` never decreases.
  void Step(Time now, Input input);
  // Returns the combined output of all Step() calls since the previous TakeOutput(). If the state machine is busy, pass
  // `deliver` = false to hold back committed entries for a later call.
  Output TakeOutput(bool deliver = true);
  // The output that Step() has produced since the previous TakeOutput().
  const Output& pending_output() const { return out_; }
  bool HasCommittedEntries() const {
    return applying_ < commit_ && !needed_snapshot_ &&
           (!to_deliver_.reading_from || to_deliver_.Find(applying_ + 1) != nullptr);
  }
  Time next_deadline() const;

  const NodeId& self() const { return config_.self; }
  Role role() const { return role_; }
  Term term() const { return state_.hard_state().term; }
  const NodeId& voted_for() const { return state_.hard_state().voted_for; }
  const NodeId& leader() const { return leader_; }  // empty: none known
  DiskSpace space() const { return space_; }
  // Whether this node leads, and both it and a quorum have at least the disk space `needed`.
  bool LeadsWithSpace(DiskSpace needed) const {
    return role_ == Role::kLeader && space_ <= needed && progress_.QuorumHasSpace(now_, needed, space_);
  }
  // How many entries of this leader's term are not committed yet.
  uint64_t uncommitted_entries() const;
  size_t uncommitted_bytes() const { return leadership_.uncommitted_bytes; }
  // Whether a leadership transfer is in progress. It takes an election timeout at most. Meanwhile proposals are
  // rejected, and the caller should retry them.
  bool transferring_leadership() const { return leadership_transfer_.has_value(); }
  bool may_vote() const { return state_.hard_state().may_vote && !vote_suspended_; }
  bool vote_suspended() const { return vote_suspended_; }
  bool may_bootstrap() const { return may_bootstrap_; }  // see BootstrapRightChanged
  // Whether this node has learned that it was removed from the cluster. The next message from a leader clears this.
  bool removed() const { return removed_; }
  // Whether a change to the HardState (term, vote, permission to vote) is not durable yet.
  bool HasUnsyncedHardState() const { return !state_.IsHardStateDurable(); }
  Index commit() const { return commit_; }
  Index applying_index() const { return applying_; }
  // After startup, this node counts as caught up once it has applied its log up to this index. That includes everything
  // committed before the startup. Returns nullopt until a leader has reported its last log index.
  std::optional<Index> catch_up_target() const { return catch_up_target_; }
  Index stable() const { return state_.stable(); }
  const Log& log() const { return state_.log(); }
  // The last entry that this node's newest snapshot covers. Its index is 0 if there is no snapshot.
  const LogPosition& snapshot() const { return snapshot_; }
  uint64_t snapshot_size() const { return snapshot_size_; }
  bool snapshot_has_state() const { return snapshot_has_state_; }
  // Whether this node has found corrupt data and cannot apply entries until a leader sends it a snapshot.
  bool needs_snapshot() const { return bool{needed_snapshot_}; }
  const Timings& timings() const { return config_.timings; }
  // The configuration in effect: the latest one in the log, even if it is not committed yet (§6).
  const Configuration& configuration() const {
    return config_.protections.configuration_effective_on_append ? configurations_.latest()
                                                                 : configurations_.committed();
  }
  // The log index of the current cluster configuration, or 0 if the initial configuration is still in effect.
  Index configuration_index() const { return configurations_.latest_index(); }
  const std::map<NodeId, Progress>& progress() const { return progress_.peers(); }  // empty unless this node is leader
  // Whether the peer has nearly all of this leader's log (thesis §4.2.1). False if this node is not leader.
  bool CaughtUp(const NodeId& peer) const;
  // Whether the peer is a voter that could take over leadership now. False if this node is not leader.
  bool CanTakeOver(const NodeId& peer) const { return !peer.empty() && ChooseTransferTarget(peer) == peer; }
  // Whether the sender may make this request. In general, only cluster members may. Our log may not list a new member
  // yet, so `proven_member` tells whether the sender was verified in another way, such as by a secret key.
  bool Accepts(const Request& request, bool proven_member, Time now) const;

 private:
  using CallKind = PendingCall::Kind;

  // Inputs and timers (raft_core.cc).
  void On(const TimePassed&);
  void On(RequestReceived& input);
  void On(CallDone& input);
  void On(const WriteDone& input);
  void On(Proposed& input);
  void On(const ReadRequested& input);
  void On(const TimingsChanged& input);
  void On(const SpaceChanged& input);
  void On(const SnapshotTaken& input);
  void On(const SnapshotStreamOpened& input);
  void On(const SnapshotStreamFailed& input);
  void On(const ChunkStored& input);
  void On(const ChunkSent& input);
  void On(const ChunkUnavailable& input);
  void On(LogReadDone& input);
  void On(const StateCorrupted&);
  void On(const PeerFailureSuspected& input);
  void On(const TransferRequested& input);
  void On(const StopBegun& input);
  void On(const VotingRightChanged& input);
  void On(const BootstrapRightChanged& input);
  void On(const IncarnationChanged& input);
  template <class CallOrAnswer>
  void Send(CallOrAnswer&& message) {
    if (out_.send.empty()) out_.send.reserve(std::max<size_t>(progress().size(), 1));
    out_.send.emplace_back(std::forward<CallOrAnswer>(message));
  }
  void SendWhenDurable(Message message);
  Answer MakeAppendReply(CallId call, AppendReply reply) const;
  const PendingCall& RegisterCall(PendingCall call);
  void HandleFailedCall(const PendingCall& call, bool rejected);
  void AppendAsLeader(Entry entry);
  void Deliver();
  void SetLeader(const NodeId& leader);
  void TrackCatchUp(Index leader_last);
  void ChangeRole(Role to, RoleReason reason);
  void RecordLeaderContact(const NodeId& leader);
  Duration RandomDuration(Duration limit);
  void RestartElectionTimer();

  // Membership changes (membership.cc).
  void AdoptConfiguration(const Entry& entry);
  void RollBackConfigurations(Index from);
  void ReplaceConfigurations(Index at, std::optional<Configuration> configuration);
  void OnConfigurationChanged();
  void SyncProgressWithConfiguration();
  void OnConfigurationsCommitted();
  std::optional<RejectReason> CheckMembershipChange(const Entry& entry) const;
  bool MayHaveBeenRemoved() const;
  void AskWhetherRemoved();
  void OnExcluded(const NodeId& by, Index at);

  // Handling of requests from non-members, such as a leader that has removed itself from the cluster (admission.cc).
  void DetectLeaderRemoval();
  bool AcceptsLeader(const NodeId& leader, Term their_term, bool proven_member, Time now) const;
  void RejectNonMember(CallId call, const Request& request);

  // Elections (election.cc).
  void OnElectionTimeout();
  void StartPreVote();
  void StartElection(RoleReason reason);
  void BecomeFollower(Term new_term, RoleReason reason);
  void BecomeLeader();
  void RequestVotes(bool pre_vote, bool leadership_transfer = false);
  void CountPreVote(const NodeId& voter);
  void CountVote(const NodeId& voter);
  void OnOwnVoteDurable();
  void HandleVote(CallId call, const VoteRequest& request);
  Answer MakeVoteReply(CallId call, const VoteRequest& request, bool granted) const;
  bool HasLiveLeader() const;
  std::optional<VoteRejection> CheckVote(const VoteRequest& request) const;
  void YieldToCandidate(const NodeId& candidate);
  void RecordVoteRejection(const VoteRequest& request, VoteRejection why);
  void HandleVoteReply(const PendingCall& call, const VoteReply& reply);
  bool MayCampaign() const;
  Time ElectionDeadline() const { return std::max(election_deadline_, no_election_until_); }
  void TransferIfPeersHaveSpace();
  void CheckQuorum();
  void CheckReplication();
  Time DiskDeadline() const;
  void CheckDisk();
  Time LagDeadline() const;
  void UpdateDiskLag();
  Time SlowNetworkDeadline() const;
  void CheckNetwork();

  // Leadership transfer (leadership_transfer.cc).
  NodeId ChooseTransferTarget(const NodeId& requested) const;
  void BeginLeadershipTransfer(const NodeId& to, std::optional<RoleReason> why = {});
  void GiveUpLeadership(RoleReason reason);
  void TransferIfStopping();
  void SendTimeoutNow();
  void HandleTimeoutNow(CallId call, const TimeoutNowRequest& request);
  void HandleTimeoutNowReply(CallId id, const TimeoutNowReply& reply);
  void TryAnotherTarget(LeadershipTransferEvent::Phase why);
  void FinishLeadershipTransfer();
  void AbortLeadershipTransfer(LeadershipTransferEvent::Phase why);

  // Checks of incoming messages (message_validation.cc).
  std::optional<InvalidMessage> ValidateMessage(const VoteRequest& request) const;
  std::optional<InvalidMessage> ValidateMessage(const AppendRequest& request) const;
  std::optional<InvalidMessage> ValidateMessage(const InstallSnapshotRequest& request) const;
  std::optional<InvalidMessage> ValidateMessage(const ReadIndexRequest& request) const;
  std::optional<InvalidMessage> ValidateMessage(const TimeoutNowRequest& request) const;
  std::optional<InvalidMessage> ValidateMessage(const PendingCall& call, const Reply& reply) const;
  std::optional<InvalidMessage> CheckAgainstLog(const AppendRequest& request) const;
  std::optional<InvalidMessage> CheckAgainstLog(const LogPosition& theirs, Term their_term) const;
  bool ConflictsWithLeader(Term term, const NodeId& leader) const;
  void RejectMessage(CallId call, const NodeId& from, Term their_term, InvalidMessage why);

  // Snapshots (snapshot.cc).
  void HandleInstallSnapshot(CallId call, InstallSnapshotRequest& request);
  void InstallSnapshot(const ChunkStored& stored);
  bool IsStaleSnapshot(Index last_included) const;
  void RequestSnapshot();
  void TransferIfSnapshotNeeded();
  bool BeginSnapshotTransfer(const NodeId& peer, Progress& progress);
  void CheckSnapshotTransfer(const NodeId& peer, Progress& progress);
  void SendSnapshotChunk(const NodeId& peer, Progress& progress, size_t bytes);
  void AbortSnapshotTransfer(const NodeId& peer, Progress& progress);
  void HandleInstallSnapshotReply(const PendingCall& call, const InstallSnapshotReply& reply);
  void CompactLog();
  bool MayKeepLogAfter(Index index) const;

  // Log replication (replication.cc).
  void HandleAppend(CallId call, AppendRequest& request);
  std::optional<AppendReply> CheckPrevEntry(const AppendRequest& request) const;
  void AppendFromLeader(AppendRequest& request);
  void TruncateFrom(Index from, const NodeId& leader);
  void HandleAppendReply(const PendingCall& call, const AppendReply& reply);
  void Replicate();
  bool SendNext(const NodeId& peer, Progress& progress);
  bool SendEntries(const NodeId& peer, Progress& progress);
  void SendHeartbeats();
  LogPosition PrevLogPosition(Index index) const;
  void SendAppend(const NodeId& peer, Progress& progress, Channel channel, Index prev, Entries entries = {});
  Entries EntriesFor(const NodeId& reader, LogReadBuffer& buffer, Index from, size_t entries, size_t bytes);
  void ReadAhead(const NodeId& reader, LogReadBuffer& buffer, Index from);
  void OnCorruptEntries(Progress* peer, Index from);
  void EvictLogCache();
  void AdvanceCommit();
  void SetCommit(Index commit);

  // Linearizable reads (reads.cc).
  void StartReadRound();
  void ConfirmReads();
  void CompleteRead(const WaitingRead& read);
  void SendCommitToReaders();
  void RejectReads();
  void RejectRead(const WaitingRead& read, const NodeId& leader_hint);
  CallId FirstConfirmingCall() const;
  void HandleReadIndex(CallId call, const ReadIndexRequest& request);
  void SendReadIndex();
  Time ReadIndexRetryDeadline() const;
  void HandleReadIndexReply(CallId id, const ReadIndexReply& reply);

  CoreConfig config_;
  // False if an experiment has switched off a rule on which the protocol's safety depends. Honest peers can then
  // contradict each other or a committed entry, and the core lets that happen, so that the experiment shows the harm.
  bool protocol_is_safe_ = true;
  Time now_;
  std::mt19937_64 random_;

  PersistentState state_;
  Role role_ = Role::kFollower;
  NodeId leader_;  // the leader of the current term; empty: unknown
  // The last known leader and its term. Unlike leader_, they stay set when we lose contact with that leader.
  Term last_leader_term_;
  NodeId last_leader_;
  // The commit index. It can decrease only in experiments that switch off a safety rule (see Protections).
  Index commit_;
  DiskSpace space_ = DiskSpace::kAvailable;
  // The last entry that our newest snapshot covers. The log is never compacted beyond it.
  LogPosition snapshot_;
  uint64_t snapshot_size_ = 0;
  bool snapshot_has_state_ = true;
  ConfigurationHistory configurations_;
  bool removed_ = false;
  bool vote_suspended_ = false;  // see VotingRightChanged::in_memory_only
  bool may_bootstrap_ = true;
  // A leader that has removed itself from the cluster still has to transfer leadership. So we keep accepting its
  // messages until this deadline.
  Time removed_leader_deadline_;
  Term removed_leader_term_;
  Index compactable_;  // the log may be compacted up to here, unless a peer still needs these entries
  // Limits how much log the leader keeps for lagging followers. Compaction does not wait for a follower whose log ends
  // before this index. If a follower is receiving a snapshot that ends before this index, the transfer is aborted.
  Index retention_limit_;
  SnapshotReceiver receiver_;
  // Normally 0. Otherwise this node has stopped applying entries, and waits for a leader to send a snapshot that covers
  // this index.
  Index needed_snapshot_;

  Time election_deadline_ = kNever;
  // See StopBegun.
  bool stopping_ = false;
  Time no_election_until_ = Time::min();
  std::optional<Time> last_leader_contact_;
  // True after a report that our leader may be down, until we hear from that leader again or leader_ changes.
  bool leader_failure_suspected_ = false;
  // The pending disk write that saves our vote for another node, or 0 if there is no such write.
  WriteId vote_write_;
  // How long it took to sync our own vote to disk in our last campaign. The other voters probably need as long for
  // their votes, so a candidate extends its election timeout by this time.
  Duration vote_took_{};
  uint32_t failed_campaigns_ = 0;  // consecutive elections without a winner

  Candidacy candidacy_;
  Leadership leadership_;
  ProgressTracker progress_;
  std::optional<LeadershipTransfer> leadership_transfer_;

  CallId last_call_;
  std::map<CallId, PendingCall> calls_;
  ReadOnly reads_;

  // The last index that was passed to the state machine, either as an entry or as part of a snapshot.
  Index applying_;
  // The next entries to apply, read back from disk because they were evicted from the in-memory log.
  LogReadBuffer to_deliver_;
  std::optional<Index> catch_up_target_;
  Term catch_up_term_;  // the term in which catch_up_target_ was set
  Output out_;
};

}  // namespace raftly
