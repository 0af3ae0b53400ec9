// A node that founds a cluster alone cannot tell its first start from a start after the loss of its data directory. In
// the second case it founds a second cluster. It finds out when the members of the first one call it.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <chrono>

#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raftly/advanced/messages.h"

namespace raftly {

class FounderGuard {
 public:
  static constexpr Duration kRefusesFor = std::chrono::seconds(30);

  // `may_found` is false if this process was told to join a cluster, or that its cluster exists.
  explicit FounderGuard(bool may_found) : may_found_(may_found) {}

  // Reports a request that the node has rejected. `last` is the last index of the node's log.
  void OnMisdirected(const MessageHeader& header, const Identity& own, const Members& members, Index last, Time now) {
    if (!may_found_ || last >= kLowestRestoredIndex || members.nodes.size() != 1) return;
    const bool other_cluster = !header.cluster_id.empty() && header.cluster_id != own.cluster_id;
    const bool other_directory =
        !header.to_incarnation.empty() && !IsSameDirectory(header.to_incarnation, own.incarnation);
    if (header.to == members.nodes.begin()->first && other_cluster && other_directory) until_ = now + kRefusesFor;
  }

  bool RefusesClients(Time now) const { return now < until_; }

 private:
  // A restored or recovered cluster starts above this index (IndexAfterRestore). It expects calls from the old cluster.
  static constexpr Index kLowestRestoredIndex{10'000'000'000'000};

  const bool may_found_;
  Time until_ = Time::min();
};

}  // namespace raftly
