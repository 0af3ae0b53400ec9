// Tests clusters in which state machines hang, with real nodes in simulated time.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "chaos/kv/kv_simulation.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class StalledApply : public ::testing::Test {
 protected:
  void SetUp() override {
    settings_.disks.slow_permille = 0;
    settings_.wakeup_latency.spike_permille = 0;
    checker_ = std::make_unique<SafetyChecker>(unused_scheduler_, SimCluster::Ids(settings_.nodes));
    cluster_ = std::make_unique<KvCluster>(scheduler_, *checker_, settings_, 1, nullptr);
    for (int node = 0; node < settings_.nodes; ++node) cluster_->Start(node);
    RunFor(2s);
    leader_ = cluster_->leader();
    ASSERT_GE(leader_, 0);
    follower_ = (leader_ + 1) % settings_.nodes;
    term_ = cluster_->status(leader_).term;
  }
  void TearDown() override { EXPECT_EQ(checker_->violation(), ""); }

  // Returns whether a write through the node is answered. Takes one second.
  bool Writes(int node) {
    const auto answered = std::make_shared<bool>(false);
    cluster_->Propose(node, PutCommand("k", "v"), 1s,
                      [answered](const absl::StatusOr<Applied>& applied) { *answered = applied.ok(); });
    RunFor(1s);
    return *answered;
  }
  void TransferTo(const NodeId& to) {
    const int from = cluster_->leader();
    cluster_->node(from).TransferLeadership(to, cluster_->NowOn(from) + 1s, [](const absl::StatusOr<NodeId>&) {});
    RunFor(500ms);
  }
  void RunFor(Duration time) { scheduler_.RunUntil(scheduler_.now() + time); }

  Settings settings_;
  SimScheduler scheduler_{1};
  SimScheduler unused_scheduler_{1};
  std::unique_ptr<SafetyChecker> checker_;
  std::unique_ptr<KvCluster> cluster_;
  int leader_ = -1;
  int follower_ = -1;
  Term term_;
};

TEST_F(StalledApply, LeaderTransfersLeadershipAndIsNotReadyUntilItHasCaughtUp) {
  cluster_->StallApply(leader_);
  for (int second = 0; second < 4; ++second) EXPECT_FALSE(Writes(follower_));
  EXPECT_EQ(cluster_->leader(), leader_);
  EXPECT_TRUE(cluster_->status(leader_).ready);
  RunFor(2s);
  EXPECT_NE(cluster_->leader(), leader_);
  EXPECT_TRUE(Writes(follower_));
  EXPECT_TRUE(Writes(leader_));
  EXPECT_FALSE(cluster_->status(leader_).ready);
  cluster_->ResumeApply(leader_);
  RunFor(1s);
  EXPECT_TRUE(cluster_->status(leader_).ready);
}

TEST_F(StalledApply, OnAllNodesCausesNoTransfer) {
  for (int node = 0; node < settings_.nodes; ++node) cluster_->StallApply(node);
  for (int second = 0; second < 30; ++second) EXPECT_FALSE(Writes(follower_));
  for (int node = 0; node < settings_.nodes; ++node) EXPECT_TRUE(cluster_->status(node).ready);
  cluster_->HealAll();
  EXPECT_TRUE(Writes(follower_));
  EXPECT_EQ(cluster_->status(leader_).term, term_);
}

TEST_F(StalledApply, LeadershipGoesToTheOnlyVoterThatApplies) {
  const int healthy = (leader_ + settings_.nodes - 1) % settings_.nodes;
  for (int node = 0; node < settings_.nodes; ++node) {
    if (node != healthy) cluster_->StallApply(node);
  }
  EXPECT_FALSE(Writes(healthy));
  RunFor(5s);
  EXPECT_EQ(cluster_->leader(), healthy);
  EXPECT_EQ(cluster_->status(healthy).term, term_ + 1);
}

TEST_F(StalledApply, FollowerIsNotReadyAndIsNotChosenForATransfer) {
  // Among equal voters, the leader would choose the first.
  const int stalled = leader_ == 0 ? 1 : 0;
  cluster_->StallApply(stalled);
  for (int second = 0; second < 6; ++second) EXPECT_TRUE(Writes(leader_));
  EXPECT_FALSE(cluster_->status(stalled).ready);
  EXPECT_EQ(cluster_->status(leader_).term, term_);
  TransferTo({});
  EXPECT_NE(cluster_->leader(), leader_);
  EXPECT_NE(cluster_->leader(), stalled);
}

TEST_F(StalledApply, NodeThatLeadsAgainWaitsTwiceAsLong) {
  cluster_->StallApply(leader_);
  EXPECT_FALSE(Writes(follower_));
  RunFor(5s);
  TransferTo(cluster_->id(leader_));
  RunFor(8s);
  EXPECT_EQ(cluster_->leader(), leader_);
  RunFor(3s);
  EXPECT_NE(cluster_->leader(), leader_);
  EXPECT_TRUE(Writes(follower_));
}

}  // namespace
}  // namespace raftly
