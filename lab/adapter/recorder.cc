#include "lab/adapter/recorder.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raftly/advanced/core_event.h"

namespace raftly::foreign {
namespace {

std::string LabelOfWrite(CommandId command) { return absl::StrCat("x=", command); }
std::string CommandText(CommandId command) {
  return command == kNoCommand ? "a no-op" : "put " + LabelOfWrite(command);
}

field::Json EntriesAfter(const WholeLog& log, size_t index) {
  auto entries = field::Json::array();
  for (; index < log.size(); ++index) {
    const ReportedEntry entry = log[index].value_or(ReportedEntry());
    const EntryKind kind = entry.command == kNoCommand ? EntryKind::kNoOp : EntryKind::kWrite;
    entries.push_back({index + 1, entry.term, CommandText(entry.command), kind});
    if (kind == EntryKind::kWrite) entries.back().push_back(LabelOfWrite(entry.command));
  }
  return entries;
}

}  // namespace

RunRecorder::RunRecorder(const Experiment& experiment, const Greeting& greeting)
    : Trace(IdsOf(experiment), nullptr), experiment_(experiment), greeting_(greeting) {
  for (const NodeId& id : IdsOf(experiment)) nodes_.push_back({id});
  histories_.resize(nodes_.size());
  UseClockOf(clock_);
  Add(EventType::kAdapter, {});
}

void RunRecorder::OnStart(size_t node) {
  Add(EventType::kProcess, {{field::kNode, nodes_[node].id}, {field::kWhat, "started"}});
  nodes_[node].commit = nodes_[node].applied = histories_[node].traced_commit = 0;
  starting_ = node;
}

void RunRecorder::OnCrash(size_t node) {
  Add(EventType::kProcess, {{field::kNode, nodes_[node].id}, {field::kWhat, "killed"}});
  nodes_[node].role = Role::kFollower;
  for (auto& [command, write] : writes_) {
    if (write.node == node) write.node.reset();
  }
}

void RunRecorder::OnLinks(const std::vector<std::pair<NodeId, NodeId>>& cut) {
  Add(EventType::kLinks, {{field::kCut, cut}});
  const auto is_one_way = [&](const auto& link) {
    return std::ranges::count(cut, std::pair(link.second, link.first)) == 0;
  };
  checker_.OnOneWayCut(std::ranges::any_of(cut, is_one_way));
}

void RunRecorder::OnPropose(size_t node, CommandId command) {
  checker_.OnProposed(command);
  const uint64_t number = writes_.size() + 1;
  const Fields call = {{field::kOp, number},
                       {field::kClient, static_cast<int>(number)},
                       {field::kAttempt, 1},
                       {field::kNode, nodes_[node].id},
                       {field::kDo, "put"},
                       {field::kKey, "x"},
                       {field::kValue, absl::StrCat(command)},
                       {field::kText, CommandText(command)},
                       {field::kLabel, LabelOfWrite(command)}};
  writes_[command] = {number, Add(EventType::kCall, call), node};
}

std::optional<size_t> RunRecorder::leader() const {
  std::optional<size_t> leader;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].role == Role::kLeader && (!leader || nodes_[i].term > nodes_[*leader].term)) leader = i;
  }
  return leader;
}

// The events of a reply happen together, and an adapter may list them in any order. So this function first brings all
// logs up to date, and then records the changes in the order in which Raft makes them.
absl::Status RunRecorder::OnReports(const Reports& reports) {
  if (const auto copy = std::exchange(arriving_, std::nullopt)) RecordArrival(*copy, reports);
  std::vector<Changes> changes(nodes_.size());
  for (const Reports::Log& log : reports.logs) {
    ReplaceLog(log);
    changes[log.node].log = true;
  }
  for (const Reports::Apply& apply : reports.applies) CheckApply(apply, changes[apply.node]);
  for (const Reports::Abort& abort : reports.aborts) {
    for (const uint64_t index : changes[abort.node].installed) RecordSnapshot(nodes_[abort.node], "installed", index);
    checker_.Report(Rule::kNoAbort, absl::StrCat(nodes_[abort.node].id, " aborts: ", abort.text));
  }
  // A node that aborts may not have reported all its changes.
  if (!reports.aborts.empty()) return absl::OkStatus();
  for (size_t node = 0; node < nodes_.size(); ++node) {
    if (!changes[node].log) continue;
    if (absl::Status status = FillInCompacted(node, reports); !status.ok()) return status;
  }
  if (absl::Status status = CheckAnnounced(reports); !status.ok()) return status;
  for (const Reports::State& state : reports.states) {
    if (starting_ == state.node) RecordRecovery(state);
    RecordState(state, changes[state.node]);
  }
  if (starting_) return absl::InvalidArgumentError("has not reported the \"state\" of the node that it has started");
  for (size_t node = 0; node < nodes_.size(); ++node) RecordLog(node, changes[node]);
  for (size_t node = 0; node < nodes_.size(); ++node) RecordCommit(node, changes[node]);
  for (const Reports::Apply& apply : reports.applies) RecordApply(apply);
  return absl::OkStatus();
}

// An adapter may repeat a state or a log that has not changed.
bool RunRecorder::ChangesAnyNode(const Reports& reports) const {
  const auto is_new_state = [&](const Reports::State& state) {
    const ReportedNode& node = nodes_[state.node];
    return state.term != node.term || state.role != histories_[state.node].reported_role ||
           state.commit != node.commit || (greeting_.reports_vote && state.vote != node.vote);
  };
  const auto is_new_log = [&](const Reports::Log& log) {
    const WholeLog& known = nodes_[log.node].log;
    return known.size() != log.from - 1 + log.entries.size() ||
           !std::equal(log.entries.rbegin(), log.entries.rend(), known.rbegin());
  };
  return !reports.applies.empty() || !reports.aborts.empty() || std::ranges::any_of(reports.states, is_new_state) ||
         std::ranges::any_of(reports.logs, is_new_log);
}

void RunRecorder::RecordArrival(const Transmission& copy, const Reports& reports) {
  if (copy.delivery == Delivery::kOnTime || !ChangesAnyNode(reports)) return OnArrived(copy.number);
  Add(EventType::kArrived, {{field::kN, copy.number},
                            {field::kWhat, copy.delivery == Delivery::kLate ? "late" : "duplicate"},
                            {field::kFrom, nodes_[copy.message.from].id},
                            {field::kTo, nodes_[copy.message.to].id},
                            {field::kKind, copy.message.text},
                            {field::kMs, std::chrono::duration<double, std::milli>(copy.sent_at).count()}});
}

void RunRecorder::RecordSnapshot(const ReportedNode& node, const char* what, uint64_t index) {
  Add(EventType::kSnapshot, {{field::kNode, node.id},
                             {field::kWhat, what},
                             {field::kIndex, index},
                             {field::kTerm, node.At(index).value_or(ReportedEntry()).term}});
}

// A check would pass without looking at anything if the adapter announced a report and never sent it.
absl::Status RunRecorder::CheckAnnounced(const Reports& reports) {
  has_seen_log_ = has_seen_log_ || !reports.logs.empty();
  bool leads = false;
  for (const Reports::State& state : reports.states) {
    has_seen_vote_ = has_seen_vote_ || !state.vote.empty();
    has_seen_commit_ = has_seen_commit_ || state.commit > 0;
    leads = leads || state.role == Role::kLeader;
  }
  const bool applies = std::ranges::any_of(reports.applies, [](const auto& one) { return one.command != kNoCommand; });
  const auto missing = [](const char* report, const char* although) {
    return absl::InvalidArgumentError(
        absl::StrCat("lists \"", report, "\" in its greeting, but has reported none, although ", although));
  };
  if (leads && greeting_.reports_vote && !has_seen_vote_) return missing("vote", "a node leads");
  if (applies && greeting_.reports_log && !has_seen_log_) return missing("log", "a node applies a command");
  if (applies && greeting_.reports_commit && !has_seen_commit_) return missing("commit", "a node applies a command");
  return absl::OkStatus();
}

void RunRecorder::ReplaceLog(const Reports::Log& log) {
  WholeLog& entries = nodes_[log.node].log;
  entries.resize(log.from - 1);
  entries.insert(entries.end(), log.entries.begin(), log.entries.end());
  histories_[log.node].reported_from = log.from;
}

void RunRecorder::CheckApply(const Reports::Apply& apply, Changes& changes) {
  ReportedNode& node = nodes_[apply.node];
  uint64_t& highest = histories_[apply.node].highest_applied;
  if (apply.snapshot) {
    checker_.OnRestore(node, apply.index, *apply.snapshot);
    const bool is_own = starting_ == apply.node || (node.applied == 0 && apply.index <= highest);
    if (!is_own) changes.installed.push_back(apply.index);
    // Some libraries begin with a made-up snapshot that holds only the members.
    if (is_own && now() > Duration()) RecordSnapshot(node, "own", apply.index);
    node.snapshot = apply.index;
    changes.log = greeting_.reports_log;
  } else {
    checker_.OnApply(node, apply.index, apply.command);
  }
  node.applied = apply.index;
  highest = std::max(highest, apply.index);
}

// Returns the entry that a node in `term` must have if it treats `index` as committed. An adapter need not reveal that
// a leader has committed the library's own entry, so the leader's log stands in for such entries.
std::optional<ReportedEntry> RunRecorder::ExpectedEntry(uint64_t index, uint64_t term) const {
  if (index <= checker_.committed().size()) return checker_.committed()[index - 1].entry;
  const auto later = leader_logs_.upper_bound(term);
  if (later == leader_logs_.begin()) return std::nullopt;
  const WholeLog& log = std::prev(later)->second;
  return index <= log.size() ? log[index - 1] : std::nullopt;
}

// A node may load a snapshot, or append, apply and compact entries within one request. It then never reports these
// entries, but they are the committed ones.
absl::Status RunRecorder::FillInCompacted(size_t index_of_node, const Reports& reports) {
  ReportedNode& node = nodes_[index_of_node];
  const uint64_t reported_from = histories_[index_of_node].reported_from;
  uint64_t term = node.term;
  uint64_t commit = node.commit;
  for (const Reports::State& state : reports.states) {
    if (state.node != index_of_node) continue;
    term = state.term;
    commit = state.commit;
  }
  // The node may also have applied the library's own entries, for which an adapter need not report "apply".
  uint64_t applied = std::max(node.snapshot, node.applied);
  for (; greeting_.can_snapshot && (applied < commit || !greeting_.reports_commit); ++applied) {
    const std::optional<ReportedEntry> next = ExpectedEntry(applied + 1, term);
    if (!next || next->command != kNoCommand) break;
  }
  if (node.log.size() < node.snapshot) node.log.resize(node.snapshot);
  for (uint64_t index = 1; index <= std::max(node.snapshot, reported_from - 1); ++index) {
    std::optional<ReportedEntry>& entry = node.log[index - 1];
    if (index <= applied || (!entry && index <= checker_.committed().size())) {
      if (const auto expected = ExpectedEntry(index, term)) entry = expected;
    } else if (!entry) {
      return absl::InvalidArgumentError(absl::StrCat("has reported the log of ", node.id, " from index ", reported_from,
                                                     ", but no \"log\" or \"restore\" event covers index ", index));
    }
  }
  return absl::OkStatus();
}

void RunRecorder::RecordRecovery(const Reports::State& state) {
  ReportedNode& node = nodes_[state.node];
  checker_.OnRestart(node, histories_[state.node].traced_log);
  // Without reports of votes, the story assumes that a candidate votes for itself. It must not miss that vote now.
  if (greeting_.reports_vote || state.term != node.term) node.vote = state.vote;
  node.term = state.term;
  if (greeting_.reports_vote) checker_.OnVote(node, true);
  Add(EventType::kRecovered, {{field::kNode, node.id},
                              {field::kTerm, node.term},
                              {field::kVotedFor, node.vote},
                              {field::kBase, {0, 0}},
                              {field::kEntries, EntriesAfter(node.log, 0)}});
  histories_[state.node].traced_log = node.log;
  starting_.reset();
}

void RunRecorder::RecordState(const Reports::State& state, Changes& changes) {
  ReportedNode& node = nodes_[state.node];
  histories_[state.node].reported_role = state.role;
  const bool new_term = std::exchange(node.term, state.term) != state.term;
  if (new_term) {
    node.vote.clear();
    Add(EventType::kTerm, {{field::kNode, node.id}, {field::kTerm, node.term}});
  }
  // Some libraries call a node a candidate while it only asks for pre-votes.
  const bool pre_votes = state.role == Role::kCandidate && !new_term && node.role != Role::kCandidate;
  const Role role = pre_votes ? Role::kFollower : state.role;
  if (std::exchange(node.role, role) != role || (new_term && role != Role::kFollower)) {
    Fields fields = {{field::kNode, node.id}, {field::kRole, std::string(ToString(role))}, {field::kTerm, node.term}};
    if (role == Role::kCandidate) Add(EventType::kCampaign, fields);
    if (new_term && role == Role::kFollower) {
      fields.Set(field::kWhy, std::string(ToString(RoleReason::kHigherTerm)));
      fields.Set(field::kReason, RoleReason::kHigherTerm);
    }
    Add(EventType::kRole, fields);
    if (role == Role::kCandidate) node.vote = node.id;
    if (role == Role::kLeader) checker_.OnElected(node);
    changes.elected = role == Role::kLeader;
  }
  if (greeting_.reports_vote) {
    if (std::exchange(node.vote, state.vote) != state.vote && !node.vote.empty()) {
      Add(EventType::kVote, {{field::kNode, node.id}, {field::kFor, node.vote}, {field::kTerm, node.term}});
    }
    checker_.OnVote(node, false);
  }
  changes.commit = std::exchange(node.commit, state.commit) < state.commit || changes.commit;
}

void RunRecorder::RecordLog(size_t index_of_node, const Changes& changes) {
  const ReportedNode& node = nodes_[index_of_node];
  for (const uint64_t index : changes.installed) RecordSnapshot(node, "installed", index);
  if (node.role == Role::kLeader && (changes.log || changes.elected)) leader_logs_[node.term] = node.log;
  if (!changes.log) return;
  WholeLog& traced = histories_[index_of_node].traced_log;
  const auto same = static_cast<size_t>(std::ranges::mismatch(traced, node.log).in1 - traced.begin());
  if (same < traced.size())
    Add(EventType::kCut,
        {{field::kNode, node.id}, {field::kFromIndex, same + 1}, {field::kEntryCount, traced.size() - same}});
  if (same < node.log.size()) {
    Add(EventType::kLog, {{field::kNode, node.id}, {field::kEntries, EntriesAfter(node.log, same)}});
    // An adapter reports only entries that would survive a crash.
    Add(EventType::kDurable, {{field::kNode, node.id},
                              {field::kIndex, node.log.size()},
                              {field::kTerm, node.term},
                              {field::kVotedFor, node.vote}});
  }
  for (uint64_t index = same + 1; index <= node.log.size(); ++index) checker_.OnAppended(node, index);
  traced = node.log;
}

void RunRecorder::RecordCommit(size_t index_of_node, const Changes& changes) {
  const ReportedNode& node = nodes_[index_of_node];
  const bool leads = node.role == Role::kLeader;
  if (changes.elected && greeting_.reports_vote) checker_.CheckVotesOf(node);
  if (changes.elected && greeting_.reports_log) checker_.CheckLogOf(node);
  if (leads && changes.commit) checker_.OnLeaderCommits(node);
  // A follower's commit index proves nothing until it applies the entries, because they may still be replaced.
  checker_.OnCommitted(node, std::max(node.applied, leads ? node.commit : 0));
  uint64_t& traced = histories_[index_of_node].traced_commit;
  if (const uint64_t commit = std::max(node.commit, node.applied); commit > traced) {
    Add(EventType::kCommit, {{field::kNode, node.id}, {field::kIndex, traced = commit}});
  }
}

void RunRecorder::RecordApply(const Reports::Apply& apply) {
  const ReportedNode& node = nodes_[apply.node];
  const std::optional<ReportedEntry> entry = node.At(apply.index);
  Fields fields = {{field::kNode, node.id}, {field::kIndex, apply.index}, {field::kTerm, entry ? entry->term : 0}};
  if (apply.snapshot) {
    auto state = field::Json::object();
    if (!apply.snapshot->empty()) state["x"] = absl::StrCat(apply.snapshot->back());
    fields.Set(field::kState, state);
  } else if (apply.command != kNoCommand) {
    fields.Set(field::kKey, "x");
    fields.Set(field::kValue, absl::StrCat(apply.command));
  }
  Add(apply.snapshot ? EventType::kLoaded : EventType::kApply, fields);
  const auto write = writes_.find(apply.command);
  if (write == writes_.end() || write->second.node != apply.node) return;
  write->second.node.reset();
  ++confirmed_;
  checker_.OnConfirmed(apply.command);
  Fields answer = {{field::kOp, write->second.number}, {field::kOutcome, "ok"}, {field::kText, "OK"}};
  if (entry) {
    answer.Set(field::kIndex, apply.index);
    answer.Set(field::kTerm, entry->term);
  }
  Add(EventType::kAnswer, answer);
}

LabResult RunRecorder::Finish() {
  LabResult result{.summary = {.acknowledged = confirmed_, .unknown = writes_.size() - confirmed_}};
  const std::optional<BrokenRule>& broken = checker_.broken();
  for (const auto& [rule, guarantee, missing] : ChecksFor(greeting_)) {
    // Another violation ends the run before the checks of progress have their turn.
    if (!missing.empty() || (rule >= Rule::kProgress && broken && broken->rule < rule)) continue;
    Finding& finding = result.verdicts.emplace_back(LabVerdict{guarantee.name, guarantee.rule, {}}).finding;
    if (!broken || broken->rule != rule) continue;
    finding.text = finding.headline = broken->text;
    if (writes_.contains(broken->command)) finding.events.push_back(writes_[broken->command].call);
    finding.events.push_back(
        Add(EventType::kFinding, {{field::kChecker, guarantee.name}, {field::kText, broken->text}}));
  }
  result.trace = TraceDocument(experiment_, *this, result);
  result.events = notable_events();
  result.times = times();
  return result;
}

}  // namespace raftly::foreign
