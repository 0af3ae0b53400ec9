// Stores details of each cluster member that the Raft algorithm does not need: its addresses, its program version and
// the id of its data directory.
#pragma once

#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "raft/storage/address_changes.h"
#include "raft/storage/members.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class MemberTable {
 public:
  // `first_members` provides the addresses until the log or a snapshot contains a configuration.
  explicit MemberTable(std::map<NodeId, Member> first_members) : first_members_(std::move(first_members)) {}

  // Stores the member list in `encoded`, which comes from the log entry or snapshot at `index`. Does nothing if
  // `encoded` contains no member list.
  void Record(Index index, std::string_view encoded);
  // Makes `configuration`, from log index `index`, the current configuration. Takes the members' addresses from the
  // member list that Record() has stored for `index`, and returns true. If there is no matching list, uses the
  // addresses that were already known, and returns false.
  bool SwitchTo(const Configuration& configuration, Index index, Index commit);

  // The members of the current configuration, which may not be committed yet. Null before the first SwitchTo.
  const std::shared_ptr<const Members>& current() const { return current_; }
  Index index() const { return index_; }

  // Returns the last committed entry that a member is known to have stored. Uncommitted entries do not count, because
  // a later leader may truncate them.
  LogPosition HeldBy(const NodeId& node, const RaftCore& core) const;

  // The addresses that an operator has given to members that have moved, until the log contains them.
  const AddressChanges& address_changes() const { return address_changes_; }
  void SetAddressChanges(AddressChanges changes) { address_changes_ = std::move(changes); }
  // Forgets the address changes if the committed configuration has none of the old addresses. Returns whether it did.
  bool DropCommittedAddressChanges(Index commit);
  // Returns the address at which each of `members`, except `self`, can be reached now.
  std::map<NodeId, std::string> PeerAddresses(const std::map<NodeId, Member>& members, const NodeId& self) const;

  // Returns what the peer has reported about itself, or null if there is no report.
  const PeerInfo* FindPeerInfo(const NodeId& peer) const;
  void SetPeerInfo(const NodeId& peer, PeerInfo info) { peer_info_.insert_or_assign(peer, std::move(info)); }
  void ForgetPeerInfo(const NodeId& peer) { peer_info_.erase(peer); }
  void ForgetAllPeerInfo() { peer_info_.clear(); }

 private:
  void ForgetDepartedPeers(const Members& previous);

  const std::map<NodeId, Member> first_members_;
  // The latest committed configuration and all later ones, by log index. If a log truncation removes an uncommitted
  // configuration, the node falls back to the one before it.
  std::map<Index, Members> recorded_;
  std::shared_ptr<const Members> current_;
  Index index_;
  AddressChanges address_changes_;
  std::map<NodeId, PeerInfo> peer_info_;
};

}  // namespace raftly
