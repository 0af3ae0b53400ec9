// Corrupts the files of a running server.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

double MetricOfFirstNode(const TestCluster& cluster, const std::string& name) {
  const std::string metrics = cluster.Ask(1, "GET", "/metrics").body;
  const size_t at = metrics.find("\n" + name + " ");
  return at == std::string::npos ? -1 : std::stod(metrics.substr(at + name.size() + 2));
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
