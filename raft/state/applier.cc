#include "raft/state/applier.h"

#include <utility>

#include "raft/state/errors.h"

namespace raftly {
namespace {

// Small batches, up to these limits, are applied directly on the event loop's thread if the state machine is idle. That
// saves waking another thread. A larger batch would block the event loop for too long.
constexpr size_t kQuickApplyEntries = 64;
constexpr size_t kQuickApplyBytes = size_t{64} << 10;

bool IsQuick(const std::vector<CommittedEntry>& entries) {
  size_t bytes = 0;
  for (const CommittedEntry& item : entries) bytes += item.entry.data.size();
  return entries.size() <= kQuickApplyEntries && bytes <= kQuickApplyBytes;
}

}  // namespace

void Applier::Apply(std::vector<CommittedEntry> entries, Time committed_at) {
  const bool quick = IsQuick(entries);
  ++queued_batches_;
  Task apply = [self = shared_from_this(), entries = std::move(entries), committed_at]() mutable {
    self->ApplyAll(entries, committed_at);
  };
  if (quick) {
    environment_.apply.RunOrPost(std::move(apply));
  } else {
    environment_.apply.Post(std::move(apply));
  }
}

void Applier::ApplyAll(std::vector<CommittedEntry>& entries, Time committed_at) {
  if (stopped_) entries.clear();  // destroying an entry fails the requests that wait for it, with StoppingError
  for (CommittedEntry& item : entries) {
    std::string result = state_machine_.Apply(item.entry);
    SetPosition(item.entry.position());
    observer_.OnApplied(item.entry);
    for (ProposalCompletion& done : item.waiters) done(Applied{item.entry.position(), result});
  }
  observer_.OnEvent(BatchApplied{entries.size(), environment_.loop.Now() - committed_at});
  --queued_batches_;
  PostNotification();
}

void Applier::SetPosition(LogPosition at) {
  position_ = at;
  if (const auto hash = state_machine_.running_digest()) digests_.Add({at.index, *hash});
  applied_.store(at.index.value, std::memory_order_release);
}

void Applier::CompleteAfter(Index index, ReadCompletion done) {
  if (applied() >= index) {
    done(absl::OkStatus());
    return;
  }
  // The entries up to `index` are already queued on the apply executor, so `done` runs after they are applied.
  environment_.apply.Post([self = shared_from_this(), done = std::move(done)]() mutable {
    done(self->stopped_ ? StoppingError() : absl::OkStatus());
  });
}

void Applier::NotifyWhenBatchApplied(Task task) {
  {
    MutexLock lock(mutex_);
    on_batch_applied_ = std::move(task);
  }
  if (queued_batches_ == 0) PostNotification();
}

void Applier::PostNotification() {
  Task task;
  {
    MutexLock lock(mutex_);
    task = std::exchange(on_batch_applied_, nullptr);
  }
  if (task) environment_.loop.Post(std::move(task));
}

}  // namespace raftly
