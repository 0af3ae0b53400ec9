// Takes the data directory, or single files in it, away from running servers.
#include <gmock/gmock.h>
#include <sys/mount.h>

#include <csignal>
#include <filesystem>
#include <functional>
#include <ostream>

#include "raft/env/posix_files.h"
#include "raft/storage/snapshot_store.h"
#include "tests/cluster/support/health_fixture.h"

namespace raftly::test {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

struct Loss {
  std::string name;
  // Damages the data directory. Returns false if this process is not permitted to do so.
  std::function<bool(const std::string& directory)> cause;
};
void PrintTo(const Loss& loss, std::ostream* out) { *out << loss.name; }

bool MountOnItself(const std::string& path) { return mount(path.c_str(), path.c_str(), "", MS_BIND, nullptr) == 0; }

class LostDirectory : public ::testing::TestWithParam<Loss> {
 protected:
  ~LostDirectory() override { umount2(cluster_.DataDirectory(1).c_str(), MNT_DETACH); }

  TestCluster cluster_{1};
};

TEST_P(LostDirectory, IdleNodeReportsItAndRejectsWritesButKeepsItsDataReadable) {
  cluster_.StartAll();
  ASSERT_TRUE(Eventually([&] { return cluster_.Put(1, "key", "value").status == 200; }));
  if (!GetParam().cause(cluster_.DataDirectory(1))) GTEST_SKIP() << "mounting is not permitted here";

  const auto health = AwaitProblems(cluster_, 1, {"storage_lost node1", "no_quorum"});
  EXPECT_EQ(health["summary"], "The cluster cannot accept writes.");
  const Answer rejected = cluster_.Put(1, "key", "other");
  EXPECT_EQ(rejected.status, 503);
  EXPECT_THAT(rejected.body, HasSubstr("lost its storage"));
  EXPECT_EQ(cluster_.Ask(1, "GET", "/readyz").status, 503);
  EXPECT_THAT(cluster_.Ask(1, "GET", "/metrics").body, HasSubstr("\nraftly_state 0\n"));
  EXPECT_EQ(cluster_.GetStale(1, "key").Field("value"), "value");
  EXPECT_EQ(cluster_.Terminate(1), 0);
}

const Loss kDirectoryLosses[] = {
    {"Deleted",
     [](const std::string& path) {
       // The node may create a file again before the directory is gone.
       return Eventually([&] {
         std::error_code error;
         fs::remove_all(path, error);
         return !error;
       });
     }},
    {"ReplacedByACopy",
     [](const std::string& path) {
       fs::rename(path, path + ".old");
       fs::copy(path + ".old", path);
       return true;
     }},
    {"HiddenByAMount", [](const std::string& path) { return mount("raftly-test", path.c_str(), "tmpfs", 0, "") == 0; }},
    {"ReadOnly", [](const std::string& path) {
       return MountOnItself(path) && mount("", path.c_str(), "", MS_REMOUNT | MS_BIND | MS_RDONLY, nullptr) == 0;
     }}};
INSTANTIATE_TEST_SUITE_P(, LostDirectory, ::testing::ValuesIn(kDirectoryLosses), ::testing::PrintToStringParamName());

TEST(LostStorage, OtherNodesContinueAndTheLeaderRejoinsWhenItsDirectoryIsBack) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  const std::string directory = cluster.DataDirectory(1);
  fs::rename(directory, directory + ".moved");

  EXPECT_EQ(AwaitProblems(cluster, 2, {"storage_lost node1"})["summary"], "Act now: node1 has lost its storage.");
  ASSERT_TRUE(Eventually([&] { return cluster.Put(2, "key", "value").status == 200; }));
  EXPECT_FALSE(fs::exists(directory));

  cluster.Kill(1);
  fs::rename(directory + ".moved", directory);
  cluster.Start(1);
  EXPECT_TRUE(Eventually([&] { return cluster.Get(1, "key").status == 200; }));
}

// Returns a loss that applies `damage` to each file whose name ends with `suffix`.
Loss OfFiles(std::string name, const std::string& suffix, const std::function<void(const std::string&)>& damage) {
  return {std::move(name), [=](const std::string& directory) {
            const std::vector<fs::path> paths(fs::directory_iterator(directory), {});
            for (const std::string path : paths) {
              if (path.ends_with(suffix)) damage(path);
            }
            return true;
          }};
}

void DeleteFile(const std::string& path) { fs::remove(path); }
void EmptyFile(const std::string& path) { fs::resize_file(path, 0); }
// The test keeps an old copy of the data directory beside it.
std::string OldCopyOf(const fs::path& path) { return path.parent_path().string() + ".old/" + path.filename().string(); }

class LostFile : public ::testing::TestWithParam<Loss> {};

TEST_P(LostFile, IsReportedAndReplacedSoThatARestartLosesNothing) {
  TestCluster cluster(1, {"-reserve-mib", "1"});
  cluster.StartAll();
  const std::string directory = cluster.DataDirectory(1);
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "first", "value").status == 200; }));
  ASSERT_EQ(cluster.Ask(1, "POST", "/api/snapshot").status, 200);
  ASSERT_TRUE(Eventually([&] {
    std::error_code error;  // a temporary file may disappear during the copy
    fs::copy(directory, directory + ".old", fs::copy_options::overwrite_existing | fs::copy_options::recursive, error);
    return !error;
  }));
  ASSERT_EQ(cluster.Put(1, "second", "value").status, 200);
  // The node is suspended, so that it replaces no file while the damage is being done.
  cluster.Signal(1, SIGSTOP);
  GetParam().cause(directory);
  cluster.Signal(1, SIGCONT);

  // If it was suspended in the middle of a check, it finds the loss of its log only in the next one.
  if (GetParam().name == "AllDeleted") {
    ASSERT_TRUE(Eventually([&] { return cluster.ErrorOutput(1).find(".wal: ") != std::string::npos; }));
  }
  const auto is_repaired = [&] { return ProblemField(HealthOf(cluster, 1), "file_damaged", "severity") == "warning"; };
  ASSERT_TRUE(Eventually(is_repaired)) << HealthOf(cluster, 1).dump(2);
  ASSERT_EQ(cluster.Put(1, "third", "value").status, 200);
  EXPECT_TRUE(Eventually(
      [&] { return is_repaired() && fs::exists(directory + "/identity") && fs::exists(directory + "/raft.end"); }));
  cluster.Kill(1);
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  for (const char* key : {"first", "second", "third"}) EXPECT_EQ(cluster.Get(1, key).status, 200) << key;
}

const Loss kFileLosses[] = {
    OfFiles("LogDeleted", ".wal", DeleteFile),
    OfFiles("LogEmptied", ".wal", EmptyFile),
    OfFiles("LogReplaced", ".wal", [](const std::string& path) { fs::rename(OldCopyOf(path), path); }),
    OfFiles("LogOverwritten", ".wal",
            [](const std::string& path) { fs::copy(OldCopyOf(path), path, fs::copy_options::overwrite_existing); }),
    OfFiles("SnapshotDeleted", ".snap", DeleteFile),
    OfFiles("SnapshotEmptied", ".snap", EmptyFile),
    OfFiles("LogEndDeleted", "raft.end", DeleteFile),
    OfFiles("IdentityEmptied", "identity", EmptyFile),
    OfFiles("AllDeleted", "", DeleteFile)};
INSTANTIATE_TEST_SUITE_P(, LostFile, ::testing::ValuesIn(kFileLosses), ::testing::PrintToStringParamName());

TEST(LostStorage, LogWithoutEntriesIsReplacedToo) {
  TestCluster cluster(1);
  cluster.StartAll();
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "key", "value").status == 200; }));
  // The first loss leaves a log without entries. The file that replaces this log needs the same name.
  for (int loss = 1; loss <= 2; ++loss) {
    OfFiles("", ".wal", DeleteFile).cause(cluster.DataDirectory(1));
    const std::string counted = "raftly_corruptions_total{place=\"log\"} " + std::to_string(loss);
    ASSERT_TRUE(Eventually([&] { return cluster.Ask(1, "GET", "/metrics").body.find(counted) != std::string::npos; }));
    ASSERT_TRUE(Eventually([&] { return GetJson(cluster, 1, "/api/health").value("file_damage_repaired", false); }));
  }
  ASSERT_EQ(cluster.Put(1, "later", "value").status, 200);
  cluster.Kill(1);
  cluster.Start(1);
  EXPECT_TRUE(Eventually([&] { return cluster.Get(1, "key").status == 200; })) << cluster.ErrorOutput(1);
  EXPECT_EQ(cluster.Get(1, "later").status, 200);
}

TEST(LostStorage, NoWriteIsAcknowledgedUntilASnapshotHasReplacedTheLog) {
  TestCluster cluster(1);
  cluster.StartAll();
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "key", "value").status == 200; }));
  // A directory with the name of a snapshot's file makes that snapshot fail.
  const auto files = NewPosixFileSystem();
  for (uint64_t index = 1; index <= 20; ++index)
    fs::create_directories(SnapshotStore(*files, cluster.DataDirectory(1)).PathOf(Index{index}) + "/obstacle");
  fs::remove(cluster.Wal(1));

  ASSERT_EQ(AwaitProblems(cluster, 1, {"file_damaged node1"})["state"], "critical");
  EXPECT_NE(Ask(cluster.http_port(1), "PUT", "/keys/key", PutBody("other"), milliseconds(500)).status, 200);
  EXPECT_EQ(cluster.Get(1, "key").Field("value"), "value");
}

}  // namespace
}  // namespace raftly::test
