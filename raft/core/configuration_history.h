// The cluster configurations in a node's log, from the latest committed one to the newest one (§6). Truncating the log
// can bring an earlier configuration back, so each one is kept until a later one is committed.
#pragma once

#include <algorithm>
#include <deque>
#include <utility>

#include "raft/core/membership.h"

namespace raftly {

class ConfigurationHistory {
 public:
  explicit ConfigurationHistory(Configuration initial) { Append(Index{}, std::move(initial)); }

  const Configuration& committed() const { return history_.front().value; }
  const Configuration& latest() const { return history_.back().value; }
  // The index of the entry or snapshot that contains the latest configuration. It is 0 for the initial one.
  Index latest_index() const { return history_.back().index; }
  bool IsChangeInProgress() const { return history_.size() > 1 || latest().joint(); }
  bool IsVoterInAny(const NodeId& node) const {
    return std::any_of(history_.begin(), history_.end(), [&](const Item& item) { return item.value.IsVoter(node); });
  }

  void Append(Index index, Configuration configuration) { history_.push_back({index, std::move(configuration)}); }
  // Replaces all configurations with the one from a snapshot.
  void Reset(Index index, Configuration configuration) { history_ = {{index, std::move(configuration)}}; }
  // Removes the uncommitted configurations at `from` and later. Returns true if there were any.
  bool TruncateFrom(Index from) {
    const size_t before = history_.size();
    while (history_.size() > 1 && latest_index() >= from) history_.pop_back();
    return history_.size() < before;
  }
  // Returns true if the new commit index commits a configuration.
  bool CommitTo(Index commit) {
    const size_t before = history_.size();
    while (history_.size() > 1 && history_[1].index <= commit) history_.pop_front();
    return history_.size() < before;
  }

 private:
  struct Item {
    Index index;
    Configuration value;
  };

  std::deque<Item> history_;  // never empty
};

}  // namespace raftly
