// Tests servers on disks whose syncs are slow or fail.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;

// The servers load tests/support/slow_sync.cc as a library, which delays their syncs or lets them fail. The test
// controls the library through a file.
class SlowDisks : public ::testing::Test {
 protected:
  SlowDisks() {
#ifdef __SANITIZE_ADDRESS__
    // AddressSanitizer does not allow preloading the library that slows down syncs.
    skipped_ = true;
#endif
    setenv("SLOW_SYNC_FILE", (directory_.path() + "/sync").c_str(), 1);
    setenv("LD_PRELOAD", RAFTLY_SLOW_SYNC, 1);
  }
  ~SlowDisks() override {
    unsetenv("LD_PRELOAD");
    unsetenv("SLOW_SYNC_FILE");
  }
  void SetUp() override {
    if (skipped_) GTEST_SKIP() << "cannot preload a library together with AddressSanitizer";
  }
  void Syncs(const std::string& how) { WriteFile(directory_.path() + "/sync", how); }
  static int TermOf(const TestCluster& cluster, int node) {
    return std::atoi(cluster.Status(node).Field("term").c_str());
  }

  TemporaryDirectory directory_;
  bool skipped_ = false;
};

TEST_F(SlowDisks, LeaderIsElectedWhenSyncsTakeTwiceTheElectionTimeout) {
  TestCluster cluster(3, {"-election-timeout", "150", "-heartbeat", "50"});
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_EQ(cluster.Put(1, "k", "before").status, 200);
  const int dead = *cluster.Leader();
  const int survivor = dead % 3 + 1;
  const int term = TermOf(cluster, survivor);
  Syncs("300");
  cluster.Kill(dead);
  ASSERT_TRUE(Eventually([&] { return cluster.Put(survivor, "k", "after").status == 200; }));
  EXPECT_LE(TermOf(cluster, survivor), term + 10) << "too many elections";
  Syncs("0");
}

TEST_F(SlowDisks, LeaderWithStalledDiskStepsDown) {
  TestCluster cluster(3, {"-election-timeout", "150", "-heartbeat", "50"});
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  const int hung = *cluster.Leader();
  const int other = hung % 3 + 1;
  ASSERT_EQ(cluster.Put(other, "k", "before").status, 200);
  Syncs("600000 node" + std::to_string(hung));
  // The leader's disk is now stalled, but writes still succeed, because the two followers are a majority. The followers
  // have no reason to start an election, so the leader must give up leadership by itself.
  ASSERT_EQ(cluster.Put(other, "k", "during").status, 200);
  ASSERT_TRUE(Eventually([&] {
    const auto leader = cluster.Leader();
    return leader && *leader != hung;
  }));
  const auto names_the_disk = ::testing::AnyOf(HasSubstr("disk lags behind"), HasSubstr("disk stalled"));
  EXPECT_TRUE(Eventually([&] { return ::testing::Value(cluster.ErrorOutput(hung), names_the_disk); }))
      << cluster.ErrorOutput(hung);
  EXPECT_TRUE(Eventually([&] { return cluster.Put(other, "k", "after").status == 200; }));
  Syncs("0");
}

TEST_F(SlowDisks, ProcessExitsWhenSyncReportsFullDisk) {
  TestCluster cluster(1);
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_EQ(cluster.Put(1, "k", "v").status, 200);
  Syncs("full");
  const Answer rejected = cluster.Put(1, "k", "lost");
  EXPECT_NE(rejected.status, 200);
  EXPECT_EQ(cluster.process(1).WaitForExit(kTimeout), 75);
  EXPECT_THAT(cluster.ErrorOutput(1), HasSubstr("disk failed"));
}

}  // namespace
}  // namespace raftly::test
