// Tests servers whose disks are full: writes fail with status 507, while reads, deletes and elections still work. The
// tests mount small file systems, which requires root.
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/cluster/support/small_disk.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

const std::string kLargeValue(size_t{1} << 20, 'v');

TEST(FullDisk, RejectsWritesUntilSpaceReturns) {
  SmallDisk disk("40m");
  if (!disk.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  const std::string ballast = disk.path() + "/ballast";
  WriteFile(ballast, std::string(size_t{16} << 20, 'b'));

  TestCluster cluster(1);
  cluster.SetDataDirectory(1, disk.path() + "/data");
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  int written = 0;
  Answer answer;
  for (int i = 0; i < 60; ++i) {
    answer = cluster.Put(1, "key" + std::to_string(i), kLargeValue);
    if (answer.status != 200) break;
    ++written;
  }
  EXPECT_GT(written, 0);
  EXPECT_EQ(answer.status, 507) << answer.body << "\n" << cluster.ErrorOutput(1);
  EXPECT_NE(answer.Field("error"), "");
  EXPECT_TRUE(cluster.process(1).running());
  EXPECT_EQ(cluster.Put(1, "small", "x").status, 507) << "small writes must fail, too";
  EXPECT_EQ(cluster.Status(1).status, 200);
  EXPECT_EQ(cluster.GetStale(1, "key0").status, 200);

  ASSERT_EQ(unlink(ballast.c_str()), 0);
  EXPECT_TRUE(Eventually([&] { return cluster.Put(1, "after", "x").status == 200; })) << cluster.ErrorOutput(1);
  for (int i = 0; i < written; ++i) {
    EXPECT_EQ(cluster.Get(1, "key" + std::to_string(i)).Field("value"), kLargeValue) << "acknowledged key " << i;
  }
  EXPECT_EQ(cluster.Terminate(1), 0);
}

TEST(FullDisk, OnlyRequestsThatDeleteSomethingUseTheReserve) {
  SmallDisk disk("24m");
  if (!disk.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  TestCluster cluster(1, {"-reserve-mib", "4", "-snapshot-log-mib", "0"});
  cluster.SetDataDirectory(1, disk.path() + "/data");
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  const std::string lease = "/api/leases/" + cluster.Ask(1, "POST", "/api/leases", R"({"ttl_ms":600000})").Field("id");
  int written = 0;
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, std::to_string(++written), kLargeValue).status == 507; }));
  const auto delete_if = [&](const std::string& condition) {
    return cluster.Ask(1, "POST", "/api/txn", R"({"if":[)" + condition + R"(],"then":[{"op":"delete","key":"2"}]})");
  };

  const std::string before = cluster.Status(1).Field("commit_index");
  EXPECT_EQ(cluster.Ask(1, "POST", lease + "/keep-alive").status, 507);
  EXPECT_EQ(cluster.Ask(1, "DELETE", "/api/leases/999999").status, 507);
  EXPECT_EQ(cluster.Delete(1, "absent").Field("error"), "the disk is full, and this request would delete nothing");
  EXPECT_EQ(delete_if(R"({"key":"2","version":0})").status, 507);
  EXPECT_EQ(cluster.Status(1).Field("commit_index"), before);

  EXPECT_EQ(cluster.Delete(1, "1").status, 200);
  EXPECT_EQ(delete_if(R"({"key":"1","version":0})").status, 200);
  EXPECT_EQ(cluster.Ask(1, "DELETE", lease).status, 200);
}

TEST(FullDisk, KeysExpireButLeasesWait) {
  SmallDisk disk("24m");
  if (!disk.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  TestCluster cluster(1, {"-reserve-mib", "4", "-snapshot-log-mib", "0"});
  cluster.SetDataDirectory(1, disk.path() + "/data");
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  const std::string lease = "/api/leases/" + cluster.Ask(1, "POST", "/api/leases", R"({"ttl_ms":600000})").Field("id");
  int written = 0;
  ASSERT_TRUE(Eventually([&] {
    cluster.Ask(1, "PUT", "/keys/session", R"({"value":"token","ttl_ms":3000})");
    return cluster.Put(1, std::to_string(++written), kLargeValue).status == 507;
  }));
  const std::string remaining = cluster.Ask(1, "GET", lease).Field("remaining_ms");

  EXPECT_TRUE(Eventually([&] { return cluster.Get(1, "session").status == 404; }));
  EXPECT_EQ(cluster.Put(1, "small", "x").status, 507);
  EXPECT_EQ(cluster.Ask(1, "GET", lease).Field("remaining_ms"), remaining);
}

TEST(FullDisk, OnOneNodeDoesNotBlockWrites) {
  SmallDisk disk("24m");
  if (!disk.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  TestCluster cluster(3);
  cluster.SetDataDirectory(1, disk.path() + "/data");
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  for (int i = 0; i < 40; ++i) {
    const std::string key = "key" + std::to_string(i);
    EXPECT_TRUE(Eventually([&] { return cluster.Put(2, key, kLargeValue).status == 200; })) << key;
  }
  EXPECT_TRUE(cluster.process(1).running()) << cluster.ErrorOutput(1);
  EXPECT_NE(cluster.Status(1).Field("state"), "Leader");
  EXPECT_EQ(cluster.Get(3, "key39").Field("value"), kLargeValue);
}

TEST(FullDisk, OnAllNodesAllowsElectionsReadsAndDeletes) {
  SmallDisk one("24m"), two("24m"), three("24m");
  if (!one.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  TestCluster cluster(3, {"-election-timeout", "400", "-heartbeat", "80", "-reserve-mib", "4"});
  cluster.SetDataDirectory(1, one.path() + "/data");
  cluster.SetDataDirectory(2, two.path() + "/data");
  cluster.SetDataDirectory(3, three.path() + "/data");
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  Answer answer;
  int written = 0;
  EXPECT_TRUE(Eventually([&] {
    answer = cluster.Put(1, "key" + std::to_string(written), kLargeValue);
    written += answer.status == 200 ? 1 : 0;
    return answer.status == 507;
  })) << answer.status
      << answer.body;
  ASSERT_GT(written, 0);
  EXPECT_TRUE(Eventually([&] { return cluster.Get(2, "key0").status == 200; })) << "linearizable reads must work";
  EXPECT_TRUE(Eventually([&] { return cluster.Delete(3, "key0").status == 200; }));
  EXPECT_EQ(cluster.Get(1, "key0").status, 404);
  // Kill the leader. The other nodes must elect a new one although their disks are full.
  const int dead = *cluster.Leader();
  cluster.Kill(dead);
  const int other = dead % 3 + 1;
  EXPECT_TRUE(Eventually([&] { return cluster.Delete(other, "key1").status == 200; }));
  EXPECT_TRUE(Eventually([&] { return cluster.Put(other, "key1", "x").status == 507; }));
  EXPECT_EQ(cluster.Get(other, "key1").status, 404);
}

}  // namespace
}  // namespace raftly::test
