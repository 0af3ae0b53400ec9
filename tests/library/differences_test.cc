// Tests the alarm for replicas that differ.
#include <atomic>

#include "tests/library/cluster.h"

namespace raftly::test {
namespace {

using Replicas = ClusterOfKind;
INSTANTIATE_TEST_SUITE_P(Kinds, Replicas, ::testing::Values(Kind::kMemory, Kind::kDisk), KindName);

TEST_P(Replicas, DifferentResultsAreReportedUntilTheLeaderRestarts) {
  const auto metric = std::make_shared<std::atomic<double>>(0);
  options("a").on_metrics = [metric](std::map<std::string, double> metrics) {
    *metric = metrics[R"(raftly_peer_differences_total{peer="b"})"];
  };
  StartCluster({"a"});
  for (const char* learner : {"b", "c"}) {
    Join(learner, "a");
    OnLeader([&](Node& leader) { return leader.AddLearner(learner, address(learner)); });
    Write("x");
    ASSERT_EQ(Text(learner), written_);
  }
  const Index before = node("a").status().commit_index;
  ASSERT_EQ(node("b").Read([&] { journal("b").text += "edited;"; }, kTimeout), absl::OkStatus());
  EXPECT_EQ(Retry("a", "y", NewId("a")), "3");

  ASSERT_TRUE(Eventually([&] { return *metric == 1; }));
  EXPECT_GT(node("a").status().differences.at("b").last_index, before);
  EXPECT_TRUE(Eventually([&] { return Log("a").find("either may be wrong peer=b") != std::string::npos; }));
  EXPECT_EQ(Text("b"), "x;x;edited;y;") << "nobody knows which node is right, so none is stopped or repaired";

  OnLeader([&](Node& leader) { return leader.RemoveMember("b"); });
  EXPECT_EQ(node("a").status().differences.size(), 1u);
  Stop("a");
  Start("a");
  EXPECT_TRUE(node("a").status().differences.empty());
}

}  // namespace
}  // namespace raftly::test
