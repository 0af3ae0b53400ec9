#include "raft/node/change_checks.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "raft/storage/member_addresses.h"

namespace raftly {
namespace {

// Checks only changes that bring a new address, so that a member with a wrong one can always be removed.
absl::Status CheckNewAddresses(const Members& now, const Members& next) {
  std::map<NodeId, Member> future = BuildMembers(next.configuration, next.nodes).nodes;
  for (const auto& [node, member] : next.joining) future.insert_or_assign(node, member);
  const bool has_new = std::any_of(future.begin(), future.end(), [&](const auto& one) {
    const auto old = now.nodes.find(one.first);
    return old == now.nodes.end() || old->second.peer_address != one.second.peer_address ||
           old->second.client_address != one.second.client_address;
  });
  const absl::Status status = has_new ? CheckMemberAddresses(future) : absl::OkStatus();
  if (status.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      status.message(), "; give that node an address in the network first (docs/operations/members.md#addresses)"));
}

}  // namespace

absl::StatusOr<bool> MemberAnswers(const NodeId& node, const NodeStatus& leader, Time asked_at) {
  if (node == leader.id) return true;
  const auto peer =
      std::find_if(leader.peers.begin(), leader.peers.end(), [&](const PeerStatus& one) { return one.id == node; });
  if (peer == leader.peers.end() || !(peer->reachable || peer->awaiting_first_reply)) return false;
  if (peer->reachable && peer->last_contact > asked_at) return true;
  return absl::AbortedError(absl::StrCat(node, " has not responded yet; try again"));
}

absl::StatusOr<Members> CheckChange(const Members& now, absl::StatusOr<Members> next, const NodeStatus& leader,
                                    Time asked_at) {
  if (!next.ok()) return next;
  if (absl::Status status = CheckNewAddresses(now, *next); !status.ok()) return status;
  // If the voters change, a peer counts only if it has responded since the request arrived, because a peer that has
  // just died still looks reachable for a while.
  const Time since = next->configuration.voters == now.configuration.voters ? Time::min() : asked_at;
  const auto has_majority = [&](bool if_undecided) {
    return HasQuorum(Configuration{.voters = next->configuration.voters},
                     [&](const NodeId& node) { return MemberAnswers(node, leader, since).value_or(if_undecided); });
  };
  if (has_majority(false)) return next;
  if (has_majority(true)) return absl::AbortedError("a majority has not responded yet");
  return absl::OutOfRangeError(
      "a majority of the future voters does not respond, so the cluster could not commit anything; "
      "start the nodes that are down, or remove them first");
}

}  // namespace raftly
