#include "lab/run/verdicts.h"

#include <algorithm>
#include <map>
#include <span>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "chaos/kv/requests.h"
#include "chaos/story/service_checks.h"
#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/wording.h"
#include "lab/run/kv_trace.h"
#include "server/kv/store/command.h"

namespace raftly {
namespace {

constexpr size_t kMaxReportedViolations = 3;  // per guarantee

// Returns the events that removed the last copy of the write `command` at `index`: a truncation, a snapshot, the loss
// of a data directory, or a crash and the restart that reveals the loss. If copies remain, returns the latest removal.
std::vector<size_t> RemovalOf(const Experiment& experiment, const TraceEvents& events, Index index,
                              const std::string& command) {
  ReplayedCluster view(experiment);
  std::map<NodeId, size_t> crashes;
  std::vector<size_t> removal;
  for (const TraceEvent& event : events) {
    const NodeId node = event.Get(field::kNode);
    if (event.type == EventType::kProcess && event.Get(field::kWhat) != "started") crashes[node] = event.position;
    for (const ViewEntry& entry : view.Apply(event)) {
      if (entry.index != index.value || entry.command != command) continue;
      removal = {event.position};
      if (event.type == EventType::kRecovered) removal.insert(removal.begin(), crashes[node]);
    }
  }
  return removal;
}

}  // namespace

void Verdicts::RecordSafetyViolation() {
  if (safety_violation_.violation || !safety_checker_.first_violation()) return;
  // The checkers do not know the store's commands, but the story names the write.
  const Violation violation = WithCommandText(*safety_checker_.first_violation());
  safety_violation_ = {.text = Printable(ToString(violation)),
                       .events = {trace_.AddFinding(kRaftSafety.name, violation)},
                       .violation = violation};
}

void Verdicts::SetStartupViolationAside() {
  startup_violation_ = std::exchange(safety_violation_, {});
  safety_checker_.ForgetViolation();
}

void Verdicts::RecordLivenessViolation(const Violation& violation) {
  liveness_violation_ = {
      .text = ToString(violation), .events = {trace_.AddFinding(kProgress.name, violation)}, .violation = violation};
}

std::vector<LabVerdict> Verdicts::Judge(const EndOfRun& end, TraceSummary& summary) {
  std::vector<LabVerdict> verdicts;
  const auto add = [&](const Guarantee& guarantee, Finding finding) {
    verdicts.push_back({.checker = guarantee.name, .rule = guarantee.rule, .finding = std::move(finding)});
  };
  const bool is_random = experiment_.swarm.has_value();
  RecordSafetyViolation();
  if (safety_violation_.text.empty()) safety_violation_ = startup_violation_;
  add(kRaftSafety, safety_violation_);
  add(kAgreement, FindDisagreement(end));
  if (is_random) add(kProgress, liveness_violation_);

  for (const auto& [guarantee, found] : CheckFinalGuarantees(end.history, clients_.acknowledged(), end.logs)) {
    const std::string_view name = guarantee.name;
    // The responses to random clients do not say at which index a write is. These two checks therefore miss their
    // writes, and cannot claim that a random run has passed.
    if (is_random && found.empty() && (name == kDurability.name || name == kOneWritePerIndex.name)) continue;
    Finding finding = FindingOf(found, end);
    if (name == kDurability.name) {
      const size_t lost = ExplainLostWrites(found, *end.logs, finding);
      if (!is_random) summary.lost = lost;
    } else if (name == kLogMatching.name && !found.empty()) {
      finding.events = safety_violation_.events;
      finding.headline = "The nodes keep different data at the same place in their logs, and none of them notices.";
    }
    add(guarantee, std::move(finding));
  }
  if (!end.converged && !is_random) summary.lost = CountLostWritesInTrace();

  const TraceEvents& events = trace_.notable_events();
  summary.without_write = LongestTimeWithoutWrite(experiment_, events);
  // Random faults follow each other too quickly for these checks. LivenessChecker covers such runs.
  if (is_random) return verdicts;
  add(kAvailability, FindOutage(experiment_, events));
  add(kStableLeader, FindDisruptedLeaders(experiment_, events));
  add(kStalledLeader, FindStalledLeader(experiment_, events));
  add(kFullDisk, FindFullDiskAborts(experiment_, events));
  return verdicts;
}

Finding Verdicts::FindDisagreement(const EndOfRun& end) {
  // Random damage can leave too few copies of the data. The cluster may then stop.
  if (end.converged || cluster_.scheduler().stopped() || (experiment_.swarm && cluster_.HasTooFewCopies())) return {};
  const std::string text =
      absl::StrCat("the cluster did not recover within ", kClosingTimeout / std::chrono::seconds(1), " s");
  return {.text = text,
          .events = {trace_.Add(EventType::kFinding, {{field::kChecker, kAgreement.name}, {field::kText, text}})},
          .headline = "The cluster does not recover, even after all faults have ended."};
}

// Merges the first violations in `found` into one report. The evidence for each violation consists of the calls and
// answers of the last two client operations that its checker names. Those two contradict each other.
Finding Verdicts::FindingOf(const std::vector<Counterexample>& found, const EndOfRun& end) const {
  Finding finding;
  for (size_t shown = 0; shown < std::min(found.size(), kMaxReportedViolations); ++shown) {
    absl::StrAppend(&finding.text, shown == 0 ? "" : "; ", found[shown].text);
    const std::vector<size_t>& involved = found[shown].operations;
    for (const size_t i : std::span(involved).last(std::min<size_t>(involved.size(), 2))) {
      const auto [call, answer] = end.events[i];
      finding.events.push_back(call);
      if (answer > 0) finding.events.push_back(answer);
    }
  }
  if (found.size() > kMaxReportedViolations) {
    absl::StrAppend(&finding.text, "; and ", found.size() - kMaxReportedViolations, " more");
  }
  return finding;
}

// Adds the evidence and the headline to `finding`. Returns how many of the writes are in no log at all.
size_t Verdicts::ExplainLostWrites(const std::vector<Counterexample>& found, const NodeLogs& logs,
                                   Finding& finding) const {
  if (found.empty()) return 0;
  const std::vector<AcknowledgedWrite> writes = clients_.acknowledged();
  std::map<size_t, size_t> logs_without;  // for each operation, the number of logs that lack its write
  for (const auto& log : logs) {
    for (const Counterexample& lost : FindLostWrites(writes, {log})) ++logs_without[lost.operations.front()];
  }
  const auto label = [](const std::string& data) { return WriteLabel(CommandLabel(data), CommandText(data)); };
  std::vector<std::string> gone;
  for (const auto& [operation, count] : logs_without) {
    if (count == logs.size()) gone.push_back(label(clients_.invocations()[operation].command));
  }
  const auto& first = clients_.invocations()[found.front().operations.front()];
  const std::string command = CommandText(first.command);
  finding.events = RemovalOf(experiment_, trace_.notable_events(), first.at.index, command);
  finding.events.insert(finding.events.begin(), {first.call, first.answer});
  finding.headline = gone.empty() ? absl::StrCat("A node has lost the confirmed write ", label(first.command), ".")
                     : gone.size() == 1 ? absl::StrCat("The confirmed write ", gone.front(), " is gone.")
                                        : absl::StrCat(gone.size(), " confirmed writes are gone.");
  return gone.size();
}

// Counts the lost writes of a cluster whose nodes do not agree. The count stays unknown if a node is down or repairs
// its log, because the trace does not show what is on the disk of such a node.
std::optional<uint64_t> Verdicts::CountLostWritesInTrace() const {
  ReplayedCluster view(experiment_);
  for (const TraceEvent& event : trace_.notable_events()) view.Apply(event);
  for (int node = 0; node < cluster_.size(); ++node) {
    if (trace_.full() || (cluster_.is_deployed(node) && (!cluster_.up(node) || cluster_.status(node).repairing)))
      return std::nullopt;
  }
  return std::ranges::count_if(clients_.invocations(), [&](const ScriptedClients::Invocation& one) {
    return !one.command.empty() && one.operation.outcome == Operation::Outcome::kOk &&
           view.Holders({one.at.index.value, one.at.term.value, CommandText(one.command)}).empty();
  });
}

}  // namespace raftly
