#include "raft/node/proposer.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"

namespace raftly {

// ---- Commands of this node's clients --------------------------------------------------------------------------------

void Proposer::Propose(Bytes command, Time deadline, ProposalCompletion::Callback done, Batching batching,
                       Effect effect, uint32_t features) {
  const size_t bytes = command.size();
  ProposalCompletion completion(TrackProposal(bytes, std::move(done)));
  if (absl::Status status = CheckCapacity(bytes); !status.ok()) return completion(std::move(status));
  parts_.node.Enqueue(NodeLoop::ProposeRequest{std::move(command), effect, deadline, std::move(completion), features},
                      batching);
}

// Counts a proposal as pending, so that NodeLimits can be enforced. Returns a wrapper around `done` that stops counting
// the proposal when it completes.
ProposalCompletion::Callback Proposer::TrackProposal(size_t bytes, ProposalCompletion::Callback done) {
  parts_.limiter.AddProposal(bytes);
  return [this, node = parts_.node.KeepAlive(), bytes, begin = Now(),
          done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
    parts_.limiter.RemoveProposal(bytes);
    parts_.observer.OnEvent(ProposalCompleted{applied.status(), Now() - begin});
    done(std::move(applied));
  };
}

// Checks whether the node can accept a new proposal. Fails if the command is too large, the backlog of proposals is
// full, or the node is being repaired. Call TrackProposal() first, so that the backlog includes the new proposal.
absl::Status Proposer::CheckCapacity(size_t command_bytes) const {
  return parts_.repairing ? RepairingError() : parts_.limiter.CheckProposal(command_bytes);
}

void Proposer::Route(NodeLoop::ProposeRequest& item) {
  if (absl::Status status = parts_.bootstrap.CheckServesClients(); !status.ok()) return item.done(std::move(status));
  const RequestId id = parts_.pending.AddProposal(item.deadline, std::move(item.done));
  ForwardQueue::Command command{id, std::move(item.command), item.effect, item.deadline, item.features};
  if (item.effect == Effect::kExpiresState) {
    command.effect = Effect::kShrinksState;
    return ProposeHere(std::move(command));
  }
  if (CommandsMustWait() || ShouldForward() || !forward_queue_.empty()) return forward_queue_.Push(std::move(command));
  ProposeHere(std::move(command));
}

// Commands wait during a leadership transfer, and until a new cluster's log names its members and proves its id.
// Otherwise a restart with other settings, or without the identity file, could take this log and its commands into
// another cluster. If the disks are full, commands do not wait, because the core rejects them at once with a clear
// error.
bool Proposer::CommandsMustWait() const {
  const bool is_new =
      (parts_.config.members_may_change && !core().configuration_index()) || parts_.membership.MustProveClusterId();
  return core().transferring_leadership() || (is_new && core().LeadsWithSpace(DiskSpace::kReserve));
}

bool Proposer::ShouldForward() const {
  return parts_.config.forward && core().role() == Role::kFollower && !core().leader().empty();
}

// ---- Forwarding -----------------------------------------------------------------------------------------------------

void Proposer::ForwardCommands(Time now) {
  if (forward_queue_.empty()) return;
  for (const RequestId id : forward_queue_.TakeExpired(now))
    parts_.pending.Complete(id, absl::AbortedError("not sent to the leader in time"));
  if (CommandsMustWait()) return;
  if (ShouldForward()) {
    while (auto batch = forward_queue_.TakeBatch(core().term())) ForwardBatch(*std::move(batch), now);
    return;
  }
  // Forwarding is disabled, or there is no other leader to forward to. Propose the queued commands on this node, which
  // rejects them unless it is the leader.
  for (ForwardQueue::Command& command : forward_queue_.TakeAll()) ProposeHere(std::move(command));
}

void Proposer::ForwardBatch(ForwardQueue::Batch batch, Time now) {
  const Duration timeout = batch.latest_deadline - now;
  ForwardRequest request{.from = core().self(),
                         .commands = std::move(batch.commands),
                         .timeout = timeout,
                         .header = parts_.verifier.HeaderFor(core().leader(), core())};
  auto on_reply = [this, node = parts_.node.KeepAlive(), leader = core().leader(), term = core().term(),
                   ids = std::move(batch.ids)](absl::StatusOr<Reply> reply) mutable {
    node->Enqueue(Task([this, leader, term, ids = std::move(ids), reply = std::move(reply)]() mutable {
      forward_queue_.OnBatchDone(term);
      OnLeaderReplied(leader, ids, std::move(reply));
    }));
  };
  parts_.environment.transport.Call(core().leader(), std::move(request), timeout, std::move(on_reply));
}

void Proposer::OnLeaderReplied(const NodeId& leader, const std::vector<RequestId>& ids, absl::StatusOr<Reply> reply) {
  auto* const answer = reply.ok() ? std::get_if<ForwardReply>(&*reply) : nullptr;
  if (answer != nullptr && answer->results.size() == ids.size()) {
    for (size_t i = 0; i < ids.size(); ++i)
      parts_.pending.Complete(ids[i], AppliedBy(leader, std::move(answer->results[i])));
    return;
  }
  const absl::Status error = reply.ok() ? absl::InternalError("the leader sent an invalid reply") : reply.status();
  parts_.observer.OnEvent(CallFailed{leader, error});
  for (const RequestId id : ids) parts_.pending.Complete(id, OutcomeWithoutReply(leader, error));
}

void Proposer::ProposeForwarded(ForwardRequest request, ReplyFn reply) {
  if (!core().configuration().IsMember(request.from)) {
    return reply(PeerRejectedError(absl::StrCat(core().self(), " rejects commands from ", request.from,
                                                ", which is not a member of its cluster")));
  }
  if (request.commands.empty()) return reply(Reply(ForwardReply{.term = core().term(), .results = {}}));
  const Time now = Now();
  const Time deadline = now + std::clamp(request.timeout, Duration::zero(), kNever - now);
  auto batch =
      std::make_shared<ForwardedCommands>(core().term(), request.commands.size(), forwards_.Track(std::move(reply)));
  for (size_t i = 0; i < request.commands.size(); ++i) {
    ForwardRequest::Command& command = request.commands[i];
    const size_t bytes = command.data.size();
    ProposalCompletion done(TrackProposal(
        bytes, [batch, i](absl::StatusOr<Applied> applied) mutable { batch->Complete(i, std::move(applied)); }));
    absl::Status rejected = CheckCapacity(bytes);
    if (!rejected.ok()) {
      done(std::move(rejected));
      continue;
    }
    const RequestId id = parts_.pending.AddProposal(deadline, std::move(done));
    const Effect effect = command.frees_space ? Effect::kShrinksState : Effect::kGrowsState;
    ForwardQueue::Command own{id, Bytes(std::move(command.data)), effect, deadline, command.features};
    CommandsMustWait() ? forward_queue_.Push(std::move(own)) : ProposeHere(std::move(own));
  }
}

// ---- The leader's checks --------------------------------------------------------------------------------------------

void Proposer::ProposeHere(ForwardQueue::Command command) {
  if (core().role() == Role::kLeader) {
    if (absl::Status status = CheckAsLeader(command, Now()); !status.ok())
      return parts_.pending.Complete(command.id, std::move(status));
  }
  parts_.node.StepCore(Proposed{command.id, std::move(command.data), command.effect == Effect::kShrinksState});
}

absl::Status Proposer::CheckAsLeader(const ForwardQueue::Command& command, Time now) {
  const Applier& applier = parts_.applier;
  const std::string_view data = command.data.view();
  const bool shrinks_state = command.effect == Effect::kShrinksState;
  if (!parts_.applier.Understands(data)) return UnknownCommandError();
  // The snapshot that replaces a lost file may need the space that a deletion frees.
  if (parts_.integrity.WaitsForLostFile(core()) && !(shrinks_state && applier.FreesSpace(data))) {
    // The first transfer may have failed, or this node may have been elected again.
    parts_.node.Enqueue(NodeLoop::TransferLeadershipRequest{.deadline = Now() + parts_.config.call_timeout});
    return FileLostError();
  }
  if (command.features != 0) {
    if (absl::Status status = parts_.membership.CheckFeatures(command.features, core(), now); !status.ok())
      return status;
  }
  const uint64_t waiting = core().log().last().index - applier.applied();
  const Duration backlog = static_cast<int64_t>(waiting) * applier.entry_time();
  if (!applier.is_quick() && !overload_guard_.Admit(now, command.deadline - now, backlog)) {
    parts_.observer.OnEvent(Overloaded{waiting, applier.entry_time()});
    return OverloadedError();
  }
  if (shrinks_state) return CheckUseOfReserve(data);
  // Check that the new command fits in memory, together with all commands that are not applied yet. Take their size
  // from the log, because not all of them have an open client request here. For example, a request may have timed out,
  // or an earlier leader may have received it.
  const size_t unapplied = std::max<size_t>(core().uncommitted_bytes(), parts_.log_sizes.BytesAfter(applier.applied()));
  const size_t pending = std::max(parts_.limiter.proposal_bytes(), unapplied + data.size());
  return memory_budget_.Check(core().configuration(), applier.memory_bytes(), data.size(), pending);
}

// Keeps the reserved disk space for commands that really delete something. Their number is limited by the size of the
// state, whereas a command that deletes nothing can be repeated forever.
absl::Status Proposer::CheckUseOfReserve(std::string_view command) const {
  if (core().LeadsWithSpace(DiskSpace::kAvailable) || !core().LeadsWithSpace(DiskSpace::kReserve))
    return absl::OkStatus();  // the core accepts all commands, or none
  // Until a new leader has applied an entry of its own term, its state may lack the data that the command deletes.
  const Index applied = parts_.applier.applied();
  if (!core().log().HasTermAt(applied) || core().log().TermAt(applied) != core().term())
    return absl::AbortedError("the leader has not processed its whole log yet; try again");
  if (parts_.applier.FreesSpace(command)) return absl::OkStatus();
  return DiskFullError("the disk is full, and this request would delete nothing");
}

void Proposer::WatchBacklog(Time now) {
  if (core().role() == Role::kLeader) overload_guard_.OnProgress(now, parts_.applier.applied(), core().commit());
}

}  // namespace raftly
