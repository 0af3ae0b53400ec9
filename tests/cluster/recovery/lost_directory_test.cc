// Tests a node that has lost its data directory and starts again with its old id.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

TEST(LostDirectory, DirectoryOfAReplacedMemberDoesNotVote) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_TRUE(cluster.WaitForMembers());
  ASSERT_TRUE(cluster.WaitForAgreement());
  const std::string replaced = cluster.DataDirectory(3), current = replaced + "-new";
  const auto restart_third = [&](const std::string& directory) {
    cluster.Kill(3);
    cluster.SetDataDirectory(3, directory);
    cluster.Start(3);
  };
  restart_third(current);
  ASSERT_TRUE(cluster.Replace(1, 3));
  ASSERT_TRUE(Eventually([&] { return cluster.Put(3, "k", "v").status == 200; }));
  ASSERT_TRUE(Eventually([&] {
    const std::string members = cluster.Ask(1, "GET", "/api/cluster/members").body;
    return members.find("\"joint\":false") != std::string::npos && members.find("learner") == std::string::npos;
  }));
  ASSERT_TRUE(cluster.WaitForAgreement());

  // Node 1 restarts as a follower. Without node 2, it needs the vote of node 3 to begin a new term.
  cluster.Kill(1);
  cluster.Kill(2);
  restart_third(replaced);
  cluster.Start(1);
  ASSERT_TRUE(Eventually([&] { return cluster.Status(1).status == 200 && cluster.Status(3).status == 200; }));
  const std::string term = cluster.Status(1).Field("term");
  EXPECT_EQ(cluster.Put(1, "k", "w").status, 503);
  EXPECT_EQ(cluster.Status(1).Field("term"), term);

  restart_third(current);
  EXPECT_TRUE(Eventually([&] { return cluster.Put(1, "k", "w").status == 200; })) << cluster.ErrorOutput(3);
}

}  // namespace
}  // namespace raftly::test
