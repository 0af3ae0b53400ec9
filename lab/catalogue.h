// The catalogue of incidents. Each file in lab/incidents describes what happened, which rule prevents it, and an
// experiment that shows the failure, or why there is no experiment yet. The terminal, the API and the page all take
// their texts from here.
//
//   const Incident* incident = FindIncident("ack-before-quorum");
//   RunExperiment(incident->experiment);             // violates no guarantee
//   RunExperiment(Unprotected(*incident));            // shows the failure
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lab/experiment.h"
#include "lab/experiment_runner.h"

namespace raftly {

// Detects a failure that no checker reports, such as a stalled cluster, by a statistic of the run. The statistic must
// be in the `on_` range when the protections are on, and in the `off_` range when they are off.
struct Measure {
  // The name of the statistic: "acknowledged", "aborted", "leader_changes" or "max_undurable_entries".
  std::string number;
  uint64_t on_at_least = 0;
  uint64_t on_at_most = INT64_MAX;
  uint64_t off_at_least = 0;
  uint64_t off_at_most = INT64_MAX;
};

struct Incident {
  std::string name;  // such as "ack-before-quorum"
  int row = 0;       // sort key in the catalogue, not necessarily unique; 0 sorts last
  std::string title;
  std::string happened;
  std::vector<std::string> sources;
  std::vector<std::string> systems;  // affected systems, such as "etcd"
  std::string rule;
  std::vector<std::string> paper;  // where the rule is documented, such as "Raft 5.3" or "thesis 6.4"; or "beyond Raft"
  std::vector<std::string> in_short;  // a summary in three sentences, for people who do not know Raft
  std::vector<std::string> switches;  // protections that must be off to show the failure
  std::string checker;  // name of the checker that detects the failure; empty if `measure` is used instead
  std::optional<Measure> measure;
  Experiment experiment;  // reproduces the incident's faults with the protections on, so the failure does not occur
  // The feature that Raftly lacks to reproduce the incident. If this is set, the incident has no experiment.
  std::string waits_for;
  bool runs() const { return waits_for.empty(); }
};

// Returns all incidents, ordered by the sort key Incident::row. Incidents whose key is 0 come last.
const std::vector<Incident>& Incidents();
// Returns nullptr if there is no incident of this name.
const Incident* FindIncident(std::string_view name);

// Returns the incident's experiment with the protections in `switches` off. Requires incident.runs().
Experiment Unprotected(const Incident& incident);
// Returns the incident as JSON. If it can be run, this includes its experiment with and without the protections.
nlohmann::ordered_json ToJson(const Incident& incident);
// Compares `result` with what the incident's experiment should produce with or without its protections. Returns a
// description of the mismatch, or an empty string if there is none. Requires incident.runs().
std::string UnmetExpectation(const Incident& incident, bool with_protections, const LabResult& result);

// All protections that can be switched off, with their names and descriptions.
nlohmann::ordered_json ProtectionsAsJson();

// Parses the text of a file in lab/incidents. Errors are InvalidArgument and name the line and the field.
absl::StatusOr<Incident> ParseIncident(std::string_view text);

struct IncidentFile {
  std::string_view name;
  std::string_view text;
};
// All files in lab/incidents. The build embeds them in the program (cmake/embed.cmake).
const std::vector<IncidentFile>& IncidentFiles();

}  // namespace raftly
