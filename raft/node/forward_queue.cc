#include "raft/node/forward_queue.h"

#include <algorithm>

#include "raftly/advanced/check.h"

namespace raftly {

void ForwardQueue::Push(Command command) {
  next_expiry_ = std::min(next_expiry_, command.deadline);
  commands_.push_back(std::move(command));
}

std::vector<RequestId> ForwardQueue::TakeExpired(Time now) {
  if (now < next_expiry_) return {};
  next_expiry_ = kNever;
  std::vector<RequestId> expired;
  for (Command& command : TakeAll()) {
    if (command.deadline <= now) {
      expired.push_back(command.id);
    } else {
      Push(std::move(command));
    }
  }
  return expired;
}

std::optional<ForwardQueue::Batch> ForwardQueue::TakeBatch(Term term) {
  // The number of unanswered batches is limited. Reset the count in a new term: the previous leader may never answer
  // its batches, which would block forwarding to the new leader.
  if (std::exchange(term_, term) != term) batches_in_flight_ = 0;
  if (empty() || batches_in_flight_ >= kMaxBatchesInFlight) return std::nullopt;
  Batch batch;
  size_t bytes = 0;
  for (; !empty() && batch.ids.size() < kMaxBatchCommands; commands_.pop_front()) {
    Command& next = commands_.front();
    bytes += next.data.size();
    if (!batch.ids.empty() && bytes > kMaxBatchBytes) break;
    batch.latest_deadline = std::max(batch.latest_deadline, next.deadline);
    batch.ids.push_back(next.id);
    batch.commands.push_back({std::string(next.data.view()), next.effect == Effect::kShrinksState, next.features});
  }
  ++batches_in_flight_;
  return batch;
}

void ForwardQueue::OnBatchDone(Term term) {
  if (term != term_) return;
  RAFTLY_CHECK(batches_in_flight_ > 0, "more batches were answered than forwarded");
  --batches_in_flight_;
}

}  // namespace raftly
