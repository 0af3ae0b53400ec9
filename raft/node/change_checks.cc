#include "raft/node/change_checks.h"

#include <algorithm>
#include <map>

#include <vector>
#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "raft/membership/remedy.h"
#include "raft/storage/member_addresses.h"

namespace raftly {
namespace {

// Marks the errors for which AwaitsVoters() is true.
constexpr char kAwaitsVotersPayload[] = "raftly/awaits-voters";

// Replaces the loopback hosts of a member by a placeholder.
Member InTheNetwork(Member member) {
  for (std::string* address : {&member.peer_address, &member.client_address}) {
    if (IsLoopbackAddress(*address)) *address = ToString(Address{kUnknownHost, SplitAddress(*address).port});
  }
  return member;
}

// Explains how to leave loopback, given that the change brings new addresses for `node`.
absl::Status LoopbackError(const absl::Status& why, const Members& now, const NodeId& node, const Member& member) {
  const auto error = [&](const char* advice, const Remedy& remedy) {
    return WithRemedy(absl::InvalidArgumentError(absl::StrCat(why.message(), "; ", advice)), remedy);
  };
  std::map<NodeId, Member> moved;
  for (const auto& [id, stored] : now.nodes) moved.emplace(id, InTheNetwork(stored));
  // Several members cannot leave loopback one by one, because each step would be refused.
  if (moved != now.nodes && moved.size() > 1) {
    return error("stop all members, and give each directory their addresses in the network",
                 {.kind = Remedy::Kind::kChangeAddresses, .nodes = moved});
  }
  const char* const advice = "let the former listen on the network, and give it that address";
  if (moved != now.nodes) return error(advice, ReplaceByItself(now, moved.begin()->first, moved.begin()->second));
  if (now.nodes.contains(node)) return error(advice, ReplaceByItself(now, node, InTheNetwork(member)));
  const Remedy::Kind kind = member.replaces.empty() ? Remedy::Kind::kAdd : Remedy::Kind::kReplace;
  return error(advice, {kind, member.replaces, {{node, InTheNetwork(member)}}, /*stays_learner=*/!member.promote});
}

// Checks only changes that bring a new address, so that a member with a wrong one can always be removed.
absl::Status CheckNewAddresses(const Members& now, const Members& next, AddressForm form) {
  std::map<NodeId, Member> future = BuildMembers(next.configuration, next.nodes).nodes;
  for (const auto& [node, member] : next.joining) future.insert_or_assign(node, member);
  const auto changed = std::find_if(future.begin(), future.end(), [&](const auto& one) {
    const auto old = now.nodes.find(one.first);
    return old == now.nodes.end() || old->second.peer_address != one.second.peer_address ||
           old->second.client_address != one.second.client_address;
  });
  const absl::Status status = changed == future.end() ? absl::OkStatus() : CheckMemberAddresses(future, form);
  return status.ok() ? status : LoopbackError(status, now, changed->first, changed->second);
}

bool HasStored(const NodeId& node, const NodeStatus& leader, Index index) {
  return node == leader.id || std::any_of(leader.peers.begin(), leader.peers.end(), [&](const PeerStatus& peer) {
           return peer.id == node && peer.match >= index;
         });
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
                                    ChangeArrival arrival, AddressForm form) {
  if (!next.ok()) return next;
  if (absl::Status status = CheckNewAddresses(now, *next, form); !status.ok()) return status;
  const Configuration future{.voters = next->configuration.voters};
  if (future.voters == now.configuration.voters) arrival = {Time::min(), Index{}};
  // An earlier answer does not count, because a peer that has just died still looks reachable for a while.
  const auto answers = [&](const NodeId& node) { return MemberAnswers(node, leader, arrival.at); };
  const auto counts = [&](const NodeId& node) {
    return answers(node).value_or(false) && HasStored(node, leader, arrival.commit);
  };
  if (HasQuorum(future, counts)) return next;

  // If the silent voters alone prevent the change, the error names only them: the others have had no time to reply.
  const bool may_pass = HasQuorum(future, [&](const NodeId& node) { return answers(node).value_or(true); });
  std::vector<std::string> reasons;
  for (const NodeId& node : future.voters) {
    if (!answers(node).value_or(true)) {
      reasons.push_back(node + " does not respond");
    } else if (may_pass && !counts(node)) {
      reasons.push_back(node + (answers(node).ok() ? " lacks committed entries" : " has not responded yet"));
    }
  }
  absl::Status error = absl::OutOfRangeError(
      absl::StrCat("a majority of the future voters could not commit anything: ", absl::StrJoin(reasons, ", "),
                   "; bring these nodes up to date, or remove them first"));
  if (may_pass) error.SetPayload(kAwaitsVotersPayload, absl::Cord("1"));
  return error;
}

bool AwaitsVoters(const absl::Status& error) { return error.GetPayload(kAwaitsVotersPayload).has_value(); }

}  // namespace raftly
