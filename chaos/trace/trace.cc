#include "chaos/trace/trace.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/json_writer.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/sim/sim_node.h"
#include "chaos/trace/trace_fields.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

using Fields = Trace::Fields;

// A node's steps within this time after a message has arrived count as its reaction.
constexpr Duration kReactionTime = std::chrono::microseconds(500);

std::string_view NameOf(SimObserver::Process what) {
  switch (what) {
    case SimObserver::Process::kStarted:
      return "started";
    case SimObserver::Process::kKilled:
      return "killed";
    case SimObserver::Process::kPowerLost:
      return "power_lost";
    case SimObserver::Process::kPaused:
      return "paused";
    case SimObserver::Process::kResumed:
      return "resumed";
    case SimObserver::Process::kStartFailed:
      return "refused_to_start";
    case SimObserver::Process::kLostDirectory:
      return "lost_directory";
    case SimObserver::Process::kAborted:
      break;
  }
  return "aborted";
}

std::string_view NameOf(SimObserver::Lost why) {
  switch (why) {
    case SimObserver::Lost::kCut:
      return "cut";
    case SimObserver::Lost::kChance:
      return "chance";
    case SimObserver::Lost::kDropped:
      return "dropped";
    case SimObserver::Lost::kDown:
      break;
  }
  return "down";
}

}  // namespace

size_t Trace::Add(EventType type, const Fields& fields) {
  const EventSchema& schema = SchemaOf(type);
  for (auto item = fields.json().begin(); item != fields.json().end(); ++item) {
    RAFTLY_CHECK(std::ranges::count(schema.fields, item.key(), &EventSchema::Field::name) > 0,
                 "an event must have only the fields of its type");
  }
  const Duration now = this->now();
  // A step ends when the scheduler runs a task, and also when time passes without one. Both numbers only grow.
  const uint64_t progress = scheduler_->events() + static_cast<uint64_t>(now.count());
  if (std::exchange(scheduler_events_, progress) != progress) ++step_;
  std::string line = absl::StrFormat("{\"t\":%d.%06d,\"s\":%d,\"e\":\"%s\"", now.count() / 1'000'000,
                                     now.count() % 1'000'000, step_, std::string(schema.name));
  if (!fields.json().empty()) {
    // Replace bytes that are not UTF-8: commands may contain binary data.
    line.append(1, ',').append(Dump(fields.json()).substr(1));
  } else {
    line.append(1, '}');
  }
  if (events_.size() + line.size() > kMaxTraceBytes) full_ = true;
  if (full_) return size_;
  if (size_ > 0) events_.append(",\n");
  events_.append(line);
  times_.push_back(now);
  const bool routine_message = (type == EventType::kArrived && !fields.Has(field::kWhat)) ||
                               (type == EventType::kLost && fields.Get(field::kWhy) != NameOf(Lost::kDropped)) ||
                               (type == EventType::kSent && !fields.Has(field::kWhy));
  if (!routine_message && type != EventType::kApply && type != EventType::kCore) {
    notable_events_.push_back({fields, size_, now, type});
    const auto last = last_arrivals_.find(fields.Get(field::kNode));
    if (last != last_arrivals_.end() && now - last->second.arrived <= kReactionTime)
      notable_events_.back().request_time = last->second.request_time;
  }
  return size_++;
}

size_t Trace::AddFinding(const char* checker, const Violation& violation) {
  return Add(EventType::kFinding, {{field::kChecker, checker},
                                   {field::kText, Printable(ToString(violation))},
                                   {field::kProperty, std::string(violation.property().id)}});
}

// ---- Messages ------------------------------------------------------------------------------------------------------

void Trace::OnSent(const Message& message) {
  Fields fields = {{field::kN, message.number}, {field::kFrom, id(message.from)}, {field::kTo, id(message.to)}};
  if (message.answers > 0) fields.Set(field::kAnswers, message.answers);
  AddContent(fields, message, describe_);
  Add(EventType::kSent, fields);
  const auto request = messages_.find(message.answers);
  messages_[message.number] = {message.to, request != messages_.end() ? request->second.request_time : now()};
  if (!ended_) ++summary_.messages;
}

void Trace::OnArrived(uint64_t number) {
  Add(EventType::kArrived, {{field::kN, number}});
  if (const auto message = messages_.find(number); message != messages_.end()) {
    message->second.arrived = now();
    last_arrivals_[id(message->second.to)] = message->second;
  }
}

void Trace::OnLost(uint64_t number, Lost why) {
  Add(EventType::kLost, {{field::kN, number}, {field::kWhy, std::string(NameOf(why))}});
  if (!ended_) ++summary_.messages_lost;
}

// ---- Nodes ---------------------------------------------------------------------------------------------------------

void Trace::OnProcess(int node, Process what, Cause cause, const std::string& why) {
  Fields fields = {{field::kNode, id(node)}, {field::kWhat, std::string(NameOf(what))}};
  if (!why.empty()) fields.Set(field::kWhy, why);
  if (cause != Cause::kOther) fields.Set(field::kCause, cause);
  Add(EventType::kProcess, fields);
  if (what == Process::kAborted && !ended_) ++summary_.aborted;
}

void Trace::OnRecovered(int node, const Wal::OpenResult& opened) {
  Node& known = of(node);
  known.core = {};
  known.deferred_commit.reset();
  known.base = opened.base;
  known.last = known.durable = opened.entries.empty() ? opened.base.index : opened.entries.back().index;
  known.term = known.durable_term = opened.hard_state.term;
  known.durable_vote = opened.hard_state.voted_for;
  Add(EventType::kRecovered, {{field::kNode, id(node)},
                              {field::kTerm, opened.hard_state.term.value},
                              {field::kVotedFor, opened.hard_state.voted_for},
                              {field::kBase, {opened.base.index.value, opened.base.term.value}},
                              {field::kEntries, ListOf(opened.entries, describe_)},
                              {field::kTornBytes, opened.torn_tail ? opened.torn_tail->bytes : 0}});
}

void Trace::OnOutput(int node, const Output& output, const RaftCore&) {
  of(node).installs_snapshot = std::ranges::any_of(
      output.events, [](const CoreEvent& event) { return std::holds_alternative<SnapshotInstalled>(event); });
}

void Trace::OnCoreEvent(int node, const CoreEvent& event) {
  if (const auto* e = std::get_if<RoleChanged>(&event)) {
    Add(EventType::kRole, {{field::kNode, id(node)},
                           {field::kRole, std::string(ToString(e->to))},
                           {field::kTerm, e->term.value},
                           {field::kWhy, std::string(ToString(e->reason))},
                           {field::kReason, e->reason}});
    if (e->to == Role::kLeader && !ended_) ++summary_.leader_changes;
  } else if (const auto* leader = std::get_if<LeaderChanged>(&event)) {
    Add(EventType::kLeader,
        {{field::kNode, id(node)}, {field::kLeader, leader->leader}, {field::kTerm, leader->term.value}});
  } else if (const auto* campaign = std::get_if<ElectionStarted>(&event)) {
    Add(EventType::kCampaign, {{field::kNode, id(node)},
                               {field::kRole, std::string(ToString(campaign->role))},
                               {field::kTerm, campaign->term.value}});
    if (campaign->role == Role::kCandidate && !ended_) ++summary_.elections;
  } else if (const auto* vote = std::get_if<VoteCast>(&event)) {
    Add(EventType::kVote, {{field::kNode, id(node)}, {field::kFor, vote->candidate}, {field::kTerm, vote->term.value}});
  } else if (const auto* rejected = std::get_if<VoteRejected>(&event)) {
    Add(EventType::kNoVote, {{field::kNode, id(node)},
                             {field::kFor, rejected->candidate},
                             {field::kTerm, rejected->term.value},
                             {field::kPreVote, rejected->pre_vote},
                             {field::kWhy, std::string(ToString(rejected->why))},
                             {field::kRejection, rejected->why}});
  } else if (const auto* cut = std::get_if<LogTruncated>(&event)) {
    of(node).last = std::min(of(node).last, Index{cut->from.value - 1});
    of(node).durable = std::min(of(node).durable, of(node).last);
    Add(EventType::kCut, {{field::kNode, id(node)},
                          {field::kFromIndex, cut->from.value},
                          {field::kEntryCount, cut->entries},
                          {field::kLeader, cut->leader}});
  } else if (const auto* commit = std::get_if<CommitAdvanced>(&event)) {
    // Until OnStep(), the trace still shows the entries that a snapshot replaces. They must not appear as committed.
    if (of(node).installs_snapshot) {
      of(node).deferred_commit = commit->commit;
    } else {
      Add(EventType::kCommit, {{field::kNode, id(node)}, {field::kIndex, commit->commit.value}});
    }
    if (!ended_) summary_.committed = std::max(summary_.committed, commit->commit.value);
  } else if (const auto* installed = std::get_if<SnapshotInstalled>(&event)) {
    const LogPosition at = installed->last_included;
    Add(EventType::kSnapshot, {{field::kNode, id(node)},
                               {field::kWhat, "installed"},
                               {field::kIndex, at.index.value},
                               {field::kTerm, at.term.value}});
  } else if (const auto* transfer = std::get_if<LeadershipTransferEvent>(&event);
             transfer != nullptr && transfer->what == LeadershipTransferEvent::Phase::kBegun) {
    const RoleReason reason = transfer->why.value_or(RoleReason::kLeadershipTransfer);
    Add(EventType::kTransfer, {{field::kNode, id(node)},
                               {field::kTo, transfer->to},
                               {field::kWhy, std::string(ToString(reason))},
                               {field::kReason, reason}});
  } else if (const auto* sending = std::get_if<SnapshotTransferEvent>(&event);
             sending != nullptr && sending->what == SnapshotTransferEvent::Phase::kBegun) {
    const LogPosition at = sending->last_included;
    Add(EventType::kSnapshot, {{field::kNode, id(node)},
                               {field::kWhat, "sends"},
                               {field::kIndex, at.index.value},
                               {field::kTerm, at.term.value},
                               {field::kTo, sending->peer}});
    if (!ended_) ++summary_.snapshots_sent;
  } else if (!std::holds_alternative<ConfigurationChanged>(event)) {
    Add(EventType::kNote, {{field::kNode, id(node)}, {field::kText, Describe(event)}});
  }
}

// Adds a "members" event to the trace if the node's cluster configuration has changed. The initial configuration does
// not count as a change.
void Trace::NoteConfiguration(int node, const RaftCore& core) {
  std::optional<Configuration>& known = of(node).members;
  const Configuration& now = core.configuration();
  if (now == known) return;
  const bool starts = !known.has_value();
  known = now;
  if (starts) return;
  Fields fields = {
      {field::kNode, id(node)}, {field::kAt, core.configuration_index().value}, {field::kVoters, now.voters}};
  if (now.joint()) fields.Set(field::kOutgoing, now.outgoing);
  if (!now.learners.empty()) fields.Set(field::kLearners, now.learners);
  Add(EventType::kMembers, fields);
}

void Trace::NoteLog(int node, const Log& log) {
  Node& known = of(node);
  if (log.base().index > known.base.index) {
    known.base = log.base();
    known.last = std::max(known.last, known.base.index);
    Add(EventType::kBase,
        {{field::kNode, id(node)}, {field::kIndex, known.base.index.value}, {field::kTerm, known.base.term.value}});
  }
  // Add the missing "cut" event: the core reports none when it discards a log that conflicts with a snapshot.
  if (log.last().index < known.last) {
    const Index last = log.last().index;
    Add(EventType::kCut, {{field::kNode, id(node)},
                          {field::kFromIndex, last.value + 1},
                          {field::kEntryCount, known.last - last},
                          {field::kLeader, ""}});
  }
  if (log.last().index > known.last) {
    const Entries appended = log.From(std::max(known.last + 1, log.first_in_memory()));
    for (const Entry& entry : appended) {
      entries_.try_emplace(entry.position(), KnownEntry{entry, log.TermAt(Index{entry.index.value - 1})});
    }
    Add(EventType::kLog, {{field::kNode, id(node)}, {field::kEntries, ListOf(appended, describe_)}});
  }
  known.last = log.last().index;
}

void Trace::NoteDurable(int node, const RaftCore& core) {
  Node& known = of(node);
  const bool hard_state_synced =
      !core.HasUnsyncedHardState() && (core.term() != known.durable_term || core.voted_for() != known.durable_vote);
  if (!hard_state_synced && core.stable() == known.durable) return;
  known.durable = core.stable();
  if (hard_state_synced) {
    known.durable_term = core.term();
    known.durable_vote = core.voted_for();
  }
  Add(EventType::kDurable, {{field::kNode, id(node)},
                            {field::kIndex, known.durable.value},
                            {field::kTerm, known.durable_term.value},
                            {field::kVotedFor, known.durable_vote}});
}

void Trace::NoteCore(int node, const RaftCore& core) {
  Fields fields = {{field::kNode, id(node)}, {field::kVotedFor, core.voted_for()}};
  // Except on a leader and during a leadership transfer, a core's next deadline is that of its election timer.
  if (core.role() != Role::kLeader && !core.transferring_leadership() && core.next_deadline() != kNever) {
    fields.Set(field::kDeadline, static_cast<double>(core.next_deadline().time_since_epoch().count()) / 1e6);
  }
  field::Json peers;
  for (const auto& [peer, progress] : core.progress()) peers[peer] = {progress.next().value, progress.match().value};
  if (!peers.empty()) fields.Set(field::kProgress, peers);
  if (std::exchange(of(node).core, fields) != fields) Add(EventType::kCore, fields);
}

void Trace::OnStep(int node, const RaftCore& core) {
  if (!ended_) summary_.highest_term = std::max(summary_.highest_term, core.term().value);
  if (std::exchange(of(node).term, core.term()) != core.term()) {
    Add(EventType::kTerm, {{field::kNode, id(node)}, {field::kTerm, core.term().value}});
  }
  NoteLog(node, core.log());
  if (const auto commit = std::exchange(of(node).deferred_commit, std::nullopt)) {
    Add(EventType::kCommit, {{field::kNode, id(node)}, {field::kIndex, commit->value}});
  }
  NoteConfiguration(node, core);
  NoteDurable(node, core);
}

Entries Trace::CompleteLog(int node, Entries tail) const {
  // By Log Matching (§5.3), the index and term of one entry determine all entries before it.
  Entries log;
  auto known = entries_.find(tail.empty() ? nodes_[static_cast<size_t>(node)].base : tail.front().position());
  while (known != entries_.end()) {
    const Entry& entry = known->second.entry;
    if (tail.empty() || entry.index < tail.front().index) log.push_back(entry);
    known = entries_.find({known->second.previous, Index{entry.index.value - 1}});
  }
  std::reverse(log.begin(), log.end());
  log.insert(log.end(), tail.begin(), tail.end());
  return log;
}

void Trace::OnSnapshotTaken(int node, LogPosition at) {
  Add(EventType::kSnapshot, {{field::kNode, id(node)},
                             {field::kWhat, "taken"},
                             {field::kIndex, at.index.value},
                             {field::kTerm, at.term.value}});
}

void Trace::OnCorruption(int node, const Corruption& corruption) {
  Add(EventType::kRepair, {{field::kNode, id(node)},
                           {field::kWhat, "found"},
                           {field::kPlace, corruption.place == Corruption::Place::kState ? "memory" : "disk"},
                           {field::kText, std::string(corruption.why.message())}});
}

void Trace::OnRepair(int node, const RepairEvent& event) {
  using Phase = RepairEvent::Phase;
  if (event.what == Phase::kFetched) return;
  const char* what = event.what == Phase::kBegun ? "found" : event.what == Phase::kWaits ? "waits" : "done";
  Add(EventType::kRepair,
      {{field::kNode, id(node)}, {field::kWhat, what}, {field::kPlace, "disk"}, {field::kText, event.text}});
}

void Trace::OnFault(uint64_t number, const std::string& what) {
  Fields fields = {{field::kWhat, what}};
  if (number > 0) fields.Set(field::kNumber, number);
  Add(EventType::kFault, fields);
}

void Trace::OnFaultEnded(const std::string& what) {
  Add(EventType::kFault, {{field::kWhat, what}, {field::kEnds, true}});
}

void Trace::NoteLinks(SimCluster& cluster) {
  // A random fault cuts a link by adding a network rule to one of the link's two nodes.
  std::set<std::pair<NodeId, NodeId>> ruled_out;
  for (int node = 0; node < cluster.size(); ++node) {
    for (const Rule& rule : cluster.rules(node).List())
      ruled_out.emplace(rule.from_node.value_or(""), rule.to_node.value_or(""));
  }
  std::vector<std::pair<NodeId, NodeId>> cut;
  for (int from = 0; from < cluster.size(); ++from) {
    for (int to = 0; to < cluster.size(); ++to) {
      if (cluster.link(from, to).cut || ruled_out.contains({cluster.id(from), cluster.id(to)}))
        cut.emplace_back(cluster.id(from), cluster.id(to));
    }
  }
  if (std::exchange(cut_links_, cut) != cut) Add(EventType::kLinks, {{field::kCut, cut}});
}

void Trace::OnDisk(int node, SimDisk::Seen what, uint64_t bytes) {
  const char* name = what == SimDisk::Seen::kSynced       ? "synced"
                     : what == SimDisk::Seen::kSyncFailed ? "sync_failed"
                                                          : "found_unsynced";
  Add(EventType::kDisk, {{field::kNode, id(node)}, {field::kWhat, name}, {field::kBytes, bytes}});
}

}  // namespace raftly
