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
#include "chaos/story/story.h"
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

// Returns every attempt that `exercise` allows.
std::vector<Attempt> AllAttempts(const Exercise& exercise) {
  std::vector<Attempt> attempts = {{}};
  for (size_t i = 0; i < attempts.size() && attempts[i].size() < std::max<size_t>(exercise.allow.count, 1); ++i) {
    for (const std::string& choice : AllChoices(exercise)) {
      Attempt longer = attempts[i];
      longer.push_back(choice);
      attempts.push_back(std::move(longer));
    }
  }
  return attempts;
}

// Words from the explanation of an exercise, and what a run's story must say for them to be true.
struct Claim {
  const char* exercise;
  const char* words;
  const char* story;              // a regular expression for the texts of the steps
  bool with_protections = false;  // the words are about the run with all protections, not about the graded one
};

constexpr auto kClaims = std::to_array<Claim>({
    {"stop-five", "split into two pairs, neither pair can commit a write",
     "n1 crashes.*cuts n[2-5] and n[2-5] off(?!.*answers OK)"},
    {"two-leaders", "share a server, here n2", "n2 votes for n3 in term 1, although it has already voted for n1"},
    {"two-leaders", "n2 would follow both leaders", "Term 1 has two leaders"},
    {"one-cut", "The heartbeats of n3 still arrive, so nobody starts an election",
     "all messages from n1 to n3 and from n2 to n3\\.(?!.*elect)"},
    {"one-cut", "n3 never knows that a majority has a write", "(n3 does not confirm it.*){3}"},
    {"one-cut", "n3 gives up, and the others elect a new leader", "n3 steps down.*n[12] is elected", true},
    {"lose-a-write", "the other three are a majority, and elect a leader that has never seen it",
     "cuts (n[1-4]) and n5 off.*(?!\\1)n[1-4] does not have the confirmed write"},
    {"save-the-write", "with the empty entry of the new leader in it", "of term 1 was replaced by one of term 2"},
    {"lose-without-sync", "n2 had the order only in memory, so the power cut wipes it",
     "n2 loses power.*n2 has lost order-44"},
    {"lose-without-sync", "n1 and n2 are a majority, and neither knows of the order",
     "n1 is elected leader of term 2 with a vote from n2. n1 does not have"},
    {"which-disk-rule", "nobody got an OK for it", "has not confirmed the write order-45.*removes half a record"},
    {"elect-the-wrong-one", "n1 misses the order, and raises its term in one election after another",
     "cuts n1 off.*order-55.*n1 starts one election after another"},
    {"elect-the-wrong-one", "that term ends the leadership of n3, and n1 is the first to ask for votes",
     "n3 steps down as leader because n1 has started an election.*n1 is elected"},
    {"which-read-rule", "n3 has given up by the time the shop asks",
     "n3 steps down.*asks n3 for price|asks n3 for price. n3 does not answer"},
    {"old-price", "By its slow clock, n3 has not waited long enough to give up",
     "clock of n3 now runs 50% too slowly.*n3 answers \"100\".*n3 steps down"},
    {"old-price", "already elected a leader, which confirms the price 80",
     "(n[12]) is elected.*=80 to \\1. \\1 answers OK"},
    {"two-majorities", "n5 and its partner count three voters, and commit the order",
     "cuts n[34] and n5 off.*the voters are now n3, n4 and n5.*n5 answers OK once a majority"},
    {"two-majorities", "The other three servers still count five, and elect a leader",
     "cuts (n[34]) and n5 off.*Two groups.*(?!\\1)n[1-4] is elected leader of term 2"},
    {"pay-twice", "With two, the OK comes after the shop has stopped waiting",
     "The disks of n. and n. now need.*stops waiting.*applied a second time"},
    {"three-servers", "n1 counts two of three copies, and commits order 93",
     "2 of 3 nodes have it.*n1 commits order-93"},
    {"three-servers", "the log of n2 still ends in term 1, so n2 votes for n3, and deletes the order",
     "no majority has an entry of its own term.*n3 is elected leader of term 4 with a vote from n2.*n2 deletes "
     "order-93"},
    // No later crash is accepted.
    {"three-servers", "A moment later, n3 cannot win", "n1 commits order-93[^.]*\\. The network cuts n1 off"},
});

std::string TextOfSteps(const Experiment& experiment, const LabDocument& document) {
  const Story story =
      TellStory(experiment, RunExperiment(experiment), {.checker = document.checker, .focus = document.focus});
  std::string text;
  for (const StoryStep& step : story.steps) absl::StrAppend(&text, step.text, " ");
  return text;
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

// The page shows one explanation, whichever attempt has solved the exercise.
TEST_P(EveryLesson, AnExplanationIsTrueForEveryAttemptThatSolvesItsExercise) {
  for (const Exercise& exercise : lesson_.exercises) {
    std::vector<Claim> claims;
    std::string unproven = exercise.explanation;
    for (const Claim& claim : kClaims) {
      if (claim.exercise != exercise.name) continue;
      claims.push_back(claim);
      EXPECT_EQ(absl::StrReplaceAll({{claim.words, ""}}, &unproven), 1) << exercise.name << ": " << claim.words;
    }
    EXPECT_THAT(unproven, testing::Not(testing::ContainsRegex("n[0-9]"))) << "words about a server belong in kClaims";
    for (const Attempt& attempt : AllAttempts(exercise)) {
      const Grade grade = Graded(exercise, attempt);
      if (!grade.solved) continue;
      const LabDocument& document = grade.document;
      for (const Claim& claim : claims) {
        const bool is_protected = claim.with_protections || grade.with_protections;
        const std::string story = TextOfSteps(is_protected ? document.experiment : Unprotected(document), document);
        EXPECT_TRUE(std::regex_search(story, std::regex(claim.story)))
            << absl::StrJoin(attempt, " ") << " does not show that \"" << claim.words << "\": " << story;
      }
    }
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
