// Nodes stop, and leaders change, while clients propose.
#include <gmock/gmock.h>

#include <atomic>
#include <future>
#include <thread>

#include "tests/library/cluster.h"

namespace raftly::test {
namespace {

class Stopping : public Cluster {
 protected:
  // With this timeout, even an overloaded machine completes a transfer.
  Stopping() {
    defaults_.election_timeout = 2s;
    defaults_.heartbeat = 400ms;
    StartCluster({"a", "b", "c"});
  }

  // Calls `stop` for the leader while threads propose at its followers. No proposal may fail.
  void StopLeaderUnderLoad(const std::function<void(const NodeId&)>& stop) {
    const NodeId leader = Leader();
    std::atomic<int> written = 0;
    {
      std::vector<std::jthread> writers;
      for (const char* id : {"a", "b", "c", "a", "b", "c"}) {
        if (id == leader) continue;
        writers.emplace_back([&written, &follower = node(id)](const std::stop_token& done) {
          for (; !done.stop_requested(); ++written)
            EXPECT_EQ(follower.Propose("x", {.timeout = kTimeout}).status(), absl::OkStatus());
        });
      }
      EXPECT_TRUE(Eventually([&] { return written > 20; }));
      stop(leader);
      const int before = written;
      EXPECT_TRUE(Eventually([&] { return written > before + 20; }));
    }
    Start(leader);
    ASSERT_TRUE(node(leader).Read([] {}, kTimeout).ok());
  }
};

TEST_F(Stopping, LeaderTransfersLeadershipWithoutFailedWrites) {
  for (int round = 0; round < 3; ++round) StopLeaderUnderLoad([&](const NodeId& leader) { Stop(leader); });
}

TEST_F(Stopping, NodeThatHasJustTransferredLeadershipStillAnswersItsFollowers) {
  for (int round = 0; round < 3; ++round) {
    StopLeaderUnderLoad([&](const NodeId& leader) {
      node(leader).TransferLeadership({}).IgnoreError();
      Stop(leader);
    });
  }
}

TEST_F(Stopping, AllNodesTogetherLoseNothing) {
  Write("x");
  {
    std::vector<std::jthread> stoppers;
    for (const char* id : {"a", "b", "c"}) stoppers.emplace_back([this, id] { Stop(id); });
  }
  for (const char* id : {"a", "b", "c"}) Start(id);
  EXPECT_EQ(Text("a"), written_);
}

TEST_F(Stopping, OnlyInTermKeepsPipelinedProposalsInOrderAcrossATransfer) {
  Node& leader = node(Leader());
  const ProposeOptions options{.timeout = kTimeout, .only_in_term = leader.status().term};
  std::vector<Outcome<absl::StatusOr<std::string>>> outcomes(600);
  Outcome<absl::StatusOr<NodeId>> transfer;
  for (size_t i = 0; i < outcomes.size(); ++i) {
    if (i == 200) leader.TransferLeadership({}, kTimeout, transfer.callback());
    if (i == 400) transfer.Wait().IgnoreError();
    leader.Propose(std::to_string(i), options, outcomes[i].callback());
  }
  size_t executed = 0;
  for (auto& outcome : outcomes) {
    if (outcome.Wait().ok()) written_ += std::to_string(executed++) + ";";
  }
  EXPECT_GE(executed, 200u);
  EXPECT_EQ(Text("a"), written_) << "the executed proposals are not the first ones, in their order";
}

class SlowStop : public Cluster {};

// "a" alone has the last write, and its stop waits for on_leading. Without "a", the only other node could never win.
TEST_F(SlowStop, NodeThatAloneCanWinAnElectionDoesSoAndPassesLeadershipOn) {
  std::promise<void> release;
  std::atomic<bool> is_leading = false;
  StartCluster({"a", "b", "c"});
  options("a").on_leading = [&, released = release.get_future().share()](Node&, Term, const std::stop_token&) {
    is_leading = true;
    released.wait();
  };
  Start("a");
  OnLeader([](Node& leader) { return leader.TransferLeadership("a").status(); });
  EXPECT_TRUE(Eventually([&] { return is_leading.load(); }));
  Stop("c");
  OnLeader([](Node& leader) { return leader.Propose("x").status(); });
  Stop("b");
  EXPECT_TRUE(Eventually([&] { return node("a").status().role != Role::kLeader; }));

  const std::jthread stopper([&] { Stop("a"); });
  Start("c");
  EXPECT_TRUE(Eventually([&] { return node("c").status().role == Role::kLeader; }));
  EXPECT_THAT(Text("c"), ::testing::HasSubstr("x"));
  release.set_value();
}

}  // namespace
}  // namespace raftly::test
