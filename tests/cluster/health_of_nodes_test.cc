// Tests that real clusters report the problems of single nodes: disks, memory, certificates, versions and damaged data.
#include <gmock/gmock.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/strings/str_replace.h"
#include "raft/env/posix_files.h"
#include "raft/storage/snapshot_store.h"
#include "tests/cluster/support/certificate_files.h"
#include "tests/cluster/support/health_fixture.h"
#include "tests/cluster/support/small_disk.h"

namespace raftly::test {
namespace {

namespace fs = std::filesystem;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;

constexpr char kMarker[] = "a value that the test searches for in memory and in files";

// Changes the first byte of every copy of kMarker in the memory of a child process. Returns the number of copies.
int CorruptMemory(const Process& process) {
  // Larger mappings are address space that an allocator or a sanitizer has reserved but hardly used.
  constexpr uint64_t kMaxMapping = uint64_t{1} << 30;
  const std::string proc = "/proc/" + std::to_string(process.pid());
  std::istringstream mappings(ReadFile(proc + "/maps"));
  int copies = 0;
  for (std::string line; std::getline(mappings, line);) {
    const uint64_t begin = std::stoull(line, nullptr, 16),
                   end = std::stoull(line.substr(line.find('-') + 1), nullptr, 16);
    if (line.find(" rw-p ") == std::string::npos || end - begin > kMaxMapping) continue;
    std::fstream memory(proc + "/mem", std::ios::in | std::ios::out | std::ios::binary);
    std::string bytes(end - begin, '\0');
    memory.seekg(static_cast<std::streamoff>(begin)).read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    memory.clear();
    for (size_t at = bytes.find(kMarker); at != std::string::npos; at = bytes.find(kMarker, at + 1), ++copies)
      memory.seekp(static_cast<std::streamoff>(begin + at)).put('A').flush();
  }
  return copies;
}

// Returns the highest index that `member` has held, according to the configurations in the log of node 1.
uint64_t RecordedAsHeld(const TestCluster& cluster, const std::string& member) {
  const nlohmann::json::json_pointer held_index("/members/nodes/" + member + "/held_index");
  uint64_t held = 0;
  for (const auto& entry : GetJson(cluster, 1, "/api/log").value("entries", nlohmann::json::array())) {
    if (entry["kind"] != "config") continue;
    held = std::max(held, nlohmann::json::parse(entry["data"].get<std::string>()).value(held_index, uint64_t{0}));
  }
  return held;
}

void ExpectThatReadsWork(const TestCluster& cluster, int node, const std::string& key) {
  EXPECT_EQ(cluster.Get(node, key).status, 200);
  const Answer read = cluster.Ask(node, "POST", "/api/txn", R"({"then":[{"op":"get","key":")" + key + R"("}]})");
  EXPECT_EQ(read.status, 200) << read.body;
  EXPECT_THAT(read.body, HasSubstr(R"("value":"v)"));
}

TEST(NodeHealth, DiskIsFirstNearlyFullAndThenFull) {
  SmallDisk disk("40m");
  if (!disk.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  TestCluster cluster(1, {"-reserve-mib", "1"});
  cluster.SetDataDirectory(1, disk.path() + "/data");
  cluster.StartAll();
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "key", "value").status == 200; }));
  AwaitProblems(cluster, 1, {});

  WriteFile(disk.path() + "/ballast", std::string(fs::space(disk.path()).available - (1 << 20), 'b'));
  EXPECT_EQ(AwaitProblems(cluster, 1, {"disk_nearly_full node1"})["state"], "degraded");

  int keys = 0;
  ASSERT_TRUE(
      Eventually([&] { return cluster.Put(1, std::to_string(++keys), std::string(1 << 20, 'v')).status == 507; }));
  EXPECT_EQ(AwaitProblems(cluster, 1, {"disk_full node1", "no_quorum"})["state"], "critical");
  ExpectThatReadsWork(cluster, 1, "key");
}

TEST(NodeHealth, LackOfInodesIsReported) {
  SmallDisk disk("80m,nr_inodes=100");
  if (!disk.ok()) GTEST_SKIP() << "mounting a tmpfs is not permitted here: run as root to test a full disk";
  TestCluster cluster(1);
  cluster.SetDataDirectory(1, disk.path() + "/data");
  cluster.StartAll();
  AwaitProblems(cluster, 1, {});

  for (int i = 0; i < 88; ++i) WriteFile(disk.path() + "/" + std::to_string(i), "");
  AwaitProblems(cluster, 1, {"inodes_low node1"});
}

TEST(NodeHealth, LackOfDescriptorsIsReportedBeforeTheLastOneIsGone) {
  TestCluster cluster(1);
  cluster.StartAll();
  AwaitProblems(cluster, 1, {});
  const pid_t pid = cluster.process(1).pid();
  const auto open =
      static_cast<rlim_t>(std::distance(fs::directory_iterator("/proc/" + std::to_string(pid) + "/fd"), {}));
  const rlimit limit{open + 4, open + 4};
  ASSERT_EQ(prlimit(pid, RLIMIT_NOFILE, &limit, nullptr), 0);

  AwaitProblems(cluster, 1, {"descriptors_low node1"});
}

TEST(NodeHealth, MissingFileIsReportedBeforeARestartFailsWithoutIt) {
  const CertificateFiles files;
  files.Write("node1", files.ours.Sign({.names = CertificateFiles::NamesOf("node1")}));
  files.Write("raftly.conf", "heartbeat = 40\n");
  TestCluster cluster(1, files.PeerFlags("node1") + std::vector<std::string>{"-config", files.Path("raftly.conf")});
  cluster.StartAll();
  AwaitProblems(cluster, 1, {});

  for (const char* name : {"node1.key", "raftly.conf"}) fs::rename(files.Path(name), files.Path(name) + ".moved");
  for (const char* name : {"node1.key", "raftly.conf"}) {
    EXPECT_TRUE(Eventually([&] {
      return ProblemField(HealthOf(cluster, 1), "cannot_restart", "evidence").find(name) != std::string::npos;
    }));
    fs::rename(files.Path(name) + ".moved", files.Path(name));
  }
  AwaitProblems(cluster, 1, {});
}

TEST(NodeHealth, FollowerWithASlowAndThenStalledDiskLags) {
#ifdef __SANITIZE_ADDRESS__
  GTEST_SKIP() << "cannot preload a library together with AddressSanitizer";
#endif
  const TemporaryDirectory directory;
  const std::string control = directory.path() + "/sync";
  TestCluster cluster(3);
  setenv("SLOW_SYNC_FILE", control.c_str(), 1);
  setenv("LD_PRELOAD", RAFTLY_SLOW_SYNC, 1);
  cluster.StartAll();
  unsetenv("LD_PRELOAD");
  unsetenv("SLOW_SYNC_FILE");
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));

  WriteFile(control, "500 node3");
  EXPECT_TRUE(Eventually([&] {
    cluster.Put(1, "key", "value");
    return ProblemField(HealthOf(cluster, 2), "disk_slow", "title") == "the disk of node3 is slow";
  }));

  WriteFile(control, "600000 node3");
  ASSERT_EQ(cluster.Put(1, "key", "value").status, 200);
  const auto health = AwaitProblems(cluster, 2, {"disk_slow node3", "lagging node3"});
  EXPECT_THAT(ProblemField(health, "disk_slow", "evidence"), HasSubstr("has not completed a write for"));
  EXPECT_THAT(ProblemField(health, "lagging", "evidence"), HasSubstr("behind; one more failure stops all writes"));
  EXPECT_EQ(health["nodes"][2]["acknowledging"], true);

  WriteFile(control, "0");
  AwaitProblems(cluster, 2, {});
}

TEST(NodeHealth, MemoryIsFirstNearlyFullAndThenFullButReadsWork) {
  TestCluster cluster(1, {"-memory-limit-mib", "2"});
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  int keys = 0;
  const auto put = [&](size_t bytes) { return cluster.Put(1, std::to_string(++keys), std::string(bytes, 'v')).status; };
  while (keys < 18) ASSERT_EQ(put(100'000), 200);
  AwaitProblems(cluster, 1, {"memory_nearly_full node1"});

  for (const size_t bytes : {100'000U, 5'000U, 200U, 1U}) ASSERT_TRUE(Eventually([&] { return put(bytes) == 507; }));
  const auto health = AwaitProblems(cluster, 1, {"memory_full"});
  EXPECT_EQ(health["state"], "critical");
  EXPECT_THAT(health["summary"].get<std::string>(), HasSubstr("rejects writes"));
  ExpectThatReadsWork(cluster, 1, "1");

  ASSERT_EQ(cluster.Delete(1, "1").status, 200);
  AwaitProblems(cluster, 1, {"memory_nearly_full node1"});
}

TEST(NodeHealth, SnapshotIsOverdueUntilItCanBeWritten) {
  TestCluster cluster(1, {"-snapshot-log-mib", "1"});
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  // A directory with the name of a snapshot's file makes that snapshot fail.
  const auto files = NewPosixFileSystem();
  std::vector<std::string> obstacles;
  for (uint64_t index = 1; index <= 20; ++index) {
    obstacles.push_back(SnapshotStore(*files, cluster.DataDirectory(1)).PathOf(Index{index}));
    fs::create_directories(obstacles.back() + "/obstacle");
  }
  for (int i = 0; i < 3; ++i) ASSERT_EQ(cluster.Put(1, "key", std::string(1 << 20, 'v')).status, 200);

  const auto health = AwaitProblems(cluster, 1, {"snapshot_overdue node1"});
  EXPECT_THAT(ProblemField(health, "snapshot_overdue", "evidence"), HasSubstr("The last attempt failed: "));

  for (const std::string& obstacle : obstacles) fs::remove_all(obstacle);
  AwaitProblems(cluster, 1, {});
}

TEST(NodeHealth, CertificateIsReportedUntilItIsRenewed) {
  const CertificateFiles files;
  const auto issue = [&](long valid_from, long valid_until) {
    files.Write("node1", files.ours.Sign({.names = CertificateFiles::NamesOf("node1"),
                                          .valid_from = valid_from,
                                          .valid_until = valid_until}));
  };
  constexpr long kDay = 24 * 3600;
  issue(-360 * kDay, 5 * kDay + 3600);
  TestCluster cluster(1, files.PeerFlags("node1"));
  cluster.StartAll();
  const auto health = AwaitProblems(cluster, 1, {"certificate_expires node1"});
  EXPECT_EQ(health["state"], "degraded");
  EXPECT_THAT(ProblemField(health, "certificate_expires", "evidence"),
              HasSubstr("`-tls-cert` of node1 expires in 5 days"));

  issue(-360 * kDay, -kDay);
  AwaitProblems(cluster, 1, {"cannot_restart node1", "certificate_expires node1"});
  issue(-kDay, 360 * kDay);
  AwaitProblems(cluster, 1, {});
}

TEST(NodeHealth, NodeOfAnotherVersionIsReported) {
  TestCluster cluster(3);
  cluster.Start(1);
  cluster.Start(2);
  const std::string version = AwaitProblems(cluster, 1, {"node_unreachable node3"})["nodes"][0]["version"];
  // Node 3 runs a copy of the server binary in which the version begins with 9. Only the first four bytes of the
  // version are searched for, because the compiler may store it in pieces of four bytes.
  const TemporaryDirectory directory;
  std::vector<std::string> arguments = cluster.Arguments(3);
  arguments[0] = directory.path() + "/raftly-server";
  WriteFile(arguments[0],
            absl::StrReplaceAll(ReadFile(ServerBinary()), {{version.substr(0, 4), "9" + version.substr(1, 3)}}));
  fs::permissions(arguments[0], fs::perms::owner_all);
  const Process other(arguments, directory.path() + "/output");

  const auto health = AwaitProblems(cluster, 1, {"versions_differ"});
  EXPECT_THAT(ProblemField(health, "versions_differ", "evidence"), ContainsRegex("on node1, node2; 9.* on node3"));
}

TEST(NodeHealth, EntryThatChangedInTheLeadersMemoryMakesStatesDiffer) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  cluster.Kill(3);
  ASSERT_EQ(cluster.Put(1, "key", kMarker).status, 200);
  ASSERT_TRUE(Eventually([&] { return cluster.GetStale(2, "key").status == 200; }));
  // Corrupt the entry on both running nodes, because either may be the leader that sends it to node 3.
  for (const int node : {1, 2}) {
    if (CorruptMemory(cluster.process(node)) == 0) GTEST_SKIP() << "cannot change the memory of a server here";
  }
  cluster.Start(3);

  EXPECT_EQ(AwaitProblems(cluster, 2, {"states_differ node3"})["state"], "critical");
}

TEST(NodeHealth, ValueThatChangedInMemoryIsACorruptState) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  ASSERT_EQ(cluster.Put(1, "key", kMarker).status, 200);
  ASSERT_TRUE(cluster.WaitForAgreement());
  // The fault keeps the leader from repairing node 3 before the test has seen the problem.
  ASSERT_EQ(cluster.Ask(3, "POST", "/api/chaos/apply", R"({"rules":[{"action":"drop"}]})").status, 200);
  if (CorruptMemory(cluster.process(3)) == 0) GTEST_SKIP() << "cannot change the memory of a server here";
  cluster.Ask(3, "POST", "/api/snapshot");

  const auto health = AwaitProblems(cluster, 1, {"state_corrupt node3", "not_acknowledging node3", "fault_injected"});
  EXPECT_EQ(health["summary"], "Act now: the data of node3 is corrupt.");
  ASSERT_EQ(cluster.Ask(3, "POST", "/api/chaos/heal").status, 200);
  AwaitProblems(cluster, 1, {});
}

TEST(NodeHealth, NodeWithACorruptLogIsRepairingUntilItsPeersReturn) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  for (const char* value : {kMarker, "later", "last"}) {
    ASSERT_EQ(cluster.Put(1, "key", value).status, 200);
    ASSERT_TRUE(cluster.WaitForAgreement());
  }
  for (int node = 3; node >= 1; --node) cluster.Kill(node);
  WriteFile(cluster.Wal(3), absl::StrReplaceAll(ReadFile(cluster.Wal(3)), {{"searches", "SEARCHES"}}));
  cluster.Start(3);

  EXPECT_TRUE(Eventually([&] { return ProblemsIn(HealthOf(cluster, 3)).contains("repairing node3"); }))
      << HealthOf(cluster, 3).dump(2);
  EXPECT_EQ(HealthOf(cluster, 3)["state"], "critical");
  cluster.Start(1);
  cluster.Start(2);
  AwaitProblems(cluster, 3, {});
}

TEST(NodeHealth, NodeOnAnOldCopyOfItsDirectoryCannotVote) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  const std::string copy = cluster.DataDirectory(3) + "-copy";
  cluster.Kill(3);
  fs::copy(cluster.DataDirectory(3), copy, fs::copy_options::recursive);
  const Answer written = cluster.Put(1, "key", "value");
  ASSERT_EQ(written.status, 200);
  cluster.Start(3);
  // After a member restarts, the leader records how far that member's log reaches. Wait for this configuration entry.
  ASSERT_TRUE(Eventually([&] { return RecordedAsHeld(cluster, "node3") >= std::stoull(written.Field("version")); }));
  ASSERT_TRUE(cluster.WaitForAgreement());
  cluster.Kill(3);
  // Without node 2, the cluster has no majority that could admit node 3 again.
  cluster.Kill(2);
  cluster.SetDataDirectory(3, copy);
  cluster.Start(3);

  EXPECT_TRUE(Eventually([&] { return ProblemsIn(HealthOf(cluster, 1)).contains("cannot_vote node3"); }))
      << HealthOf(cluster, 1).dump(2);
  cluster.Start(2);
  AwaitProblems(cluster, 1, {});
}

}  // namespace
}  // namespace raftly::test
