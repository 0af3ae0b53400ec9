// Ends the run of an experiment: heals all faults, reads all keys again, checks the guarantees and builds the trace
// document.
#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "lab/experiment_runner_impl.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Type = Action::Type;

constexpr Duration kClosingTimeout = 20s;  // how long the nodes may take to agree after all faults are healed
constexpr Duration kPollInterval = 5ms;    // how often Await evaluates its condition
constexpr Duration kReadTimeout = 5s;

constexpr Guarantee kAgreement{"agreement", "all members agree after all faults are healed"};
constexpr Guarantee kProgress{"progress", "a majority of healthy, connected nodes keeps committing"};

}  // namespace

void ExperimentRunner::RecordSafetyViolation() {
  if (!finding_.text.empty() || safety_checker_.violation().empty()) return;
  finding_.text = Printable(safety_checker_.violation());
  finding_.events = {Add("finding", {{"checker", kRaftSafety.name}, {"text", finding_.text}})};
}

void ExperimentRunner::RecordLivenessViolation(const std::string& finding) {
  liveness_violation_ = {finding, {Add("finding", {{"checker", kProgress.name}, {"text", Printable(finding)}})}};
}

void ExperimentRunner::Close() {
  if (!scheduler_.stopped()) HealAndConverge();
  NodeLogs logs;
  if (converged_) logs = Logs();
  CheckRaftSafety();
  if (converged_) CheckLogs(logs);
  Check(kLinearizability, FindingOf(FindLinearizabilityViolations(history())));
}

void ExperimentRunner::HealAndConverge() {
  Add("closing", {});
  if (swarm_) swarm_->End();
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.is_deployed(i)) cluster_.Crash(i, SimDisk::Crash::kProcess);
    if (cluster_.up(i)) cluster_.node(i).SetTimings(settings_.timings);
  }
  cluster_.HealAll();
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
    cluster_.node(i).Tail(SIZE_MAX, [this, &logs, &waiting, which = logs.size() - 1](Entries entries) {
      if (over_) return;
      logs[which].second = std::move(entries);
      --waiting;
    });
  }
  Await([&waiting] { return waiting == 0; }, kClosingTimeout);
  return logs;
}

// ---- Verdicts ------------------------------------------------------------------------------------------------------

void ExperimentRunner::Check(const Guarantee& guarantee, Finding finding) {
  result_.verdicts.push_back({.checker = guarantee.name,
                              .rule = guarantee.rule,
                              .holds = finding.text.empty(),
                              .finding = std::move(finding.text),
                              .events = std::move(finding.events)});
}

// Merges the violations in `found` into one report. As evidence, the report lists the request and response events of
// the client operations involved.
ExperimentRunner::Finding ExperimentRunner::FindingOf(const std::vector<Violation>& found) const {
  const History operations = found.empty() ? History() : history();
  std::vector<std::string> texts;
  std::set<size_t> events;
  for (const Violation& evidence : found) {
    texts.push_back(evidence.text);
    for (const size_t i : evidence.operations) {
      const auto [call, answer] = i < invocations_.size() ? std::pair(invocations_[i].call, invocations_[i].answer)
                                                          : swarm_->events.at(operations[i].number);
      events.insert(call);
      if (answer > 0) events.insert(answer);
    }
  }
  return {absl::StrJoin(texts, "; "), {events.begin(), events.end()}};
}

void ExperimentRunner::CheckRaftSafety() {
  RecordSafetyViolation();
  Check(kRaftSafety, finding_);
  Finding disagreement;
  if (!converged_ && !scheduler_.stopped()) {
    disagreement = {absl::StrCat("the nodes did not agree within ", kClosingTimeout / 1s, " s"), {size() - 1}};
  }
  Check(kAgreement, disagreement);
  if (swarm_) Check(kProgress, liveness_violation_);
}

void ExperimentRunner::CheckLogs(const NodeLogs& logs) {
  std::vector<AcknowledgedWrite> writes;
  for (size_t i = 0; i < invocations_.size(); ++i) {
    const Invocation& invocation = invocations_[i];
    if (invocation.operation.kind != Operation::Kind::kPut || invocation.operation.outcome != Operation::Outcome::kOk)
      continue;
    writes.push_back({.by = cluster_.id(invocation.node),
                      .key = invocation.operation.key,
                      .value = invocation.operation.value.value_or(""),
                      .at = invocation.at,
                      .operation = i});
  }
  // Skip the search for lost writes if snapshots are enabled, because compacted entries would look lost. The
  // linearizability check still finds writes that really are lost.
  Check(kDurability, experiment_.snapshot_bytes > 0 ? Finding() : FindingOf(FindLostWrites(writes, logs)));
  Check(kOneWritePerIndex, FindingOf(FindDuplicateIndexes(writes)));
  Check(kLogMatching, FindingOf(FindLogMismatches(logs)));
}

std::string ExperimentRunner::Document() const {
  Fields verdicts = Fields::array();
  for (const LabVerdict& verdict : result_.verdicts) {
    Fields one = {{"checker", verdict.checker}, {"rule", verdict.rule}, {"holds", verdict.holds}};
    if (!verdict.holds) one["finding"] = verdict.finding;
    if (!verdict.holds) one["events"] = verdict.events;
    verdicts.push_back(std::move(one));
  }
  const TraceSummary& s = result_.summary;
  const auto milliseconds = [](Duration d) { return d / 1ms; };
  const int64_t duration = std::max<int64_t>(experiment_.duration / 1ms, 1);
  const auto tenths = [&](uint64_t count, uint64_t per) {
    const uint64_t whole = count * per * 10 / static_cast<uint64_t>(duration);
    return static_cast<double>(whole) / 10;
  };
  const Fields summary = {{"damage", result_.has_violation()},
                          {"committed", s.committed},
                          {"acknowledged", s.acknowledged},
                          {"failed", s.failed},
                          {"unknown", s.unknown},
                          {"acknowledged_per_second", tenths(s.acknowledged, 1000)},
                          {"elections", s.elections},
                          {"leader_changes", s.leader_changes},
                          {"leader_changes_per_minute", tenths(s.leader_changes, 60'000)},
                          {"highest_term", s.highest_term},
                          {"without_leader_ms", milliseconds(s.without_leader)},
                          {"messages", s.messages},
                          {"messages_lost", s.messages_lost},
                          {"snapshots_sent", s.snapshots_sent},
                          {"aborted", s.aborted},
                          {"max_undurable_entries", s.max_undurable_entries},
                          {"full", full()}};
  return absl::StrCat("{\"format\":1,\n\"experiment\":", ToJson(experiment_).dump(),
                      ",\n\"nodes\":", Fields(IdsOf(experiment_)).dump(), ",\n\"events\":[\n", events(),
                      "\n],\n\"verdicts\":", verdicts.dump(), ",\n\"summary\":", summary.dump(), "}\n");
}

}  // namespace raftly
