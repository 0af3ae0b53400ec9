// Tests taking, verifying and restoring backups of a running cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "raft/storage/partial_backup.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;

class Backups : public ::testing::Test {
 protected:
  void SetUp() override {
    cluster_.StartAll();
    ASSERT_TRUE(cluster_.WaitForLeader()) << cluster_.ErrorOutput(1);
    for (int i = 0; i < 50; ++i)
      ASSERT_EQ(cluster_.Put(1, "k" + std::to_string(i), "v" + std::to_string(i)).status, 200);
  }
  RunResult Client(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), ClientBinary());
    return RunToEnd(arguments);
  }
  RunResult Backup(int node, const std::string& file) const {
    return Client({"127.0.0.1:" + std::to_string(cluster_.http_port(node)), "backup", file});
  }
  std::string Path(const std::string& name) const { return directory_.path() + "/" + name; }
  std::vector<std::string> Restore(const std::string& backup, const std::vector<int>& ports,
                                   const std::vector<std::string>& more = {}) const {
    std::vector<std::string> arguments = {ServerBinary(), "-id", "new", "-data-dir", Path("new")};
    arguments.insert(arguments.end(), {"-grpc-addr", "127.0.0.1:" + std::to_string(ports[0])});
    arguments.insert(arguments.end(), {"-http-addr", "127.0.0.1:" + std::to_string(ports[1])});
    if (!backup.empty()) arguments.insert(arguments.end(), {"-restore", backup});
    arguments.insert(arguments.end(), more.begin(), more.end());
    return arguments;
  }

  TestCluster cluster_{3};
  TemporaryDirectory directory_;
};

TEST_F(Backups, BackupOfAnyNodeContainsAcknowledgedWritesAndStartsNewCluster) {
  for (int node = 1; node <= 3; ++node) {
    ASSERT_EQ(cluster_.Put(node % 3 + 1, "last", std::to_string(node)).status, 200);
    const std::string file = Path("backup" + std::to_string(node));
    const RunResult made = Backup(node, file);
    ASSERT_EQ(made.exit, 0) << made.err;
    EXPECT_THAT(made.out, HasSubstr("OK: " + file));
    EXPECT_EQ(Client({"verify", file}).exit, 0);

    std::filesystem::remove_all(Path("new"));
    const std::vector<int> ports = FreePorts(2);
    {
      Process server(Restore(file, ports), Path("server"));
      ASSERT_TRUE(Eventually([&] { return Ask(ports[1], "GET", "/keys/k49").status == 200; }))
          << ReadFile(Path("server.err"));
      EXPECT_EQ(Ask(ports[1], "GET", "/keys/last").Field("value"), std::to_string(node));
      EXPECT_EQ(Ask(ports[1], "PUT", "/keys/after", PutBody("x")).status, 200);
      server.Signal(SIGTERM);
      EXPECT_EQ(server.WaitForExit(kTimeout), 0);
    }
    Process again(Restore("", ports), Path("server"));
    EXPECT_TRUE(Eventually([&] { return Ask(ports[1], "GET", "/keys/after").status == 200; }))
        << "the new cluster starts again without -restore";
    const RunResult look = RunToEnd({ServerBinary(), "-inspect", Path("new")});
    const RunResult theirs = RunToEnd({ServerBinary(), "-inspect", cluster_.DataDirectory(1)});
    const auto cluster_of = [](const std::string& text) { return text.substr(text.find("cluster "), 14 + 32); };
    EXPECT_NE(cluster_of(look.out), cluster_of(theirs.out))
        << "the restored cluster needs an id of its own, so that old members cannot join it";
  }
}

TEST_F(Backups, BackupIsPrivateAndReplacesTheOldFileOnlyAfterASync) {
  const std::string file = Path("backup");
  WriteFile(file, "old");
  WriteFile(Path("sync"), "full");  // makes every sync fail
  const RunResult failed =
      RunToEnd({"/usr/bin/env", ("LD_PRELOAD=" RAFTLY_SLOW_SYNC), "SLOW_SYNC_FILE=" + Path("sync"),
                "ASAN_OPTIONS=verify_asan_link_order=0", ClientBinary(), Local(cluster_.http_port(1)), "backup", file});
  EXPECT_EQ(failed.exit, 1);
  EXPECT_THAT(failed.err, HasSubstr("cannot be synced"));
  EXPECT_EQ(ReadFile(file), "old");
  EXPECT_FALSE(std::filesystem::exists(file + ".part")) << "data whose sync has failed must not be used again";
  WriteFile(file + ".part", "readable by everybody");
  ASSERT_EQ(Backup(1, file).exit, 0);
  EXPECT_EQ(Client({"verify", file}).exit, 0);
  EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms{0600});
}

TEST_F(Backups, BackupIsWrittenIntoLinksPipesAndStandardOutput) {
  // The first endpoint is down, so each backup also has to move on to the second one.
  const std::string prelude = "set -e; cd " + directory_.path() + "; rm -f copy; backup() { " + ClientBinary() + " " +
                              Local(FreePorts(1)[0]) + "," + Local(cluster_.http_port(1)) + " backup $1; }; ";
  for (const char* script : {"backup - | cat >copy", "ln -s /proc/self/fd/1 out; backup out >copy",
                             "ln -s copy link; backup link; backup link; test -L link",
                             "mkfifo pipe; timeout 30 cat pipe >copy & backup pipe; test -p pipe; wait"}) {
    const RunResult made = RunToEnd({"/bin/sh", "-c", prelude + script});
    EXPECT_EQ(made.exit, 0) << script << ": " << made.err;
    EXPECT_EQ(Client({"verify", Path("copy")}).exit, 0) << script;
  }
}

TEST_F(Backups, LeftoverOfAnEarlierBackupIsNotUsed) {
  ASSERT_EQ(Backup(1, Path("old")).exit, 0);
  const std::string old = ReadFile(Path("old"));
  WriteFile(Path("backup.part"), old.substr(0, old.size() - 1));
  ASSERT_EQ(cluster_.Put(1, "k", "written later").status, 200);
  ASSERT_EQ(Backup(1, Path("backup")).exit, 0);
  EXPECT_THAT(ReadFile(Path("backup")), HasSubstr("written later"));
}

TEST_F(Backups, SecondBackupToTheSameFileIsRefused) {
  auto first = PartialBackup::Create(Path("backup"));
  ASSERT_TRUE(first.ok()) << first.status();
  EXPECT_THAT(Backup(1, Path("backup")).err, HasSubstr("another backup to this file is running"));
  EXPECT_TRUE((*first)->CheckStillOurs().ok());
  first->reset();
  EXPECT_EQ(Backup(1, Path("backup")).exit, 0);
}

TEST_F(Backups, BackupIntoADataDirectoryIsRefused) {
  EXPECT_THAT(Backup(1, cluster_.Wal(1)).err, HasSubstr("is in the data directory of a node"));
}

TEST_F(Backups, CorruptOrTruncatedBackupIsRejectedAndNoEmptyDatabaseStarts) {
  const std::string file = Path("backup");
  ASSERT_EQ(Backup(1, file).exit, 0);
  const std::string whole = ReadFile(file);
  std::string flipped = whole;
  flipped[whole.size() / 2] = static_cast<char>(flipped[whole.size() / 2] ^ 1);
  const std::vector<int> ports = FreePorts(2);
  for (const std::string& bad : {whole.substr(0, whole.size() - 1), flipped, std::string(), std::string("no backup")}) {
    WriteFile(Path("bad"), bad);
    const RunResult verified = Client({"verify", Path("bad")});
    EXPECT_EQ(verified.exit, 1);
    EXPECT_THAT(verified.err, HasSubstr("offset"));
    const RunResult restored = RunToEnd(Restore(Path("bad"), ports));
    EXPECT_EQ(restored.exit, 1);
    EXPECT_THAT(restored.err, HasSubstr("offset"));
    EXPECT_THAT(RunToEnd(Restore("", ports)).err, HasSubstr("is incomplete"));
  }
}

// A node normally learns the cluster id from a log entry. In this test, compaction has removed that entry. The wiped
// node receives a snapshot instead, and must still learn the id.
TEST(Snapshots, NodeWithLostDirectoryInstallsSnapshotAndLearnsClusterId) {
  TestCluster cluster(3,
                      {"-election-timeout", "400", "-heartbeat", "80", "-snapshot-log-mib", "1", "-keep-log-mib", "0"});
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  const auto wiped_has = [&](const std::string& id) {
    return ReadFile(cluster.DataDirectory(3) + "/identity").find(id) != std::string::npos;
  };
  for (int i = 0; i < 6; ++i) {
    ASSERT_TRUE(
        Eventually([&] { return cluster.Put(1, "k" + std::to_string(i), std::string(900'000, 'v')).status == 200; }));
  }
  for (int node = 1; node <= 2; ++node) {
    ASSERT_TRUE(Eventually([&] { return std::atoi(cluster.Status(node).Field("first_index").c_str()) > 3; })) << node;
  }
  cluster.Kill(3);
  std::filesystem::remove_all(cluster.DataDirectory(3));
  cluster.Start(3);
  ASSERT_TRUE(cluster.Replace(1, 3));
  EXPECT_TRUE(Eventually([&] { return std::atoi(cluster.Status(3).Field("snapshot_index").c_str()) > 3; }))
      << cluster.ErrorOutput(3);
  EXPECT_TRUE(Eventually([&] { return cluster.GetStale(3, "k5").status == 200; }));
  const std::string identity = ReadFile(cluster.DataDirectory(1) + "/identity");
  const std::string id = identity.substr(identity.find(':') + 2, 32);
  EXPECT_TRUE(Eventually([&] { return wiped_has(id); })) << id;
}

TEST_F(Backups, ForgottenRestoreFlagNeitherBlocksRestartNorBringsBackupBack) {
  const std::string file = Path("backup");
  ASSERT_EQ(Backup(1, file).exit, 0);
  const std::vector<int> ports = FreePorts(2);
  const std::vector<std::string> existing = Restore(file, ports, {"-initial-cluster-state=existing"});
  std::filesystem::create_directories(Path("new/lost+found"));
  {
    const Process server(Restore(file, ports), Path("server"));
    ASSERT_TRUE(Eventually([&] { return Ask(ports[1], "PUT", "/keys/k49", PutBody("newer")).status == 200; }));
  }
  for (const auto& arguments : {Restore(file, ports), existing}) {
    const Process server(arguments, Path("server"));
    EXPECT_TRUE(Eventually([&] { return Ask(ports[1], "GET", "/keys/k49").Field("value") == "newer"; }));
  }
  std::filesystem::remove_all(Path("new"));
  const std::string receipt = file + ".restored-by-new";
  for (int start = 0; start < 2; ++start) EXPECT_THAT(RunToEnd(Restore(file, ports)).err, HasSubstr(receipt));
  EXPECT_THAT(RunToEnd(Restore("", ports)).err, HasSubstr("contains no data"));

  std::filesystem::remove(receipt);
  std::filesystem::remove(Path("new/restored"));
  EXPECT_THAT(RunToEnd(existing).err, HasSubstr("contains no data"));
  const Process on_purpose(Restore(file, ports), Path("server"));
  EXPECT_TRUE(Eventually([&] { return Ask(ports[1], "GET", "/keys/k49").Field("value") == "v49"; }));
}

TEST_F(Backups, VersionsAndWatchPositionsOfAnotherHistoryAreRejected) {
  ASSERT_EQ(Backup(1, Path("backup")).exit, 0);
  const std::string old_tag = cluster_.Put(1, "k0", "after the backup").Header("etag");
  const std::vector<int> ports = FreePorts(2);
  const Process server(Restore(Path("backup"), ports), Path("server"));
  std::string tag;
  ASSERT_TRUE(Eventually([&] {
    tag = Ask(ports[1], "PUT", "/keys/k0", PutBody("restored")).Header("etag");
    return !tag.empty();
  }));
  const auto version = [](const std::string& quoted) { return std::stoull(quoted.substr(1)); };
  EXPECT_GT(version(tag), version(old_tag) + 1'000'000'000'000);

  const auto resume = [&](int port, const std::string& after) {
    return Ask(port, "GET", "/api/watch", "", kTimeout, {{"Last-Event-ID", std::to_string(version(after))}}).status;
  };
  EXPECT_EQ(resume(ports[1], old_tag), 410);
  EXPECT_TRUE(Eventually([&] { return resume(cluster_.http_port(1), tag) == 410; }));
  EXPECT_EQ(Ask(ports[1], "PUT", "/keys/k0", PutBody("x"), kTimeout, {{"If-Match", old_tag}}).status, 412);
  EXPECT_EQ(Ask(ports[1], "PUT", "/keys/k0", PutBody("x"), kTimeout, {{"If-Match", tag}}).status, 200);
}

TEST_F(Backups, RestoreRequiresDirectoryWithoutDataAndNoPeers) {
  const std::string file = Path("backup");
  ASSERT_EQ(Backup(1, file).exit, 0);
  const std::vector<int> ports = FreePorts(2);
  std::filesystem::create_directory(Path("new"));
  WriteFile(Path("new/raft.wal"), "x");
  const RunResult full = RunToEnd(Restore(file, ports));
  EXPECT_EQ(full.exit, 1);
  EXPECT_THAT(full.err, HasSubstr("contains the data of a node"));
  const RunResult peers = RunToEnd(Restore(file, ports, {"-peers", "other=127.0.0.1:1"}));
  EXPECT_EQ(peers.exit, 1);
  EXPECT_THAT(peers.err, HasSubstr("-peers"));
  EXPECT_EQ(RunToEnd(Restore(Path("nowhere"), ports)).exit, 1);
}

}  // namespace
}  // namespace raftly::test
