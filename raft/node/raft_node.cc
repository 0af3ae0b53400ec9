#include "raft/node/raft_node.h"

#include <algorithm>
#include <future>
#include <optional>
#include <utility>
#include <variant>

#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

absl::Status ErrorOf(const Rejected& rejected) {
  switch (rejected.why) {
    case RejectReason::kNoSpace:
      return DiskFullError();
    case RejectReason::kTooMuchUncommitted:
      return QueueFullError();
    case RejectReason::kChangeInProgress:
      return ChangeInProgressError();
    case RejectReason::kNewLeader:
      return absl::AbortedError("the leader has not committed an entry of its term yet; try again");
    case RejectReason::kIllegalChange:
      return IllegalChangeError();
    case RejectReason::kTransferInProgress:
      return TransferInProgressError();
    case RejectReason::kOtherTransferInProgress:
      return OtherTransferInProgressError();
    case RejectReason::kNotAVoter:
      return NotAVoterError();
    case RejectReason::kNoTransferTarget:
      return NoTransferTargetError();
    case RejectReason::kTransferFailed:
      return TransferFailedError();
    case RejectReason::kNotLeader:
      break;
  }
  return NotLeaderError(rejected.leader_hint);
}

// Records in the reply how long this node took to handle the request. The leader subtracts this time from the round
// trip, so that it does not mistake a slow disk for a slow link.
void SetProcessingTime(Reply& reply, Duration time) {
  if (auto* append = std::get_if<AppendReply>(&reply)) append->processing_time = time;
  if (auto* chunk = std::get_if<InstallSnapshotReply>(&reply)) chunk->processing_time = time;
}

}  // namespace

// ---- Stopping ------------------------------------------------------------------------------------------------------

void RaftNode::Impl::Stop(absl::AnyInvocable<void()> stopped) {
  environment_.transport.Stop();
  environment_.loop.Post([self = shared_from_this(), stopped = std::move(stopped)]() mutable {
    self->Halt(StoppingError());
    if (!self->disk_) {
      stopped();
      return;
    }
    // Call stopped() only after the log is closed and the state machine has finished its queued work.
    self->disk_->Close([self, stopped = std::move(stopped)]() mutable {
      self->environment_.apply.Post([stopped = std::move(stopped)]() mutable { stopped(); });
    });
  });
}

// Stops taking part in the cluster: makes no more decisions, sends no more replies, and fails all open requests.
void RaftNode::Impl::Halt(const absl::Status& why) {
  if (std::exchange(halted_, true)) return;
  if (repair_ != nullptr) repair_->Stop();
  if (scrubber_ != nullptr) std::exchange(scrubber_, nullptr)->Stop();
  storage_monitor_.reset();
  snapshots_->Stop();
  std::vector<Item> unhandled = inbox_.Close();
  pending_.FailAll(absl::UnavailableError(why.message()));
  for (MembershipChangeRequest& change : std::exchange(waiting_changes_, {})) change.done(StoppingError());
  incoming_.FailAll(StoppingError());
  for (auto& done : snapshot_schedule_.TakeRequests()) done(StoppingError());
  for (Item& item : unhandled) Reject(std::move(item));
}

// Called by the destructor, when the executors no longer run. Fails the open requests, and breaks the reference cycles
// between the node's objects.
void RaftNode::Impl::Abandon() {
  Halt(StoppingError());
  disk_.reset();
  published_.SetLog(nullptr);
}

// Fails a request that arrives after the node has stopped. Proposals and reads need no code here, because their
// destructors report StoppingError to the caller.
void RaftNode::Impl::Reject(Item item) {
  if (auto* from_peer = std::get_if<PeerRequest>(&item)) from_peer->reply(StoppingError());
  if (auto* tail = std::get_if<LogTailRequest>(&item)) tail->done({});
  if (auto* snapshot = std::get_if<TakeSnapshotRequest>(&item)) snapshot->done(StoppingError());
}

// ---- Inputs --------------------------------------------------------------------------------------------------------

void RaftNode::Impl::Enqueue(Item item, Batching batching) {
  const auto result = inbox_.Push(item, batching);
  if (result == Inbox<Item>::PushResult::kClosed) return Reject(std::move(item));
  if (result == Inbox<Item>::PushResult::kMustWake) PostDrain();
}

void RaftNode::Impl::EndBatch() {
  if (inbox_.EndBatch()) PostDrain();
}

// Makes the node's event loop handle all queued requests and replies. If the loop is idle, this may happen before
// PostDrain() returns.
void RaftNode::Impl::PostDrain() {
  environment_.loop.RunOrPost([self = shared_from_this()] { self->Drain(); });
}

// Handles all queued requests and replies, and then acts on the output of the Raft core.
//
// The node's timer also calls Drain(), instead of only checking deadlines. Otherwise a request could time out although
// its result is already in the queue.
void RaftNode::Impl::Drain() {
  std::vector<Item> items = inbox_.TakeAll();
  for (Item& item : items) {
    std::visit([this](auto& what) { Handle(what); }, item);
  }
  ProcessOutput();
}

void RaftNode::Impl::StepCore(Time now, Input input) {
  if (observer_ != nullptr) observer_->OnInput(now, input, *core_);
  core_->Step(now, std::move(input));
}

void RaftNode::Impl::Handle(PeerRequest& item) {
  const NodeId& from = SenderOf(item.request);
  const MessageHeader& header = HeaderOf(item.request);
  if (const auto error = identity_.CheckHeader(from, header, members().nodes)) {
    if (observer_ != nullptr) observer_->OnMisdirected(from, *error);
    published_.ShowError(environment_.loop.Now(), *error);
    return item.reply(PeerRejectedError(*error));
  }
  const Time now = environment_.loop.Now();
  const bool proven = admission_.IsProvenMember(item.request, members(), member_table_.index() <= core_->commit());
  if (core_->Accepts(item.request, proven, now)) {
    if (const auto evidence = RecognizeOldCopy(from, header)) return item.reply(PeerRejectedError(*evidence));
    if (const auto* vote = std::get_if<VoteRequest>(&item.request)) {
      if (header.wants_peer_info) return item.reply(Reply(VoteReply{.peer_info = OwnPeerInfo()}));
      if (MayBeClone(*vote)) return CheckForClone(std::move(item));
    }
    if (auto* forward = std::get_if<ForwardRequest>(&item.request))
      return ProposeForwarded(std::move(*forward), std::move(item.reply));
    if (const auto* entries = std::get_if<FetchEntriesRequest>(&item.request))
      return ServeEntries(*entries, std::move(item.reply));
    if (const auto* chunk = std::get_if<FetchSnapshotRequest>(&item.request))
      return ServeFetchSnapshot(*chunk, std::move(item.reply));
  } else if (members().nodes.empty()) {
    // A leader often contacts a joining node before that node has the answer to its join request. This is no error.
    return item.reply(absl::UnavailableError("this node is still waiting for the answer to its join request"));
  }
  // Pass any request that was not handled above to the Raft core. The core also rejects requests from non-members.
  const CallId call =
      incoming_.Add({std::move(item.reply), header.wants_peer_info, now, members().nodes.contains(from)});
  StepCore(now, RequestReceived{call, std::move(item.request), proven});
}

void RaftNode::Impl::Handle(PeerReply& item) {
  StopIfClone(item.peer, item.reply);
  UpdatePeerInfo(item.peer, item.reply);
  if (item.reply.ok()) CompareStates(item.peer, *item.reply);
  const Time now = environment_.loop.Now();
  if (item.reply.ok()) return StepCore(now, CallDone{item.call, *std::move(item.reply)});
  const absl::Status& status = item.reply.status();
  if (observer_ != nullptr) observer_->OnCallFailed(item.peer, status);
  if (IsPeerRejected(status)) published_.ShowError(now, std::string(status.message()));
  StepCore(now, CallDone{item.call, std::nullopt, IsPeerRejected(status)});
}

void RaftNode::Impl::Handle(ProposeRequest& item) {
  const RequestId id = pending_.AddProposal(item.deadline, std::move(item.done));
  if (item.type == EntryType::kNormal && (core_->transferring_leadership() || ShouldForward())) {
    forward_queue_.Push({id, std::move(item.command), item.effect, item.deadline, item.features});
    return;
  }
  if (item.type == EntryType::kNormal) return ProposeHere(id, std::move(item.command), item.effect, item.features);
  StepCore(environment_.loop.Now(),
           Proposed{id, std::move(item.command), item.effect == Effect::kShrinksState, item.type});
}

void RaftNode::Impl::Handle(ReadRequest& item) {
  if (state_corrupt_) return item.done(CorruptStateError());
  StepCore(environment_.loop.Now(),
           ReadRequested{pending_.AddRead(item.deadline, std::move(item.done)), config_.forward});
}

void RaftNode::Impl::Handle(LogTailRequest& item) {
  const Log& log = core_->log();
  const Index last = log.last().index;
  item.done(log.From(std::max(log.first_in_memory(), last.value > item.n ? last - item.n + 1 : Index{1})));
}

// ---- Output of the core --------------------------------------------------------------------------------------------

// Builds a function that sends `message`, and passes that function to the callback `use`. The function may be run later
// and on any thread, for example on the disk thread right after a write.
template <class Use>
void RaftNode::Impl::PrepareMessage(Message&& message, Use use) {
  if (auto* call = std::get_if<Call>(&message)) {
    MessageHeader header = HeaderFor(call->to);
    if (NeedsAdmissionKeys(*call)) header.admission_keys = members().admission_keys;
    std::visit([&](auto& request) { request.header = std::move(header); }, call->request);
    return use([self = shared_from_this(), call = std::move(*call)]() mutable { self->SendCall(std::move(call)); });
  }
  auto& answer = std::get<Answer>(message);
  IncomingCalls::Caller caller = incoming_.Take(answer.id);
  if (auto* append = answer.reply ? std::get_if<AppendReply>(&*answer.reply) : nullptr) {
    append->memory_limit = config_.limits.memory_bytes;
    append->digest = applier_->digests().Latest();
    if (caller.wants_peer_info) append->peer_info = OwnPeerInfo();
  }
  if (auto* vote = answer.reply ? std::get_if<VoteReply>(&*answer.reply) : nullptr;
      vote != nullptr && !vote->granted && caller.is_member) {
    // Tell the candidate who the voters are, so that it accepts their requests. Leave out learners: they never ask for
    // votes, and the entry that added a learner may still be truncated.
    const Configuration& configuration = members().configuration;
    vote->members = configuration.voters;
    vote->members.insert(configuration.outgoing.begin(), configuration.outgoing.end());
  }
  use([&loop = environment_.loop, caller = std::move(caller), answer = std::move(answer)]() mutable {
    if (answer.reply) {
      SetProcessingTime(*answer.reply, loop.Now() - caller.received_at);
      caller.reply(*std::move(answer.reply));
    } else {
      caller.reply(answer.rejected.empty() ? absl::UnavailableError("temporarily unavailable, try again")
                                           : PeerRejectedError(answer.rejected));
    }
  });
}

void RaftNode::Impl::ProcessOutput() {
  const Time now = environment_.loop.Now();
  if (!halted_) CheckStateReplacement(now);
  if (halted_) return;
  if (!core_->may_vote()) UpdateVotingRight();
  if (!forward_queue_.empty()) ForwardCommands(now);
  ResumeWaitingChanges();
  if (observer_ != nullptr) observer_->OnInputsHandled(*core_);
  Output output = core_->TakeOutput(applier_->has_room());
  if (observer_ != nullptr) observer_->OnOutput(output, *core_);
  // Update the members before sending messages, because a message may be for a new member.
  const bool members_changed = std::any_of(output.events.begin(), output.events.end(), [](const NodeEvent& event) {
    return std::holds_alternative<ConfigurationChanged>(event);
  });
  if (members_changed && output.write) {
    for (const Entry& entry : output.write->entries) RecordConfiguration(entry);
  }
  if (members_changed) UpdateMembers();
  for (Message& message : output.send) PrepareMessage(std::move(message), [](auto send) { send(); });
  if (output.write) WriteToDisk(std::move(*output.write));
  for (LogReadRequest& log_read : output.reads) disk_->Read(std::move(log_read));
  for (SnapshotChunk& chunk : output.chunks) StoreChunk(std::move(chunk));
  if (output.compacted) DeleteCompactedFiles(*std::move(output.compacted));
  for (const NodeEvent& event : output.events) {
    if (observer_ != nullptr) observer_->OnEvent(now, event);
    // Forget what the peers have reported about themselves. It may be outdated by the time this node leads again.
    if (std::holds_alternative<RoleChanged>(event)) member_table_.ForgetAllPeerInfo();
    // After an aborted snapshot transfer, take a new snapshot soon, in case our current snapshot file is unreadable.
    const auto* transfer = std::get_if<SnapshotTransferEvent>(&event);
    if (transfer != nullptr && transfer->what == SnapshotTransferEvent::Phase::kAborted) snapshot_schedule_.Expedite();
  }
  std::erase_if(state_differs_from_, [this](const NodeId& peer) { return !core_->progress().contains(peer); });
  // Publish the status first, so that a client never sees a status that is older than the result it has received.
  Publish();
  for (const RequestOutcome& outcome : output.outcomes) Complete(outcome);
  // Update the state machine before completing client reads below, so that they do not see stale state.
  if (output.load) LoadState(*output.load);
  UpdateIdentity(output.committed);
  if (halted_) return;
  Apply(std::move(output.committed), now);
  while (auto read = pending_.TakeReadUpTo(core_->applying_index()))
    state_corrupt_ ? read->done(CorruptStateError()) : applier_->CompleteAfter(read->index, std::move(read->done));
  pending_.Expire(now);
  if (observer_ != nullptr) observer_->OnStep(now, *core_);
  ProposeClusterId();
  ProposeClusterFeatures();
  AdvanceMembershipChange();
  MaybeFreeDiskSpace();
  DropCommittedAddressChanges();
  MaybeTakeSnapshot();
  ArmTimer();
  if (core_->HasCommittedEntries()) applier_->NotifyWhenBatchApplied([self = shared_from_this()] { self->Drain(); });
}

void RaftNode::Impl::WriteToDisk(Write write) {
  log_sizes_.Append(write.entries);
  std::vector<Task> on_durable;
  on_durable.reserve(write.send_when_durable.size());
  for (Message& message : write.send_when_durable) {
    PrepareMessage(std::move(message), [&](auto send) { on_durable.push_back(std::move(send)); });
  }
  write.send_when_durable.clear();
  disk_->Push(std::move(write), std::move(on_durable));
}

void RaftNode::Impl::SendCall(Call&& call) {
  if (call.chunk_bytes > 0) return ReadChunkForPeer(std::move(call));
  environment_.transport.Call(call.to, std::move(call.request), config_.call_timeout + call.extra_timeout,
                              [self = shared_from_this(), id = call.id, to = call.to](absl::StatusOr<Reply>&& reply) {
                                self->Enqueue(PeerReply{id, to, std::move(reply)});
                              });
}

void RaftNode::Impl::Apply(Entries committed, Time now) {
  if (committed.empty()) return;
  applier_->Apply(pending_.Commit(std::move(committed), config_.core.protections.match_proposal_term), now);
}

void RaftNode::Impl::Complete(const RequestOutcome& outcome) {
  if (const auto* accepted = std::get_if<ProposalAppended>(&outcome)) {
    pending_.Accept(accepted->id, accepted->at);
  } else if (const auto* read = std::get_if<ReadReady>(&outcome)) {
    pending_.SetReadIndex(read->id, read->at_least);
  } else if (const auto* rejected = std::get_if<Rejected>(&outcome)) {
    pending_.Fail(rejected->id, ErrorOf(*rejected));
  } else if (const auto* transferred = std::get_if<LeadershipTransferred>(&outcome)) {
    pending_.Complete(transferred->id, Applied{.at = {}, .result = {}, .by = transferred->leader});
  }
}

// ---- Timers --------------------------------------------------------------------------------------------------------

// Sets a timer for the next deadline, unless a timer for an earlier time is already set.
void RaftNode::Impl::ArmTimer() {
  Time next = std::min(core_->next_deadline(), pending_.next_deadline());
  for (const MembershipChangeRequest& change : waiting_changes_) next = std::min(next, change.deadline);
  if (next >= armed_for_) return;
  armed_for_ = next;
  environment_.loop.PostAt(next, [self = shared_from_this(), next] { self->OnTimer(next); });
}

void RaftNode::Impl::OnTimer(Time armed_for) {
  if (halted_ || armed_for != armed_for_) return;
  armed_for_ = kNever;
  const Time now = environment_.loop.Now();
  if (now >= core_->next_deadline()) StepCore(now, TimePassed{});
  Drain();
}

// ---- Status --------------------------------------------------------------------------------------------------------

void RaftNode::Impl::Tail(size_t n, absl::AnyInvocable<void(Entries)> done) {
  Enqueue(LogTailRequest{n, std::move(done)});
}

void RaftNode::Impl::Publish() {
  published_.Update(environment_.loop.Now(), core_->catch_up_target(),
                    [this](NodeStatus& status) { FillStatus(status); });
}

void RaftNode::Impl::FillStatus(NodeStatus& status) const {
  status.id = core_->self();
  status.role = core_->role();
  status.term = core_->term();
  status.leader = core_->leader();
  status.commit_index = core_->commit();
  status.first_index = core_->log().first();
  status.last_index = core_->log().last().index;
  status.snapshot_index = core_->snapshot().index;
  status.timings = core_->timings();
  status.removed = core_->removed();
  status.may_vote = core_->may_vote();
  status.has_space = core_->space() == DiskSpace::kAvailable;
  if (!core_->LeadsWithSpace(DiskSpace::kAvailable)) {
    status.leads_with_space_since = kNever;
  } else if (status.leads_with_space_since == kNever) {
    status.leads_with_space_since = environment_.loop.Now();
  }
  status.cluster_id = identity_.cluster_id();
  status.incarnation = identity_.incarnation();
  status.members = member_table_.current();
  status.members_index = member_table_.index();
  status.log_since_snapshot = log_sizes_.bytes_since_snapshot();
  status.state_corrupt = state_corrupt_;
  status.file_damage = file_damage_.why;
  status.state_differs_from.assign(state_differs_from_.begin(), state_differs_from_.end());
  status.peers.resize(core_->progress().size());
  status.snapshot_transfers.clear();
  auto peer_status = status.peers.begin();
  for (const auto& [peer, progress] : core_->progress()) {
    FillPeerStatus(peer, progress, *peer_status++);
    if (!progress.snapshot_transfer()) continue;
    const uint64_t offset = progress.snapshot_transfer()->offset, size = progress.snapshot_transfer()->size;
    status.snapshot_transfers.push_back(
        {peer, static_cast<uint32_t>(size == 0 ? 0 : std::min(offset, size) * 100 / size)});
  }
}

NodeStatus RaftNode::Impl::status() const {
  NodeStatus status = published_.Get(applier_->applied());
  status.memory = {.bytes = applier_->memory_bytes(), .limit = config_.limits.memory_bytes};
  status.open_proposals = limiter_.proposals();
  status.repairing = repairing_;
  return status;
}

// ---- RaftNode ------------------------------------------------------------------------------------------------------

RaftNode::RaftNode(NodeConfig config, Environment environment, StateMachine& state_machine, NodeObserver* observer)
    : impl_(std::make_shared<Impl>(std::move(config), environment, state_machine, observer)) {}
RaftNode::~RaftNode() { impl_->Abandon(); }

absl::Status RaftNode::Start() { return impl_->Start(); }
void RaftNode::Stop(absl::AnyInvocable<void()> stopped) { impl_->Stop(std::move(stopped)); }
void RaftNode::Stop() {
  std::promise<void> stopped;
  impl_->Stop([&stopped] { stopped.set_value(); });
  stopped.get_future().wait();
}
void RaftNode::Propose(std::string command, Time deadline, absl::AnyInvocable<void(absl::StatusOr<Applied>)> done,
                       Batching batching, Effect effect, uint32_t features) {
  impl_->Propose(std::move(command), deadline, std::move(done), batching, effect, features);
}
void RaftNode::Read(Time deadline, absl::AnyInvocable<void(absl::Status)> done, Batching batching) {
  impl_->Read(deadline, std::move(done), batching);
}
void RaftNode::EndBatch() { impl_->EndBatch(); }
void RaftNode::ChangeMembers(MembersChange change, Time deadline,
                             absl::AnyInvocable<void(absl::StatusOr<Applied>)> done) {
  impl_->ChangeMembers(std::move(change), deadline, std::move(done));
}
void RaftNode::TransferLeadership(NodeId to, Time deadline, absl::AnyInvocable<void(absl::StatusOr<NodeId>)> done) {
  impl_->TransferLeadership(std::move(to), deadline, std::move(done));
}
void RaftNode::IntroduceMembers(std::set<NodeId> members) { impl_->IntroduceMembers(std::move(members)); }
void RaftNode::SetTimings(Timings timings) { impl_->SetTimings(timings); }
void RaftNode::TakeSnapshot(absl::AnyInvocable<void(absl::StatusOr<SnapshotInfo>)> done) {
  impl_->TakeSnapshot(std::move(done));
}
NodeStatus RaftNode::status() const { return impl_->status(); }
void RaftNode::Tail(size_t n, absl::AnyInvocable<void(Entries)> done) const { impl_->Tail(n, std::move(done)); }
WalStats RaftNode::wal_stats() const { return impl_->wal_stats(); }

}  // namespace raftly
