// Corrupts the files of a running server, and the messages that it receives.
#include <gmock/gmock.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>

#include "tests/cluster/support/test_cluster.h"
#include "tests/support/frame_relay.h"

namespace raftly::test {
namespace {

double MetricOfFirstNode(const TestCluster& cluster, const std::string& name) {
  const std::string metrics = cluster.Ask(1, "GET", "/metrics").body;
  const size_t at = metrics.find("\n" + name + " ");
  return at == std::string::npos ? -1 : std::stod(metrics.substr(at + name.size() + 2));
}

TEST(CorruptMessages, AreCountedAndLoggedOnceAMinuteButNotStored) {
  TestCluster cluster(2);
  FrameRelay relay(cluster.grpc_port(1));
  for (const int node : {1, 2})
    cluster.Start(node, {"-peers", "node1=" + relay.address() + ",node2=" + Local(cluster.grpc_port(2))});
  ASSERT_TRUE(cluster.WaitForLeader());
  const auto began = std::chrono::steady_clock::now();
  for (const char* key : {"first", "second", "third"}) {
    // The value passes the relay in a forwarded command or in an append, depending on which node leads.
    relay.Set(FrameRelay::Replacing("pay 100", "pay 900"));
    ASSERT_TRUE(Eventually([&] { return cluster.Put(2, key, "pay 100").status == 200 && relay.done(); }));
    for (const int node : {1, 2})
      EXPECT_TRUE(Eventually([&] { return cluster.Get(node, key).Field("value") == "pay 100"; }));
  }
  EXPECT_EQ(MetricOfFirstNode(cluster, "raftly_corrupt_messages_total"), 3);
  cluster.Terminate(1);
  const std::string log = cluster.ErrorOutput(1);
  EXPECT_THAT(log, ::testing::ContainsRegex("corrupt message dropped.* from=[^ ]*127.0.0.1"));
  const bool logged_once = log.find("corrupt message") == log.rfind("corrupt message");
  EXPECT_TRUE(logged_once || std::chrono::steady_clock::now() - began > std::chrono::minutes(1));
}

TEST(Scrubbing, ReplacesACorruptLogAndReportsItsPasses) {
  TestCluster cluster(1, {"-scrub-seconds", "1"});
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_EQ(cluster.Put(1, "key", "value").status, 200);
  std::fstream(cluster.Wal(1), std::ios::in | std::ios::out).seekp(50) << "damage";

  ASSERT_TRUE(Eventually([&] { return !std::filesystem::exists(cluster.Wal(1)); }));
  EXPECT_GE(MetricOfFirstNode(cluster, R"(raftly_corruptions_total{place="log"})"), 1);
  double age = -1;
  EXPECT_TRUE(Eventually([&] {
    const double before = age;
    age = MetricOfFirstNode(cluster, "raftly_scrub_age_seconds");
    return age < before;
  }));
  cluster.Kill(1);
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader());
  EXPECT_EQ(cluster.Get(1, "key").Field("value"), "value");
}

}  // namespace
}  // namespace raftly::test
