// A cluster configuration as bit sets, for computing quorums. Bit i stands for the node with index i.
#pragma once

#include <bit>
#include <cstdint>
#include <vector>

#include "raftly/advanced/membership.h"

namespace raftly {

using NodeSet = uint32_t;

inline constexpr NodeSet SetOf(int node_index) { return NodeSet{1} << node_index; }

struct QuorumConfig {
  NodeSet voters = 0;
  NodeSet outgoing = 0;  // in a joint configuration: the voters of the old configuration

  bool IsVoter(int node_index) const { return ((voters | outgoing) & SetOf(node_index)) != 0; }
  // §6: a quorum is a majority of the voters. In a joint configuration it also needs a majority of the old voters.
  bool IsQuorum(NodeSet nodes) const {
    const auto majority = [nodes](NodeSet of) {
      return static_cast<size_t>(std::popcount(of & nodes)) >= QuorumSize(static_cast<size_t>(std::popcount(of)));
    };
    return majority(voters) && (outgoing == 0 || majority(outgoing));
  }
  bool operator==(const QuorumConfig&) const = default;
};

// Converts a configuration to bit sets, in which bit i stands for ids[i]. Members that are not in `ids` are ignored.
QuorumConfig QuorumConfigOf(const Configuration& configuration, const std::vector<NodeId>& ids);

// Whether every quorum of `one` shares a node with every quorum of `other`.
bool QuorumsIntersect(const QuorumConfig& one, const QuorumConfig& other);

}  // namespace raftly
