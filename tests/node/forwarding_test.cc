// Tests that followers forward the requests of their clients to the leader.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "tests/node/node_cluster.h"

namespace raftly::testing {
namespace {

using std::chrono::milliseconds;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

class Forwarding : public ::testing::Test {
 protected:
  Forwarding() : cluster_(3) {
    for (const NodeId& id : cluster_.ids()) {
      cluster_.Stop(id);
      cluster_.config(id).forward = true;
    }
    for (const NodeId& id : cluster_.ids()) EXPECT_TRUE(cluster_.Start(id).ok());
    Look();
  }
  // Sets leader_ to the current leader, and follower_ to another node. Waits until all followers know the leader.
  void Look() {
    leader_ = cluster_.WaitForLeader();
    for (const NodeId& id : cluster_.ids()) {
      if (id == leader_) continue;
      follower_ = id;
      EXPECT_TRUE(Eventually([&] { return cluster_.at(id).node.status().leader == leader_; }));
    }
  }

  NodeCluster cluster_;
  NodeId leader_, follower_;
};

TEST_F(Forwarding, AForwardedWriteReturnsTheResultFromTheLeader) {
  const auto applied = cluster_.Propose(follower_, "x");
  ASSERT_TRUE(applied.ok()) << applied.status();
  EXPECT_EQ(applied->by, leader_);
  EXPECT_EQ(applied->result, absl::StrCat(applied->at.index.value)) << "the result of the state machine";
  EXPECT_THAT(cluster_.at(leader_).state.commands(), Contains("x"))
      << "the leader applies a write before it acknowledges it";
}

TEST_F(Forwarding, AWriteWithoutADeadlineDoesNotExpire) {
  std::promise<absl::Status> result;
  std::future<absl::Status> status = result.get_future();
  cluster_.at(follower_).node.Propose("x", kNever,
                                      [result = std::move(result)](const absl::StatusOr<Applied>& applied) mutable {
                                        result.set_value(applied.status());
                                      });
  EXPECT_EQ(status.get(), absl::OkStatus());
}

TEST_F(Forwarding, AReadOnAFollowerSeesAllAcknowledgedWrites) {
  for (int i = 0; i < 20; ++i) {
    const std::string command = absl::StrCat("c", i);
    ASSERT_TRUE(cluster_.Propose(leader_, command).ok());
    ASSERT_TRUE(cluster_.Read(follower_).ok());
    EXPECT_THAT(cluster_.at(follower_).state.commands(), Contains(command));
  }
}

TEST_F(Forwarding, ManySimultaneousWritesEachGetTheirOwnResult) {
  constexpr int kMany = 2000;
  RaftNode& node = cluster_.at(follower_).node;
  const Time deadline = cluster_.at(follower_).loop.Now() + kTimeout;
  std::vector<std::promise<absl::StatusOr<Applied>>> promises(kMany);
  for (int i = 0; i < kMany; ++i) {
    // Make every 500th command large, so that the follower cannot forward all commands in one message.
    node.Propose(absl::StrCat(i, std::string(i % 500 == 0 ? 900'000 : 10, 'x')), deadline,
                 [&promise = promises[i]](absl::StatusOr<Applied> applied) { promise.set_value(std::move(applied)); });
  }
  std::set<Index> indexes;
  for (auto& promise : promises) {
    const auto applied = promise.get_future().get();
    ASSERT_TRUE(applied.ok()) << applied.status();
    EXPECT_EQ(applied->result, absl::StrCat(applied->at.index.value));
    indexes.insert(applied->at.index);
  }
  EXPECT_EQ(indexes.size(), size_t{kMany});
}

TEST_F(Forwarding, AnErrorFromTheLeaderReachesTheClient) {
  // Restart all nodes with new limits: only `follower_` accepts commands of more than 10 bytes.
  for (const NodeId& id : cluster_.ids()) {
    if (id == follower_) continue;
    cluster_.Stop(id);
    cluster_.config(id).limits.command_bytes = 10;
  }
  cluster_.Stop(follower_);
  for (const NodeId& id : cluster_.ids()) ASSERT_TRUE(cluster_.Start(id).ok());
  // The node `generous` allows longer commands than the others. It must be a follower, so that it can forward a command
  // that the leader rejects as too long. Whenever it is elected, crash it to get another leader.
  const NodeId generous = follower_;
  for (Look(); leader_ == generous; Look()) {
    cluster_.Crash(generous);
    cluster_.WaitForLeader(generous);
    ASSERT_TRUE(cluster_.Start(generous).ok());
  }
  ASSERT_TRUE(Eventually([&] { return cluster_.at(generous).node.status().leader == leader_; }));
  const absl::Status rejected = cluster_.Propose(generous, std::string(100, 'x')).status();
  EXPECT_TRUE(absl::IsInvalidArgument(rejected)) << rejected;
  EXPECT_THAT(std::string(rejected.message()), HasSubstr(leader_));
}

TEST_F(Forwarding, AnIsolatedFollowerAcknowledgesNothing) {
  cluster_.Isolate(follower_);
  EXPECT_FALSE(cluster_.Propose(follower_, "lost", milliseconds(300)).ok());
  EXPECT_FALSE(cluster_.Read(follower_, milliseconds(300)).ok());
  cluster_.Heal();
  ASSERT_TRUE(Eventually([&] { return cluster_.Read(follower_, milliseconds(500)).ok(); }));
}

// ---- Commands that not every node supports --------------------------------------------------------------------------

class Features : public ::testing::Test {
 protected:
  static constexpr uint32_t kNew = 1;

  // Starts three nodes. Node1 and node2 support the feature kNew; node3 supports it only if `all_new` is true.
  void Start(bool all_new) {
    for (const NodeId& id : cluster_.ids()) {
      if (cluster_.running(id)) cluster_.Stop(id);
      cluster_.config(id).forward = true;
      cluster_.config(id).core.features = all_new || id != "node3" ? kNew : 0;
    }
    for (const NodeId& id : cluster_.ids()) ASSERT_TRUE(cluster_.Start(id).ok());
    cluster_.WaitForLeader();
  }
  absl::StatusOr<Applied> Propose(const NodeId& id) {
    std::promise<absl::StatusOr<Applied>> promise;
    Server& server = cluster_.at(id);
    server.node.Propose(
        "new", server.loop.Now() + kTimeout,
        [&](absl::StatusOr<Applied> applied) { promise.set_value(std::move(applied)); }, Batching::kImmediate,
        Effect::kGrowsState, kNew);
    return promise.get_future().get();
  }

  NodeCluster cluster_{3};
};

TEST_F(Features, AreUsedOnceEveryNodeSupportsThem) {
  Start(true);
  for (const NodeId& id : cluster_.ids()) {
    EXPECT_TRUE(Eventually([&] { return Propose(id).ok(); })) << id;
  }
}

TEST_F(Features, AreRejectedWithTheNameOfANodeThatLacksThem) {
  Start(false);
  absl::Status rejected;
  ASSERT_TRUE(Eventually([&] { return absl::IsUnimplemented(rejected = Propose(cluster_.WaitForLeader()).status()); }));
  EXPECT_THAT(std::string(rejected.message()), HasSubstr("node3 does not support"));
  for (const NodeId& id : cluster_.ids()) EXPECT_THAT(cluster_.at(id).state.commands(), Not(Contains("new")));
}

TEST_F(Features, StayEnabledOnceTheLogEnablesThem) {
  Start(true);
  ASSERT_TRUE(Eventually([&] { return Propose("node1").ok(); }));
  cluster_.Crash(cluster_.WaitForLeader());
  const NodeId next = cluster_.WaitForLeader();
  EXPECT_TRUE(Eventually([&] { return Propose(next).ok(); })) << "the new leader need not ask the node that is down";
}

}  // namespace
}  // namespace raftly::testing
