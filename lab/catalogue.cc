#include "lab/catalogue.h"

#include <algorithm>
#include <array>
#include <climits>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/sim/protection_names.h"
#include "raft/core/check.h"
#include "raft/json/json.h"

namespace raftly {
namespace {

// Maps the names of a run's statistics, as used in Measure::number, to their fields.
constexpr std::array<std::pair<std::string_view, uint64_t TraceSummary::*>, 4> kNumbers = {{
    {"acknowledged", &TraceSummary::acknowledged},
    {"aborted", &TraceSummary::aborted},
    {"leader_changes", &TraceSummary::leader_changes},
    {"max_undurable_entries", &TraceSummary::max_undurable_entries},
}};

uint64_t TraceSummary::*NumberNamed(std::string_view name) {
  for (const auto& [known, number] : kNumbers) {
    if (known == name) return number;
  }
  return nullptr;
}

Measure ReadMeasure(const JsonObject& object) {
  Measure measure{.number = object.Get<std::string>("number"),
                  .on_at_least = object.Get<uint64_t>("on_at_least", 0),
                  .on_at_most = object.Get<uint64_t>("on_at_most", INT64_MAX),
                  .off_at_least = object.Get<uint64_t>("off_at_least", 0),
                  .off_at_most = object.Get<uint64_t>("off_at_most", INT64_MAX)};
  if (NumberNamed(measure.number) == nullptr) {
    object.Fail("number", "must be acknowledged, aborted, leader_changes or max_undurable_entries");
  }
  object.RejectUnknownFields();
  return measure;
}

std::vector<Incident> ReadAll() {
  std::vector<Incident> incidents;
  for (const IncidentFile& file : IncidentFiles()) {
    absl::StatusOr<Incident> incident = ParseIncident(file.text);
    RAFTLY_CHECK(incident.ok(), "a file in lab/incidents is invalid");
    incidents.push_back(*std::move(incident));
  }
  std::sort(incidents.begin(), incidents.end(), [](const Incident& a, const Incident& b) {
    return std::tuple(a.row == 0, a.row, a.name) < std::tuple(b.row == 0, b.row, b.name);
  });
  return incidents;
}

}  // namespace

const std::vector<Incident>& Incidents() {
  static const std::vector<Incident> kIncidents = ReadAll();
  return kIncidents;
}

const Incident* FindIncident(std::string_view name) {
  const std::vector<Incident>& all = Incidents();
  const auto found = std::find_if(all.begin(), all.end(), [&](const Incident& one) { return one.name == name; });
  return found == all.end() ? nullptr : &*found;
}

Experiment Unprotected(const Incident& incident) {
  Experiment experiment = incident.experiment;
  experiment.off.insert(experiment.off.end(), incident.switches.begin(), incident.switches.end());
  return experiment;
}

nlohmann::ordered_json ToJson(const Incident& incident) {
  nlohmann::ordered_json json = {
      {"name", incident.name},         {"row", incident.row},         {"title", incident.title},
      {"happened", incident.happened}, {"sources", incident.sources}, {"systems", incident.systems},
      {"rule", incident.rule},         {"paper", incident.paper},     {"in_short", incident.in_short},
      {"switches", incident.switches}, {"checker", incident.checker}};
  if (!incident.runs()) {
    json["waits_for"] = incident.waits_for;
    return json;
  }
  if (incident.measure) json["measure"] = incident.measure->number;
  json["on"] = ToJson(incident.experiment);
  json["off"] = ToJson(Unprotected(incident));
  return json;
}

nlohmann::ordered_json ProtectionsAsJson() {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const NamedProtection& protection : AllProtections())
    all.push_back({{"name", protection.name}, {"words", protection.words}});
  return all;
}

std::string UnmetExpectation(const Incident& incident, bool with_protections, const LabResult& result) {
  if (incident.measure) {
    const Measure& measure = *incident.measure;
    const uint64_t seen = result.summary.*NumberNamed(measure.number);
    const uint64_t low = with_protections ? measure.on_at_least : measure.off_at_least;
    const uint64_t high = with_protections ? measure.on_at_most : measure.off_at_most;
    if (seen < low || seen > high) {
      return absl::StrCat(measure.number, " is ", seen, ", expected from ", low, " to ", high);
    }
    if (!with_protections) return {};
  }
  std::vector<std::string> broken;
  for (const LabVerdict& verdict : result.verdicts) {
    if (!verdict.holds) broken.push_back(absl::StrCat(verdict.checker, ": ", verdict.finding));
  }
  if (with_protections) return absl::StrJoin(broken, "; ");
  const bool shown = std::any_of(result.verdicts.begin(), result.verdicts.end(), [&](const LabVerdict& verdict) {
    return verdict.checker == incident.checker && !verdict.holds;
  });
  return shown ? std::string() : absl::StrCat("the checker of ", incident.checker, " found no violation");
}

absl::StatusOr<Incident> ParseIncident(std::string_view text) {
  JsonDocument document(text);
  const JsonObject object = document.object();
  using Texts = std::vector<std::string>;
  Incident incident{.name = object.Get<std::string>("name"),
                    .row = object.GetInRange<int>("row", 0, INT_MAX, 0),
                    .title = object.Get<std::string>("title"),
                    .happened = object.Get<std::string>("happened"),
                    .sources = object.Get<Texts>("sources"),
                    .systems = object.Get<Texts>("systems"),
                    .rule = object.Get<std::string>("rule"),
                    .paper = object.Get<Texts>("paper"),
                    .in_short = object.Get<Texts>("in_short"),
                    .waits_for = object.Get<std::string>("waits_for", "")};
  if (incident.runs()) {
    incident.switches = object.Get<Texts>("switches");
    incident.checker = object.Get<std::string>("checker", "");
    if (object.Has("measure")) incident.measure = ReadMeasure(object.Get<JsonObject>("measure"));
    if (incident.checker.empty() == !incident.measure)
      object.Fail("", "needs one of the fields \"checker\" and \"measure\"");
    incident.experiment = ReadExperiment(object.Get<JsonObject>("experiment"));
    incident.experiment.incident = incident.name;
  }
  object.RejectUnknownFields();
  if (!document.ok()) return document.status();
  return incident;
}

}  // namespace raftly
