// Checks that lessons, exercises and incidents blame the right cause. Harm that a text blames on a missing protection
// must not occur with that protection, nor without the faults.
#include <gmock/gmock.h>

#include <regex>

#include "chaos/story/comparison.h"
#include "lab/course/catalogue.h"
#include "lab/course/grading.h"
#include "tests/lab/lesson_files.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Keeps what also happens to a healthy cluster: clients, operators, snapshots and election timers.
Experiment WithoutFaults(Experiment experiment) {
  std::erase_if(experiment.actions, [&](const Action& action) {
    using enum Action::Type;
    if (action.what == kStart) return experiment.spares == 0;
    // This incident blames the removal itself, as section 6 of the Raft paper does.
    if (action.what == kMember) return experiment.incident == "removed-unaware";
    return !IsClientOperation(action.what) && action.what != kSnapshot && action.what != kSetTimeout &&
           action.what != kTimeOut;
  });
  return experiment;
}

// Returns the screens that report harm in the unprotected run: its last one, and all that use a word for harm.
std::vector<Screen> ScreensAboutHarm(const LabDocument& document) {
  static const std::regex kHarm(R"(\b(is gone|are gone|is lost|is deleted|twice|is stale|wrong (price|value))\b)");
  std::vector<Screen> screens = document.screens;
  std::erase_if(screens, [](const Screen& screen) { return screen.with_protections; });
  if (screens.empty()) return {};
  const Screen last = screens.back();
  screens.pop_back();
  std::erase_if(screens, [](const Screen& screen) { return !std::regex_search(screen.text, kHarm); });
  screens.push_back(last);
  return screens;
}

// In another run, the harm may have another ordinal number, so any step of the same kind counts.
bool Proves(const StoryStep& step, const Screen& screen) {
  const bool is_similar = step.key == screen.step || step.kind == screen.step.substr(0, screen.step.find(':'));
  return is_similar && step.text.find(screen.says) != std::string::npos;
}

// Returns a sentence for each harm in `document` that does not need both the faults and the missing protections.
std::vector<std::string> FalseBlame(LabDocument document) {
  std::vector<std::string> findings;
  if (document.compare.empty()) return findings;
  document.screens = ScreensAboutHarm(document);
  const auto expect_no_harm = [&](const Experiment& experiment, const std::string& condition) {
    LabDocument single_run = document;
    single_run.compare.clear();
    single_run.experiment = experiment;
    const Comparison run = CompareRuns(single_run, RunExperiment);
    for (const Screen& screen : document.screens) {
      const auto proves = [&](const StoryStep& step) { return Proves(step, screen); };
      if (std::ranges::any_of(run.on.story.steps, proves)) findings.push_back(condition + screen.text);
    }
    for (const LabVerdict& verdict : run.on.result.verdicts) {
      if (verdict.checker == document.checker && !verdict.holds()) findings.push_back(condition + verdict.finding.text);
    }
  };
  expect_no_harm(document.experiment, "also with the protection: ");
  expect_no_harm(WithoutFaults(Unprotected(document)), "also without faults: ");
  return findings;
}

TEST(Blame, HarmThatAHealthyClusterSuffersTooIsReported) {
  LabDocument document = FindIncident("ack-before-quorum")->document;
  document.screens[0].text = "The order is paid twice.";
  document.screens[0].says = "sends the write";
  EXPECT_THAT(FalseBlame(document), ElementsAre(HasSubstr("with the protection"), HasSubstr("without faults")));
}

TEST(Blame, HarmInAnIncidentNeedsTheFaultsAndTheMissingProtection) {
  for (const Incident& incident : Incidents()) EXPECT_THAT(FalseBlame(incident.document), IsEmpty()) << incident.name;
}

TEST(Blame, HarmInALessonNeedsTheFaultsAndTheMissingProtection) {
  for (const Lesson& lesson : test::LoadLessons()) {
    for (const LabDocument& part : lesson.parts) EXPECT_THAT(FalseBlame(part), IsEmpty()) << part.title;
  }
}

// lessons_test.cc checks that the protection prevents the harm of each exercise.
TEST(Blame, HarmInAnExerciseNeedsFaults) {
  for (const Lesson& lesson : test::LoadLessons()) {
    for (Exercise exercise : lesson.exercises) {
      exercise.start.experiment = WithoutFaults(exercise.start.experiment);
      const absl::StatusOr<Grade> grade = GradeAttempt(exercise, {});
      ASSERT_TRUE(grade.ok()) << grade.status();
      const bool asks_for_harm = exercise.protections.empty();
      EXPECT_NE(grade->solved, asks_for_harm) << exercise.name << ": " << grade->text;
    }
  }
}

}  // namespace
}  // namespace raftly
