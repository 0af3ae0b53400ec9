// Tests how operators recover a cluster after its nodes' addresses have changed, or a majority of its nodes is lost.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;

class Disaster : public ::testing::Test {
 protected:
  void SetUp() override {
    cluster_.StartAll();
    ASSERT_TRUE(cluster_.WaitForLeader());
    ASSERT_TRUE(cluster_.WaitForMembers());
    ASSERT_TRUE(Eventually([&] { return cluster_.Put(1, "key", "acknowledged").status == 200; }));
    ASSERT_TRUE(cluster_.WaitForAgreement());
  }
  void StopAll() {
    for (int node = 1; node <= 3; ++node) ASSERT_EQ(cluster_.Terminate(node), 0);
  }
  static void RunAndConfirm(std::vector<std::string> command) {
    command.insert(command.begin(), {"/bin/sh", "-c", "echo yes | \"$@\"", "sh"});
    const RunResult result = RunToEnd(command);
    ASSERT_EQ(result.exit, 0) << result.err;
  }
  static bool ServesKey(const TestCluster& cluster, int node) {
    return Eventually([&] { return cluster.Get(node, "key").Field("value") == "acknowledged"; });
  }
  // Returns the first sample of a metric of node 1, or -1 if there is none.
  double Metric(const std::string& name) const {
    const std::string text = cluster_.Ask(1, "GET", "/metrics").body;
    const size_t line = text.find("\n" + name);
    return line == std::string::npos ? -1 : std::stod(text.substr(text.find(' ', line)));
  }

  TestCluster cluster_{3};
};

TEST_F(Disaster, MovedClusterWarnsAndCommitsAddressesFromRecover) {
  TestCluster moved(3);
  StopAll();
  for (int node = 1; node <= 3; ++node) moved.SetDataDirectory(node, cluster_.DataDirectory(node));
  const auto warned = [&](int node) {
    return moved.ErrorOutput(node).find("differs from the log") != std::string::npos;
  };
  moved.Start(1);
  EXPECT_TRUE(Eventually([&] { return warned(1); }));
  moved.Kill(1);

  for (int node = 1; node <= 3; ++node) RunAndConfirm(moved.Arguments(node, {"-recover", moved.DataDirectory(node)}));
  moved.StartAll();
  for (int node = 1; node <= 3; ++node) {
    ASSERT_TRUE(ServesKey(moved, node)) << moved.ErrorOutput(node);
    EXPECT_TRUE(Eventually([&] { return !std::filesystem::exists(moved.DataDirectory(node) + "/addresses"); }));
  }
  for (int node = 1; node <= 3; ++node) ASSERT_EQ(moved.Terminate(node), 0);
  moved.StartAll();
  EXPECT_TRUE(ServesKey(moved, 2));
  EXPECT_FALSE(warned(2));
}

TEST_F(Disaster, WipedNodesOfExistingClusterRefuseToStart) {
  StopAll();
  for (const int node : {2, 3}) {
    std::filesystem::remove_all(cluster_.DataDirectory(node));
    if (node == 3) std::filesystem::create_directories(cluster_.DataDirectory(node) + "/lost+found");
    const RunResult refused = RunToEnd(cluster_.Arguments(node, {"-initial-cluster-state=existing"}));
    EXPECT_EQ(refused.exit, 75) << "the volume may not be mounted yet";
    EXPECT_THAT(refused.err, HasSubstr("contains no data"));
  }
  cluster_.Start(1, {"-initial-cluster-state=existing"});
  EXPECT_TRUE(Eventually([&] { return cluster_.Status(1).status == 200; }));
}

TEST_F(Disaster, RemovalThatWouldLoseTheMajorityCannotBeForced) {
  const int leader = cluster_.Leader().value_or(1), dead = leader % 3 + 1, removed = dead % 3 + 1;
  cluster_.Kill(dead);
  ASSERT_TRUE(Eventually([&] { return cluster_.Put(leader, "other", "x").status == 200; }));
  const std::string path = "/api/cluster/members/" + cluster_.Name(removed);
  EXPECT_EQ(cluster_.Ask(leader, "DELETE", path + "?force=true").status, 400);
  EXPECT_TRUE(Eventually([&] { return cluster_.Ask(leader, "DELETE", path).status == 412; }));
  EXPECT_TRUE(ServesKey(cluster_, leader));
}

TEST_F(Disaster, RestartedNodeRefusesStaleReadsUntilItHasCaughtUp) {
  StopAll();
  cluster_.Start(1);
  ASSERT_TRUE(Eventually([&] { return cluster_.Status(1).status == 200; }));
  EXPECT_EQ(cluster_.GetStale(1, "key").status, 503);
  EXPECT_EQ(cluster_.Ask(1, "GET", "/keys?consistency=stale").status, 503);

  cluster_.Start(2);
  ASSERT_TRUE(Eventually([&] { return cluster_.Ask(1, "GET", "/readyz").status == 200; }));
  cluster_.Kill(2);
  ASSERT_TRUE(Eventually([&] { return cluster_.Ask(1, "GET", "/readyz").status == 503; }));
  EXPECT_EQ(cluster_.GetStale(1, "key").Field("value"), "acknowledged");
}

TEST_F(Disaster, SurvivorContinuesAloneAndGrowsWithExactMetrics) {
  StopAll();
  RunAndConfirm({ServerBinary(), "-recover", cluster_.DataDirectory(1), "-new-cluster"});
  cluster_.Start(1);
  ASSERT_TRUE(ServesKey(cluster_, 1)) << cluster_.ErrorOutput(1);
  EXPECT_TRUE(Eventually(
      [&] { return Metric("raftly_committed_index") == std::stod(cluster_.Status(1).Field("commit_index")); }));

  ASSERT_TRUE(Eventually(
      [&] { return cluster_.Ask(1, "POST", "/api/cluster/members", cluster_.MemberJson(2)).status == 200; }));
  ASSERT_TRUE(Eventually([&] { return Metric("raftly_replication_lag_sum") > 0; }));
  EXPECT_LT(Metric("raftly_replication_lag_sum"), 1e9) << "indexes that were skipped are no lag";
  std::filesystem::remove_all(cluster_.DataDirectory(2));
  cluster_.StartToJoin(2, 1);
  EXPECT_TRUE(ServesKey(cluster_, 2)) << cluster_.ErrorOutput(2);
}

}  // namespace
}  // namespace raftly::test
