#include "chaos/trace/trace.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/sim/sim_node.h"
#include "chaos/trace/trace_fields.h"

namespace raftly {
namespace {

using Fields = Trace::Fields;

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

size_t Trace::Add(std::string_view what, const Fields& fields) {
  const Duration now = this->now();
  // A step ends when the scheduler runs a task, and also when time passes without one. Both numbers only grow.
  const uint64_t progress = scheduler_->events() + static_cast<uint64_t>(now.count());
  if (std::exchange(scheduler_events_, progress) != progress) ++step_;
  std::string line = absl::StrFormat("{\"t\":%d.%06d,\"s\":%d,\"e\":\"%s\"", now.count() / 1'000'000,
                                     now.count() % 1'000'000, step_, std::string(what));
  if (!fields.empty()) {
    // Replace bytes that are not UTF-8: commands may contain binary data.
    line.append(1, ',').append(fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace).substr(1));
  } else {
    line.append(1, '}');
  }
  if (events_.size() + line.size() > kMaxTraceBytes) full_ = true;
  if (full_) return size_;
  if (size_ > 0) events_.append(",\n");
  events_.append(line);
  const bool routine_message = what == "arrived" || what == "lost" || (what == "sent" && !fields.contains("why"));
  if (!routine_message && what != "apply" && what != "core") {
    notable_events_.push_back({.position = size_, .time = now, .type = std::string(what), .fields = fields});
  }
  return size_++;
}

// ---- Messages ------------------------------------------------------------------------------------------------------

void Trace::OnSent(const Message& message) {
  Fields fields = {{"n", message.number}, {"from", id(message.from)}, {"to", id(message.to)}};
  if (message.answers > 0) fields["answers"] = message.answers;
  AddContent(fields, message, describe_);
  Add("sent", fields);
  if (!ended_) ++summary_.messages;
}

void Trace::OnArrived(uint64_t number) { Add("arrived", {{"n", number}}); }

void Trace::OnLost(uint64_t number, Lost why) {
  Add("lost", {{"n", number}, {"why", std::string(NameOf(why))}});
  if (!ended_) ++summary_.messages_lost;
}

// ---- Nodes ---------------------------------------------------------------------------------------------------------

void Trace::OnProcess(int node, Process what, const std::string& why) {
  Fields fields = {{"node", id(node)}, {"what", std::string(NameOf(what))}};
  if (!why.empty()) fields["why"] = why;
  Add("process", fields);
  if (what == Process::kAborted && !ended_) ++summary_.aborted;
}

void Trace::OnRecovered(int node, const Wal::OpenResult& opened) {
  Node& known = of(node);
  known.core = nullptr;
  known.base = opened.base;
  known.last = known.durable = opened.entries.empty() ? opened.base.index : opened.entries.back().index;
  known.term = known.durable_term = opened.hard_state.term;
  known.durable_vote = opened.hard_state.voted_for;
  Add("recovered", {{"node", id(node)},
                    {"term", opened.hard_state.term.value},
                    {"voted_for", opened.hard_state.voted_for},
                    {"base", {opened.base.index.value, opened.base.term.value}},
                    {"entries", ListOf(opened.entries, describe_)},
                    {"torn_bytes", opened.torn_tail ? opened.torn_tail->bytes : 0}});
}

void Trace::OnCoreEvent(int node, const CoreEvent& event) {
  if (const auto* e = std::get_if<RoleChanged>(&event)) {
    Add("role", {{"node", id(node)},
                 {"role", std::string(ToString(e->to))},
                 {"term", e->term.value},
                 {"why", std::string(ToString(e->reason))}});
    if (e->to == Role::kLeader && !ended_) ++summary_.leader_changes;
  } else if (const auto* leader = std::get_if<LeaderChanged>(&event)) {
    Add("leader", {{"node", id(node)}, {"leader", leader->leader}, {"term", leader->term.value}});
  } else if (const auto* campaign = std::get_if<ElectionStarted>(&event)) {
    Add("campaign",
        {{"node", id(node)}, {"role", std::string(ToString(campaign->role))}, {"term", campaign->term.value}});
    if (campaign->role == Role::kCandidate && !ended_) ++summary_.elections;
  } else if (const auto* vote = std::get_if<VoteCast>(&event)) {
    Add("vote", {{"node", id(node)}, {"for", vote->candidate}, {"term", vote->term.value}});
  } else if (const auto* rejected = std::get_if<VoteRejected>(&event)) {
    Add("no_vote", {{"node", id(node)},
                    {"for", rejected->candidate},
                    {"term", rejected->term.value},
                    {"pre_vote", rejected->pre_vote},
                    {"why", std::string(ToString(rejected->why))}});
  } else if (const auto* cut = std::get_if<LogTruncated>(&event)) {
    of(node).last = std::min(of(node).last, Index{cut->from.value - 1});
    of(node).durable = std::min(of(node).durable, of(node).last);
    Add("cut", {{"node", id(node)}, {"from", cut->from.value}, {"entries", cut->entries}, {"leader", cut->leader}});
  } else if (const auto* commit = std::get_if<CommitAdvanced>(&event)) {
    Add("commit", {{"node", id(node)}, {"index", commit->commit.value}});
    if (!ended_) summary_.committed = std::max(summary_.committed, commit->commit.value);
  } else if (const auto* installed = std::get_if<SnapshotInstalled>(&event)) {
    const LogPosition at = installed->last_included;
    Add("snapshot", {{"node", id(node)}, {"what", "installed"}, {"index", at.index.value}, {"term", at.term.value}});
  } else if (const auto* transfer = std::get_if<LeadershipTransferEvent>(&event);
             transfer != nullptr && transfer->what == LeadershipTransferEvent::Phase::kBegun) {
    Add("transfer", {{"node", id(node)},
                     {"to", transfer->to},
                     {"why", std::string(ToString(transfer->why.value_or(RoleReason::kLeadershipTransfer)))}});
  } else if (const auto* sending = std::get_if<SnapshotTransferEvent>(&event);
             sending != nullptr && sending->what == SnapshotTransferEvent::Phase::kBegun) {
    const LogPosition at = sending->last_included;
    Add("snapshot", {{"node", id(node)},
                     {"what", "sends"},
                     {"index", at.index.value},
                     {"term", at.term.value},
                     {"to", sending->peer}});
    if (!ended_) ++summary_.snapshots_sent;
  } else if (!std::holds_alternative<ConfigurationChanged>(event)) {
    Add("note", {{"node", id(node)}, {"text", Describe(event)}});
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
  Fields fields = {{"node", id(node)}, {"at", core.configuration_index().value}, {"voters", now.voters}};
  if (now.joint()) fields["outgoing"] = now.outgoing;
  if (!now.learners.empty()) fields["learners"] = now.learners;
  Add("members", fields);
}

void Trace::NoteLog(int node, const Log& log) {
  Node& known = of(node);
  if (log.base().index > known.base.index) {
    known.base = log.base();
    known.last = std::max(known.last, known.base.index);
    Add("base", {{"node", id(node)}, {"index", known.base.index.value}, {"term", known.base.term.value}});
  }
  // Add the missing "cut" event: the core reports none when it discards a log that conflicts with a snapshot.
  if (log.last().index < known.last) {
    const Index last = log.last().index;
    Add("cut", {{"node", id(node)}, {"from", last.value + 1}, {"entries", known.last - last}, {"leader", ""}});
  }
  if (log.last().index > known.last) {
    const Entries appended = log.From(std::max(known.last + 1, log.first_in_memory()));
    for (const Entry& entry : appended) {
      entries_.try_emplace(entry.position(), KnownEntry{entry, log.TermAt(Index{entry.index.value - 1})});
    }
    Add("log", {{"node", id(node)}, {"entries", ListOf(appended, describe_)}});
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
  Add("durable", {{"node", id(node)},
                  {"index", known.durable.value},
                  {"term", known.durable_term.value},
                  {"voted_for", known.durable_vote}});
}

void Trace::NoteCore(int node, const RaftCore& core) {
  Fields fields = {{"node", id(node)}, {"voted_for", core.voted_for()}};
  // Except on a leader and during a leadership transfer, a core's next deadline is that of its election timer.
  if (core.role() != Role::kLeader && !core.transferring_leadership() && core.next_deadline() != kNever) {
    fields["deadline"] = static_cast<double>(core.next_deadline().time_since_epoch().count()) / 1e6;
  }
  for (const auto& [peer, progress] : core.progress()) {
    fields["progress"][peer] = {progress.next().value, progress.match().value};
  }
  if (std::exchange(of(node).core, fields) != fields) Add("core", fields);
}

void Trace::OnStep(int node, const RaftCore& core) {
  if (!ended_) summary_.highest_term = std::max(summary_.highest_term, core.term().value);
  if (std::exchange(of(node).term, core.term()) != core.term()) {
    Add("term", {{"node", id(node)}, {"term", core.term().value}});
  }
  NoteLog(node, core.log());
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
  Add("snapshot", {{"node", id(node)}, {"what", "taken"}, {"index", at.index.value}, {"term", at.term.value}});
}

void Trace::OnCorruption(int node, const Corruption& corruption) {
  Add("repair", {{"node", id(node)},
                 {"what", "found"},
                 {"place", corruption.place == Corruption::Place::kState ? "memory" : "disk"},
                 {"text", std::string(corruption.why.message())}});
}

void Trace::OnRepair(int node, const RepairEvent& event) {
  using Phase = RepairEvent::Phase;
  if (event.what == Phase::kFetched) return;
  const char* what = event.what == Phase::kBegun ? "found" : event.what == Phase::kWaits ? "waits" : "done";
  Add("repair", {{"node", id(node)}, {"what", what}, {"place", "disk"}, {"text", event.text}});
}

void Trace::OnFault(uint64_t number, const std::string& what) {
  Fields fields = {{"what", what}};
  if (number > 0) fields["number"] = number;
  Add("fault", fields);
}

void Trace::NoteLinks(SimCluster& cluster) {
  // A random fault cuts a link by adding a network rule to one of the link's two nodes.
  std::set<std::pair<NodeId, NodeId>> ruled_out;
  for (int node = 0; node < cluster.size(); ++node) {
    for (const Rule& rule : cluster.rules(node).List())
      ruled_out.emplace(rule.from_node.value_or(""), rule.to_node.value_or(""));
  }
  Fields cut = Fields::array();
  for (int from = 0; from < cluster.size(); ++from) {
    for (int to = 0; to < cluster.size(); ++to) {
      if (cluster.link(from, to).cut || ruled_out.contains({cluster.id(from), cluster.id(to)}))
        cut.push_back(Fields::array({cluster.id(from), cluster.id(to)}));
    }
  }
  if (std::exchange(cut_links_, cut) != cut) Add("links", {{"cut", cut}});
}

void Trace::OnDisk(int node, SimDisk::Seen what, uint64_t bytes) {
  const char* name = what == SimDisk::Seen::kSynced       ? "synced"
                     : what == SimDisk::Seen::kSyncFailed ? "sync_failed"
                                                          : "found_unsynced";
  Add("disk", {{"node", id(node)}, {"what", name}, {"bytes", bytes}});
}

}  // namespace raftly
