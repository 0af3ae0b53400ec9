// Tests a node that has lost its data directory and starts again with its old id.
#include <gtest/gtest.h>

#include <filesystem>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

TEST(LostDirectory, NodeVotesAgainAfterItIsReplaced) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  for (int i = 0; i < 10; ++i) ASSERT_EQ(cluster.Put(1, "key" + std::to_string(i), "v").status, 200);
  ASSERT_TRUE(cluster.WaitForMembers());
  const int leader = cluster.Leader().value_or(1);
  const int wiped = leader == 3 ? 2 : 3;
  cluster.Kill(wiped);
  std::filesystem::remove_all(cluster.DataDirectory(wiped));
  ASSERT_EQ(cluster.Put(leader, "meanwhile", "v").status, 200);

  // The node restarts with an empty data directory. The cluster must reject it until an operator registers the new
  // directory, which cluster.Replace does below.
  cluster.Start(wiped);
  EXPECT_TRUE(Eventually([&] {
    return cluster.ErrorOutput(wiped).find("replace it as a member of the cluster") != std::string::npos;
  })) << cluster.ErrorOutput(wiped);
  EXPECT_EQ(cluster.Status(wiped).Field("commit_index"), "0");
  ASSERT_TRUE(cluster.Replace(leader, wiped));
  EXPECT_TRUE(Eventually([&] { return cluster.GetStale(wiped, "meanwhile").status == 200; }))
      << cluster.ErrorOutput(wiped);
  for (int i = 0; i < 10; ++i) EXPECT_EQ(cluster.GetStale(wiped, "key" + std::to_string(i)).status, 200);
  EXPECT_EQ(cluster.Get(wiped, "key0").status, 200);

  // Wait until the node that lost its data is a voter again. Until then, the cluster would not survive the loss of
  // another node.
  ASSERT_TRUE(Eventually([&] {
    const std::string members = cluster.Ask(leader, "GET", "/api/cluster/members").body;
    return members.find("\"joint\":false") != std::string::npos && members.find("learner") == std::string::npos &&
           members.find(cluster.Name(wiped)) != std::string::npos;
  }));
  // Once the nodes agree, kill the leader. Electing a new one then needs the vote of the node that lost its data.
  ASSERT_TRUE(cluster.WaitForAgreement());
  const int old_leader = cluster.Leader().value_or(leader);
  ASSERT_NE(old_leader, wiped);
  cluster.Kill(old_leader);
  EXPECT_TRUE(Eventually([&] { return cluster.Put(wiped, "after", "v").status == 200; })) << cluster.ErrorOutput(wiped);
}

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
