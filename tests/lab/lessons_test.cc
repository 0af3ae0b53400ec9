// Checks the content of every lesson in lab/lessons against runs of the simulator.
#include <gmock/gmock.h>

#include <array>
#include <regex>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "chaos/story/comparison.h"
#include "lab/course/catalogue.h"
#include "lab/course/grading.h"
#include "lab/run/experiment_runner.h"
#include "tests/lab/lesson_files.h"

namespace raftly {
namespace {

// Returns every single choice that the menus of `exercise` offer.
std::vector<std::string> AllChoices(const Exercise& exercise) {
  std::vector<std::string> choices;
  for (const OfferedProtection& protection : exercise.protections) choices.push_back(protection.name);
  std::vector<std::string> operands[3] = {{""}, {}, {}};
  for (const MenuItem& node : exercise.allow.nodes) {
    operands[1].push_back(":" + node.name);
    for (const MenuItem& other : exercise.allow.nodes) {
      if (other.name != node.name) operands[2].push_back(absl::StrCat(":", node.name, ",", other.name));
    }
  }
  for (const AllowedFault& fault : exercise.allow.faults) {
    for (const std::string& nodes : operands[fault.nodes]) {
      for (const AllowedMoment& moment : exercise.allow.moments) {
        choices.push_back(absl::StrCat(fault.name, nodes, "@", moment.name));
      }
    }
  }
  return choices;
}

// Returns the texts of the lesson's screens and exercises, in the order in which a learner reads them.
std::vector<std::string> TextsInReadingOrder(const Lesson& lesson) {
  std::vector<std::string> texts;
  const auto add = [&](const std::vector<std::string>& more) { texts.insert(texts.end(), more.begin(), more.end()); };
  for (const LabDocument& part : lesson.parts) {
    for (const Screen& screen : part.screens) {
      if (screen.question) {
        add({screen.question->text});
        add(screen.question->choices);
      }
      add({screen.text});
      if (screen.question) add(screen.question->feedback);
    }
  }
  add(lesson.recap);
  for (const Exercise& exercise : lesson.exercises) {
    add({exercise.task, exercise.explanation});
    add(exercise.hints);
    for (const OfferedProtection& protection : exercise.protections) add({protection.text, protection.feedback});
  }
  return texts;
}

class EveryLesson : public testing::TestWithParam<std::filesystem::path> {
 protected:
  void SetUp() override {
    const absl::StatusOr<Lesson> parsed = test::LoadLesson(GetParam());
    ASSERT_TRUE(parsed.ok()) << parsed.status();
    lesson_ = *parsed;
  }

  static Grade Graded(const Exercise& exercise, const Attempt& attempt) {
    const absl::StatusOr<Grade> grade = GradeAttempt(exercise, attempt);
    EXPECT_TRUE(grade.ok()) << exercise.name << ": " << grade.status();
    return grade.value_or(Grade());
  }

  Lesson lesson_;
};

TEST_P(EveryLesson, HasTheNameOfItsFile) {
  EXPECT_THAT(GetParam().stem().string(), testing::MatchesRegex("[0-9]+-" + lesson_.name));
}

TEST_P(EveryLesson, EndsWithTheTermsOfTheFieldAndAnIncident) {
  EXPECT_THAT(lesson_.jargon, testing::Not(testing::IsEmpty()));
  EXPECT_NE(FindIncident(lesson_.incident), nullptr) << lesson_.incident;
}

TEST_P(EveryLesson, ATextThatCountsTheMissingProtectionsCountsAllOfThem) {
  const auto check = [](const std::string& text, const LabDocument& document) {
    constexpr std::array<const char*, 5> kNumbers = {"no", "one", "two", "three", "four"};
    static const std::regex kCount("(one|two|three|four) protections? (is|are) off", std::regex::icase);
    std::smatch count;
    if (!std::regex_search(text, count, kCount)) return;
    EXPECT_EQ(absl::AsciiStrToLower(count.str(1)), kNumbers.at(Unprotected(document).off.size())) << text;
  };
  for (const LabDocument& part : lesson_.parts) {
    for (const Screen& screen : part.screens) check(screen.text, part);
  }
  for (const Exercise& exercise : lesson_.exercises) check(exercise.task, exercise.start);
}

TEST_P(EveryLesson, EachScreenFindsItsStepAndNoRunGoesBackInTime) {
  for (const LabDocument& part : lesson_.parts) {
    const Comparison comparison = CompareRuns(part, RunExperiment);
    for (size_t i = 0; i < part.screens.size(); ++i) {
      const Screen& screen = part.screens[i];
      ASSERT_TRUE(comparison.screen_rows[i]) << "no step " << screen.step << " for: " << screen.text;
      EXPECT_THAT(test::StepTextOf(comparison, i), testing::HasSubstr(screen.says));
      if (i == 0 || screen.with_protections != part.screens[i - 1].with_protections) continue;
      EXPECT_GE(*comparison.screen_rows[i], *comparison.screen_rows[i - 1]) << screen.text;
    }
    EXPECT_FALSE(comparison.on.story.bad) << part.title << ": " << comparison.on.story.outcome;
    if (part.checker.empty()) continue;
    ASSERT_TRUE(comparison.off) << part.title;
    const LabVerdict& first = comparison.off->story.verdicts.front().verdict;
    EXPECT_TRUE(first.checker == part.checker && !first.holds()) << part.title;
  }
}

// The test above checks that the step's text contains Screen::says. So these words prove the right answer.
TEST_P(EveryLesson, EachQuestionQuotesTheStepThatProvesItsAnswerAndExplainsEveryChoice) {
  for (const LabDocument& part : lesson_.parts) {
    for (size_t i = 0; i < part.screens.size(); ++i) {
      const Screen& screen = part.screens[i];
      if (!screen.question) continue;
      SCOPED_TRACE(screen.question->text);
      EXPECT_NE(screen.says, "");
      EXPECT_GE(screen.question->choices.size(), 2u);
      EXPECT_EQ(screen.question->feedback.size(), screen.question->choices.size());
      // While a question is open, the page shows the picture of the previous screen.
      EXPECT_TRUE(i > 0 && part.screens[i - 1].with_protections == screen.with_protections);
    }
  }
}

// A choice such as "Paid", including the quotes, predicts the answer to a read.
TEST_P(EveryLesson, AChoiceThatPredictsAValueIsRightExactlyIfItsStepReadsThatValue) {
  for (const LabDocument& part : lesson_.parts) {
    for (const Screen& screen : part.screens) {
      for (size_t i = 0; screen.question && i < screen.question->choices.size(); ++i) {
        const std::string choice = absl::AsciiStrToLower(screen.question->choices[i]);
        if (!choice.starts_with('"') || !choice.ends_with('"')) continue;
        EXPECT_EQ(screen.says == "answers " + choice, i == screen.question->answer) << screen.question->text;
      }
    }
  }
}

TEST_P(EveryLesson, NeitherPositionNorLengthRevealsTheRightAnswers) {
  std::set<uint64_t> positions;
  std::set<bool> is_longest;
  for (const LabDocument& part : lesson_.parts) {
    for (const Screen& screen : part.screens) {
      if (!screen.question) continue;
      const auto& [text, choices, answer, feedback] = *screen.question;
      positions.insert(answer);
      is_longest.insert(std::ranges::max(choices, {}, &std::string::size) == choices[answer]);
    }
  }
  EXPECT_GE(positions.size(), 2u);
  EXPECT_TRUE(is_longest.contains(false));
}

TEST_P(EveryLesson, TheSolutionSolvesEachExerciseAndTheStartDoesNot) {
  for (const Exercise& exercise : lesson_.exercises) {
    const Grade start = Graded(exercise, {});
    EXPECT_FALSE(start.solved) << exercise.name << ": " << start.text;
    const Grade solution = Graded(exercise, exercise.solution);
    EXPECT_TRUE(solution.solved) << exercise.name << ": " << solution.text;
    EXPECT_THAT(exercise.hints, testing::Not(testing::IsEmpty())) << exercise.name;
  }
}

TEST_P(EveryLesson, MostChangesToASolutionAreAllowedButDoNotSolveTheExercise) {
  for (const Exercise& exercise : lesson_.exercises) {
    const std::vector<std::string> choices = AllChoices(exercise);
    size_t solved = 0;
    for (const std::string& choice : choices) {
      Attempt attempt = exercise.solution;
      attempt.back() = choice;
      if (Graded(exercise, attempt).solved) ++solved;
    }
    EXPECT_LE(2 * solved, choices.size()) << exercise.name;
  }
}

TEST_P(EveryLesson, ForbiddenAttemptsAreRefused) {
  for (const Exercise& exercise : lesson_.exercises) {
    const std::string& allowed = exercise.solution.front();
    const Attempt too_many(std::max<size_t>(exercise.allow.count, 1) + 1, allowed);
    for (const Attempt& attempt : {too_many, {"lose_directory:n1@never"}, {"clone_detection"}, {allowed + "x"}}) {
      EXPECT_TRUE(absl::IsInvalidArgument(GradeAttempt(exercise, attempt).status()))
          << exercise.name << ": " << absl::StrJoin(attempt, " ");
    }
  }
}

TEST_P(EveryLesson, WithTheProtectionsOnTheFaultsOfASolutionViolateNothing) {
  for (const Exercise& exercise : lesson_.exercises) {
    if (!exercise.protections.empty()) continue;
    const LabDocument solved = Graded(exercise, exercise.solution).document;
    EXPECT_FALSE(RunExperiment(solved.experiment).has_violation()) << exercise.name;
  }
}

INSTANTIATE_TEST_SUITE_P(Files, EveryLesson, testing::ValuesIn(test::LessonPaths()), [](const auto& file) {
  return absl::StrReplaceAll(file.param.stem().string(), {{"-", "_"}});
});

TEST(Lessons, EachWordIsIntroducedInBoldBeforeItIsUsed) {
  std::string course;
  std::vector<std::string> words;
  for (const Lesson& lesson : test::LoadLessons()) {
    absl::StrAppend(&course, absl::AsciiStrToLower(absl::StrJoin(TextsInReadingOrder(lesson), "\n")), "\n");
    for (const auto& [word, meaning] : lesson.words) words.push_back(absl::AsciiStrToLower(word));
  }
  ASSERT_THAT(words, testing::Contains("committed"));
  for (const std::string& word : words) {
    std::smatch first;
    ASSERT_TRUE(std::regex_search(course, first, std::regex("(\\*\\*)?\\b" + word + "(e?s)?\\b"))) << word;
    EXPECT_TRUE(first[1].matched) << "first use: " << course.substr(static_cast<size_t>(first.position()), 80);
  }
  EXPECT_FALSE(std::regex_search(course, std::regex("\\b(nodes?|clients?|quorum|pre-vote|ms)\\b")));
}

}  // namespace
}  // namespace raftly
