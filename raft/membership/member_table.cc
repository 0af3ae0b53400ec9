#include "raft/membership/member_table.h"

#include <algorithm>
#include <iterator>

#include "raftly/advanced/check.h"

namespace raftly {

void MemberTable::Record(Index index, std::string_view encoded) {
  if (auto members = DecodeMembers(encoded)) recorded_.insert_or_assign(index, *std::move(members));
}

bool MemberTable::SwitchTo(const Configuration& configuration, Index index, Index commit) {
  recorded_.erase(recorded_.upper_bound(index), recorded_.end());
  const auto uncommitted = recorded_.upper_bound(commit);
  if (uncommitted != recorded_.begin()) recorded_.erase(recorded_.begin(), std::prev(uncommitted));

  const auto found = recorded_.find(index);
  const bool is_recorded = found != recorded_.end() && found->second.configuration == configuration;
  const std::shared_ptr<const Members> previous = std::move(current_);
  const auto& known = previous != nullptr && index ? previous->nodes : first_members_;
  current_ = std::make_shared<const Members>(is_recorded ? found->second : BuildMembers(configuration, known));
  RAFTLY_CHECK(current_->configuration == configuration, "the members would differ from the core's configuration");
  index_ = index;
  if (previous != nullptr) ForgetDepartedPeers(*previous);
  return is_recorded;
}

// Forgets the PeerInfo of removed or replaced nodes, so that a new node with the same id does not inherit it.
void MemberTable::ForgetDepartedPeers(const Members& previous) {
  std::erase_if(peer_info_, [&](const auto& report) {
    const auto member = current_->nodes.find(report.first);
    if (member == current_->nodes.end()) return true;
    if (!member->second.incarnation.empty()) return false;
    const auto before = previous.nodes.find(report.first);
    return before == previous.nodes.end() || !before->second.incarnation.empty();
  });
}

LogPosition MemberTable::HeldBy(const NodeId& node, const RaftCore& core) const {
  const auto member = current_->nodes.find(node);
  if (member == current_->nodes.end() || member->second.incarnation.empty()) return {};
  Index stored = node == core.self() ? core.stable() : Index{};
  if (const auto peer = core.progress().find(node); peer != core.progress().end()) stored = peer->second.match();
  const Index index = std::min(stored, core.commit());
  const LogPosition recorded = member->second.held;
  if (index <= recorded.index || !core.log().HasTermAt(index)) return recorded;
  return {core.log().TermAt(index), index};
}

bool MemberTable::DropCommittedAddressChanges(Index commit) {
  if (address_changes_.empty() || index_ > commit || WithNewAddresses(*current_, address_changes_) != *current_)
    return false;
  address_changes_.clear();
  return true;
}

std::map<NodeId, std::string> MemberTable::PeerAddresses(const std::map<NodeId, Member>& members,
                                                         const NodeId& self) const {
  std::map<NodeId, std::string> addresses;
  for (const auto& [node, member] : members) {
    if (node != self) addresses.emplace(node, WithNewAddresses(node, member, address_changes_).peer_address);
  }
  return addresses;
}

const PeerInfo* MemberTable::FindPeerInfo(const NodeId& peer) const {
  const auto found = peer_info_.find(peer);
  return found == peer_info_.end() ? nullptr : &found->second;
}

}  // namespace raftly
