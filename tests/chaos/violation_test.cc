#include "chaos/checkers/violation.h"

#include <chrono>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace raftly {
namespace {

TEST(Violation, TheTextOfEachKindNamesOnlyFieldsThatExist) {
  for (int kind = 0; kind < Violation::kKindCount; ++kind) {
    const std::string text = ToString(Violation{.kind = static_cast<Violation::Kind>(kind), .detail = "detail"});
    EXPECT_THAT(text, ::testing::MatchesRegex("[^{}]+")) << "kind " << kind;
  }
}

TEST(Violation, KeepsItsKindAndFieldsInAnError) {
  const Violation early{.kind = Violation::kLeaseExpiredEarly,
                        .node = "n1",
                        .index = Index{4},
                        .number = 7,
                        .time = std::chrono::milliseconds(-20),
                        .limit = std::chrono::seconds(1),
                        .command = std::string("a\0b", 3)};
  EXPECT_EQ(ViolationOf(ViolationError(early)), early);
  EXPECT_THAT(std::string(ViolationError(early).message()), ::testing::HasSubstr("lease 7 expired -20 ms after"));
}

TEST(Violation, AnErrorOfTheApplicationIsNotMistakenForAKindWithTheSameWords) {
  const Violation violation = ViolationOf(absl::InternalError("liveness: {node} is down"));
  EXPECT_EQ(violation.kind, Violation::kApplicationCheckFailed);
  EXPECT_EQ(ToString(violation), "liveness: {node} is down");
}

}  // namespace
}  // namespace raftly
