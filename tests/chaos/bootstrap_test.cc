// Tests the bootstrap rule with a random operator, and that the checks of that run can fail.
#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "chaos/sim/bootstrap_run.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

constexpr uint64_t kBootstrapSeeds = 200;

BootstrapResult Bootstrap(uint64_t seed, const std::function<void(Reply&)>& tamper = nullptr) {
  return RunBootstrap(seed, ProtectionsUnderTest(), tamper);
}

bool SomeBootstrapSeedFinds(Violation::Kind kind, const std::function<void(Reply&)>& tamper) {
  for (uint64_t seed = 1; seed <= kBootstrapSeeds; ++seed) {
    if (const auto violation = Bootstrap(seed, tamper).violation; violation && violation->kind == kind) return true;
  }
  return false;
}

TEST(BootstrapRuns, EmptyNodesKeepTheRule) {
  uint64_t ended_early = 0;
  for (uint64_t seed = 1; seed <= kBootstrapSeeds; ++seed) {
    const BootstrapResult result = Bootstrap(seed);
    ASSERT_FALSE(result.violation) << "seed " << seed << ": " << ToString(*result.violation) << "\n"
                                   << absl::StrJoin(result.trace, "\n");
    ended_early += result.ended_early ? 1 : 0;
  }
  EXPECT_LT(ended_early, kBootstrapSeeds / 2);
}

TEST(BootstrapRuns, FailIfMembersDoNotVeto) {
  const auto never_vetoes = [](Reply& reply) { MembershipOf(reply)->has_cluster = false; };
  EXPECT_TRUE(SomeBootstrapSeedFinds(Violation::kBootstrapsAfterVeto, never_vetoes));
  EXPECT_TRUE(SomeBootstrapSeedFinds(Violation::kBootstrapsWithoutAsking, never_vetoes));
}

TEST(BootstrapRuns, FailIfVetoesNeverEnd) {
  const auto never_empty = [](Reply& reply) {
    if (auto* identify = std::get_if<IdentifyReply>(&reply)) identify->is_empty = false;
  };
  EXPECT_TRUE(SomeBootstrapSeedFinds(Violation::kEmptyNodesNeverBootstrap, never_empty));
}

}  // namespace
}  // namespace raftly
