#include "chaos/trace/result.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/json_writer.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/trace/beliefs.h"
#include "chaos/trace/simplifications.h"
#include "raftly/advanced/protections.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Returns the settings for an experiment that replays a random simulation. Most are derived from that simulation's
// seed, `experiment.swarm`. A few, such as the number of nodes, come from the experiment itself.
Settings SwarmOf(const Experiment& experiment) {
  Settings settings = raftly::SettingsOf(*experiment.swarm, experiment.members, experiment.bandwidth);
  settings.nodes = experiment.nodes;
  settings.protections = ProtectionsOf(experiment);
  settings.skipped_faults.insert(experiment.skipped_faults.begin(), experiment.skipped_faults.end());
  for (const std::string& name : experiment.simplified) FindSimplification(name)->apply(settings);
  settings.operations = experiment.operations;
  settings.variant = experiment.variant;
  return settings;
}

// Returns the field "beliefs" of a trace, or nothing if it would be empty.
std::string BeliefsField(const Experiment& experiment, const Trace& trace) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& [entry, until] : FindBeliefs(experiment, trace.notable_events())) {
    list.push_back({{"index", entry.first}, {"term", entry.second}});
    if (until) list.back()["until"] = *until;
  }
  return list.empty() ? "" : absl::StrCat(",\n\"beliefs\":", Dump(list));
}

}  // namespace

Settings SettingsOf(const Experiment& experiment) {
  if (experiment.swarm) return SwarmOf(experiment);
  Settings settings = TextbookSettings();
  settings.nodes = experiment.nodes;
  settings.non_members = experiment.non_members;
  settings.spares = experiment.spares;
  settings.members_may_change = experiment.members_change;
  settings.timings = experiment.timings;
  settings.links.latency_low += experiment.latency;
  settings.links.latency_high += experiment.latency;
  settings.bandwidth = {experiment.link_bytes_per_second};
  settings.disks.throughput = {experiment.disk_bytes_per_second};
  settings.ordered_connections = experiment.ordered_connections;
  settings.protections = ProtectionsOf(experiment);
  settings.limits.entries_per_append = experiment.entries_per_append;
  settings.limits.appends_in_flight = experiment.appends_in_flight;
  settings.drop_in_flight_on_cut = true;
  // Turn off random disturbances, so that only the experiment's actions cause failures. No sync is unusually slow, all
  // clocks start equal, and a power failure always loses all unsynced data.
  settings.disks.lost_permille = 1000;
  settings.disks.slow_permille = 0;
  settings.clock_offset = {};
  settings.snapshots.log_bytes = experiment.snapshot_bytes;
  settings.snapshots.keep_bytes = experiment.keep_bytes;
  settings.scrub_interval = experiment.scrub_interval;
  if (experiment.snapshot_bytes > 0) settings.segment_bytes = std::max<uint64_t>(experiment.snapshot_bytes / 2, 200);
  return settings;
}

Experiment ExperimentOf(const SimulationOptions& options, Duration simulated) {
  const Settings settings = SettingsOf(options.seed, options.members, options.bandwidth);
  Experiment experiment;
  experiment.nodes = settings.nodes;
  experiment.duration = settings.chaos_duration;
  experiment.swarm = options.seed;
  experiment.members = options.members;
  experiment.bandwidth = options.bandwidth;
  for (const Protection& protection : AllProtections()) {
    if (!(options.protections.*(protection.is_on))) experiment.off.emplace_back(protection.name);
  }
  // The quiet phase restarts nodes at once, which can already reveal a bad snapshot.
  if (simulated >= settings.chaos_duration) {
    experiment.faults_end = settings.chaos_duration;
    experiment.duration = simulated / 1ms * 1ms + 1ms;
  }
  return experiment;
}

std::vector<NodeId> IdsOf(const Experiment& experiment) {
  const int spares = experiment.swarm ? SwarmOf(experiment).spares : experiment.spares;
  return SimCluster::Ids(experiment.nodes + experiment.non_members + spares);
}

bool LabResult::has_violation() const {
  return std::any_of(verdicts.begin(), verdicts.end(), [](const LabVerdict& verdict) { return !verdict.holds(); });
}

nlohmann::ordered_json ToJson(const LabVerdict& verdict) {
  nlohmann::ordered_json json = {{"checker", verdict.checker}, {"rule", verdict.rule}, {"holds", verdict.holds()}};
  if (verdict.holds()) return json;
  json["finding"] = verdict.finding.text;
  json["events"] = verdict.finding.events;
  return json;
}

std::string TraceDocument(const Experiment& experiment, const Trace& trace, const LabResult& result,
                          const nlohmann::ordered_json& cast) {
  using Fields = nlohmann::ordered_json;
  Fields verdicts = Fields::array();
  for (const LabVerdict& verdict : result.verdicts) verdicts.push_back(ToJson(verdict));
  const TraceSummary& s = result.summary;
  const auto milliseconds = [](Duration d) { return d / 1ms; };
  const int64_t duration = std::max<int64_t>(experiment.duration / 1ms, 1);
  const auto tenths = [&](uint64_t count, uint64_t per) {
    const uint64_t whole = count * per * 10 / static_cast<uint64_t>(duration);
    return static_cast<double>(whole) / 10;
  };
  const Fields summary = {{"damage", result.has_violation()},
                          {"committed", s.committed},
                          {"acknowledged", s.acknowledged},
                          {"failed", s.failed},
                          {"unknown", s.unknown},
                          {"lost", s.lost ? Fields(*s.lost) : Fields(nullptr)},
                          {"acknowledged_per_second", tenths(s.acknowledged, 1000)},
                          {"elections", s.elections},
                          {"leader_changes", s.leader_changes},
                          {"leader_changes_per_minute", tenths(s.leader_changes, 60'000)},
                          {"highest_term", s.highest_term},
                          {"without_write_ms", milliseconds(s.without_write)},
                          {"messages", s.messages},
                          {"messages_lost", s.messages_lost},
                          {"snapshots_sent", s.snapshots_sent},
                          {"aborted", s.aborted},
                          {"full", trace.full()}};
  return absl::StrCat("{\"format\":1,\n\"experiment\":", Dump(ToJson(experiment)),
                      ",\n\"nodes\":", Dump(Fields(IdsOf(experiment))), ",\n\"cast\":", Dump(cast), ",\n\"events\":[\n",
                      trace.events(), "\n],\n\"verdicts\":", Dump(verdicts), ",\n\"summary\":", Dump(summary),
                      experiment.brief ? "" : BeliefsField(experiment, trace), "}\n");
}

}  // namespace raftly
