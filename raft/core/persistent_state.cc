#include "raftly/advanced/persistent_state.h"

#include <algorithm>
#include <utility>

namespace raftly {

PersistentState::PersistentState(HardState hard_state, Log log, const Protections& protections)
    : protections_(protections),
      hard_state_(std::move(hard_state)),
      log_(std::move(log)),
      stable_(log_.last().index),
      submitted_(stable_) {}

void PersistentState::SetTermAndVote(Term term, NodeId voted_for) {
  hard_state_.term = term;
  hard_state_.voted_for = std::move(voted_for);
  if (protections_.vote_persistence) hard_state_changed_ = true;
}

void PersistentState::SetVotingRight(bool may_vote) {
  hard_state_.may_vote = may_vote;
  hard_state_changed_ = true;
}

void PersistentState::SetIncarnation(const std::string& incarnation) {
  hard_state_.owner.incarnation = incarnation;
  SetVotingRight(false);
}

void PersistentState::TruncateFrom(Index from) {
  log_.TruncateFrom(from);
  submitted_ = std::min(submitted_, from - 1);
  if (!protections_.lower_in_flight_writes) return;
  // New entries will reuse the indexes >= `from`, and are not on disk yet. So stop counting these indexes as durable.
  // Disk writes that are still in progress must not mark them as durable either: those writes contain the old entries.
  stable_ = std::min(stable_, from - 1);
  for (WriteInFlight& write : writes_) write.last = std::min(write.last, from - 1);
}

void PersistentState::ResetLog(LogPosition base) {
  log_.Reset(base);
  NextWrite().reset_log_to = base;
  stable_ = submitted_ = base.index;
  for (WriteInFlight& write : writes_) write.last = std::min(write.last, base.index);
}

Write& PersistentState::NextWrite() {
  if (!next_write_) next_write_.emplace(Write{.id = ++last_write_});
  return *next_write_;
}

std::optional<Write> PersistentState::TakeWrite(Time now) {
  if (std::exchange(hard_state_changed_, false)) NextWrite().hard_state = hard_state_;
  if (submitted_ < log_.last().index) NextWrite().entries = log_.From(submitted_ + 1);
  submitted_ = log_.last().index;
  if (!next_write_) return std::nullopt;
  if (writes_.empty()) busy_since_ = now;
  writes_.push_back({next_write_->id, submitted_, next_write_->hard_state.has_value()});
  if (!protections_.sync_before_send) stable_ = submitted_;
  return std::exchange(next_write_, std::nullopt);
}

void PersistentState::OnWriteDone(Time now, WriteId id) {
  for (; !writes_.empty() && writes_.front().id <= id; writes_.pop_front())
    stable_ = std::max(stable_, writes_.front().last);
  busy_since_ = now;
}

bool PersistentState::IsAllDurable() const {
  return writes_.empty() && !next_write_ && !hard_state_changed_ && submitted_ == log_.last().index;
}

bool PersistentState::IsHardStateDurable() const {
  return !hard_state_changed_ &&
         std::none_of(writes_.begin(), writes_.end(), [](const WriteInFlight& write) { return write.has_hard_state; });
}

}  // namespace raftly
