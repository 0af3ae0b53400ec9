// Tests how lessons are parsed, and how attempts at their exercises are graded.
#include "lab/course/grading.h"

#include <gmock/gmock.h>

#include "absl/strings/str_replace.h"
#include "lab/course/catalogue.h"
#include "tests/support/process.h"

namespace raftly {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* kSampleLesson = R"({
  "name": "sample", "title": "Sample", "summary": "A sample.", "minutes": 5, "parts": [],
  "exercises": [
    {"name": "lose", "title": "Lose a write", "task": "Lose k.", "goal": "durability",
     "compare": ["quorum_commit"], "focus": 1,
     "allow": {"count": 2,
       "faults": [
         {"name": "isolate", "text": "Isolate {node}", "actions": [{"at_ms": 0, "do": "isolate", "node": "{node}"}]},
         {"name": "cut", "text": "Cut {node} from {other}",
          "actions": [{"at_ms": 0, "do": "cut", "from": "{node}", "to": "{other}"}, {"at_ms": 900, "do": "heal"}]},
         {"name": "kill", "text": "Kill the leader", "actions": [{"at_ms": 0, "do": "crash", "node": "n3"}]}],
       "nodes": [{"name": "n1", "text": "n1"}, {"name": "n3", "text": "n3"}],
       "moments": [{"name": "before", "text": "before the write", "at_ms": 600},
                   {"name": "after", "text": "after the write", "at_ms": 700}]},
     "solution": ["isolate:n3@before"], "explanation": "The OK was early.",
     "experiment": {"format": 1, "nodes": 3, "seed": 1, "duration_ms": 2000, "actions": [
       {"at_ms": 620, "do": "put", "node": "n3", "key": "k", "value": "v"},
       {"at_ms": 1800, "do": "get", "node": "leader", "key": "k"}]}},
    {"name": "save", "title": "Save a write", "task": "Save k.", "goal": "durability",
     "protections": [{"name": "quorum_commit", "text": "Wait.", "feedback": "n3 waits."},
                     {"name": "check_quorum", "text": "Step down.", "feedback": "n3 has stepped down."},
                     {"name": "scrubbing", "text": "Scrub.", "feedback": "No disk is damaged."}],
     "solution": ["quorum_commit"], "explanation": "Two protections help.",
     "experiment": {"format": 1, "nodes": 3, "seed": 1, "duration_ms": 2000, "actions": [
       {"at_ms": 600, "do": "isolate", "node": "n3"},
       {"at_ms": 1200, "do": "put", "node": "n3", "key": "k", "value": "v"}]}}]})";

Exercise FaultExercise() { return ParseLesson(kSampleLesson)->exercises[0]; }
Exercise ProtectionExercise() { return ParseLesson(kSampleLesson)->exercises[1]; }

std::string RefusalOf(const Exercise& exercise, const Attempt& attempt) {
  return std::string(GradeAttempt(exercise, attempt).status().message());
}

std::string ErrorAfterReplacing(const std::string& text, const std::string& replacement) {
  return std::string(ParseLesson(absl::StrReplaceAll(kSampleLesson, {{text, replacement}})).status().message());
}

TEST(Grading, AnAttemptThatCausesTheViolationIsSolved) {
  const Grade grade = *GradeAttempt(FaultExercise(), {"isolate:n3@before"});
  EXPECT_TRUE(grade.solved);
  EXPECT_EQ(grade.text, "Solved. The confirmed write k=v is gone.");
  EXPECT_FALSE(grade.with_protections);
  EXPECT_THAT(grade.document.compare, ElementsAre("quorum_commit"));
}

TEST(Grading, AViolationOfAnotherGuaranteeDoesNotSolveTheExercise) {
  const Grade grade = *GradeAttempt(FaultExercise(), {"isolate:n1@before"});
  ASSERT_TRUE(RunExperiment(Unprotected(grade.document)).has_violation());
  EXPECT_FALSE(grade.solved);
  EXPECT_EQ(grade.text,
            "Not yet. No confirmed write was lost. n3 stayed the leader. The write k=v got an OK, and n2 and n3 have "
            "it at the end. Asked for k, n3 answered \"v\".");
}

TEST(Grading, AFailedAttemptIsToldThatTheWriteWasNeverConfirmed) {
  EXPECT_THAT(GradeAttempt(FaultExercise(), {"kill@before"})->text,
              AllOf(HasSubstr("took over as leader from n3."), HasSubstr("The write k=v never got an OK")));
}

TEST(Grading, FaultsGetTheChosenNodesAndAreSortedIntoTheStart) {
  const Grade grade = *GradeAttempt(FaultExercise(), {"cut:n3,n1@after", "isolate:n1@before"});
  std::vector<std::string> actions;
  for (const Action& action : grade.document.experiment.actions) actions.push_back(ToJson(action).dump());
  EXPECT_THAT(actions, ElementsAre(R"({"at_ms":600,"do":"isolate","node":"n1"})", HasSubstr("put"),
                                   R"({"at_ms":700,"do":"cut","from":"n3","to":"n1"})", R"({"at_ms":1600,"do":"heal"})",
                                   HasSubstr("get")));
  EXPECT_EQ(*DescribeChoice(FaultExercise(), "cut:n3,n1@after"), "Cut n3 from n1, after the write.");
}

TEST(Grading, ForbiddenFaultsAreRefusedWithTheAllowedOnes) {
  const Exercise exercise = FaultExercise();
  EXPECT_EQ(RefusalOf(exercise, {"crash:n1@before"}),
            R"(this exercise does not allow the fault "crash"; choose isolate, cut, kill)");
  EXPECT_EQ(RefusalOf(exercise, {"isolate:n2@before"}),
            R"(this exercise does not allow the server "n2"; choose n1, n3)");
  EXPECT_EQ(RefusalOf(exercise, {"isolate:n1@610"}),
            R"(this exercise does not allow the moment "610"; choose before, after)");
  EXPECT_EQ(RefusalOf(exercise, {"isolate:n1"}), R"(write "isolate:n1" as isolate:NODE@MOMENT)");
  EXPECT_EQ(RefusalOf(exercise, {"cut:n1@before"}), R"(write "cut:n1@before" as cut:NODE,OTHER@MOMENT)");
  EXPECT_EQ(RefusalOf(exercise, {"kill:n1@before"}), R"(write "kill:n1@before" as kill@MOMENT)");
  EXPECT_EQ(RefusalOf(exercise, {"cut:n1,n1@before"}), "this fault needs two different servers");
  EXPECT_EQ(RefusalOf(exercise, Attempt(3, "kill@after")), "this exercise allows at most 2 faults");
}

TEST(Grading, EveryProtectionThatPreventsTheFailureIsRightEvenIfTheSolutionNamesAnother) {
  const Grade grade = *GradeAttempt(ProtectionExercise(), {"check_quorum"});
  EXPECT_TRUE(grade.solved);
  EXPECT_EQ(grade.text, "Solved. No confirmed write was lost. n3 has stepped down.");
  EXPECT_TRUE(grade.with_protections);
  EXPECT_THAT(grade.document.compare, ElementsAre("check_quorum"));
  EXPECT_THAT(grade.document.experiment.off, ElementsAre("quorum_commit", "scrubbing"));
  EXPECT_EQ(GradeAttempt(ProtectionExercise(), {"scrubbing"})->text,
            "Not yet. The confirmed write k=v is gone. No disk is damaged.");
}

TEST(Grading, OnlyOneOfTheOfferedProtectionsMayBeChosen) {
  EXPECT_EQ(RefusalOf(ProtectionExercise(), {"scrubbing", "check_quorum"}), "this exercise allows only one protection");
  EXPECT_THAT(RefusalOf(ProtectionExercise(), {"pre_vote"}),
              HasSubstr("choose quorum_commit, check_quorum, scrubbing"));
}

TEST(LessonFormat, MistakesAreReportedWithTheirField) {
  EXPECT_THAT(ErrorAfterReplacing("\"durability\"", "\"durable\""), HasSubstr("must be one of durability, "));
  EXPECT_THAT(ErrorAfterReplacing("Isolate {node}", "Isolate"), HasSubstr("must contain {node}"));
  EXPECT_THAT(ErrorAfterReplacing("\"at_ms\": 700", "\"at_ms\": 1200"), HasSubstr("must be from 0 to 1100"));
  EXPECT_THAT(ErrorAfterReplacing("\"name\": \"n1\"", "\"name\": \"n4\""), HasSubstr("must be one of n1, n2, n3"));
  EXPECT_THAT(ErrorAfterReplacing("\"name\": \"after\"", "\"name\": \"before\""), HasSubstr("is used twice"));
  EXPECT_THAT(ErrorAfterReplacing("\"name\": \"kill\"", "\"name\": \"a@b\""), HasSubstr("must consist of letters"));
  EXPECT_THAT(ErrorAfterReplacing("\"scrubbing\"", "\"scrub\""), HasSubstr("names no protection"));
  EXPECT_THAT(ErrorAfterReplacing("\"protections\"", "\"rules\""), HasSubstr("needs either"));
  EXPECT_THAT(ErrorAfterReplacing("\"node\": \"leader\"", "\"node\": \"{node}\""), HasSubstr("names no node"));
}

TEST(LessonFormat, AQuestionHasFeedbackForAllChoicesOrForNone) {
  const auto parse = [](const std::string& feedback) {
    return ParseLabDocument(R"({"screens": [{"step": "election", "text": "t", "question":
        {"text": "q", "choices": ["a", "b"], "answer": 0, "feedback": )" +
                            feedback + R"(}}],
        "experiment": {"format": 1, "nodes": 1, "seed": 1, "duration_ms": 1, "actions": []}})");
  };
  EXPECT_THAT(std::string(parse(R"(["x"])").status().message()), HasSubstr("must have one text for each choice"));
  EXPECT_THAT(ToJson(*parse(R"(["x", "y"])")).dump(), HasSubstr(R"("feedback":["x","y"])"));
}

TEST(GradeCommand, TheExitCodeSaysWhetherTheAttemptIsSolvedUnsolvedOrForbidden) {
  const test::TemporaryDirectory directory;
  const std::string file = directory.path() + "/lesson.json";
  test::WriteFile(file, kSampleLesson);
  const auto grade = [&](std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {RAFTLY_BIN_DIR "/raftly-lab", "grade"});
    return test::RunToEnd(arguments);
  };
  const test::RunResult solved = grade({"--json", file, "lose", "isolate:n3@before"});
  EXPECT_EQ(solved.exit, 0);
  EXPECT_THAT(solved.out, testing::StartsWith(R"({"solved":true,"text":"Solved. )"));
  EXPECT_EQ(grade({"--json", file, "lose"}).exit, 1);
  const test::RunResult unsolved = grade({file, "lose", "kill@after"});
  EXPECT_EQ(unsolved.exit, 1);
  EXPECT_THAT(unsolved.out, AllOf(HasSubstr("n3 crashes."), HasSubstr("Not yet.")));
  EXPECT_THAT(unsolved.out, HasSubstr("Client 1 sends the write"));
  EXPECT_EQ(grade({file, "lose", "kill@noon"}).exit, 2);
  EXPECT_EQ(grade({file, "win"}).err, "raftly-lab: the lesson has no exercise \"win\"; choose lose, save\n");
  EXPECT_THAT(grade({file}).out, AllOf(HasSubstr("  cut      Cut {node} from {other}"), HasSubstr("Save k.")));
}

}  // namespace
}  // namespace raftly
