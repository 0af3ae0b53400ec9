// Tests a node whose -peers flag does not list the leader (docs/configuration.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

TEST(NonMember, PeerThatDoesNotListTheLeaderRejectsItAndBothLogWhy) {
  TestCluster cluster(3);
  cluster.Start(1);
  cluster.Start(2);
  ASSERT_TRUE(Eventually([&] { return cluster.Leader().has_value(); })) << cluster.ErrorOutput(1);
  const int leader = *cluster.Leader();
  const int follower = 3 - leader;
  ASSERT_EQ(cluster.Put(leader, "before", "v").status, 200);

  // If node3 reached the follower, it would learn the other voters from it.
  cluster.Start(3, {"-peers", cluster.Name(follower) + "=" + Local(1), "-http-peers",
                    cluster.Name(3) + "=" + Local(cluster.http_port(3))});
  const std::string name = cluster.Name(leader);
  EXPECT_TRUE(Eventually([&] {
    return cluster.ErrorOutput(3).find("invalid message rejected") != std::string::npos &&
           cluster.ErrorOutput(leader).find("peer rejected this node") != std::string::npos;
  }));
  EXPECT_THAT(cluster.ErrorOutput(3), HasSubstr("peer=" + name));
  EXPECT_THAT(cluster.ErrorOutput(leader),
              ContainsRegex("peer=node3 reason=.*node3 rejects " + name + ": not a member of this cluster"));
  const auto metrics = [&](int node) { return Ask(cluster.http_port(node), "GET", "/metrics").body; };
  EXPECT_THAT(metrics(leader), ContainsRegex("raftly_rpc_failures_total.kind=.refused.,peer=.node3.. [1-9]"));
  EXPECT_THAT(metrics(3), ContainsRegex("raftly_messages_rejected_total.reason=.non_member.. [1-9]"));
  EXPECT_EQ(cluster.Put(leader, "after", std::string(100'000, 'x')).status, 200);
  EXPECT_EQ(*cluster.Leader(), leader);
  EXPECT_TRUE(cluster.process(3).running());
}

}  // namespace
}  // namespace raftly::test
