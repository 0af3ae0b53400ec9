// Loads the lessons in lab/lessons for tests.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "chaos/story/comparison.h"
#include "lab/course/lesson.h"
#include "tests/support/process.h"

namespace raftly::test {

inline std::filesystem::path RepositoryRoot() { return std::filesystem::path(RAFTLY_TEST_SOURCE_DIR) / "../.."; }

// Returns the paths of all lessons, in the order in which learners take them.
inline std::vector<std::filesystem::path> LessonPaths() {
  std::vector<std::filesystem::path> paths;
  for (const auto& file : std::filesystem::directory_iterator(RepositoryRoot() / "lab/lessons")) {
    if (file.path().extension() == ".json") paths.push_back(file.path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

inline absl::StatusOr<Lesson> LoadLesson(const std::filesystem::path& path) { return ParseLesson(ReadFile(path)); }

// Returns all lessons in their order. A file that is invalid fails the test.
inline std::vector<Lesson> LoadLessons() {
  std::vector<Lesson> lessons;
  for (const std::filesystem::path& path : LessonPaths()) {
    const absl::StatusOr<Lesson> lesson = LoadLesson(path);
    EXPECT_TRUE(lesson.ok()) << path << ": " << lesson.status();
    if (lesson.ok()) lessons.push_back(*lesson);
  }
  return lessons;
}

// Returns the text of the step to which the screen with this index belongs. Requires: that step has occurred.
inline std::string StepTextOf(const Comparison& runs, size_t screen) {
  const ComparisonRow& row = runs.rows[*runs.screen_rows[screen]];
  const bool is_on = runs.document.screens[screen].with_protections;
  return is_on ? runs.on.story.steps[*row.on].text : runs.off->story.steps[*row.off].text;
}

}  // namespace raftly::test
