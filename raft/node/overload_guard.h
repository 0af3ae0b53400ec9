// Refuses proposals that would time out while they wait for the state machine. Such a proposal stays in the log, so it
// delays all later ones, until none of them succeeds.
//
// Used only on the event loop of a node.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>

#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

class OverloadGuard {
 public:
  // An overload begins only once a committed entry has waited this long, so a burst on an idle node is never refused.
  static constexpr Duration kMinWait = std::chrono::seconds(1);
  // An overload ends when no proposal has been refused for this long.
  static constexpr Duration kCalmPeriod = std::chrono::seconds(3);

  // Call this after each step of a leader's core.
  void OnProgress(Time now, Index applied, Index commit) {
    if (waiting_.empty() || waiting_.back().index < commit) waiting_.push_back({commit, now});
    while (!waiting_.empty() && waiting_.front().index <= applied) waiting_.pop_front();
  }

  // `backlog` estimates how long the state machine needs for the entries that are in the log now.
  bool Admit(Time now, Duration timeout, Duration backlog) {
    if (now >= refused_at_ + kCalmPeriod) longest_backlog_ = {};
    // The estimate is rough. So begin only if the proposal is bound to time out, but then make room for errors.
    const bool begins = !waiting_.empty() && now >= waiting_.front().at + kMinWait && backlog > timeout;
    const bool continues = longest_backlog_ > timeout && backlog > timeout / 2;
    if (!begins && !continues) return true;
    refused_at_ = now;
    longest_backlog_ = std::max(longest_backlog_, backlog);
    return false;
  }

 private:
  struct Commit {
    Index index;
    Time at;
  };

  std::deque<Commit> waiting_;  // the commits that are not applied yet
  Time refused_at_ = Time::min();
  Duration longest_backlog_{};  // in this overload; proposals with a longer timeout are not refused
};

}  // namespace raftly
