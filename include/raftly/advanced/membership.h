// Cluster configurations: which nodes vote, which only receive the log, and what counts as a majority (§6).
//
// A configuration takes effect when it is appended to a log, not when it is committed. Voters change in two steps:
// first comes a joint configuration, in which each decision needs a majority of the old voters and a majority of the
// new voters. So the old and the new voters can never make contradictory decisions.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "raftly/types.h"

namespace raftly {

struct Configuration {
  std::set<NodeId> voters;
  std::set<NodeId> outgoing = {};  // the old voters while the configuration is joint, otherwise empty
  std::set<NodeId> learners = {};  // nodes that receive the log, but do not vote

  bool joint() const { return !outgoing.empty(); }
  bool IsVoter(const NodeId& node) const { return voters.contains(node) || outgoing.contains(node); }
  bool IsMember(const NodeId& node) const { return IsVoter(node) || learners.contains(node); }
  std::set<NodeId> OtherMembers(const NodeId& self) const;

  bool operator==(const Configuration&) const = default;
};

// Returns the configuration with which a change from `current` to `next` begins: a joint one if the voters differ,
// otherwise `next` itself. Requires: neither argument is joint.
Configuration EnterJoint(const Configuration& current, const Configuration& next);
// Returns the configuration that ends a membership change: the joint configuration without its old voters.
Configuration LeaveJoint(const Configuration& joint);

// Lists the voters, then any other members: "a,b,c" or "a,b,c, learners d". A joint configuration also lists the old
// voters: "a,b,d, outgoing a,b,c".
std::string ToString(const Configuration& configuration);

// Returns an empty string if a log may contain `next` directly after `current`. Otherwise returns the reason why it may
// not, as a phrase for error messages.
std::string CheckTransition(const Configuration& current, const Configuration& next);

inline constexpr size_t QuorumSize(size_t servers) { return servers / 2 + 1; }

// Whether `holds(voter)` is true for a majority of `deciders.voters`. During joint consensus (§6), it must also be true
// for a majority of the old voters, `deciders.outgoing`.
template <class Deciders, class Holds>
bool HasQuorum(const Deciders& deciders, Holds holds) {
  const auto majority = [&](const auto& voters) {
    return static_cast<size_t>(std::count_if(voters.begin(), voters.end(), holds)) >= QuorumSize(voters.size());
  };
  return majority(deciders.voters) && (!deciders.joint() || majority(deciders.outgoing));
}

// Returns the highest value that a majority of the voters has reached, such as the highest index stored by a majority.
// `value(voter)` supplies each voter's value. Returns the argument `none` if there are no voters.
template <class Deciders, class T, class Value>
T QuorumValue(const Deciders& deciders, T none, Value value) {
  const auto reached = [&](const auto& voters) {
    if (voters.empty()) return none;
    // This function is called very often, so avoid a heap allocation unless there are more than 8 voters.
    std::array<T, 8> few;
    std::vector<T> many(voters.size() > few.size() ? voters.size() : 0);
    T* const values = many.empty() ? few.data() : many.data();
    T* const end = std::transform(voters.begin(), voters.end(), values, value);
    T* const quorum = values + QuorumSize(voters.size()) - 1;
    std::nth_element(values, quorum, end, std::greater<T>());
    return std::max(none, *quorum);
  };
  const T now = reached(deciders.voters);
  return deciders.joint() ? std::min(now, reached(deciders.outgoing)) : now;
}

}  // namespace raftly
