// Grades an attempt at an exercise (lab/course/lesson.h): runs the attempt in the simulator, and asks the lab's
// checkers.
//
//   const absl::StatusOr<Grade> grade = GradeAttempt(exercise, {"isolate:n3@before"});
//   if (grade.ok()) std::puts(grade->text.c_str());  // Solved. The confirmed write order-18=paid is gone.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "lab/course/lesson.h"

namespace raftly {

// A learner's choices. A choice is the name of a protection, or a fault in the form FAULT[:NODE[,OTHER]]@MOMENT.
using Attempt = std::vector<std::string>;

struct Grade {
  bool solved = false;
  std::string text;      // tells the learner what happened, and why that does or does not reach the goal
  LabDocument document;  // the exercise's initial document, with the learner's choices applied
  // True if the graded run is the one in which the protections of `document.compare` are on.
  bool with_protections = false;
};

// Returns InvalidArgument if the exercise does not allow `attempt`. An empty attempt runs the exercise's initial
// document.
absl::StatusOr<Grade> GradeAttempt(const Exercise& exercise, const Attempt& attempt);
nlohmann::ordered_json ToJson(const Grade& grade);

// Returns one choice in the words of the exercise's menus, such as "Crash n3, just before the write". Returns
// InvalidArgument if the exercise does not allow `choice`.
absl::StatusOr<std::string> DescribeChoice(const Exercise& exercise, const std::string& choice);

// Returns the values that Exercise::goal may have.
std::vector<std::string> GoalNames();
// Returns the checker whose verdict describes the failure that `goal` names, or "" if there is no such checker.
std::string CheckerOfGoal(const std::string& goal);

}  // namespace raftly
