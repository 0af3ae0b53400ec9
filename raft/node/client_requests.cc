// Accepts proposals and reads from this node's clients, and passes them to the core.
#include <algorithm>
#include <utility>

#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {

void RaftNode::Impl::Propose(std::string command, Time deadline, ProposalCompletion::Callback done, Batching batching,
                             Effect effect, uint32_t features) {
  const size_t bytes = command.size();
  ProposalCompletion completion(TrackProposal(bytes, std::move(done)));
  if (absl::Status status = CheckCapacity(bytes); !status.ok()) return completion(std::move(status));
  Enqueue(ProposeRequest{.command = std::move(command),
                         .effect = effect,
                         .deadline = deadline,
                         .done = std::move(completion),
                         .features = features},
          batching);
}

// Checks whether the node can accept a new proposal. Fails if the command is too large, the backlog of proposals is
// full, or the node is being repaired. Call TrackProposal() first, so that the backlog includes the new proposal.
absl::Status RaftNode::Impl::CheckCapacity(size_t command_bytes) const {
  return repairing_ ? RepairingError() : limiter_.CheckProposal(command_bytes);
}

// Counts a proposal as pending, so that NodeLimits can be enforced. Returns a wrapper around `done` that stops counting
// the proposal when it completes.
ProposalCompletion::Callback RaftNode::Impl::TrackProposal(size_t bytes, ProposalCompletion::Callback done) {
  limiter_.AddProposal(bytes);
  return [self = shared_from_this(), bytes, begin = environment_.loop.Now(),
          done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
    self->limiter_.RemoveProposal(bytes);
    if (self->observer_ != nullptr) {
      self->observer_->OnProposalCompleted(applied.status(), self->environment_.loop.Now() - begin);
    }
    done(std::move(applied));
  };
}

void RaftNode::Impl::Read(Time deadline, ReadCompletion::Callback done, Batching batching) {
  ReadCompletion completion([self = shared_from_this(), done = std::move(done)](absl::Status status) mutable {
    self->limiter_.RemoveRead();
    done(std::move(status));
  });
  limiter_.AddRead();
  if (repairing_) return completion(RepairingError());
  if (absl::Status status = limiter_.CheckRead(); !status.ok()) return completion(std::move(status));
  Enqueue(ReadRequest{deadline, std::move(completion)}, batching);
}

void RaftNode::Impl::TransferLeadership(NodeId to, Time deadline,
                                        absl::AnyInvocable<void(absl::StatusOr<NodeId>)> done) {
  ProposalCompletion completion([done = std::move(done)](absl::StatusOr<Applied> result) mutable {
    result.ok() ? done(std::move(result->by)) : done(result.status());
  });
  Enqueue(TransferLeadershipRequest{std::move(to), deadline, std::move(completion)});
}

void RaftNode::Impl::ProposeHere(RequestId id, std::string command, Effect effect, uint32_t features) {
  // The snapshot that replaces a lost file may need the space that a deletion frees.
  if (core_->role() == Role::kLeader && WaitsForLostFile() &&
      !(effect == Effect::kShrinksState && applier_->FreesSpace(command))) {
    // The first transfer may have failed, or this node may have been elected again.
    TransferLeadership({}, environment_.loop.Now() + config_.call_timeout, [](const absl::StatusOr<NodeId>&) {});
    return pending_.Complete(id, FileLostError());
  }
  if (core_->role() == Role::kLeader && features != 0) {
    if (absl::Status status = CheckFeatures(features); !status.ok()) return pending_.Complete(id, std::move(status));
  }
  if (core_->role() == Role::kLeader && effect == Effect::kGrowsState) {
    // Check that the new command fits in memory, together with all commands that are not applied yet. Take their size
    // from the log, because not all of them have an open client request here. For example, a request may have timed
    // out, or an earlier leader may have received it.
    const size_t unapplied = std::max<size_t>(core_->uncommitted_bytes(), log_sizes_.BytesAfter(applier_->applied()));
    const size_t pending = std::max(limiter_.proposal_bytes(), unapplied + command.size());
    absl::Status fits = memory_budget_.Check(core_->configuration(), applier_->memory_bytes(), command.size(), pending);
    if (!fits.ok()) return pending_.Complete(id, std::move(fits));
  }
  if (core_->role() == Role::kLeader && effect == Effect::kShrinksState) {
    if (absl::Status status = CheckUseOfReserve(command); !status.ok()) return pending_.Complete(id, std::move(status));
  }
  StepCore(environment_.loop.Now(), Proposed{id, std::move(command), effect == Effect::kShrinksState});
}

// Keeps the reserved disk space for commands that really delete something. Their number is limited by the size of the
// state, whereas a command that deletes nothing can be repeated forever.
absl::Status RaftNode::Impl::CheckUseOfReserve(const std::string& command) const {
  if (core_->LeadsWithSpace(DiskSpace::kAvailable) || !core_->LeadsWithSpace(DiskSpace::kReserve))
    return absl::OkStatus();  // the core accepts all commands, or none
  // Until a new leader has applied an entry of its own term, its state may lack the data that the command deletes.
  const Index applied = applier_->applied();
  if (!core_->log().HasTermAt(applied) || core_->log().TermAt(applied) != core_->term())
    return absl::AbortedError("the leader has not processed its whole log yet; try again");
  if (applier_->FreesSpace(command)) return absl::OkStatus();
  return DiskFullError("the disk is full, and this request would delete nothing");
}

void RaftNode::Impl::Handle(TransferLeadershipRequest& item) {
  const RequestId id = pending_.AddProposal(item.deadline, std::move(item.done));
  StepCore(environment_.loop.Now(), TransferRequested{id, std::move(item.to)});
}

}  // namespace raftly
