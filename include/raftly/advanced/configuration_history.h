// The cluster configurations in a node's log, from the latest committed one to the newest one (§6). Truncating the log
// can bring an earlier configuration back, so each one is kept until a later one is committed.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

#include "raftly/advanced/membership.h"

namespace raftly {

class ConfigurationHistory {
 public:
  ConfigurationHistory(NodeId self, Configuration initial) : self_(std::move(self)) {
    Append(Index{}, std::move(initial));
  }

  const Configuration& committed() const { return history_.front().value; }
  const Configuration& latest() const { return history_.back().value; }
  // The index of the entry or snapshot that contains the latest configuration. It is 0 for the initial one.
  Index latest_index() const { return history_.back().index; }
  bool IsChangeInProgress() const { return history_.size() > 1 || latest().joint(); }
  bool IsVoterInAny(const NodeId& node) const {
    return std::any_of(history_.begin(), history_.end(), [&](const Item& item) { return item.value.IsVoter(node); });
  }
  // Whether `node` may be a member of the cluster. Checks the newest configuration and, while that is uncommitted, also
  // the previous one. Older ones can never take effect again, because a leader appends a configuration only after the
  // previous one is committed.
  bool MayBeMember(const NodeId& node) const {
    return latest().IsMember(node) || (history_.size() > 1 && history_[history_.size() - 2].value.IsMember(node));
  }
  // If `node` is neither in the latest committed configuration nor in a newer one, returns the log index of that
  // committed configuration. Otherwise returns 0. Used to tell a removed node about its removal.
  Index ExcludedAt(const NodeId& node) const { return LastNaming(node) ? Index{} : history_.front().index; }
  // The index of the newest known configuration that contains this node, or nullopt if none ever did.
  std::optional<Index> LastMemberAt() const { return std::max(LastNaming(self_), was_member_at_); }

  void Append(Index index, Configuration configuration) { history_.push_back({index, std::move(configuration)}); }
  // Replaces all configurations with the one from a snapshot.
  void Reset(Index index, Configuration configuration) {
    if (committed().IsMember(self_)) was_member_at_ = history_.front().index;
    history_ = {{index, std::move(configuration)}};
  }
  // Removes the uncommitted configurations at `from` and later. Returns true if there were any.
  bool TruncateFrom(Index from) {
    const size_t before = history_.size();
    while (history_.size() > 1 && latest_index() >= from) history_.pop_back();
    return history_.size() < before;
  }
  // Marks the configurations up to log index `commit` as committed. Returns true if any was newly committed.
  bool CommitTo(Index commit) {
    const size_t before = history_.size();
    while (history_.size() > 1 && history_[1].index <= commit) {
      if (committed().IsMember(self_)) was_member_at_ = history_.front().index;
      history_.pop_front();
    }
    return history_.size() < before;
  }

 private:
  struct Item {
    Index index;
    Configuration value;
  };

  std::optional<Index> LastNaming(const NodeId& node) const {
    const auto found =
        std::find_if(history_.rbegin(), history_.rend(), [&](const Item& item) { return item.value.IsMember(node); });
    return found == history_.rend() ? std::nullopt : std::optional(found->index);
  }

  NodeId self_;
  std::deque<Item> history_;  // never empty
  // Lets this node remember that it was once a member. Whenever a committed configuration that includes this node is
  // dropped from history_, its log index is saved here.
  std::optional<Index> was_member_at_;
};

}  // namespace raftly
