// Tests the transfer of leadership: when a client requests it, and when the leader is stopped
// (docs/operations/members.md).
#include <gtest/gtest.h>

#include <atomic>
#include <csignal>
#include <string>
#include <thread>
#include <vector>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

class TransferLeadership : public ::testing::Test {
 protected:
  TransferLeadership() : cluster_(3) {
    cluster_.StartAll();
    EXPECT_TRUE(cluster_.WaitForLeader()) << cluster_.ErrorOutput(1);
    EXPECT_EQ(cluster_.Put(1, "key", "value").status, 200);
  }

  // A transfer gives up after one election timeout. Sets the longest one, so that it succeeds on a busy machine too.
  void AllowSlowTransfers() {
    EXPECT_EQ(cluster_.Ask(1, "POST", "/api/cluster/config", R"({"election_timeout_ms":2000})").status, 200);
    EXPECT_TRUE(cluster_.WaitForLeader());
  }

  Answer Ask(int node, const std::string& to) {
    return cluster_.Ask(node, "POST", "/api/cluster/leader", "{\"id\":\"" + to + "\"}");
  }
  // Asks `node` to transfer leadership to the node `to`. Retries on status 503, because a newly elected leader refuses
  // the transfer until it has heard from `to`.
  Answer AskUntilDone(int node, const std::string& to) {
    Answer answer;
    Eventually([&] { return (answer = Ask(node, to)).status != 503; });
    return answer;
  }

  TestCluster cluster_;
};

TEST_F(TransferLeadership, AnyNodeTransfersLeadershipToTheNamedNode) {
  AllowSlowTransfers();
  for (int asked = 1; asked <= 3; ++asked) {
    for (int to = 1; to <= 3; ++to) {
      const Answer answer = AskUntilDone(asked, cluster_.Name(to));
      ASSERT_EQ(answer.status, 200) << answer.body;
      EXPECT_EQ(answer.Field("leader_id"), cluster_.Name(to));
      EXPECT_TRUE(Eventually([&] { return cluster_.Leader() == to; }));
      EXPECT_TRUE(cluster_.WaitForLeader());
    }
  }
}

TEST_F(TransferLeadership, LeaderChoosesTargetWhenNoneIsNamed) {
  AllowSlowTransfers();
  const int before = *cluster_.Leader();
  const Answer answer = AskUntilDone(1, "");
  ASSERT_EQ(answer.status, 200) << answer.body;
  EXPECT_NE(answer.Field("leader_id"), cluster_.Name(before));
}

TEST_F(TransferLeadership, UnknownTargetIs404AndMissingIdIs400) {
  for (int node = 1; node <= 3; ++node) {
    const Answer nobody = Ask(node, "node9");
    EXPECT_EQ(nobody.status, 404) << nobody.body;
    EXPECT_EQ(nobody.Field("error"), "there is no such voter");
    EXPECT_EQ(cluster_.Ask(node, "POST", "/api/cluster/leader", "{}").status, 400);
  }
}

TEST_F(TransferLeadership, FailsWith503WhenNoFollowerResponds) {
  const int leader = *cluster_.Leader();
  for (int node = 1; node <= 3; ++node) {
    if (node != leader) cluster_.Signal(node, SIGSTOP);
  }
  EXPECT_EQ(Ask(leader, "").status, 503);
  for (int node = 1; node <= 3; ++node) {
    if (node != leader) cluster_.Signal(node, SIGCONT);
  }
  EXPECT_TRUE(cluster_.WaitForLeader());
}

// Stops the leader, twice, while clients write through the other nodes. No write may fail.
TEST_F(TransferLeadership, StoppingLeaderTransfersLeadershipWithoutFailedWrites) {
  for (int round = 0; round < 2; ++round) {
    AllowSlowTransfers();
    const int leader = *cluster_.Leader();
    std::atomic<bool> done{false};
    std::atomic<int> written{0};
    std::vector<std::thread> clients;
    for (int node = 1; node <= 3; ++node) {
      if (node == leader) continue;
      clients.emplace_back([&, node] {
        while (!done) {
          const Answer put = cluster_.Put(node, "k" + std::to_string(node), "v");
          EXPECT_EQ(put.status, 200) << put.body;
          ++written;
        }
      });
    }
    EXPECT_TRUE(Eventually([&] { return written > 20; }));
    EXPECT_EQ(cluster_.Terminate(leader), 0);
    const int before = written;
    EXPECT_TRUE(Eventually([&] { return written > before + 20; }));
    done = true;
    for (std::thread& client : clients) client.join();
    EXPECT_NE(cluster_.ErrorOutput(leader).find("reason=\"leadership transfer\""), std::string::npos);
    cluster_.Start(leader);
    ASSERT_TRUE(cluster_.WaitForLeader());
    ASSERT_TRUE(cluster_.WaitForAgreement());
  }
}

TEST(StopOfAZone, LeaderAndFollowerOfFiveStopTogetherWithoutFailedWrites) {
  TestCluster cluster(5);
  cluster.StartAll();
  for (int round = 0; round < 4; ++round) {
    ASSERT_TRUE(cluster.WaitForLeader() && cluster.WaitForMembers());
    ASSERT_EQ(cluster.Ask(1, "POST", "/api/cluster/config", R"({"election_timeout_ms":2000})").status, 200);
    ASSERT_TRUE(cluster.WaitForLeader() && cluster.WaitForAgreement());
    // Of equally good targets, a leader prefers the first.
    const int leader = *cluster.Leader(), follower = leader == 1 ? 2 : 1;
    std::atomic<int> written{0};
    {
      std::vector<std::jthread> clients;
      for (int node = 1; node <= 5; ++node) {
        if (node == leader || node == follower) continue;
        clients.emplace_back([&, node](const std::stop_token& done) {
          for (; !done.stop_requested(); ++written) EXPECT_EQ(cluster.Put(node, "k", "v").status, 200);
        });
      }
      EXPECT_TRUE(Eventually([&] { return written > 20; }));
      for (const int node : {follower, leader}) cluster.Signal(node, SIGTERM);
      for (const int node : {follower, leader}) EXPECT_EQ(cluster.process(node).WaitForExit(kTimeout), 0);
      const int before = written;
      EXPECT_TRUE(Eventually([&] { return written > before + 20; }));
    }
    for (const int node : {follower, leader}) cluster.Start(node);
  }
}

TEST(StopOfAZone, LeaderOfTwoStillTransfersLeadership) {
  TestCluster cluster(2);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader() && cluster.WaitForMembers());
  ASSERT_EQ(cluster.Ask(1, "POST", "/api/cluster/config", R"({"election_timeout_ms":2000})").status, 200);
  ASSERT_TRUE(cluster.WaitForLeader() && cluster.WaitForAgreement());
  const int leader = *cluster.Leader();
  EXPECT_EQ(cluster.Terminate(leader), 0);
  EXPECT_EQ(cluster.ErrorOutput(leader).find("before the shutdown failed"), std::string::npos);
  EXPECT_NE(cluster.ErrorOutput(leader).find("reason=\"leadership transfer\""), std::string::npos);
}

}  // namespace
}  // namespace raftly::test
