// Ends the run of an experiment: heals all faults, reads all keys again, and checks the guarantees.
#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/story/service_checks.h"
#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/wording.h"
#include "lab/run/experiment_runner_impl.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Type = Action::Type;

constexpr Duration kClosingTimeout = 20s;  // how long the nodes may take to agree after all faults are healed
constexpr Duration kPollInterval = 5ms;    // how often Await evaluates its condition
constexpr Duration kReadTimeout = 5s;
constexpr size_t kMaxReportedViolations = 3;  // per guarantee

// Returns the events that removed the last copy of the write `command` at `index`: a truncation, a snapshot, the loss
// of a data directory, or a crash and the restart that reveals the loss. If copies remain, returns the latest removal.
std::vector<size_t> RemovalOf(const Experiment& experiment, const TraceEvents& events, Index index,
                              const std::string& command) {
  ReplayedCluster view(experiment);
  std::map<NodeId, size_t> crashes;
  std::vector<size_t> removal;
  for (const TraceEvent& event : events) {
    const NodeId node = event.Text("node");
    if (event.type == "process" && event.Text("what") != "started") crashes[node] = event.position;
    for (const ViewEntry& entry : view.Apply(event)) {
      if (entry.index != index.value || entry.command != command) continue;
      removal = {event.position};
      if (event.type == "recovered") removal.insert(removal.begin(), crashes[node]);
    }
  }
  return removal;
}

}  // namespace

void ExperimentRunner::RecordSafetyViolation() {
  if (!finding_.text.empty() || safety_checker_.violation().empty()) return;
  finding_.text = Printable(safety_checker_.violation());
  finding_.events = {Add("finding", {{"checker", kRaftSafety.name}, {"text", finding_.text}})};
}

// Sets aside a violation that occurred before the first action. It is reported only if no other follows. With a
// protection off, even the first leader's no-op may cause a violation. A later one involves the experiment's writes and
// faults, so it explains more.
void ExperimentRunner::SetStartupViolationAside() {
  startup_violation_ = std::exchange(finding_, {});
  safety_checker_.ForgetViolation();
}

void ExperimentRunner::RecordLivenessViolation(const std::string& finding) {
  liveness_violation_ = {finding, {Add("finding", {{"checker", kProgress.name}, {"text", Printable(finding)}})}};
}

void ExperimentRunner::Close() {
  if (!scheduler_.stopped()) HealAndConverge();
  NodeLogs logs;
  if (converged_) logs = Logs();
  AbandonOpenOperations();
  CheckRaftSafety();
  if (converged_ && !experiment_.brief) CheckLogs(logs);
  if (!converged_ && !swarm_) CountLostWritesInTrace();
  Check(kLinearizability, FindingOf(FindLinearizabilityViolations(history())));
  CheckService();
}

void ExperimentRunner::HealAndConverge() {
  BeginStep();
  Add("closing", {});
  if (swarm_) swarm_->End();
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.is_deployed(i)) cluster_.Crash(i, SimDisk::Crash::kProcess);
    if (cluster_.up(i)) cluster_.node(i).SetTimings(settings_.timings);
  }
  cluster_.HealAll();
  NoteEnvironment();
  operator_.Stop();
  if (!swarm_) ReconcileMembers();
  converged_ = Await([this] { return HasConverged(); }, std::max(kClosingTimeout, settings_.quiet_duration));
  if (converged_) ReadAll();
}

// Runs the cluster until `condition` holds, `timeout` expires or a violation stops the simulation. Returns whether
// `condition` holds.
bool ExperimentRunner::Await(absl::FunctionRef<bool()> condition, Duration timeout) {
  const Time deadline = scheduler_.now() + timeout;
  while (!condition() && scheduler_.now() < deadline && !scheduler_.stopped())
    scheduler_.RunUntil(scheduler_.now() + kPollInterval);
  return condition();
}

bool ExperimentRunner::HasConverged() const {
  const int leader = cluster_.leader();
  if (leader < 0 || cluster_.StableConfiguration() == nullptr) return false;
  const NodeStatus first = cluster_.status(leader);
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.IsMember(i)) continue;
    if (!cluster_.up(i) || !IsInSyncWith(first, cluster_.status(i))) return false;
  }
  return true;
}

// Reads back every key that the experiment's operations used, so that the linearizability check sees the final values.
void ExperimentRunner::ReadAll() {
  std::set<std::string> keys;
  for (const Invocation& invocation : invocations_) keys.insert(invocation.operation.key);
  const size_t first = invocations_.size();
  for (const std::string& key : keys) {
    StartOperation({.what = Type::kGet, .key = key, .time = kReadTimeout}, std::max(cluster_.leader(), 0));
  }
  Await(
      [&] {
        return std::all_of(invocations_.begin() + static_cast<std::ptrdiff_t>(first), invocations_.end(),
                           [](const Invocation& invocation) { return invocation.answered; });
      },
      kReadTimeout);
}

NodeLogs ExperimentRunner::Logs() {
  NodeLogs logs;
  int waiting = 0;
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.IsMember(i)) continue;
    ++waiting;
    logs.emplace_back(cluster_.id(i), Entries());
    // If the node dies, this callback may never run, and the Await call below times out.
    cluster_.node(i).Tail(SIZE_MAX, [this, i, &logs, &waiting, which = logs.size() - 1](Entries entries) {
      if (over_) return;
      logs[which].second = CompleteLog(i, std::move(entries));
      --waiting;
    });
  }
  Await([&waiting] { return waiting == 0; }, kClosingTimeout);
  return logs;
}

// ---- Verdicts ------------------------------------------------------------------------------------------------------

void ExperimentRunner::Check(const Guarantee& guarantee, Finding finding) {
  result_.verdicts.push_back({.checker = guarantee.name, .rule = guarantee.rule, .finding = std::move(finding)});
}

// Merges the first violations in `found` into one report. The evidence for each violation consists of the calls and
// answers of the last two client operations that its checker names. Those two contradict each other.
Finding ExperimentRunner::FindingOf(const std::vector<Violation>& found) const {
  const History operations = found.empty() ? History() : history();
  Finding finding;
  for (size_t shown = 0; shown < std::min(found.size(), kMaxReportedViolations); ++shown) {
    absl::StrAppend(&finding.text, shown == 0 ? "" : "; ", found[shown].text);
    const std::vector<size_t>& involved = found[shown].operations;
    for (const size_t i : std::span(involved).last(std::min<size_t>(involved.size(), 2))) {
      const auto [call, answer] = i < invocations_.size() ? std::pair(invocations_[i].call, invocations_[i].answer)
                                                          : swarm_->events.at(operations[i].number);
      finding.events.push_back(call);
      if (answer > 0) finding.events.push_back(answer);
    }
  }
  if (found.size() > kMaxReportedViolations) {
    absl::StrAppend(&finding.text, "; and ", found.size() - kMaxReportedViolations, " more");
  }
  return finding;
}

void ExperimentRunner::CheckRaftSafety() {
  RecordSafetyViolation();
  if (finding_.text.empty()) finding_ = startup_violation_;
  Check(kRaftSafety, finding_);
  Finding disagreement;
  // Random damage can leave too few copies of the data. The cluster may then stop.
  if (!converged_ && !scheduler_.stopped() && !(swarm_ && cluster_.HasTooFewCopies())) {
    disagreement.text = absl::StrCat("the nodes did not agree within ", kClosingTimeout / 1s, " s");
    disagreement.events = {Add("finding", {{"checker", kAgreement.name}, {"text", disagreement.text}})};
    disagreement.headline = "The cluster does not recover, even after all faults have ended.";
  }
  Check(kAgreement, disagreement);
  if (swarm_) Check(kProgress, liveness_violation_);
}

void ExperimentRunner::CheckLogs(const NodeLogs& logs) {
  std::vector<AcknowledgedWrite> writes;
  for (size_t i = 0; i < invocations_.size(); ++i) {
    const Invocation& invocation = invocations_[i];
    if (invocation.command.empty() || invocation.operation.outcome != Operation::Outcome::kOk) continue;
    writes.push_back(
        {.by = cluster_.id(invocation.node), .command = invocation.command, .at = invocation.at, .operation = i});
  }
  CheckDurability(writes, logs);
  Check(kOneWritePerIndex, FindingOf(FindDuplicateIndexes(writes)));
  Finding mismatch = FindingOf(FindLogMismatches(logs));
  if (!mismatch.text.empty()) {
    mismatch.events = finding_.events;
    mismatch.headline = "The nodes keep different data at the same place in their logs, and none of them notices.";
  }
  Check(kLogMatching, std::move(mismatch));
}

void ExperimentRunner::CheckDurability(const std::vector<AcknowledgedWrite>& writes, const NodeLogs& logs) {
  const std::vector<Violation> found = FindLostWrites(writes, logs);
  std::map<size_t, size_t> logs_without;  // for each operation, the number of logs that lack its write
  for (size_t i = 0; i < logs.size() && !found.empty(); ++i) {
    for (const Violation& lost : FindLostWrites(writes, {logs[i]})) ++logs_without[lost.operations.front()];
  }
  std::vector<std::string> gone;
  for (const auto& [operation, count] : logs_without) {
    if (count == logs.size()) gone.push_back(EntryLabel(CommandText(invocations_[operation].command)));
  }
  // The responses to random clients do not say at which index a write is, so their writes are not checked here.
  if (!swarm_) result_.summary.lost = gone.size();
  Finding finding = FindingOf(found);
  if (!found.empty()) {
    const Invocation& first = invocations_[found.front().operations.front()];
    const std::string command = CommandText(first.command);
    finding.events = RemovalOf(experiment_, notable_events(), first.at.index, command);
    finding.events.insert(finding.events.begin(), {first.call, first.answer});
    finding.headline = gone.empty() ? absl::StrCat("A node has lost the confirmed write ", EntryLabel(command), ".")
                       : gone.size() == 1 ? absl::StrCat("The confirmed write ", gone.front(), " is gone.")
                                          : absl::StrCat(gone.size(), " confirmed writes are gone.");
  }
  Check(kDurability, std::move(finding));
}

// Counts the lost writes of a cluster whose nodes do not agree. The count stays unknown if a node is down or repairs
// its log, because the trace does not show what is on the disk of such a node.
void ExperimentRunner::CountLostWritesInTrace() {
  ReplayedCluster view(experiment_);
  for (const TraceEvent& event : notable_events()) view.Apply(event);
  for (int node = 0; node < cluster_.size(); ++node) {
    if (full() || (cluster_.is_deployed(node) && (!cluster_.up(node) || cluster_.status(node).repairing))) return;
  }
  result_.summary.lost = std::ranges::count_if(invocations_, [&](const Invocation& one) {
    return !one.command.empty() && one.operation.outcome == Operation::Outcome::kOk &&
           view.Holders({one.at.index.value, one.at.term.value, CommandText(one.command)}).empty();
  });
}

void ExperimentRunner::CheckService() {
  const TraceEvents& events = notable_events();
  result_.summary.without_write = LongestTimeWithoutWrite(experiment_, events);
  // Random faults follow each other too quickly for these checks. LivenessChecker covers such runs.
  if (swarm_) return;
  Check(kAvailability, FindOutage(experiment_, events));
  Check(kStableLeader, FindDisruptedLeaders(experiment_, events));
  Check(kStalledLeader, FindStalledLeader(experiment_, events));
  Check(kFullDisk, FindFullDiskAborts(experiment_, events));
}

}  // namespace raftly
