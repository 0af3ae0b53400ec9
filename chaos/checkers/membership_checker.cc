#include "chaos/checkers/membership_checker.h"

#include "absl/strings/str_cat.h"
#include "raft/storage/members.h"

namespace raftly {
namespace {

// Whether the two sets of voters differ by at most one server. Such a change is safe without a joint configuration
// (thesis §4.1).
bool ByOneServer(const QuorumConfig& before, const QuorumConfig& after) {
  return before.outgoing == 0 && after.outgoing == 0 && std::popcount(before.voters ^ after.voters) <= 1;
}

}  // namespace

std::string InBraces(const Configuration& configuration) { return absl::StrCat("{", ToString(configuration), "}"); }

QuorumConfig QuorumConfigOf(const Configuration& configuration, const std::vector<NodeId>& ids) {
  QuorumConfig quorum_config;
  for (size_t node_index = 0; node_index < ids.size(); ++node_index) {
    if (configuration.voters.contains(ids[node_index])) quorum_config.voters |= SetOf(static_cast<int>(node_index));
    if (configuration.outgoing.contains(ids[node_index])) quorum_config.outgoing |= SetOf(static_cast<int>(node_index));
  }
  return quorum_config;
}

// Whether every quorum of the first configuration overlaps every quorum of the second. Tries all subsets of the nodes.
bool QuorumsIntersect(const QuorumConfig& one, const QuorumConfig& other) {
  const NodeSet all = one.voters | one.outgoing | other.voters | other.outgoing;
  for (NodeSet nodes = all;; nodes = (nodes - 1) & all) {
    if (one.IsQuorum(nodes) && other.IsQuorum(all & ~nodes)) return false;
    if (nodes == 0) return true;
  }
}

MembershipChecker::MembershipChecker(std::vector<NodeId> ids, const Configuration& first, OnViolation report_violation)
    : ids_(std::move(ids)), report_violation_(std::move(report_violation)) {
  committed_[Index{}] = {first, QuorumConfigOf(first, ids_)};
}

void MembershipChecker::OnAppended(const Entry& entry, const NodeId& node, const Configuration& before, Held held) {
  const auto found = DecodeConfiguration(entry);
  if (!found) return;
  const Known known{*found, QuorumConfigOf(*found, ids_)};
  CheckOverlap(entry.position(), known, node, held);
  appended_[entry.position()] = known;
  const std::string why = CheckTransition(before, *found);
  if (!why.empty() && !ByOneServer(QuorumConfigOf(before, ids_), known.quorum_config)) {
    report_violation_({.kind = Violation::kIllegalTransition,
                       .node = node,
                       .index = entry.index,
                       .actual = InBraces(*found),
                       .expected = InBraces(before),
                       .detail = why});
  }
}

void MembershipChecker::CheckOverlap(LogPosition position, const Known& known, const NodeId& node, Held held) {
  // Ignore outdated configurations. For example, once an entry of term 4 is committed, a configuration of term 3 that
  // is still uncommitted can never be committed or used to elect a leader (§5.4.1).
  const auto may_commit = [this](LogPosition at) { return at.term >= last_committed_.term; };
  if (!may_commit(position)) return;
  for (const Known* other : ActiveConfigurations([&](LogPosition at) { return may_commit(at) && held(at); })) {
    if (QuorumsIntersect(known.quorum_config, other->quorum_config)) continue;
    report_violation_({.kind = Violation::kDisjointQuorums,
                       .node = node,
                       .index = position.index,
                       .term = position.term,
                       .actual = InBraces(known.configuration),
                       .expected = InBraces(other->configuration)});
  }
}

std::vector<const MembershipChecker::Known*> MembershipChecker::ActiveConfigurations(Held held) const {
  std::vector<const Known*> all = {&committed()};
  for (const auto& [position, known] : appended_) {
    if (position.index > last_committed_.index && held(position)) all.push_back(&known);
  }
  return all;
}

void MembershipChecker::OnCommitted(LogPosition position) {
  last_committed_ = position;
  if (const Known* known = At(position)) committed_[position.index] = *known;
}

const MembershipChecker::Known* MembershipChecker::At(LogPosition position) const {
  const auto found = appended_.find(position);
  return found == appended_.end() ? nullptr : &found->second;
}

const MembershipChecker::Known& MembershipChecker::CommittedAt(Index index) const {
  return std::prev(committed_.upper_bound(index))->second;
}

}  // namespace raftly
