// A state on disk: resuming, compaction, and files that do not match the log.
#include <filesystem>
#include <fstream>

#include "raft/adapter/file_storage.h"
#include "raft/env/posix_files.h"
#include "raft/repair/directory_report.h"
#include "tests/cluster/support/small_disk.h"
#include "tests/library/cluster.h"
#include "tests/support/disk_counter.h"

namespace raftly::test {
namespace {

class DiskState : public Cluster {
 protected:
  DiskState() { kind_ = Kind::kDisk; }

  // These stop the node first.
  Files Database(const NodeId& id) {
    Stop(id);
    return ReadTree(Path(id + "/state"));
  }
  void SetDatabase(const NodeId& id, const Files& files) {
    Stop(id);
    WriteTree(Path(id + "/state"), files);
  }
  Files DatabaseOfAnotherCluster() {
    StartCluster({"other"});
    Write("foreign");
    written_.clear();
    return Database("other");
  }

  // Gives the node an earlier copy of its log, and keeps its database.
  void MakeDatabaseAheadOfLog(const NodeId& id) {
    Write("x");
    Stop(id);
    const Files earlier = ReadTree(Path(id));
    Start(id);
    for (const char* command : {"y", "z"}) Write(command);
    EXPECT_EQ(Text(id), written_);
    const Files database = Database(id);
    WriteTree(Path(id), earlier);
    SetDatabase(id, database);
  }

  void ExpectWorksAcrossRestarts(const NodeId& id) {
    for (int round = 0; round < 2; ++round) {
      Start(id);
      ASSERT_EQ(Text(id), written_);
      Write("new");
      ASSERT_EQ(Text(id), written_);
    }
  }

  void ExpectRefusedUntilPutBack(const NodeId& id, const Files& wrong, Code code, const std::string& why) {
    const Files right = Database(id);
    SetDatabase(id, wrong);
    for (int attempt = 0; attempt < 2; ++attempt) EXPECT_TRUE(Fails(TryStart(id), code, why));
    SetDatabase(id, right);
    ExpectWorksAcrossRestarts(id);
  }
};

TEST_F(DiskState, RestartAppliesNothingTwice) {
  StartCluster({"a", "b", "c"});
  for (int i = 0; i < 10; ++i) Write("row");
  EXPECT_EQ(Text("c"), written_);
  Start("c");
  for (const char* name : {"a", "b", "c"}) EXPECT_EQ(Text(name), written_);
  EXPECT_EQ(probe("c").calls("Apply"), 10);
}

TEST_F(DiskState, CompactionSyncsAndNeverCopiesTheState) {
  kind_ = Kind::kLazyDisk;
  StartCluster({"a"});
  WriteUntilCompacted("a");
  ExpectWorksAcrossRestarts("a");
  EXPECT_GT(probe("a").calls("Sync"), 0);
  EXPECT_EQ(probe("a").calls("Save"), 0);
  EXPECT_EQ(probe("a").calls("Load"), 0);
}

TEST_F(DiskState, LatePeerGetsAFullSnapshotWhoseFilesAreDeletedAfterwards) {
  StartCluster({"a", "b", "c"});
  Stop("c");
  const std::string marker(2000, 'm');
  Write(marker);
  for (const char* name : {"a", "b"}) WriteUntilCompacted(name);
  EXPECT_EQ(probe("a").calls("Save") + probe("b").calls("Save"), 0);
  Start("c");
  EXPECT_EQ(Text("c"), written_);
  EXPECT_GE(probe("c").calls("Load"), 1);
  for (const char* name : {"a", "b", "c"}) {
    EXPECT_TRUE(Eventually([&] {
      for (const auto& file : std::filesystem::directory_iterator(Path(name))) {
        if (file.path().filename().string().starts_with("snapshot") &&
            ReadFile(file.path()).find(marker) != marker.npos)
          return false;
      }
      return true;
    })) << name;
  }
  EXPECT_FALSE(std::filesystem::exists(Path("c/state/raftly-incoming")));
  ExpectWorksAcrossRestarts("c");
}

TEST_F(DiskState, BackupStoresNoCopyInTheDataDirectory) {
  StartCluster({"a"});
  const std::string marker(2000, 'm');
  Write(marker);
  ASSERT_EQ(node("a").Backup(Path("backup"), kTimeout), absl::OkStatus());
  for (const auto& [name, contents] : ReadTree(Path("a"))) {
    EXPECT_FALSE(name.starts_with("snapshot") && contents.find(marker.substr(0, 32)) != contents.npos) << name;
  }
  WriteUntilCompacted("a");
}

TEST_F(DiskState, BackupFailsBeforeItFillsADisk) {
  const SmallDisk disk("15m");
  if (!disk.ok()) GTEST_SKIP() << "this process may not mount a file system";
  std::filesystem::create_directory(disk.path() + "/a");
  std::filesystem::create_directory_symlink(disk.path() + "/a", Path("a"));
  StartCluster({"a"});
  Write("x");
  EXPECT_EQ(node("a").Backup(Path("backup"), kTimeout), absl::OkStatus()) << "a stream needs no space on the sender";
  Write("y");
  Stop("a");
  StartCluster({"b"});
  EXPECT_TRUE(Fails(node("b").Backup(disk.path() + "/backup", kTimeout), Code::kResourceExhausted, "free bytes"));
  EXPECT_FALSE(std::filesystem::exists(disk.path() + "/backup"));
}

TEST_F(DiskState, BackupOnTheSameDiskDoesNotCountAgainstItsOwnBudget) {
  struct Large : DiskCounter {
    absl::StatusOr<Exporter> Save() override {
      return Exporter([mebibytes = 30](size_t, std::string& out) mutable -> absl::StatusOr<bool> {
        out.append(1 << 20, 'x');
        return --mebibytes > 0;
      });
    }
  } machine;
  const SmallDisk disk("64m");
  if (!disk.ok()) GTEST_SKIP() << "this process may not mount a file system";
  options("a").directory = disk.path() + "/a";
  EXPECT_EQ(Node::Start(options("a"), machine).value()->Backup(disk.path() + "/backup", kTimeout), absl::OkStatus());
}

TEST_F(DiskState, StorageForgetsAFileThatTheDatabaseHasDeleted) {
  std::filesystem::create_directory(Path("state"));
  const auto storage = NewFileStorage(NewPosixFileSystem(), Path("state"), Path("state"));
  ASSERT_EQ(storage->Write("table", 0, "old"), absl::OkStatus());
  std::filesystem::remove(Path("state/table"));
  ASSERT_EQ(storage->Write("table", 0, "new"), absl::OkStatus());
  EXPECT_EQ(ReadFile(Path("state/table")), "new");
}

TEST_F(DiskState, BackupThatIsDamagedWhileItIsWrittenReplacesNothing) {
  struct DamagesItsBackup : DiskStateMachine {
    absl::StatusOr<Records> Open(std::shared_ptr<Storage>) override { return Records(); }
    absl::Status Apply(Batch& batch) override {
      batch.ChangedRecords();
      return absl::OkStatus();
    }
    absl::Status Sync() override { return absl::OkStatus(); }
    absl::StatusOr<Exporter> Save() override {
      return [this](size_t bytes, std::string& out) -> absl::StatusOr<bool> {
        out.append(bytes, 'x');
        if (std::filesystem::is_empty(part)) return true;
        std::fstream(part).seekp(10'000) << "damage";
        return false;
      };
    }
    absl::StatusOr<Records> Load(const std::string&) override { return Records(); }
    std::string part;
  } machine;
  machine.part = Path("backup.part");
  std::ofstream(Path("backup")) << "earlier";
  const std::unique_ptr<Node> a = Node::Start(options("a"), machine).value();
  ASSERT_TRUE(Fails(a->Backup(Path("backup"), kTimeout), Code::kDataLoss, "corrupt"));
  EXPECT_EQ(ReadFile(Path("backup")), "earlier");
}

TEST_F(DiskState, ApplyThatIgnoresTheRecordsStopsTheNode) {
  struct Forgetful : DiskStateMachine {
    absl::StatusOr<Records> Open(std::shared_ptr<Storage>) override { return Records(); }
    absl::Status Apply(Batch&) override { return absl::OkStatus(); }
    absl::Status Sync() override { return absl::OkStatus(); }
    absl::StatusOr<Exporter> Save() override { return absl::UnimplementedError("Save"); }
    absl::StatusOr<Records> Load(const std::string&) override { return Records(); }
  } machine;
  const std::unique_ptr<Node> a = Node::Start(options("a"), machine).value();
  EXPECT_TRUE(Eventually([&] { return Fails(a->status().error, Code::kInternal, "ChangedRecords") ? true : false; }));
}

// ---- Without peers -------------------------------------------------------------------------------------------------

TEST_F(DiskState, MissingDatabaseIsRebuiltFromACompleteLog) {
  StartCluster({"a"});
  Write("x");
  SetDatabase("a", {});
  ExpectWorksAcrossRestarts("a");
}

TEST_F(DiskState, MissingDatabaseIsRefusedWithoutPeers) {
  StartCluster({"a"});
  WriteUntilCompacted("a");
  ExpectRefusedUntilPutBack("a", {}, Code::kDataLoss, "state machine");
}

TEST_F(DiskState, DatabaseOlderThanTheLogIsRefusedWithoutPeers) {
  StartCluster({"a"});
  Write("x");
  const Files old = Database("a");
  Start("a");
  WriteUntilCompacted("a");
  ExpectRefusedUntilPutBack("a", old, Code::kDataLoss, "state machine");
}

TEST_F(DiskState, DatabaseAheadOfTheLogIsRefusedWithoutPeersUntilRecoverAlone) {
  StartCluster({"a"});
  MakeDatabaseAheadOfLog("a");
  for (int attempt = 0; attempt < 2; ++attempt) EXPECT_TRUE(Fails(TryStart("a"), Code::kDataLoss, "RecoverAlone"));
  ASSERT_EQ(RecoverAlone(options("a"), NewJournal(kind_, probe("a"))->machine()), absl::OkStatus());
  ExpectWorksAcrossRestarts("a");
}

TEST_F(DiskState, DatabaseOfAnotherClusterIsRefusedWithoutPeers) {
  const Files foreign = DatabaseOfAnotherCluster();
  StartCluster({"a"});
  Write("x");
  ExpectRefusedUntilPutBack("a", foreign, Code::kFailedPrecondition, "cluster");
}

TEST_F(DiskState, DatabaseWithoutAnyLogIsRefused) {
  SetDatabase("a", DatabaseOfAnotherCluster());
  for (int attempt = 0; attempt < 2; ++attempt)
    EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "log is missing"));
}

// ---- With peers ----------------------------------------------------------------------------------------------------

TEST_F(DiskState, MissingDatabaseIsFetchedFromPeers) {
  StartCluster({"a", "b", "c"});
  WriteUntilCompacted("c");
  SetDatabase("c", {});
  ExpectWorksAcrossRestarts("c");
}

TEST_F(DiskState, MissingDatabaseIsFetchedAfterAllNodesRestart) {
  StartCluster({"a", "b", "c"});
  WriteUntilCompacted("c");
  StopAll();
  SetDatabase("c", {});
  for (const char* name : {"c", "a", "b"}) Start(name);
  EXPECT_EQ(Text("c"), written_);
}

TEST_F(DiskState, DatabaseOlderThanTheLogIsReplacedFromPeers) {
  StartCluster({"a", "b", "c"});
  Write("x");
  const Files old = Database("c");
  Start("c");
  WriteUntilCompacted("c");
  SetDatabase("c", old);
  ExpectWorksAcrossRestarts("c");
}

TEST_F(DiskState, DatabaseAheadOfTheLogResumesWithPeers) {
  StartCluster({"a", "b", "c"});
  MakeDatabaseAheadOfLog("c");
  ExpectWorksAcrossRestarts("c");
}

TEST_F(DiskState, DatabaseOfAnotherClusterIsRefusedWithPeers) {
  const Files foreign = DatabaseOfAnotherCluster();
  StartCluster({"a", "b", "c"});
  Write("x");
  ExpectRefusedUntilPutBack("c", foreign, Code::kFailedPrecondition, "cluster");
}

TEST_F(DiskState, DatabaseOfAnotherClusterIsRefusedWithoutTheIdentityFile) {
  const Files foreign = DatabaseOfAnotherCluster();
  StartCluster({"a", "b", "c"});
  Write("x");
  EXPECT_EQ(Text("c"), written_);
  SetDatabase("c", foreign);
  ASSERT_TRUE(std::filesystem::remove(Path("c/identity")));
  const absl::Status started = TryStart("c");
  EXPECT_TRUE(Fails(started.ok() ? WaitForError("c") : started, Code::kFailedPrecondition, "belong to cluster"));
}

TEST_F(DiskState, DatabaseOfAnotherClusterIsRefusedIfOnlyTheLogHasTheClusterId) {
  const Files foreign = DatabaseOfAnotherCluster();
  StartCluster({"a", "b", "c"});
  // The restart leads to a second member list, which proves that the id is committed.
  Start("c");
  ASSERT_TRUE(Eventually([&] {
    const auto report = InspectDataDirectory(*NewPosixFileSystem(), Path("c"));
    return report.ok() && report->members_in_log && report->members_in_log->nodes.at("c").held.index > Index{};
  }));
  Stop("c");
  ASSERT_TRUE(std::filesystem::remove(Path("c/identity")));
  ExpectRefusedUntilPutBack("c", foreign, Code::kFailedPrecondition, "belong to cluster");
}

TEST_F(DiskState, FailureDuringLoadIsRepairedByARestart) {
  StartCluster({"a", "b", "c"});
  WriteUntilCompacted("c");
  Stop("c");
  for (const char* name : {"a", "b"}) WriteUntilCompacted(name);
  for (const Fault fault : {Fault::kError, Fault::kThrow}) {
    probe("c").Set("Load", fault);
    const absl::Status started = TryStart("c");
    EXPECT_TRUE(Fails(started.ok() ? WaitForError("c") : started, Code::kInternal, "planted in Load"));
  }
  probe("c").Clear();
  ExpectWorksAcrossRestarts("c");
}

}  // namespace
}  // namespace raftly::test
