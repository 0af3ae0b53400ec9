#include "chaos/story/document.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/json.h"
#include "chaos/story/service_checks.h"
#include "raftly/advanced/protections.h"

namespace raftly {
namespace {

bool Lists(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

Question ReadQuestion(const JsonObject& object) {
  Question question{.text = object.Get<std::string>("text"),
                    .choices = object.Get<std::vector<std::string>>("choices"),
                    .answer = object.Get<uint64_t>("answer"),
                    .feedback = object.Get<std::vector<std::string>>("feedback", {})};
  if (!question.feedback.empty() && question.feedback.size() != question.choices.size()) {
    object.Fail("feedback", "must have one text for each choice");
  }
  if (question.answer >= question.choices.size()) object.Fail("answer", "must be the index of a choice");
  object.RejectUnknownFields();
  return question;
}

Screen ReadScreen(const JsonObject& object) {
  const auto run = object.Get<std::string>("run", "off");
  if (run != "on" && run != "off") object.Fail("run", "must be \"on\" or \"off\"");
  Screen screen{.text = object.Get<std::string>("text"),
                .with_protections = run == "on",
                .step = object.Get<std::string>("step"),
                .outcome = object.Get<std::string>("outcome", ""),
                .says = object.Get<std::string>("says", ""),
                .introduces = object.Get<std::vector<std::string>>("introduces", {}),
                .label = object.Get<std::string>("label", ""),
                .question = {}};
  if (!Lists({"", "harm", "ok", "refused", "rejected", "unknown"}, screen.outcome))
    object.Fail("outcome", "must be harm, ok, refused, rejected or unknown");
  if (object.Has("question")) screen.question = ReadQuestion(object.Get<JsonObject>("question"));
  object.RejectUnknownFields();
  return screen;
}

std::string ReadChecker(const JsonObject& object) {
  const std::vector<std::string> names = {kDurability.name,   kLinearizability.name, kOneWritePerIndex.name,
                                          kLogMatching.name,  kRaftSafety.name,      kAgreement.name,
                                          kAvailability.name, kStableLeader.name,    kStalledLeader.name,
                                          kFullDisk.name,     kProgress.name};
  auto name = object.Get<std::string>("checker", "");
  if (!name.empty() && !Lists(names, name))
    object.Fail("checker", absl::StrCat("must be one of ", absl::StrJoin(names, ", ")));
  return name;
}

uint64_t ReadFocus(const JsonObject& object, const Experiment& experiment) {
  const auto focus = object.GetInRange<uint64_t>("focus", 0, kMaxActions, 0);
  const auto clients = std::ranges::count_if(experiment.actions, IsClientOperation, &Action::what);
  // Only the run knows how many operations its random clients have.
  if (!experiment.swarm && focus > static_cast<uint64_t>(clients))
    object.Fail("focus", absl::StrCat("names no client: the experiment has ", clients));
  return focus;
}

nlohmann::ordered_json ScreenAsJson(const Screen& screen) {
  nlohmann::ordered_json json = {{"run", screen.with_protections ? "on" : "off"}, {"step", screen.step}};
  if (!screen.outcome.empty()) json["outcome"] = screen.outcome;
  if (!screen.says.empty()) json["says"] = screen.says;
  if (!screen.introduces.empty()) json["introduces"] = screen.introduces;
  if (!screen.label.empty()) json["label"] = screen.label;
  json["text"] = screen.text;
  if (const auto& question = screen.question) {
    json["question"] = {{"text", question->text}, {"choices", question->choices}, {"answer", question->answer}};
    if (!question->feedback.empty()) json["question"]["feedback"] = question->feedback;
  }
  return json;
}

}  // namespace

LabDocument ReadLabDocument(const JsonObject& object) {
  LabDocument document;
  document.title = object.Get<std::string>("title", "");
  document.compare = object.Get<std::vector<std::string>>("compare", {});
  Protections protections;
  for (const std::string& name : document.compare) {
    if (!DisableProtection(name, protections))
      object.Fail("compare", absl::StrCat("names no protection: \"", name, "\""));
  }
  document.checker = ReadChecker(object);
  for (const JsonObject& screen : object.Get<std::vector<JsonObject>>("screens", {})) {
    document.screens.push_back(ReadScreen(screen));
  }
  document.experiment = ReadExperiment(object.Get<JsonObject>("experiment"));
  document.focus = ReadFocus(object, document.experiment);
  return document;
}

nlohmann::ordered_json ToJson(const LabDocument& document) {
  nlohmann::ordered_json json = nlohmann::ordered_json::object();
  if (!document.title.empty()) json["title"] = document.title;
  json["compare"] = document.compare;
  if (!document.checker.empty()) json["checker"] = document.checker;
  if (document.focus > 0) json["focus"] = document.focus;
  for (const Screen& screen : document.screens) json["screens"].push_back(ScreenAsJson(screen));
  json["experiment"] = ToJson(document.experiment);
  return json;
}

Experiment Unprotected(const LabDocument& document) {
  Experiment experiment = document.experiment;
  for (const std::string& name : document.compare) {
    if (!Lists(experiment.off, name)) experiment.off.push_back(name);
  }
  return experiment;
}

}  // namespace raftly
