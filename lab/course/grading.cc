#include "lab/course/grading.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "chaos/kv/guarantees.h"
#include "chaos/story/service_checks.h"
#include "chaos/story/story.h"
#include "lab/course/run_report.h"

namespace raftly {
namespace {

struct Goal {
  std::string_view name;
  const char* absent;             // says that a run does not have the failure that the goal names
  const char* present = nullptr;  // describes the failure; if null, the outcome of the run's story does
};

constexpr std::array<Goal, 7> kGoals = {{
    {kDurability.name, "No confirmed write was lost."},
    {kLinearizability.name, "Nobody got a wrong answer."},
    {kLogMatching.name, "All servers keep the same data."},
    {kRaftSafety.name, "Nothing happened that Raft forbids."},
    {kTwoLeadersGoal, "No term had two leaders."},
    {kAvailability.name, "The cluster worked whenever a majority was healthy.",
     "The cluster has stopped, although a majority of its servers is healthy."},
    {kOutageGoal, "The cluster did not stop.", "The cluster has stopped: writes keep arriving, and none gets an OK."},
}};

const Goal& GoalOf(const Exercise& exercise) {
  return *std::find_if(kGoals.begin(), kGoals.end(), [&](const Goal& goal) { return goal.name == exercise.goal; });
}

// ---- Reading an attempt --------------------------------------------------------------------------------------------

template <class Item>
absl::StatusOr<const Item*> FindInMenu(const std::vector<Item>& menu, const char* noun, const std::string& name) {
  std::vector<std::string> names;
  for (const Item& item : menu) {
    if (item.name == name) return &item;
    names.push_back(item.name);
  }
  return absl::InvalidArgumentError(
      absl::StrCat("this exercise does not allow the ", noun, " \"", name, "\"; choose ", absl::StrJoin(names, ", ")));
}

struct ChosenFault {
  const AllowedFault* fault = nullptr;
  std::vector<std::string> nodes;
  const AllowedMoment* moment = nullptr;

  std::string WithNodes(std::string text) const {
    for (size_t i = 0; i < nodes.size(); ++i) absl::StrReplaceAll({{kNodePlaceholders[i], nodes[i]}}, &text);
    return text;
  }
};

absl::StatusOr<ChosenFault> ParseFault(const AllowedFaults& allow, const std::string& choice) {
  const std::pair<std::string, std::string> what_when = absl::StrSplit(choice, absl::MaxSplits('@', 1));
  const std::pair<std::string, std::string> name_nodes = absl::StrSplit(what_when.first, absl::MaxSplits(':', 1));
  const auto fault = FindInMenu(allow.faults, "fault", name_nodes.first);
  if (!fault.ok()) return fault.status();
  const std::vector<std::string> nodes = absl::StrSplit(name_nodes.second, ',', absl::SkipEmpty());
  if (nodes.size() != (*fault)->nodes || what_when.second.empty()) {
    constexpr std::array<const char*, 3> kOperands = {"", ":NODE", ":NODE,OTHER"};
    return absl::InvalidArgumentError(
        absl::StrCat("write \"", choice, "\" as ", (*fault)->name, kOperands[(*fault)->nodes], "@MOMENT"));
  }
  for (const std::string& node : nodes) {
    if (const auto found = FindInMenu(allow.nodes, "server", node); !found.ok()) return found.status();
  }
  if (nodes.size() == 2 && nodes[0] == nodes[1]) {
    return absl::InvalidArgumentError("this fault needs two different servers");
  }
  const auto moment = FindInMenu(allow.moments, "moment", what_when.second);
  if (!moment.ok()) return moment.status();
  return ChosenFault{*fault, nodes, *moment};
}

absl::Status AddFaults(const AllowedFaults& allow, const Attempt& attempt, Experiment& experiment) {
  if (attempt.size() > allow.count) {
    return absl::InvalidArgumentError(
        absl::StrCat("this exercise allows at most ", allow.count, allow.count == 1 ? " fault" : " faults"));
  }
  for (const std::string& choice : attempt) {
    const absl::StatusOr<ChosenFault> chosen = ParseFault(allow, choice);
    if (!chosen.ok()) return chosen.status();
    for (Action action : chosen->fault->actions) {
      action.at += chosen->moment->at;
      for (std::string* node : NodeFieldsOf(action)) *node = chosen->WithNodes(*node);
      // A fault may list the links between a chosen node and every node, which includes the chosen node itself.
      if (!action.from.empty() && action.from == action.to) continue;
      experiment.actions.push_back(std::move(action));
    }
  }
  std::stable_sort(experiment.actions.begin(), experiment.actions.end(),
                   [](const Action& a, const Action& b) { return a.at < b.at; });
  return absl::OkStatus();
}

// ---- Judging a run -------------------------------------------------------------------------------------------------

bool HasTwoLeadersInOneTerm(const TraceEvents& events) {
  std::map<uint64_t, NodeId> leaders;
  return std::any_of(events.begin(), events.end(), [&](const TraceEvent& event) {
    if (event.type != EventType::kRole || event.Get(field::kRole) != ToString(Role::kLeader)) return false;
    return leaders.try_emplace(event.Get(field::kTerm), event.Get(field::kNode)).first->second !=
           event.Get(field::kNode);
  });
}

bool HasFailure(const std::string& goal, const Experiment& experiment, const LabResult& result) {
  if (goal == kOutageGoal) return result.summary.without_write >= kOutageTimeouts * experiment.timings.election_timeout;
  if (goal == kTwoLeadersGoal) return HasTwoLeadersInOneTerm(result.events);
  return std::any_of(result.verdicts.begin(), result.verdicts.end(),
                     [&](const LabVerdict& verdict) { return verdict.checker == goal && !verdict.holds(); });
}

// Returns a sentence about the failure that the exercise's goal names, or nullopt if the run has no such failure.
std::optional<std::string> FindFailure(const Exercise& exercise, const Experiment& experiment,
                                       const LabResult& result) {
  if (!HasFailure(exercise.goal, experiment, result)) return std::nullopt;
  if (const char* sentence = GoalOf(exercise).present) return sentence;
  return TellStory(experiment, result, {.checker = exercise.start.checker, .focus = exercise.start.focus}).outcome;
}

absl::StatusOr<Grade> GradeFaults(const Exercise& exercise, const Attempt& attempt) {
  Grade grade{.text = {}, .document = exercise.start, .with_protections = exercise.start.compare.empty()};
  if (absl::Status added = AddFaults(exercise.allow, attempt, grade.document.experiment); !added.ok()) return added;
  const Experiment experiment = Unprotected(grade.document);
  const LabResult result = RunExperiment(experiment);
  const std::optional<std::string> failure = FindFailure(exercise, experiment, result);
  grade.solved = failure.has_value();
  grade.text = failure ? absl::StrCat("Solved. ", *failure)
                       : absl::StrCat("Not yet. ", GoalOf(exercise).absent, " ",
                                      ReportRun(experiment, result, exercise.start.focus));
  return grade;
}

absl::StatusOr<Grade> GradeProtection(const Exercise& exercise, const Attempt& attempt) {
  if (attempt.size() > 1) return absl::InvalidArgumentError("this exercise allows only one protection");
  Grade grade{.text = {}, .document = exercise.start, .with_protections = true};
  std::string feedback;
  for (const std::string& choice : attempt) {
    const auto chosen = FindInMenu(exercise.protections, "protection", choice);
    if (!chosen.ok()) return chosen.status();
    feedback = " " + (*chosen)->feedback;
  }
  grade.document.compare = attempt;
  Experiment& experiment = grade.document.experiment;
  for (const OfferedProtection& protection : exercise.protections) {
    std::erase(experiment.off, protection.name);
    if (attempt != Attempt{protection.name}) experiment.off.push_back(protection.name);
  }
  const std::optional<std::string> failure = FindFailure(exercise, experiment, RunExperiment(experiment));
  grade.solved = !failure.has_value();
  grade.text = failure ? absl::StrCat("Not yet. ", *failure, feedback)
                       : absl::StrCat("Solved. ", GoalOf(exercise).absent, feedback);
  return grade;
}

}  // namespace

absl::StatusOr<Grade> GradeAttempt(const Exercise& exercise, const Attempt& attempt) {
  return exercise.protections.empty() ? GradeFaults(exercise, attempt) : GradeProtection(exercise, attempt);
}

nlohmann::ordered_json ToJson(const Grade& grade) {
  return {{"solved", grade.solved},
          {"text", grade.text},
          {"run", grade.with_protections ? "on" : "off"},
          {"document", ToJson(grade.document)}};
}

absl::StatusOr<std::string> DescribeChoice(const Exercise& exercise, const std::string& choice) {
  if (!exercise.protections.empty()) {
    const auto protection = FindInMenu(exercise.protections, "protection", choice);
    if (!protection.ok()) return protection.status();
    return (*protection)->text;
  }
  const absl::StatusOr<ChosenFault> chosen = ParseFault(exercise.allow, choice);
  if (!chosen.ok()) return chosen.status();
  return absl::StrCat(chosen->WithNodes(chosen->fault->text), ", ", chosen->moment->text, ".");
}

std::string CheckerOfGoal(const std::string& goal) {
  if (goal == kOutageGoal) return "";
  return goal == kTwoLeadersGoal ? kRaftSafety.name : goal;
}

std::vector<std::string> GoalNames() {
  std::vector<std::string> names;
  names.reserve(kGoals.size());
  for (const Goal& goal : kGoals) names.emplace_back(goal.name);
  return names;
}

}  // namespace raftly
