// Tests the rule for founding a cluster with a random operator, and that the checks of that run can fail.
#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "chaos/sim/founding_run.h"
#include "tests/chaos/tally_application.h"

namespace raftly {
namespace {

constexpr uint64_t kFoundingSeeds = 200;

FoundingResult Founding(uint64_t seed, const std::function<void(VoteReply&)>& tamper = nullptr) {
  return RunFounding(*sim::FactoryOf<test::TallyApplication>()({}), seed, tamper);
}

bool SomeFoundingSeedFinds(Violation::Kind kind, const std::function<void(VoteReply&)>& tamper) {
  for (uint64_t seed = 1; seed <= kFoundingSeeds; ++seed) {
    if (const auto violation = Founding(seed, tamper).violation; violation && violation->kind == kind) return true;
  }
  return false;
}

TEST(FoundingRuns, EmptyNodesKeepTheRule) {
  uint64_t ended_early = 0;
  for (uint64_t seed = 1; seed <= kFoundingSeeds; ++seed) {
    const FoundingResult result = Founding(seed);
    ASSERT_FALSE(result.violation) << "seed " << seed << ": " << ToString(*result.violation) << "\n"
                                   << absl::StrJoin(result.trace, "\n");
    ended_early += result.ended_early ? 1 : 0;
  }
  EXPECT_LT(ended_early, kFoundingSeeds / 2);
}

TEST(FoundingRuns, FailIfMembersDoNotObject) {
  const auto never_objects = [](VoteReply& reply) { reply.has_cluster = false; };
  EXPECT_TRUE(SomeFoundingSeedFinds(Violation::kFoundsAfterObjection, never_objects));
  EXPECT_TRUE(SomeFoundingSeedFinds(Violation::kFoundsWithoutAsking, never_objects));
}

TEST(FoundingRuns, FailIfObjectionsNeverEnd) {
  EXPECT_TRUE(
      SomeFoundingSeedFinds(Violation::kEmptyNodesFoundNothing, [](VoteReply& reply) { reply.is_empty = false; }));
}

}  // namespace
}  // namespace raftly
