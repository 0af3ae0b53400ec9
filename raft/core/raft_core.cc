// Handles RaftCore's inputs and timers, and holds back messages that must wait for a disk write.
#include "raftly/advanced/raft_core.h"

#include <algorithm>
#include <utility>

#include "raftly/advanced/check.h"

namespace raftly {
namespace {

Configuration InitialConfiguration(const CoreConfig& config) {
  if (config.joins) return {};
  Configuration initial{.voters = {config.peers.begin(), config.peers.end()}};
  RAFTLY_CHECK(initial.voters.insert(config.self).second, "the list of peers contains this node");
  return initial;
}

}  // namespace

RaftCore::RaftCore(CoreConfig config, RecoveredState recovered, uint64_t seed, Time now)
    : config_(std::move(config)),
      now_(now),
      random_(seed),
      state_(std::move(recovered.hard_state), Log(std::move(recovered.entries), recovered.base), config_.protections),
      commit_(recovered.snapshot.index),
      snapshot_(recovered.snapshot),
      snapshot_size_(recovered.snapshot_size),
      snapshot_has_state_(recovered.snapshot_has_state),
      configurations_(config_.self, InitialConfiguration(config_)),
      applying_(recovered.snapshot.index) {
  RAFTLY_CHECK(snapshot_.index >= log().base().index && log().Matches(snapshot_),
               "entries are missing between the snapshot and the log");
  RAFTLY_CHECK(!config_.self.empty(), "the node id is empty");
  RAFTLY_CHECK(config_.timings.heartbeat > Duration::zero(), "the heartbeat interval is not positive");
  RAFTLY_CHECK(config_.timings.heartbeat < config_.timings.election_timeout,
               "the heartbeat interval is not shorter than the election timeout");
  RAFTLY_CHECK(config_.limits.entries_per_append > 0 && config_.limits.appends_in_flight > 0,
               "the limits allow no appends with entries");

  // A node that joins with an empty data directory must not vote yet. It may have lost an earlier directory, and so
  // have forgotten the votes that it gave and the entries that it acknowledged.
  const bool is_new = config_.joins && !term() && !log().last().index;
  if (is_new && config_.protections.new_directory_cannot_vote) state_.SetVotingRight(false);
  const Index configured_through = recovered.configuration ? snapshot_.index : log().base().index;
  if (recovered.configuration) ReplaceConfigurations(snapshot_.index, std::move(recovered.configuration));
  for (Index index = configured_through + 1; index <= log().last().index; ++index) AdoptConfiguration(log().At(index));
  if (recovered.applied.index > commit_ && log().Matches(recovered.applied)) commit_ = recovered.applied.index;
  OnConfigurationsCommitted();
  // Discard the events caused by loading the saved state, because they report nothing new.
  out_.events.clear();
  protocol_is_safe_ = AllOn(config_.protections, Protection::Kind::kProtocolSafety);
  if (config_.protections.vote_persistence && term() < log().last().term) {
    // After a corrupt log was repaired, its last entry can have a higher term than our saved term. We may have voted
    // in that higher term, and lost the saved vote in the corruption. So adopt that term and vote for ourselves, which
    // keeps us from voting for a second candidate.
    state_.SetTermAndVote(log().last().term, config_.self);
  }
  RestartElectionTimer();
}

void RaftCore::Step(Time now, Input input) {
  RAFTLY_CHECK(now >= now_, "time went back");
  now_ = now;
  std::visit([this](auto& typed_input) { On(typed_input); }, input);
}

Output RaftCore::TakeOutput(bool deliver) {
  if (role_ == Role::kLeader) {
    StartReadRound();
    Replicate();
    SendCommitToReaders();
    TransferIfStopping();
    SendTimeoutNow();
  } else {
    SendReadIndex();
  }
  out_.write = state_.TakeWrite(now_);
  if (deliver) Deliver();
  EvictLogCache();
  return std::exchange(out_, Output{});
}

void RaftCore::Deliver() {
  if (applying_ >= commit_ || needed_snapshot_) return;
  const size_t entries = std::min<size_t>(commit_ - applying_, config_.limits.entries_per_delivery);
  out_.committed = EntriesFor({}, to_deliver_, applying_ + 1, entries, config_.limits.bytes_per_delivery);
  if (out_.committed.empty()) return;
  applying_ = out_.committed.back().index;
  // Read the next entries from disk while the state machine applies the current ones.
  if (applying_ < commit_) ReadAhead({}, to_deliver_, applying_ + 1);
}

Time RaftCore::next_deadline() const {
  const Time transfer = leadership_transfer_ ? leadership_transfer_->deadline : kNever;
  if (role_ != Role::kLeader) {
    const Time election = !leader_.empty() || MayCampaign() || MayHaveBeenRemoved() ? ElectionDeadline() : kNever;
    return std::min({election, ReadIndexRetryDeadline(), transfer});
  }
  Time deadline = std::min({leadership_.heartbeat_deadline, leadership_.send_deadline, transfer});
  if (!leadership_transfer_) deadline = std::min({deadline, DiskDeadline(), LagDeadline(), SlowNetworkDeadline()});
  if (config_.protections.check_quorum)
    deadline = std::min(deadline, progress_.LastQuorumContact(now_) + config_.timings.election_timeout);
  return deadline;
}

// ---- Inputs --------------------------------------------------------------------------------------------------------

void RaftCore::On(const TimePassed&) {
  if (leadership_transfer_ && now_ >= leadership_transfer_->deadline)
    AbortLeadershipTransfer(LeadershipTransferEvent::Phase::kLate);
  if (role_ != Role::kLeader) {
    if (now_ < ElectionDeadline()) return;
    if (MayCampaign()) return OnElectionTimeout();
    // The election timeout has expired, but we may not start an election. Forget the silent leader, so that we stop
    // redirecting clients to it.
    SetLeader({});
    if (MayHaveBeenRemoved()) AskWhetherRemoved();
    return;
  }
  CheckQuorum();
  CheckReplication();
  CheckDisk();
  CheckNetwork();
  if (role_ == Role::kLeader && now_ >= leadership_.heartbeat_deadline) SendHeartbeats();
}

void RaftCore::On(RequestReceived& input) {
  auto* const vote = std::get_if<VoteRequest>(&input.request);
  if (const auto* identify = std::get_if<IdentifyRequest>(&input.request)) {
    Send(Answer{input.call, IdentifyReply{.membership = {configurations_.ExcludedAt(identify->from)}}});
  } else if (!Accepts(input.request, input.proven_member, now_)) {
    RejectNonMember(input.call, input.request);
  } else if (vote != nullptr) {
    // The `leadership_transfer` flag lets a candidate depose a working leader. So honor the flag only if our log lists
    // the candidate as a member.
    if (config_.protections.transfer_between_members && !configurations_.MayBeMember(vote->candidate))
      vote->leadership_transfer = false;
    const auto error = ValidateMessage(*vote);
    if (!error) return HandleVote(input.call, *vote);
    RecordVoteRejection(*vote, VoteRejection::kInvalidMessage);
    RejectMessage(input.call, vote->candidate, vote->term, *error);
  } else if (auto* chunk = std::get_if<InstallSnapshotRequest>(&input.request)) {
    const auto error = ValidateMessage(*chunk);
    if (!error) return HandleInstallSnapshot(input.call, *chunk);
    RejectMessage(input.call, chunk->leader, chunk->term, *error);
  } else if (const auto* read = std::get_if<ReadIndexRequest>(&input.request)) {
    const auto error = ValidateMessage(*read);
    if (!error) return HandleReadIndex(input.call, *read);
    RejectMessage(input.call, read->from, {}, *error);
  } else if (const auto* timeout_now = std::get_if<TimeoutNowRequest>(&input.request)) {
    const auto error = ValidateMessage(*timeout_now);
    if (!error) return HandleTimeoutNow(input.call, *timeout_now);
    RejectMessage(input.call, timeout_now->leader, timeout_now->term, *error);
  } else if (auto* append = std::get_if<AppendRequest>(&input.request)) {
    const auto error = ValidateMessage(*append);
    if (!error) return HandleAppend(input.call, *append);
    RejectMessage(input.call, append->leader, append->term, *error);
  } else {
    // RaftNode handles all other request types, so the core should never receive them.
    RejectMessage(input.call, SenderOf(input.request), {}, InvalidMessage::kMalformed);
  }
}

void RaftCore::On(CallDone& input) {
  const auto found = calls_.find(input.call);
  if (found == calls_.end()) return;  // the call was already answered, or our role has changed since we sent it
  const PendingCall call = std::move(found->second);
  calls_.erase(found);

  if (!input.reply) return HandleFailedCall(call, input.rejected);
  const Term reply_term = TermOfReply(*input.reply);
  if (const auto error = ValidateMessage(call, *input.reply)) {
    out_.events.push_back(MessageRejected{call.peer, *error, reply_term});
    return HandleFailedCall(call, /*rejected=*/true);
  }
  // The commit index in a ReadIndexReply is valid even if the reply's term is higher than ours. Use it before we adopt
  // that term below, because a term change makes all pending reads fail.
  if (call.kind == CallKind::kReadIndex) HandleReadIndexReply(input.call, std::get<ReadIndexReply>(*input.reply));
  if (reply_term > term()) {
    BecomeFollower(reply_term, RoleReason::kHigherTerm);
  } else if (const MembershipStatus* membership = MembershipOf(*input.reply)) {
    if (membership->excluded_at) OnExcluded(call.peer, membership->excluded_at);
    if (const auto* vote = std::get_if<VoteReply>(&*input.reply)) HandleVoteReply(call, *vote);
  } else if (const auto* chunk = std::get_if<InstallSnapshotReply>(&*input.reply)) {
    HandleInstallSnapshotReply(call, *chunk);
  } else if (const auto* timeout_now = std::get_if<TimeoutNowReply>(&*input.reply)) {
    HandleTimeoutNowReply(input.call, *timeout_now);
  } else if (call.kind == CallKind::kAppend) {
    HandleAppendReply(call, std::get<AppendReply>(*input.reply));
  }
}

void RaftCore::HandleFailedCall(const PendingCall& call, bool rejected) {
  if (call.kind == CallKind::kReadIndex) HandleReadIndexReply(call.id, {});
  if (call.kind == CallKind::kAppend || call.kind == CallKind::kChunk)
    progress_.at(call.peer).Lost(now_, call, rejected, log());
  if (role_ != Role::kLeader || !leadership_transfer_ || leadership_transfer_->to != call.peer) return;
  // Once the target was told to campaign, only that call matters. Before, it may have answered a later call.
  const CallId timeout_now = leadership_transfer_->timeout_now_call;
  const Progress* const target = progress_.Find(call.peer);
  if (timeout_now ? call.id == timeout_now : target != nullptr && call.id > target->confirmed())
    TryAnotherTarget(LeadershipTransferEvent::Phase::kUnreachable);
}

void RaftCore::On(const WriteDone& input) {
  state_.OnWriteDone(now_, input.id);
  if (role_ == Role::kCandidate && candidacy_.own_vote_write && candidacy_.own_vote_write <= input.id) {
    OnOwnVoteDurable();
  } else if (vote_write_ && vote_write_ <= input.id) {
    vote_write_ = {};
    // The vote that we granted is now on disk and can be sent. Give the candidate a full election timeout to win.
    RestartElectionTimer();
  }
  if (role_ == Role::kLeader) {
    AdvanceCommit();
    UpdateDiskLag();
  }
}

void RaftCore::On(Proposed& input) {
  const auto reject = [&](RejectReason why) { out_.outcomes.push_back(Rejected{input.id, why, leader_}); };
  if (role_ != Role::kLeader) return reject(RejectReason::kNotLeader);
  if (leadership_transfer_) return reject(RejectReason::kTransferInProgress);
  const DiskSpace needed = input.frees_space ? DiskSpace::kReserve : DiskSpace::kAvailable;
  if (!LeadsWithSpace(needed)) return reject(RejectReason::kNoSpace);
  // Configuration entries are exempt from the limits on uncommitted entries. They are rare, and a membership change
  // must be able to finish.
  const bool limited = input.type == EntryType::kNormal;
  if (limited && (uncommitted_entries() >= config_.limits.uncommitted_entries ||
                  leadership_.uncommitted_bytes + input.data.size() > config_.limits.uncommitted_bytes)) {
    return reject(RejectReason::kTooMuchUncommitted);
  }
  Entry entry{.index = log().last().index + 1, .term = term(), .type = input.type, .data = std::move(input.data)};
  if (const auto why = CheckMembershipChange(entry)) return reject(*why);
  leadership_.uncommitted_bytes += entry.data.size();
  AppendAsLeader(std::move(entry));
  out_.outcomes.push_back(ProposalAppended{input.id, log().last()});
}

void RaftCore::On(const TimingsChanged& input) {
  RAFTLY_CHECK(input.timings.heartbeat > Duration::zero(), "the heartbeat interval is not positive");
  RAFTLY_CHECK(input.timings.heartbeat < input.timings.election_timeout,
               "the heartbeat interval is not shorter than the election timeout");
  config_.timings = input.timings;
  if (role_ == Role::kLeader) {
    leadership_.heartbeat_deadline = std::min(leadership_.heartbeat_deadline, now_ + config_.timings.heartbeat);
    for (auto& [peer, progress] : progress_) progress.SetTimings(now_, config_.timings);
  } else {
    RestartElectionTimer();
  }
}

void RaftCore::On(const SpaceChanged& input) {
  if (space_ == input.space) return;
  space_ = input.space;
  // If disk space is now short, delete the old log entries that were kept only for slow followers.
  if (log().base().index < compactable_) CompactLog();
  if (role_ == Role::kLeader) {
    TransferIfPeersHaveSpace();
  } else if (space_ != DiskSpace::kAvailable && role_ != Role::kFollower) {
    BecomeFollower(term(), RoleReason::kNoSpace);
  } else {
    RestartElectionTimer();
  }
}

// ---- Calls, and messages that wait for the disk --------------------------------------------------------------------

const PendingCall& RaftCore::RegisterCall(PendingCall call) {
  call.id = ++last_call_;
  call.sent_at = now_;
  return calls_.emplace_hint(calls_.end(), last_call_, std::move(call))->second;
}

// Sends the message only after our term, vote and log are durable. Otherwise a crash could make us forget a vote or an
// entry that the message has confirmed.
void RaftCore::SendWhenDurable(Message message) {
  if (state_.IsAllDurable() || !config_.protections.sync_before_send) {
    Send(std::move(message));
  } else {
    state_.SendAfterWrite(std::move(message));
  }
}

Answer RaftCore::MakeAppendReply(CallId call, AppendReply reply) const {
  reply.space = space_;
  reply.features = config_.features;
  reply.may_vote = may_vote();
  reply.needed_snapshot = needed_snapshot_;
  return {call, reply, {}};
}

void RaftCore::AppendAsLeader(Entry entry) {
  AdoptConfiguration(entry);
  state_.Append(std::move(entry));
  if (!config_.protections.quorum_commit) SetCommit(log().last().index);
}

// ---- Role and timers -----------------------------------------------------------------------------------------------

void RaftCore::SetLeader(const NodeId& leader) {
  if (leader_ == leader) return;
  leader_ = leader;
  leader_failure_suspected_ = false;
  // Pending reads fail if no leader is known. If there is a new leader, they are retried with that leader.
  leader.empty() ? RejectReads() : reads_.EndRound();
  if (!leader.empty()) {
    failed_campaigns_ = 0;
    last_leader_term_ = term();
    last_leader_ = leader;
  }
  out_.events.push_back(LeaderChanged{leader_, term()});
  if (!leader.empty() && leadership_transfer_ && term() > leadership_transfer_->term) FinishLeadershipTransfer();
}

void RaftCore::RecordLeaderContact(const NodeId& leader) {
  SetLeader(leader);
  removed_ = false;
  last_leader_contact_ = now_;
  leader_failure_suspected_ = false;
  RestartElectionTimer();
}

// A newly started node counts as caught up once its commit index reaches a target. This function sets the target to the
// leader's last log index. A new leader may have a shorter log, so the target is set again in each new term until the
// node has caught up.
void RaftCore::TrackCatchUp(Index leader_last) {
  if (catch_up_term_ == term() || (catch_up_target_ && commit_ >= *catch_up_target_)) return;
  catch_up_term_ = term();
  catch_up_target_ = leader_last;
}

void RaftCore::ChangeRole(Role to, RoleReason reason) {
  if (role_ == to) return;
  out_.events.push_back(RoleChanged{role_, to, term(), reason});
  role_ = to;
}

// Avoids std::uniform_int_distribution, whose results differ between standard libraries, so that simulations are
// repeatable everywhere. The modulo bias is negligible.
Duration RaftCore::RandomDuration(Duration limit) { return Duration(random_() % static_cast<uint64_t>(limit.count())); }

// Election timeouts are random, so that two nodes rarely campaign at the same time (§5.2). The range of the random part
// doubles after each election without a winner, at most kDoublings times. This spreads the campaigns out until one
// candidate has enough time to win.
void RaftCore::RestartElectionTimer() {
  constexpr uint32_t kDoublings = 4;
  const Duration jitter =
      RandomDuration(config_.timings.election_timeout * (1 << std::min(failed_campaigns_, kDoublings)));
  election_deadline_ = now_ + config_.timings.election_timeout;
  if (config_.protections.election_jitter) election_deadline_ += jitter;
  if (role_ == Role::kCandidate) election_deadline_ += vote_took_;
  // Nodes with free disk space campaign first. The others wait longer, but still campaign, because the cluster needs a
  // leader even if all disks are full.
  if (space_ != DiskSpace::kAvailable) election_deadline_ += 2 * config_.timings.election_timeout;
}

}  // namespace raftly
