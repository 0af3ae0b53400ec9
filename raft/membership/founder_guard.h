// A node that founds a cluster alone cannot tell its first start from a start after the loss of its data directory. In
// the second case it founds a second cluster. It finds out when the members of the first one call it.
#pragma once

#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raftly/advanced/messages.h"

namespace raftly {

class FounderGuard {
 public:
  // `may_found` is false if this process was told that its cluster exists.
  explicit FounderGuard(bool may_found) : may_found_(may_found) {}

  // Whether a request that the node has rejected shows that it has founded a second cluster. The node then refuses
  // clients for as long as it runs, because the first cluster also stops calling when it replaces or removes the node.
  // `last` is the last index of the node's log.
  bool ShowsSecondCluster(const MessageHeader& header, const Identity& own, const Members& members, Index last) const {
    if (!may_found_ || last >= kLowestRestoredIndex || members.nodes.size() != 1) return false;
    const bool other_cluster = !header.cluster_id.empty() && header.cluster_id != own.cluster_id;
    const bool other_directory =
        !header.to_incarnation.empty() && !IsSameDirectory(header.to_incarnation, own.incarnation);
    return header.to == members.nodes.begin()->first && other_cluster && other_directory;
  }

 private:
  // A restored or recovered cluster starts above this index (IndexAfterRestore). It expects calls from the old cluster.
  static constexpr Index kLowestRestoredIndex{10'000'000'000'000};

  const bool may_found_;
};

}  // namespace raftly
