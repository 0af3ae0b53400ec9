#include "chaos/kv/guarantees.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/kv/kv_linearizability.h"
#include "chaos/kv/kv_machine.h"
#include "chaos/kv/requests.h"

namespace raftly {
namespace {

// Whether a snapshot has replaced the part of `log` that contains `index`.
bool IsCompacted(const Entries& log, Index index) { return !log.empty() && index < log.front().index; }

const Entry* EntryAt(const Entries& log, Index index) {
  if (log.empty() || index < log.front().index || index > log.back().index) return nullptr;
  return &log[index - log.front().index];
}

bool Lacks(const Entries& log, const AcknowledgedWrite& write) {
  const Entry* entry = EntryAt(log, write.at.index);
  return entry == nullptr ? !IsCompacted(log, write.at.index) : entry->data.view() != write.command;
}

// Describes what the logs contain at `index`, for example "index 7 now holds nothing on n1; put k1=b of term 3 on n2".
std::string DescribeIndex(Index index, const NodeLogs& logs) {
  std::map<std::string, std::vector<NodeId>> by_content;
  for (const auto& [node, log] : logs) {
    const Entry* entry = EntryAt(log, index);
    std::string content = IsCompacted(log, index) ? "a snapshot" : "nothing";
    if (entry != nullptr) content = absl::StrCat(CommandText(*entry), " of term ", entry->term.value);
    by_content[content].push_back(node);
  }
  std::string text = absl::StrCat("index ", index.value, " now holds ");
  const char* separator = "";
  for (const auto& [content, nodes] : by_content) {
    absl::StrAppend(&text, separator, content, " on ", absl::StrJoin(nodes, ", "));
    separator = "; ";
  }
  return text;
}

std::string Describe(const AcknowledgedWrite& write) {
  return absl::StrCat(CommandText(write.command), " was acknowledged by ", write.by, " at index ", write.at.index.value,
                      " (term ", write.at.term.value, ")");
}

}  // namespace

Operation::Outcome OutcomeOf(Operation::Kind kind, const absl::Status& status) {
  if (status.ok()) return Operation::Outcome::kOk;
  const bool certain = absl::IsFailedPrecondition(status) || absl::IsResourceExhausted(status) ||
                       absl::IsAborted(status) || kind == Operation::Kind::kGet;
  return certain ? Operation::Outcome::kFailed : Operation::Outcome::kUnknown;
}

bool IsInSyncWith(const NodeStatus& leader, const NodeStatus& node) {
  const bool follows = node.term == leader.term && node.leader == leader.id && node.last_index == leader.last_index;
  return follows && node.commit_index == node.last_index && node.last_applied == node.last_index;
}

std::vector<Anomaly> CheckFinalGuarantees(const History& history, const std::vector<AcknowledgedWrite>& writes,
                                          const std::optional<NodeLogs>& logs) {
  std::vector<Anomaly> checked;
  if (logs) {
    checked.push_back({kDurability, FindLostWrites(writes, *logs)});
    checked.push_back({kOneWritePerIndex, FindDuplicateIndexes(writes)});
    checked.push_back({kLogMatching, FindLogMismatches(*logs)});
  }
  checked.push_back({kLinearizability, FindLinearizabilityViolations(history)});
  return checked;
}

std::vector<Counterexample> FindLostWrites(const std::vector<AcknowledgedWrite>& writes, const NodeLogs& logs) {
  std::vector<Counterexample> lost;
  for (const AcknowledgedWrite& write : writes) {
    std::vector<NodeId> without;
    for (const auto& [node, log] : logs) {
      if (Lacks(log, write)) without.push_back(node);
    }
    if (without.empty()) continue;
    const std::string where = without.size() == logs.size()
                                  ? "is in no log"
                                  : absl::StrCat("is not in the log of ", absl::StrJoin(without, ", "));
    lost.push_back(
        {absl::StrCat(Describe(write), " and ", where, ": ", DescribeIndex(write.at.index, logs)), {write.operation}});
  }
  return lost;
}

std::vector<Counterexample> FindDuplicateIndexes(const std::vector<AcknowledgedWrite>& writes) {
  std::vector<Counterexample> found;
  std::map<Index, const AcknowledgedWrite*> first;
  for (const AcknowledgedWrite& write : writes) {
    const auto [known, is_first] = first.emplace(write.at.index, &write);
    if (is_first) continue;
    const AcknowledgedWrite& other = *known->second;
    found.push_back({absl::StrCat(Describe(other), ", and ", Describe(write)), {other.operation, write.operation}});
  }
  return found;
}

std::vector<Counterexample> FindLogMismatches(const NodeLogs& logs) {
  struct Known {
    const Entry* entry;
    NodeId node;
  };
  std::vector<Counterexample> found;
  std::map<LogPosition, Known> known;
  for (const auto& [node, log] : logs) {
    for (const Entry& entry : log) {
      const auto [other, is_first] = known.emplace(entry.position(), Known{&entry, node});
      if (is_first || other->second.entry->data == entry.data) continue;
      found.push_back({absl::StrCat("at index ", entry.index.value, " and term ", entry.term.value, " the log of ",
                                    other->second.node, " holds ", CommandText(*other->second.entry), ", that of ",
                                    node, " holds ", CommandText(entry)),
                       {}});
    }
  }
  return found;
}

std::vector<Counterexample> FindLinearizabilityViolations(const History& history) {
  LinearizabilityVerdict verdict = CheckLinearizable(history);
  if (verdict.result != Linearizability::kViolated) return {};
  return {{Printable(verdict.explanation + verdict.longest_order), std::move(verdict.operations)}};
}

std::string CommandText(const Entry& entry) {
  return entry.type == EntryType::kConfig ? "a cluster configuration" : CommandText(entry.data.view());
}

std::string CommandText(std::string_view data) { return Printable(EncodedCommandText(data)); }

}  // namespace raftly
