// Forwards the commands of a follower's clients to the leader, and returns the results.
#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/node/raft_node_impl.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// Approximate limit on the total size of the command results in one reply to a follower. It is well below 64 MiB, the
// largest message that a node accepts.
constexpr size_t kMaxAnswerBytes = size_t{32} << 20;

ForwardReply::Result ResultOf(absl::StatusOr<Applied> applied) {
  if (applied.ok()) return {.at = applied->at, .text = std::move(applied->result)};
  return {.code = static_cast<uint32_t>(applied.status().code()),
          .at = {},
          .text = std::string(applied.status().message()),
          .disk_full = IsDiskFull(applied.status()),
          .memory_full = IsMemoryFull(applied.status())};
}

absl::StatusOr<Applied> AppliedBy(const NodeId& leader, ForwardReply::Result result) {
  if (result.code == 0) return Applied{.at = result.at, .result = std::move(result.text), .by = leader};
  if (result.disk_full) return DiskFullError(result.text);
  if (result.memory_full) return MemoryFullError(result.text);
  return absl::Status(static_cast<absl::StatusCode>(result.code), absl::StrCat(leader, ": ", result.text));
}

// Returns the error that clients get when forwarding their commands to the leader has failed. If the RPC was never sent
// or the leader refused it, the commands were not applied. In all other cases, the error says "outcome unknown".
absl::Status OutcomeWithoutReply(const NodeId& leader, const absl::Status& why) {
  if (absl::IsAborted(why) || IsPeerRejected(why)) return why;
  // NotFound means that the request was never sent. Return Aborted, which tells the client that a retry is safe.
  if (absl::IsNotFound(why)) return absl::AbortedError(why.message());
  return absl::UnavailableError(absl::StrCat("outcome unknown, forwarded to ", leader, ": ", why.message()));
}

}  // namespace

// ---- Leader --------------------------------------------------------------------------------------------------------

// Collects the results of the commands that another node has forwarded in one message, and replies when all are
// complete. May be used on any thread.
class RaftNode::Impl::ForwardedCommands {
 public:
  ForwardedCommands(Term term, size_t count, ReplyFn reply) : remaining_(count), reply_(std::move(reply)) {
    answer_.term = term;
    answer_.results.resize(count);
  }

  void Complete(size_t index, absl::StatusOr<Applied> applied) {
    ForwardReply::Result& result = answer_.results[index];
    result = ResultOf(std::move(applied));
    // Limit the size of the reply. Once it is full, each further command is reported as "outcome unknown", even if the
    // command was applied.
    if (bytes_.fetch_add(result.text.size()) > kMaxAnswerBytes) {
      result = {.code = static_cast<uint32_t>(absl::StatusCode::kUnavailable),
                .at = {},
                .text = "outcome unknown: the results of the commands that were forwarded together are too large"};
    }
    if (--remaining_ == 0) reply_(Reply(std::move(answer_)));
  }

 private:
  std::atomic<size_t> remaining_;
  std::atomic<size_t> bytes_{0};
  // Needs no lock: each command writes only its own element of `results`, and the reply is sent after all have done so.
  ForwardReply answer_;
  ReplyFn reply_;
};

void RaftNode::Impl::ProposeForwarded(ForwardRequest request, ReplyFn reply) {
  if (!core_->configuration().IsMember(request.from)) {
    return reply(PeerRejectedError(absl::StrCat(config_.core.self, " rejects commands from ", request.from,
                                                ", which is not a member of its cluster")));
  }
  if (request.commands.empty()) return reply(Reply(ForwardReply{.term = core_->term(), .results = {}}));
  const Time now = environment_.loop.Now();
  const Time deadline = now + std::max(request.timeout, Duration::zero());
  auto batch = std::make_shared<ForwardedCommands>(core_->term(), request.commands.size(), std::move(reply));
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
    const RequestId id = pending_.AddProposal(deadline, std::move(done));
    const Effect effect = command.frees_space ? Effect::kShrinksState : Effect::kGrowsState;
    if (core_->transferring_leadership()) {
      forward_queue_.Push({id, std::move(command.data), effect, deadline, command.features});
    } else {
      ProposeHere(id, std::move(command.data), effect, command.features);
    }
  }
}

// ---- Follower ------------------------------------------------------------------------------------------------------

bool RaftNode::Impl::ShouldForward() {
  return config_.forward && core_->role() == Role::kFollower && !core_->leader().empty();
}

void RaftNode::Impl::ForwardCommands(Time now) {
  for (const RequestId id : forward_queue_.TakeExpired(now))
    pending_.Complete(id, absl::AbortedError("not sent to the leader in time"));
  if (core_->transferring_leadership()) return;  // wait until the next leader is known
  if (ShouldForward()) {
    while (auto batch = forward_queue_.TakeBatch(core_->term())) ForwardBatch(*std::move(batch), now);
    return;
  }
  // Forwarding is disabled, or there is no other leader to forward to. Propose the queued commands on this node, which
  // rejects them unless it is the leader.
  for (ForwardQueue::Command& command : forward_queue_.TakeAll())
    ProposeHere(command.id, std::move(command.data), command.effect, command.features);
}

void RaftNode::Impl::ForwardBatch(ForwardQueue::Batch batch, Time now) {
  const Duration timeout = batch.latest_deadline - now;
  ForwardRequest request{.from = config_.core.self,
                         .commands = std::move(batch.commands),
                         .timeout = timeout,
                         .header = HeaderFor(core_->leader())};
  environment_.transport.Call(core_->leader(), std::move(request), timeout,
                              [self = shared_from_this(), leader = core_->leader(), term = core_->term(),
                               ids = std::move(batch.ids)](absl::StatusOr<Reply> reply) mutable {
                                self->Enqueue(ForwardedReply{leader, term, std::move(ids), std::move(reply)});
                              });
}

void RaftNode::Impl::Handle(ForwardedReply& item) {
  forward_queue_.OnBatchDone(item.term);
  absl::Status error = item.reply.status();
  auto* const answer = item.reply.ok() ? std::get_if<ForwardReply>(&*item.reply) : nullptr;
  if (answer != nullptr && answer->results.size() == item.ids.size()) {
    for (size_t i = 0; i < item.ids.size(); ++i) {
      pending_.Complete(item.ids[i], AppliedBy(item.leader, std::move(answer->results[i])));
    }
    return;
  }
  if (error.ok()) error = absl::InternalError("the leader sent an invalid reply");
  if (observer_ != nullptr) observer_->OnCallFailed(item.leader, error);
  for (const RequestId id : item.ids) pending_.Complete(id, OutcomeWithoutReply(item.leader, error));
}

}  // namespace raftly
