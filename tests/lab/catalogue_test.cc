// Tests the lab's catalogue of known failures. For each of 20 seeds, a failure must occur if the rules that protect
// against it are disabled, and must not occur if they are enabled. Each sentence about the failure must have a step
// that proves it.
#include "lab/course/catalogue.h"

#include <gmock/gmock.h>

#include <set>

#include "absl/strings/str_replace.h"
#include "chaos/story/comparison.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/protections.h"
#include "tests/lab/lesson_files.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr uint64_t kSeeds = 20;

TEST(Catalogue, EveryFileContainsACompleteIncidentWithTheNameOfTheFile) {
  ASSERT_FALSE(IncidentFiles().empty());
  for (const IncidentFile& file : IncidentFiles()) {
    const auto incident = ParseIncident(file.text);
    ASSERT_TRUE(incident.ok()) << file.name << ": " << incident.status();
    EXPECT_EQ(incident->name + ".json", file.name);
    const LabDocument& document = incident->document;
    EXPECT_FALSE(document.title.empty() || incident->happened.empty() || incident->rule.empty()) << file.name;
    EXPECT_FALSE(incident->headline.empty() || incident->differs.empty()) << file.name;
    EXPECT_EQ(incident->differs.find(". "), std::string::npos) << file.name << ": \"differs\" must be one sentence";
    EXPECT_THAT(incident->sources, testing::Each(testing::StartsWith("https://"))) << file.name;
    EXPECT_FALSE(incident->sources.empty() || incident->paper.empty() || incident->keywords.empty()) << file.name;
    EXPECT_EQ(incident->rule.find("section"), std::string::npos) << file.name << " must cite sections under \"paper\"";
    EXPECT_FALSE(document.compare.empty() || document.checker.empty()) << file.name;
    std::set<bool> explained_runs;
    for (const Screen& screen : document.screens) {
      explained_runs.insert(screen.with_protections);
      EXPECT_FALSE(screen.says.empty()) << file.name << ": a key alone proves nothing";
    }
    EXPECT_EQ(explained_runs.size(), 2u) << file.name;
  }
}

// The lab's catalogue numbers its real-world incidents (Incident::row), and several may share a number. Every number
// from 1 to 21 must be in use.
TEST(Catalogue, CoversAllIncidentsOfTheList) {
  std::set<int> rows;
  for (const Incident& incident : Incidents()) rows.insert(incident.row);
  for (int row = 1; row <= 21; ++row) EXPECT_TRUE(rows.contains(row)) << row;
}

class EveryIncident : public testing::TestWithParam<size_t> {};

TEST_P(EveryIncident, ShowsWhatItsSentencesSayInAllSeeds) {
  constexpr size_t kMaxSteps = 20;
  const Incident& incident = Incidents()[GetParam()];
  LabDocument document = incident.document;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    document.experiment.seed = seed;
    const Comparison runs = CompareRuns(document, RunExperiment);
    EXPECT_THAT(UnmetExpectation(incident, true, runs.on.result), IsEmpty());
    EXPECT_THAT(UnmetExpectation(incident, false, runs.off->result), IsEmpty());
    for (size_t i = 0; i < document.screens.size(); ++i) {
      ASSERT_TRUE(runs.screen_rows[i]) << "no step proves: " << document.screens[i].text;
      EXPECT_THAT(test::StepTextOf(runs, i), HasSubstr(document.screens[i].says));
    }
    for (const StoryStep& step : runs.on.story.steps) EXPECT_FALSE(step.bad) << step.text;
    const StoryVerdict& first = runs.off->story.verdicts.front();
    EXPECT_EQ(first.verdict.checker, document.checker);
    EXPECT_FALSE(first.steps.empty());
    EXPECT_LE(std::max(runs.on.story.steps.size(), runs.off->story.steps.size()), kMaxSteps);
  }
}

INSTANTIATE_TEST_SUITE_P(Catalogue, EveryIncident, testing::Range(size_t{0}, Incidents().size()),
                         [](const testing::TestParamInfo<size_t>& index) {
                           return absl::StrReplaceAll(Incidents()[index.param].name, {{"-", "_"}});
                         });

TEST(Catalogue, UnmetExpectationNamesWhatIsMissing) {
  const Incident& incident = *FindIncident("ack-before-quorum");
  const Comparison runs = CompareRuns(incident.document, RunExperiment);
  EXPECT_THAT(UnmetExpectation(incident, false, runs.on.result),
              HasSubstr("the checker of durability found no violation"));
  EXPECT_THAT(UnmetExpectation(incident, true, runs.off->result),
              HasSubstr("durability: put order-17=paid was acknowledged by"));
}

TEST(Catalogue, EveryProtectionHasAGroupAndAnExplanation) {
  std::multiset<std::string> explained;
  for (const auto& protection : ProtectionsAsJson()) {
    explained.insert(protection.at("name").get<std::string>());
    EXPECT_NE(protection.at("group"), "");
    EXPECT_TRUE(protection.at("explanation").get<std::string>().ends_with("."));
  }
  for (const Protection& protection : AllProtections())
    EXPECT_EQ(explained.count(protection.name), 1u) << protection.name;
}

TEST(Catalogue, ParseErrorsNameTheFieldAndItsLine) {
  const std::string whole(IncidentFiles().front().text);
  const auto error = [](const std::string& text) { return std::string(ParseIncident(text).status().message()); };
  EXPECT_THAT(error("{}"), HasSubstr("field \"name\" is missing (line 1, column 1)"));
  std::string broken = whole;
  broken.replace(broken.find("\"format\": 1"), 11, "\"format\": 2");
  EXPECT_THAT(error(broken), HasSubstr("field \"experiment.format\" must be 1 (line "));
}

TEST(Catalogue, ADocumentMayNameEveryCheckerOfARunAndNoOther) {
  LabDocument document = FindIncident("ack-before-quorum")->document;
  for (const Experiment& experiment : {document.experiment, Experiment{.duration = Duration(1'000'000), .swarm = 1}}) {
    for (const LabVerdict& verdict : RunExperiment(experiment).verdicts) {
      document.checker = verdict.checker;
      EXPECT_TRUE(ParseLabDocument(ToJson(document).dump()).ok()) << verdict.checker;
    }
  }
  document.checker = "foo";
  EXPECT_THAT(ParseLabDocument(ToJson(document).dump()).status().ToString(),
              HasSubstr("field \"checker\" must be one of durability, "));
}

TEST(Catalogue, TheFocusOfADocumentMustBeOneOfItsClients) {
  LabDocument document = FindIncident("stale-read")->document;
  document.focus = 3;
  EXPECT_TRUE(ParseLabDocument(ToJson(document).dump()).ok());
  document.focus = 4;
  EXPECT_THAT(ParseLabDocument(ToJson(document).dump()).status().ToString(),
              HasSubstr("field \"focus\" names no client: the experiment has 3"));
  document.experiment.swarm = 1;
  EXPECT_TRUE(ParseLabDocument(ToJson(document).dump()).ok()) << "only the run knows the number of random clients";
}

TEST(Catalogue, ASentenceFindsItsStepByTheOutcomeAndNotByTheWording) {
  LabDocument document = FindIncident("stale-read")->document;
  document.screens = {{.step = "op:3", .outcome = "harm", .says = "other words"},
                      {.with_protections = true, .step = "op:3", .outcome = "harm"},
                      {.with_protections = true, .step = "op:3", .outcome = "ok"}};
  EXPECT_THAT(CompareRuns(document, RunExperiment).screen_rows,
              testing::ElementsAre(testing::Ne(std::nullopt), std::nullopt, std::nullopt));
}

TEST(Catalogue, AValueThatLooksLikeAConditionStaysInTheLabelOfItsWrite) {
  LabDocument document = FindIncident("ack-before-quorum")->document;
  for (Action& action : document.experiment.actions) {
    if (action.what == Action::Type::kPut) action.value = "paid if @home";
  }
  EXPECT_THAT(CompareRuns(document, RunExperiment).off->story.outcome, HasSubstr("order-17=paid if @home is gone"));
}

TEST(Catalogue, AnUnknownNameIsNotFound) { EXPECT_EQ(FindIncident("stale"), nullptr); }

}  // namespace
}  // namespace raftly
