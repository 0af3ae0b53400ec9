// Tests the metrics of members that are added and removed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "server/app/metrics/metrics.h"

namespace raftly {
namespace {

using ::testing::IsSupersetOf;

std::vector<std::string> MetricLines(const Metrics& metrics) { return absl::StrSplit(metrics.Render(), '\n'); }

void Follow(Metrics& metrics, const Configuration& configuration) {
  metrics.node().OnMembersChanged(BuildMembers(configuration, {}));
  metrics.snapshots().OnMembersChanged(BuildMembers(configuration, {}));
}

TEST(MemberMetrics, FollowMembershipChanges) {
  Metrics metrics({.version = "1", .self = "a", .data_dir = "/"});
  Follow(metrics, {.voters = {"a", "b", "c"}});
  Follow(metrics, {.voters = {"a", "c", "d"}, .outgoing = {"a", "b", "c"}, .learners = {"e"}});
  EXPECT_THAT(
      MetricLines(metrics),
      IsSupersetOf<std::string>({"raftly_voters 3", "raftly_learners 1", "raftly_members_changing 1",
                                 "raftly_append_in_flight{peer=\"d\"} 0", "raftly_append_in_flight{peer=\"e\"} 0"}));
  Follow(metrics, {.voters = {"a", "c", "d"}});
  EXPECT_THAT(MetricLines(metrics), IsSupersetOf<std::string>({"raftly_learners 0", "raftly_members_changing 0"}));
  // Node b has been removed. Its counter of failed calls is still exported, but must not increase until b rejoins.
  const auto failed = [](int times) {
    return "raftly_rpc_failures_total{kind=\"unreachable\",peer=\"b\"} " + std::to_string(times);
  };
  metrics.node().OnEvent(CallFailed{"b", absl::UnavailableError("")});
  EXPECT_THAT(MetricLines(metrics), ::testing::Contains(failed(0)));
  Follow(metrics, {.voters = {"a", "b", "c"}});
  metrics.node().OnEvent(CallFailed{"b", absl::UnavailableError("")});
  EXPECT_THAT(MetricLines(metrics), ::testing::Contains(failed(1)));
}

}  // namespace
}  // namespace raftly
