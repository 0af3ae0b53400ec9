// Tests the transfer of leadership (thesis §3.10) between real nodes. Clients must notice no more than a short delay.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "tests/node/node_cluster.h"

namespace raftly::testing {
namespace {

using ::testing::IsSupersetOf;

class LeadershipTransfer : public ::testing::Test {
 protected:
  LeadershipTransfer() : cluster_(3) {
    for (const NodeId& id : cluster_.ids()) {
      cluster_.Stop(id);
      cluster_.config(id).forward = true;
    }
    for (const NodeId& id : cluster_.ids()) EXPECT_TRUE(cluster_.Start(id).ok());
    leader_ = cluster_.WaitForLeader();
    for (const NodeId& id : cluster_.ids()) {
      if (id != leader_) follower_ = id;
      EXPECT_TRUE(Eventually([&] { return cluster_.at(id).node.status().leader == leader_; }));
    }
    // Replicate one write first, because a leader transfers leadership only to a node that has replied to it.
    EXPECT_TRUE(cluster_.Propose(leader_, "first").ok());
  }

  absl::StatusOr<NodeId> TransferLeadership(const NodeId& from, const NodeId& to = {}) {
    std::promise<absl::StatusOr<NodeId>> result;
    Server& server = cluster_.at(from);
    server.node.TransferLeadership(to, server.loop.Now() + kTimeout,
                                   [&](absl::StatusOr<NodeId> leader) { result.set_value(std::move(leader)); });
    return result.get_future().get();
  }
  // Asks the current leader until a transfer succeeds. A transfer fails if the target has not replied to the leader
  // yet, or needs more than an election timeout. In the second case, the target may still take over afterwards.
  absl::StatusOr<NodeId> TransferSoon(const NodeId& to = {}) {
    absl::StatusOr<NodeId> leader;
    EXPECT_TRUE(Eventually([&] {
      leader = TransferLeadership(cluster_.WaitForLeader(), to);
      return !absl::IsUnavailable(leader.status()) && !absl::IsFailedPrecondition(leader.status());
    }));
    return leader;
  }

  NodeCluster cluster_;
  NodeId leader_, follower_;
};

TEST_F(LeadershipTransfer, TheRequestedTargetBecomesLeader) {
  EXPECT_EQ(*TransferSoon(follower_), follower_);
  EXPECT_TRUE(Eventually([&] { return cluster_.at(follower_).node.status().role == Role::kLeader; }));
  EXPECT_EQ(*TransferLeadership(follower_, follower_), follower_)
      << "a transfer to the current leader succeeds immediately";
}

TEST_F(LeadershipTransfer, EachImpossibleTransferHasItsOwnError) {
  const auto elsewhere = TransferLeadership(follower_);
  EXPECT_TRUE(absl::IsFailedPrecondition(elsewhere.status()));
  EXPECT_EQ(LeaderHint(elsewhere.status()), leader_);
  EXPECT_TRUE(absl::IsNotFound(TransferLeadership(leader_, "nobody").status()));
}

TEST_F(LeadershipTransfer, ASecondTransferToAnotherNodeAlreadyExists) {
  const NodeId other = *std::find_if(cluster_.ids().begin(), cluster_.ids().end(),
                                     [&](const NodeId& id) { return id != leader_ && id != follower_; });
  Server& server = cluster_.at(leader_);
  // Request two leadership transfers in a single event loop task, so that they overlap.
  std::promise<absl::Status> first, second;
  server.loop.Post([&] {
    const auto report = [](std::promise<absl::Status>& result) {
      return [&result](const absl::StatusOr<NodeId>& leader) { result.set_value(leader.status()); };
    };
    server.node.TransferLeadership(follower_, server.loop.Now() + kTimeout, report(first));
    server.node.TransferLeadership(other, server.loop.Now() + kTimeout, report(second));
  });
  // The second leadership transfer must be rejected because the first is still running. Check this only if the first
  // succeeded: a failed transfer may have ended before the second was requested.
  const absl::Status result = second.get_future().get();
  if (first.get_future().get().ok()) {
    EXPECT_TRUE(absl::IsAlreadyExists(result)) << result;
  }
}

TEST_F(LeadershipTransfer, FailsIfNoOtherNodeIsRunning) {
  for (const NodeId& id : cluster_.ids()) {
    if (id != leader_) cluster_.Stop(id);
  }
  EXPECT_TRUE(absl::IsUnavailable(TransferLeadership(leader_).status()) ||
              absl::IsFailedPrecondition(TransferLeadership(leader_).status()));
}

TEST_F(LeadershipTransfer, NoWriteIsLostOrAppliedTwiceDuringTransfers) {
  constexpr int kWrites = 200;
  std::vector<std::thread> clients;
  std::atomic<int> lost{0};
  for (size_t client = 0; client < cluster_.ids().size(); ++client) {
    clients.emplace_back([&, client] {
      for (int i = 0; i < kWrites; ++i) {
        const std::string command = absl::StrCat(client, ".", i);
        absl::StatusOr<Applied> applied = cluster_.Propose(cluster_.ids()[client], command);
        // Retry after these errors. They mean that there was briefly no leader and that the write was certainly not
        // applied.
        while (absl::IsFailedPrecondition(applied.status()) || absl::IsAborted(applied.status())) {
          std::this_thread::yield();
          applied = cluster_.Propose(cluster_.ids()[client], command);
        }
        if (!applied.ok()) ++lost;
      }
    });
  }
  for (int i = 0; i < 20; ++i) EXPECT_EQ(TransferSoon().status(), absl::OkStatus());
  for (std::thread& client : clients) client.join();
  EXPECT_EQ(lost, 0);
  const NodeId leads = cluster_.WaitForLeader();
  ASSERT_TRUE(cluster_.Read(leads).ok());
  const std::vector<std::string> commands = cluster_.at(leads).state.commands();
  EXPECT_EQ(commands.size(), 1 + 3u * kWrites) << "each write once";
}

}  // namespace
}  // namespace raftly::testing
