#include "server/api/health/member_problems.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/net/address.h"
#include "raft/storage/member_addresses.h"

namespace raftly {
namespace {

constexpr char kAddressDocs[] = "docs/operations/members.md#change-an-address";
constexpr char kLostDirectoryDocs[] = "docs/operations/recovery.md#a-lost-data-directory";

// Adds who vetoes the bootstrap of the node, if anybody does.
HealthProblem WithVetoes(HealthProblem problem, const NodeReport& report) {
  if (report.bootstrap_blocked_by.empty()) return problem;
  absl::StrAppend(&problem.evidence, " It has heard of a cluster on ", absl::StrJoin(report.bootstrap_blocked_by, ", "),
                  ".");
  absl::StrAppend(&problem.action, " If that cluster is gone for good, restart ", report.id,
                  " with `-initial-cluster-state=new`.");
  return problem;
}

std::optional<HealthProblem> CheckBootstrapBlocked(const NodeReport& report) {
  if (report.bootstrap_blocked_by.empty()) return std::nullopt;
  return WithVetoes({.kind = "bootstrap_blocked",
                     .node = report.id,
                     .title = report.id + " waits for an existing cluster",
                     .evidence = report.id + " is empty, and may not bootstrap a new cluster.",
                     .action = "To join the existing one, add the node with `member add`, or start it with `-join`. "
                               "If it is a member already, start the other members: it votes only after a leader has "
                               "reached its gRPC port.",
                     .docs = "docs/operations/members.md#bootstrap-is-blocked"},
                    report);
}

}  // namespace

MemberProblems::MemberProblems(const ClusterObservation& seen, const Reports& reports, NodeId leader_id,
                               const NodeReport* leader)
    : seen_(seen),
      reports_(reports),
      leader_id_(std::move(leader_id)),
      leader_(leader),
      stored_(BuildMembers(seen.configuration, seen.members)) {
  if (leader == nullptr) return;
  // This node may be the one that the leader's entries do not reach.
  for (const auto& [id, peer] : leader->peers) stored_.nodes[id] = {peer.grpc, peer.http};
}

// Flags are often outdated, so those of a node count only for its own addresses.
std::optional<Member> MemberProblems::BetterAddressesOf(const NodeId& id) const {
  if (!reports_.contains(id)) return std::nullopt;
  Member own =
      id == seen_.self && seen_.remedy_formatter.given.contains(id) ? seen_.remedy_formatter.given.at(id) : Member{};
  own.peer_address = reports_.at(id)->grpc;
  const std::map<NodeId, Member> better = DifferingAddresses(stored_, {{id, own}});
  if (leader_id_.empty() || !better.contains(id)) return std::nullopt;
  std::map<NodeId, Member> future = stored_.nodes;
  future[id] = better.at(id);
  return CheckMemberAddresses(future).ok() ? std::optional(better.at(id)) : std::nullopt;
}

std::string MemberProblems::CommandToReplace(const NodeId& id, const Member& addresses) const {
  // An empty node knows the others only from its flags.
  if (id != seen_.self && !reports_.at(seen_.self)->bootstrap_blocked_by.empty()) return {};
  // Followers cannot forward a request to a leader whose address is wrong, and an empty node knows no leader.
  std::map<NodeId, Member> to_ask = stored_.nodes;
  if (id == leader_id_) to_ask = {{id, addresses}};
  for (const auto& [node, report] : reports_) {
    if (report->lost_directory) to_ask.erase(node);
  }
  return seen_.remedy_formatter.CommandFor(ReplaceByItself(stored_, id, addresses), to_ask);
}

std::optional<HealthProblem> MemberProblems::ExplainSilence(const NodeId& id) const {
  const Member& stored = stored_.nodes.at(id);
  // Nobody tells an empty node that it was removed.
  if (reports_.at(id)->lost_directory && (leader_ == nullptr || leader_->peers.contains(id))) {
    HealthProblem problem{
        .kind = "directory_lost",
        .node = id,
        .title = id + " has lost its data directory",
        .evidence = id + " runs on an empty directory, but the cluster knows it with an older one. It does not vote.",
        .action = "Start it on the old directory if that still exists. Otherwise replace it as a member."};
    if (stored_.nodes.size() == 1) {
      problem.action += " Do that on another member, and then start it with `-join`.";
      problem.docs = kLostDirectoryDocs;
    } else if (leader_id_.empty()) {
      problem.action +=
          " That needs a majority of the voters with their data: start them, or recover from the loss of the majority.";
      problem.docs = "docs/operations/recovery.md#a-lost-majority";
    } else {
      problem.docs = kLostDirectoryDocs;
      problem.command = CommandToReplace(id, stored);
    }
    return WithVetoes(std::move(problem), *reports_.at(id));
  }
  const std::optional<Member> better = BetterAddressesOf(id);
  if (!better || better->peer_address == stored.peer_address) return CheckBootstrapBlocked(*reports_.at(id));
  return HealthProblem{
      .kind = "address_wrong",
      .node = id,
      .title = id + " does not answer at its stored address",
      .evidence = absl::StrCat("The leader calls ", id, " at ", stored.peer_address, ", but ", id, " expects calls at ",
                               better->peer_address, "."),
      .action = absl::StrCat("If ", better->peer_address, " is right, store it. Flags do not change a stored address."),
      .docs = kAddressDocs,
      .command = CommandToReplace(id, *better)};
}

void MemberProblems::NameAddresses(HealthProblem& problem) const {
  const std::string& kind = problem.kind;
  const bool grpc_fails = kind == "node_unreachable" || kind == "not_acknowledging" || kind == "leader_unreachable";
  const bool http_fails = kind == "node_unreachable" || kind == "no_report";
  const NodeId& id = kind == "leader_unreachable" ? leader_id_ : problem.node;
  if (!(grpc_fails || http_fails) || !stored_.nodes.contains(id)) return;
  const auto observed = seen_.nodes.find(id);
  if (observed != seen_.nodes.end() && observed->second.other_cluster) {
    problem.action =
        absl::StrCat("Stop that node first. If it is ", id, " on a new data directory, follow the manual.");
    problem.docs = kLostDirectoryDocs;
    return;
  }
  const Member& stored = stored_.nodes.at(id);
  const std::string& failing = grpc_fails ? stored.peer_address : stored.client_address;
  if (!failing.empty()) absl::StrAppend(&problem.action, " The stored address of ", id, " is ", failing, ".");
  if (const auto given = DifferingAddresses(stored_, seen_.remedy_formatter.given); given.contains(id)) {
    const std::string& other = grpc_fails ? given.at(id).peer_address : given.at(id).client_address;
    if (other != failing)
      absl::StrAppend(&problem.action, " The flags of ", seen_.self, ", which may be outdated, name ", other, "; see ",
                      kAddressDocs, ".");
  }

  Member better = BetterAddressesOf(id).value_or(stored);
  if (!grpc_fails) better.peer_address = stored.peer_address;
  const bool has_moved = SplitAddress(better.peer_address).host != SplitAddress(stored.peer_address).host;
  if (!http_fails && !has_moved) better.client_address = stored.client_address;
  if (better == stored) return;
  absl::StrAppend(&problem.action, " If ", id, " runs at ", better.peer_address, " and ", better.client_address,
                  ", store these addresses.");
  problem.docs = kAddressDocs;
  problem.command = CommandToReplace(id, better);
}

}  // namespace raftly
