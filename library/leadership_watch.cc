#include "library/leadership_watch.h"

#include <utility>

namespace raftly {

void LeadershipWatch::OnEvent(const NodeEvent& event) {
  if (std::holds_alternative<FatalError>(event)) return Stop();
  const auto* raft = std::get_if<RaftEvent>(&event);
  const auto* change = raft == nullptr ? nullptr : std::get_if<RoleChanged>(&raft->what);
  if (change == nullptr) return;
  MutexLock lock(mutex_);
  Await(change->to == Role::kLeader && !stopped_ ? change->term : Term{});
}

void LeadershipWatch::OnApplied(const Entry& entry) {
  if (entry.term.value != awaited_term_) return;
  MutexLock lock(mutex_);
  if (entry.term.value != awaited_term_) return;
  awaited_term_ = 0;
  current_ = std::stop_source();
  began_(entry.term, current_.get_token());
}

void LeadershipWatch::Stop() {
  MutexLock lock(mutex_);
  stopped_ = true;
  Await(Term{});
}

void LeadershipWatch::Await(Term term) {
  awaited_term_ = term.value;
  if (current_.stop_possible()) ended_(std::exchange(current_, std::stop_source(std::nostopstate)));
}

}  // namespace raftly
