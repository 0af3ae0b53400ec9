#include "chaos/story/plain_findings.h"

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "chaos/checkers/guarantee.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/story/narration.h"

namespace raftly {
namespace {

// Returns the plain words for a violation, or nullptr if there are none. FillIn replaces the names in braces, apart
// from
// "{entry}", which describes the log entry that the violation is about.
const char* PlainWordsFor(const Violation& violation) {
  switch (violation.kind) {
    case Violation::kLeaderLacksEntry:
      return "{node} has become leader without {entry}, which is committed. A leader makes all logs match its own, so "
             "{node} would erase that entry.";
    case Violation::kTwoVotes:
      return "{node} has voted twice in term {term}: for {other} and for {actual}. With two votes from one node, two "
             "leaders can be elected in the same term.";
    case Violation::kTwoLeaders:
      return "{other} and {node} are both leaders of term {term}. They can commit different writes at the same place "
             "in the log.";
    case Violation::kTermForgotten:
      return "{node} voted in term {term}, then restarted and forgot. It could vote again in the same "
             "term, and help to elect a second leader.";
    case Violation::kVoteForgotten:
      return "{node} voted for {other} in term {term}, then restarted and forgot. It could vote again "
             "in the same term, and help to elect a second leader.";
    case Violation::kDurableEntryLost:
      return "{node} had reported that {entry} was safe on its disk, but no longer has that entry after its restart. A "
             "leader relies on such reports when it commits.";
    case Violation::kDurableLogDiscarded:
      return "{node} has discarded entries that it had reported as safe on its disk. A leader relies on such reports "
             "when it commits.";
    case Violation::kCommittedWithoutQuorum:
      return "{node} has committed {entry}, although {actual} had it on disk. Without a majority, the next leader may "
             "lack that entry and erase it.";
    case Violation::kOtherEntryCommitted:
      return "{node} has committed {entry} at position {index} of its log, where {other} has committed a different "
             "entry. The nodes no longer agree on what has happened.";
    case Violation::kCommandsDiffer:
      return "Entry {index} on {node} has other contents than it had when {other} first stored it. Raft compares only "
             "the positions and terms of entries, so no node would notice.";
    case Violation::kPreviousTermsDiffer:
      return "{node} has stored {entry} after a different entry than {other} has. Raft assumes that logs with a common "
             "entry are equal up to that entry, so no node would notice.";
    case Violation::kOtherEntryAcknowledged:
    case Violation::kUncommittedEntryAcknowledged:
      if (!violation.key.empty()) {
        return "A node has answered OK to the write {key}={actual}, because position {index} of the log is committed. "
               "But that position does not hold the write, so the client relies on data that does not exist.";
      }
      return "A node has answered OK to a write, because position {index} of the log is committed. But that position "
             "does not hold the write, so the client relies on data that does not exist.";
    case Violation::kStatesDiffer:
      return "{node} has applied the same {index} log entries as another node, but its data is different. Clients "
             "would get different answers from different nodes.";
    case Violation::kLoadedStateDiffers:
      return "{node} has loaded a snapshot that stands for the first {index} log entries, but those entries produce a "
             "different state. The nodes no longer agree.";
    case Violation::kAdditionRepeated:
      return "A client has sent an addition again, and the cluster has applied it twice: {key} is {actual} instead of "
             "{expected}.";
    case Violation::kWriteRepeated:
      if (!violation.key.empty()) {
        return "A client has sent the write {key}={actual} again, because it got no OK. The cluster has applied the "
               "write twice, at positions {other_index} and {index} of the log, and would overwrite any other write in "
               "between.";
      }
      return "A client has sent its write again, and the cluster has applied it twice: at positions {other_index} and "
             "{index} of the log.";
    case Violation::kLateCallRepeated:
      return "A client has sent its write again, and the cluster has applied it twice: the second time at position "
             "{index} of the log.";
    case Violation::kLeaseExpiredEarly:
      return "Lease {number} has expired after {time} ms, although the cluster had promised {limit} ms. Its holder may "
             "still rely on a lock that another client can now take.";
    case Violation::kKeyExpiredEarly:
      return "The key {key} has expired after {time} ms, although the cluster had promised {limit} ms.";
    case Violation::kDisjointQuorums:
      return "Two lists of members are in use at once, and each can form a majority without any node of the other "
             "majority. Both majorities could elect a leader and commit different writes.";
    case Violation::kIllegalTransition:
      return "{node} has changed several voters in one step. A majority of the old voters and a majority of the new "
             "voters may then decide differently.";
    case Violation::kOutdatedConfiguration:
      return "{node} uses a list of members that is not the latest one in its log. It could count the wrong nodes, and "
             "take a minority for a majority.";
    case Violation::kStrangerAdmitted:
      return "The checker has asked {node} for a vote in the name of {other}, which is not a member. {node} has "
             "treated {other} like a member, so an outsider could disturb elections.";
    case Violation::kOldCopyUnnoticed:
      return "{node} runs on an old copy of its data, but takes part as if it had forgotten nothing. It may lack "
             "entries that it has promised to keep.";
    case Violation::kLogCorruptWithoutFault:
      return "A node has found a part of its log missing or corrupt, although no fault has damaged the stored data. "
             "The node itself has left its files in this state.";
    case Violation::kSnapshotCorruptWithoutFault:
      return "{node} has found its snapshot corrupt, although no fault has damaged the stored data. {node} had relied "
             "on a file that was not completely on disk.";
    case Violation::kElectedWithoutQuorum:
      return "{node} has become leader of term {term} without the votes of a majority. Another node could win too.";
    case Violation::kCommitBeyondLog:
      return "{node} has committed position {index} of its log, although that log ends at position {other_index}.";
    case Violation::kOtherEntryApplied:
      return "{node} has applied another entry than the one that is committed at position {index} of the log.";
    case Violation::kNonVoterCampaigns:
      return "{node} has started an election, although it is not a voter.";
    case Violation::kUncommittedBase:
    case Violation::kUncommittedSnapshotLoaded:
      return "{node} uses a snapshot that ends at position {index} of the log, but with another entry than the "
             "committed one. The nodes no longer agree on what has happened.";
    case Violation::kDataCorruptWithoutFault:
      return "A node has found its data corrupt, although no fault has damaged it.";
    case Violation::kRepairAbandoned:
      return "{node} has given up repairing its data, although other nodes have intact copies.";
    case Violation::kSumDiffers:
      return "{key} is {actual}, although the clients' additions sum up to {expected}.";
    case Violation::kWrongVersion:
      return "A node has told a client that its write is at position {index} of the log, but another command is "
             "committed there.";
    case Violation::kWatcherDiffers:
      return "A client that follows all changes has ended up with other data than the node that it follows.";
    case Violation::kTooManyElections:
      return "The cluster has held {number} elections in {time} ms, although no new fault has occurred.";
    case Violation::kNoProgress:
      return "The cluster has committed nothing for {time} ms, although a majority was healthy and connected: "
             "{actual}.";
    default:
      return nullptr;
  }
}

// Whether the violation's `index` and `term` name a log entry that has been lost or contradicted.
bool IsAboutEntry(const Violation& violation) {
  constexpr Violation::Kind kKinds[] = {Violation::kLeaderLacksEntry,       Violation::kDurableEntryLost,
                                        Violation::kCommittedWithoutQuorum, Violation::kOtherEntryCommitted,
                                        Violation::kCommandsDiffer,         Violation::kPreviousTermsDiffer};
  return std::ranges::count(kKinds, violation.kind) > 0;
}

// A client's operation as the trace shows it.
struct TracedOperation {
  const TraceEvent* call = nullptr;
  const TraceEvent* answer = nullptr;  // null if the run ended first

  bool is_read() const { return call->Get(field::kDo) == "get"; }
  bool succeeded() const { return answer != nullptr && answer->Get(field::kOutcome) == "ok"; }
  bool Precedes(const TracedOperation& other) const { return succeeded() && answer->position < other.call->position; }
  std::string label() const { return CallLabel(*call); }
  void AddTo(std::vector<size_t>& evidence) const {
    evidence.push_back(call->position);
    if (answer != nullptr) evidence.push_back(answer->position);
  }
};

std::vector<TracedOperation> OperationsOf(const TraceEvents& events) {
  std::vector<TracedOperation> operations;
  std::map<uint64_t, size_t> by_number;
  for (const TraceEvent& event : events) {
    if (event.type == EventType::kCall) {
      by_number[event.Get(field::kOp)] = operations.size();
      operations.push_back({&event});
    } else if (const auto found = by_number.find(event.Get(field::kOp));
               event.type == EventType::kAnswer && found != by_number.end()) {
      operations[found->second].answer = &event;
    }
  }
  return operations;
}

// Returns the version of the key on which the answer to `operation` is based, or nullopt if the answer does not say.
std::optional<uint64_t> VersionSeenBy(const TracedOperation& operation) {
  const bool reports_key = operation.is_read() || operation.answer->Get(field::kOutcome) == "rejected";
  const TraceEvent& event = reports_key ? *operation.answer : *operation.call;
  return event.Find(reports_key ? field::kVersion : field::kIfVersion);
}

// Returns the latest write that was confirmed before `operation` began, and that is newer than the data on which the
// answer to `operation` is based. Returns nullptr if there is no such write.
const TracedOperation* MissedWrite(const std::vector<TracedOperation>& operations, const TracedOperation& operation) {
  const std::string key = operation.call->Get(field::kKey);
  const std::optional<uint64_t> seen = VersionSeenBy(operation);
  for (auto write = operations.rbegin(); seen && write != operations.rend(); ++write) {
    if (write->is_read() || write->call->Get(field::kKey) != key || !write->Precedes(operation)) continue;
    // An absent key has version 0, so a later deletion or the end of a lease would explain that answer.
    const auto may_delete_later = [&](const TracedOperation& other) {
      const std::string verb = other.call->Get(field::kDo);
      return (verb == "txn" || (verb == "delete" && other.call->Get(field::kKey) == key)) && !other.Precedes(*write) &&
             other.call->position < operation.answer->position;
    };
    const bool may_expire = std::ranges::any_of(operations, [&](const TracedOperation& other) {
      return other.call->Get(field::kKey) == key && other.call->Has(field::kLease);
    });
    if (*seen == 0 && (may_expire || std::ranges::any_of(operations, may_delete_later))) continue;
    if (write->answer->Get(field::kVersion) > *seen) return &*write;
  }
  return nullptr;
}

// Returns another successful write that had the same condition as `write`, or nullptr if there is none.
const TracedOperation* RivalWrite(const std::vector<TracedOperation>& operations, const TracedOperation& write) {
  // Version 0 stands for an absent key, and a key can be absent more than once.
  if (write.call->Get(field::kIfVersion) == 0) return nullptr;
  const auto rival = std::find_if(operations.begin(), operations.end(), [&](const TracedOperation& other) {
    return other.call != write.call && other.succeeded() &&
           other.call->Get(field::kKey) == write.call->Get(field::kKey) &&
           other.call->Get(field::kIfVersion) == write.call->Get(field::kIfVersion);
  });
  return rival == operations.end() ? nullptr : &*rival;
}

// The last event of the evidence belongs to the operation that the linearizability checker could not explain.
void ExplainHistory(Finding& finding, const TraceEvents& events) {
  const std::vector<TracedOperation> operations = OperationsOf(events);
  const auto last = std::find_if(operations.begin(), operations.end(), [&](const TracedOperation& operation) {
    return operation.answer != nullptr && !finding.events.empty() &&
           operation.answer->position == finding.events.back();
  });
  if (last == operations.end()) return;
  const std::string client = absl::StrCat("Client ", last->call->Get(field::kClient));
  const TracedOperation* other = nullptr;
  if ((other = MissedWrite(operations, *last)) != nullptr) {
    finding.headline =
        absl::StrCat(client, " got an answer based on outdated data. The answer ignores ", RequestOf(*other->call),
                     ", which was confirmed before the client sent its request.");
    if (!last->is_read() && VersionSeenBy(*last) > 0u) {
      absl::StrAppend(&finding.headline, " The node saw version ", *VersionSeenBy(*last), " of ",
                      last->call->Get(field::kKey), ", but that write had created version ",
                      other->answer->Get(field::kVersion), ".");
    }
  } else if (last->succeeded() && (other = RivalWrite(operations, *last)) != nullptr) {
    finding.headline = absl::StrCat("The writes ", other->label(), " and ", last->label(),
                                    " both required the same version of the key, and both got an OK. Each of them "
                                    "changes the version, so one of them had to fail.");
  } else {
    finding.headline = absl::StrCat(client, " got an impossible answer to ", RequestOf(*last->call),
                                    ". A single server could not have given that answer, in whichever order it had "
                                    "handled the requests that overlap in time.");
    return;
  }
  finding.events.clear();
  other->AddTo(finding.events);
  last->AddTo(finding.events);
}

std::string NameOfEntry(const std::optional<ViewEntry>& entry, uint64_t index) {
  if (!entry) return absl::StrCat("log entry ", index);
  if (entry->is_write()) return absl::StrCat("the write ", EntryLabel(*entry));
  const std::string label = EntryLabel(*entry);
  return label.empty() ? absl::StrCat("the empty entry that begins term ", entry->term)
                       : absl::StrCat("log entry ", index, " (\"", label, "\")");
}

void ExplainReport(Finding& finding, const TraceEvents& events) {
  const char* words = finding.violation ? PlainWordsFor(*finding.violation) : nullptr;
  if (words == nullptr) return;
  const Violation& violation = *finding.violation;
  const std::optional<ViewEntry> entry = EntryNamedBy(finding, events);
  finding.headline = absl::StrReplaceAll(Printable(FillIn(words, violation)),
                                         {{"{entry}", NameOfEntry(entry, violation.index.value)}});
  const std::vector<TracedOperation> operations = OperationsOf(events);
  const auto wrote_entry = [&](const TracedOperation& one) {
    const TraceEvent& call = *one.call;
    if (entry) return call.Get(field::kText) == entry->command;
    return call.Get(field::kDo) == "put" && call.Get(field::kKey) == violation.key &&
           call.Get(field::kValue) == violation.actual;
  };
  // If several clients have sent the same command, the trace does not say whose command the entry holds.
  if (std::count_if(operations.begin(), operations.end(), wrote_entry) != 1) return;
  std::vector<size_t> evidence;
  std::find_if(operations.begin(), operations.end(), wrote_entry)->AddTo(evidence);
  finding.events.insert(finding.events.begin(), evidence.begin(), evidence.end());
}

}  // namespace

std::optional<ViewEntry> EntryNamedBy(const Finding& finding, const TraceEvents& events) {
  if (!finding.violation || !IsAboutEntry(*finding.violation)) return std::nullopt;
  for (const TraceEvent& event : events) {
    if (event.type != EventType::kLog) continue;
    for (const ViewEntry& entry : EntriesOf(event)) {
      if (entry.index == finding.violation->index.value && entry.term == finding.violation->term.value) return entry;
    }
  }
  return std::nullopt;
}

Finding Explained(const LabVerdict& verdict, const TraceEvents& events) {
  Finding finding = verdict.finding;
  if (verdict.holds() || !finding.headline.empty()) return finding;
  verdict.checker == kLinearizability.name ? ExplainHistory(finding, events) : ExplainReport(finding, events);
  if (finding.headline.empty()) finding.headline = absl::StrCat("A checker reports a violation: ", finding.text, ".");
  return finding;
}

}  // namespace raftly
