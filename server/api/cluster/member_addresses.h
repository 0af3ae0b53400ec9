// Tracks the cluster's members and their HTTP addresses. Starts with those from the command line, then follows the
// cluster configuration in the log.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/mutex.h"
#include "base/net/address.h"
#include "raft/state/observer.h"
#include "raft/storage/members.h"
#include "raftly/types.h"

namespace raftly {

class MemberAddresses : public NodeObserver {
 public:
  // `addresses` holds the members' HTTP addresses as given on the command line.
  MemberAddresses(NodeId self, const std::vector<NodeId>& others, std::map<NodeId, Address> addresses);

  // Updates the members and their addresses. A member without a valid address in `members` keeps its previous address.
  // Runs on the node's event loop. The first call happens during RaftNode::Start.
  void OnMembersChanged(const Members& members) override;

  // All functions below are thread-safe.
  const NodeId& self() const { return self_; }
  // Returns all members, sorted. Always includes this node, even if it is not a member.
  std::vector<NodeId> nodes() const;
  std::vector<NodeId> others() const;
  bool Has(const NodeId& node) const;
  std::optional<Address> HttpAddressOf(const NodeId& node) const;

 private:
  const NodeId self_;
  mutable Mutex mutex_;
  std::vector<NodeId> nodes_ ABSL_GUARDED_BY(mutex_);
  std::map<NodeId, Address> addresses_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
