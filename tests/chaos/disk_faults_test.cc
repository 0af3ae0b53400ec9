// Tests that three real nodes in simulated time recover from damaged files and full disks without an operator.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "chaos/kv/kv_simulation.h"
#include "chaos/sim/sim_cluster.h"
#include "raft/storage/identity.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/segments.h"
#include "raft/storage/wal/wal_record.h"
#include "server/kv/store/command.h"
#include "tests/support/commands.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Damage = SimDisk::Damage;

constexpr uint64_t kSmallDisk = (92 << 10) + 2 * wal::kLogEndSlotBytes;

class DiskFaults : public ::testing::Test {
 protected:
  DiskFaults() { settings_.protections = ProtectionsUnderTest(); }
  void TearDown() override {
    const std::string& violation = safety_checker_.violation();
    EXPECT_TRUE(expected_violation_.empty() ? violation.empty() : violation.find(expected_violation_) != violation.npos)
        << violation;
  }

  void Start() {
    cluster_ = std::make_unique<KvCluster>(scheduler_, safety_checker_, settings_, 1, nullptr);
    cluster_->HealAll();
    RunFor(2s);
    leader_ = cluster_->leader();
    follower_ = (leader_ + 1) % 3;
    other_ = (leader_ + 2) % 3;
  }
  void Stop(int node) {
    cluster_->Stop(node, [] {});
    EXPECT_TRUE(RunUntil([&] { return !cluster_->up(node); }));
  }
  void RunFor(Duration time) { scheduler_.RunUntil(scheduler_.now() + time); }
  bool RunUntil(const std::function<bool()>& done) {
    const Time deadline = scheduler_.now() + 30s;
    while (!done()) {
      if (scheduler_.stopped() || scheduler_.now() >= deadline) return false;
      RunFor(2ms);
    }
    return true;
  }

  bool Execute(const std::string& command, Effect effect) {
    if (!RunUntil([&] { return cluster_->leader() >= 0; })) return false;
    const auto ok = std::make_shared<std::optional<bool>>();
    cluster_->node(cluster_->leader())
        .Propose(
            command, kNever, [ok](const absl::StatusOr<Applied>& applied) { *ok = applied.ok(); }, Batching::kImmediate,
            effect);
    return RunUntil([&] { return ok->has_value(); }) && **ok;
  }
  bool Put(int key) {
    return Execute(PutCommand("key" + std::to_string(key), std::string(1000, 'x')), Effect::kGrowsState);
  }
  bool Delete(int key) { return Execute(EncodeDelete("key" + std::to_string(key)), Effect::kShrinksState); }
  void PutKeys(int count) {
    for (int key = 0; key < count; ++key) ASSERT_TRUE(Put(key));
    RunFor(500ms);
  }
  void TakeSnapshot(int node) {
    cluster_->node(node).TakeSnapshot([](const absl::StatusOr<SnapshotInfo>&) {});
    RunFor(1s);
  }

  std::string Directory(int node) const { return "data/" + cluster_->id(node); }
  bool CorruptText(int node, const std::string& text) { return cluster_->DamageText(node, Damage::kFlippedBit, text); }
  bool CorruptEntry(int node, Index index) { return CorruptText(node, RecordAt(node, index)); }
  // Damages the size of an entry, so that only a search can find the records after it.
  bool CorruptHeader(int node, const std::string& record) {
    return CorruptText(node, record.substr(0, sizeof(uint32_t) + wal::kEntryBytes));
  }
  std::string RecordAt(int node, Index index) {
    const wal::WalContents log = wal::RecoverLog(cluster_->disk(node), Directory(node), {}).value().contents;
    std::string record;
    wal::AppendEntry(record, log.entries.at(index - log.base.index - 1));
    return record;
  }
  // Two nodes acknowledge 20 writes that the third one misses, and then both lose power.
  // The writes take the way of large ones, of which raft.end has no copy.
  void WriteAndLosePower() {
    settings_.copy_bytes = 0;
    Start();
    Stop(other_);
    for (int key = 0; key < 20; ++key) ASSERT_TRUE(Put(key));
    cluster_->Crash(follower_, SimDisk::Crash::kPower);
    cluster_->Crash(leader_, SimDisk::Crash::kPower);
  }
  void StartRepairWithoutPeers(const std::string& damaged_text) {
    for (int node = 0; node < 3; ++node) Stop(node);
    ASSERT_TRUE(CorruptText(follower_, damaged_text));
    cluster_->Start(follower_);
    RunFor(1s);
    ASSERT_TRUE(cluster_->status(follower_).repairing);
  }
  void DeleteSnapshots(int node) {
    for (const auto& [path, contents] : cluster_->disk(node).Contents()) {
      if (path.ends_with(".snap")) cluster_->DamageFile(node, Damage::kDeleted, path, 0);
    }
  }
  // Destroys the newest record in the follower's raft.end, and the copy in the other one. Returns the position that the
  // file still shows, which is two batches before the end.
  uint64_t LoseTheRecordsOfTwoBatches() {
    Start();
    PutKeys(5);
    cluster_->Crash(follower_, SimDisk::Crash::kPower);
    const auto read = [&] { return wal::ReadLogEnd(cluster_->disk(follower_), Directory(follower_)).value(); };
    const uint64_t newest = read().slot * wal::kLogEndSlotBytes, older = wal::kLogEndSlotBytes - newest;
    for (const uint64_t at : {newest, older + wal::kLogEndHeadBytes})
      cluster_->DamageFile(follower_, Damage::kFlippedBit, wal::LogEndPath(Directory(follower_)), at);
    return read().newest->offset;
  }
  void ExpectNoLeaderWithoutTheIntactCopy() {
    cluster_->Start(follower_);
    cluster_->Start(other_);
    RunFor(5s);
    EXPECT_EQ(cluster_->leader(), -1);
  }

  // Starts the nodes that are down, and checks that all catch up and may vote.
  void ExpectAllRecover() {
    for (int node = 0; node < 3; ++node) {
      if (!cluster_->up(node)) cluster_->Start(node);
    }
    for (int node = 0; node < 3; ++node) {
      EXPECT_TRUE(RunUntil([&] {
        return cluster_->up(node) && !cluster_->lost_directory(node) &&
               cluster_->status(node).last_applied == safety_checker_.highest_commit();
      })) << cluster_->id(node);
    }
  }
  // Starts a cluster and fills its disks, so that only the reserve is left. Returns the number of keys.
  int StartAndFill() {
    settings_.wal_reserve = 64 << 10;
    settings_.snapshots.reserve_bytes = 4000;
    Start();
    for (int node = 0; node < 3; ++node) cluster_->disk(node).SetCapacity(kSmallDisk);
    int keys = 0;
    while (Put(keys)) ++keys;
    RunFor(5s);
    while (Put(keys)) ++keys;
    for (int node = 0; node < 3; ++node) cluster_->disk(node).SetCapacity(cluster_->disk(node).UsedBytes());
    return keys;
  }
  void ExpectWritesAfterFillingAndDeleting() {
    const int keys = StartAndFill();
    // Retry each delete, because it can fail while a leader with a full disk is transferring leadership.
    for (int key = 0; key < keys; ++key) ASSERT_TRUE(RunUntil([&] { return Delete(key); })) << key;
    RunFor(5s);
    PutKeys(5);
    ExpectAllRecover();
    EXPECT_EQ(cluster_->disk(0).Read("data/n1/snapshot.reserve").value().size(), settings_.snapshots.reserve_bytes);
  }

  Settings settings_;
  SimScheduler scheduler_{1};
  SafetyChecker safety_checker_{scheduler_, SimCluster::Ids(3)};
  std::unique_ptr<KvCluster> cluster_;
  std::string expected_violation_;
  int leader_ = 0, follower_ = 0, other_ = 0;
};

TEST_F(DiskFaults, AMemberThatKeepsRestartingDoesNotUseUpTheReserve) {
  StartAndFill();
  RunFor(2s);
  const int leader = cluster_->leader(), restarting = (leader + 1) % 3;
  const Index last = cluster_->status(leader).last_index;
  for (int i = 0; i < 5; ++i) {
    Stop(restarting);
    cluster_->Start(restarting);
    RunFor(2s);
  }
  EXPECT_EQ(cluster_->status(leader).last_index, last);
}

class DamagedLastWrite : public DiskFaults, public ::testing::WithParamInterface<Damage> {};

TEST_P(DamagedLastWrite, IsRepairedAndTheNodeKeepsItsVote) {
  WriteAndLosePower();
  ASSERT_TRUE(cluster_->DamageText(follower_, GetParam(), "key19"));
  ExpectNoLeaderWithoutTheIntactCopy();
  ExpectAllRecover();
}

INSTANTIATE_TEST_SUITE_P(DiskFaults, DamagedLastWrite,
                         ::testing::Values(Damage::kFlippedBit, Damage::kZeroedSector, Damage::kGarbledSector,
                                           Damage::kUnreadableSector, Damage::kShortened, Damage::kDeleted));

TEST_F(DiskFaults, ASmallLastWriteIsPutBackWithoutPeers) {
  Start();
  PutKeys(3);
  for (int node = 0; node < 3; ++node) {
    cluster_->Crash(node, SimDisk::Crash::kPower);
    ASSERT_TRUE(CorruptText(node, "key2"));
  }
  ExpectAllRecover();
  EXPECT_EQ(cluster_->repaired(), 0u);
}

TEST_F(DiskFaults, ALostTailThatNoPeerEverHadIsReplacedByAShorterLog) {
  Start();
  Stop(follower_);
  Stop(other_);
  for (int i = 0; i < 30; ++i) cluster_->Propose(leader_, PutCommand("a", "b"), 1s, [](const auto&) {});
  RunFor(1s);
  const Index last = cluster_->status(leader_).last_index;
  Stop(leader_);
  ASSERT_TRUE(CorruptEntry(leader_, last));
  ExpectAllRecover();
  EXPECT_LT(safety_checker_.highest_commit(), last);
}

TEST_F(DiskFaults, ANodeWithACorruptLogAndNoRecordOfItsEndReturnsAsANewIncarnation) {
  WriteAndLosePower();
  const std::string before = ReadIdentity(cluster_->disk(follower_), Directory(follower_)).value()->incarnation;
  ASSERT_TRUE(cluster_->DamageText(follower_, Damage::kZeroedSector, "key10"));
  cluster_->DamageFile(follower_, Damage::kDeleted, wal::LogEndPath(Directory(follower_)), 0);
  ExpectNoLeaderWithoutTheIntactCopy();
  ExpectAllRecover();
  EXPECT_TRUE(IsLaterIncarnation(cluster_->status(follower_).incarnation, before));
}

TEST_F(DiskFaults, NodeMayGiveUpItsVoteAfterDamageBeyondTheLastShownPosition) {
  const uint64_t first_record = LoseTheRecordsOfTwoBatches() + wal::kMarkerRecordBytes;
  cluster_->DamageFile(follower_, Damage::kFlippedBit, wal::FirstSegmentPath(Directory(follower_)), first_record);
  cluster_->Start(follower_);
  EXPECT_TRUE(RunUntil([&] { return cluster_->lost_directory(follower_); }));
  ExpectAllRecover();
}

// The node reads one damage, and the checker finds another: before the position that raft.end still shows.
TEST_F(DiskFaults, CheckerReportsAVoteThatIsGivenUpWithoutNeed) {
  const uint64_t shown = LoseTheRecordsOfTwoBatches();
  const std::string log = wal::FirstSegmentPath(Directory(follower_));
  cluster_->DamageFile(follower_, Damage::kFlippedBit, log, shown + wal::kMarkerRecordBytes);
  cluster_->Start(follower_);
  for (const uint64_t at : {shown + wal::kMarkerRecordBytes, shown - 1})
    cluster_->disk(follower_).Inflict(Damage::kFlippedBit, log, at);
  RunFor(1s);
  expected_violation_ = "gives up its vote, although";
}

TEST_F(DiskFaults, CheckerReportsAnAbandonedRepair) {
  Start();
  PutKeys(5);
  StartRepairWithoutPeers("key2");
  cluster_->node(follower_).Abort(absl::DataLossError("planted"));
  RunFor(1s);
  expected_violation_ = "gives up, although intact copies exist";
}

TEST_F(DiskFaults, LosingTheLastWriteAndItsRecordLeavesTheFaultModel) {
  WriteAndLosePower();
  ASSERT_TRUE(CorruptText(follower_, "key19"));
  cluster_->DamageFile(follower_, Damage::kDeleted, wal::LogEndPath(Directory(follower_)), 0);
  cluster_->Start(follower_);
  EXPECT_NE(cluster_->outside_fault_model(), "");
}

TEST_F(DiskFaults, TheClusterStopsIfAnEntryHasNoIntactCopy) {
  WriteAndLosePower();
  ASSERT_TRUE(CorruptText(follower_, "key19"));
  EXPECT_FALSE(cluster_->HasTooFewCopies());
  ASSERT_TRUE(CorruptText(leader_, "key19"));
  EXPECT_TRUE(cluster_->HasTooFewCopies());
  cluster_->HealAll();
  RunFor(10s);
  EXPECT_EQ(cluster_->leader(), -1);
}

TEST_F(DiskFaults, TwoNodesWithDamageInAdjacentEntriesRepairEachOther) {
  WriteAndLosePower();
  ASSERT_TRUE(CorruptText(follower_, "key18"));
  ASSERT_TRUE(CorruptText(leader_, "key19"));
  ExpectAllRecover();
}

TEST_F(DiskFaults, ANodeThatLostItsLogAndItsIdentityFileIsRepaired) {
  WriteAndLosePower();
  for (const char* name : {"/raft.wal", "/identity"})
    cluster_->DamageFile(follower_, Damage::kDeleted, Directory(follower_) + name, 0);
  cluster_->Start(leader_);
  cluster_->Start(other_);
  RunFor(2s);
  ExpectAllRecover();
}

TEST_F(DiskFaults, NodesThatLostTheirSnapshotsGetTheEntriesFromAPeerWithoutOne) {
  settings_.snapshots.log_bytes = 1 << 20;
  settings_.segment_bytes = 2000;
  Start();
  for (int i = 0; i < 2; ++i) {
    PutKeys(10);
    for (const int node : {leader_, follower_}) TakeSnapshot(node);
  }
  for (int node = 0; node < 3; ++node) Stop(node);
  for (const int node : {leader_, follower_}) {
    ASSERT_TRUE(wal::RecoverLog(cluster_->disk(node), Directory(node), {}).value().contents.base.index);
    for (const auto& [path, contents] : cluster_->disk(node).Contents()) {
      if (path.ends_with(".snap")) cluster_->DamageFile(node, Damage::kFlippedBit, path, contents.size() / 2);
    }
  }
  ExpectAllRecover();
}

TEST_F(DiskFaults, UnreadableSectorsAreRepaired) {
  settings_.snapshots.log_bytes = settings_.segment_bytes = 6000;
  Start();
  for (int round = 0; round < 10; ++round) {
    PutKeys(14);
    Stop(follower_);
    ASSERT_NE(cluster_->DamageFile(follower_, Damage::kUnreadableSector), "");
    ExpectAllRecover();
  }
  EXPECT_GT(cluster_->repaired(), 0u);
}

// A bad sector in the preallocated space hides the first block of the log, until the file is cut off before that
// sector. No peer is running that could supply the entries.
TEST_F(DiskFaults, AWaitingRepairUsesABlockThatHasBecomeReadable) {
  Start();
  PutKeys(1);
  for (int node = 0; node < 3; ++node) cluster_->Crash(node, SimDisk::Crash::kProcess);
  const std::string log = wal::FirstSegmentPath(Directory(follower_));
  constexpr uint64_t kLastSectorOfBlock = 4096 - 512;
  cluster_->DamageFile(follower_, Damage::kUnreadableSector, log, kLastSectorOfBlock);
  cluster_->Start(follower_);
  RunFor(5s);
  ASSERT_TRUE(cluster_->status(follower_).repairing);
  cluster_->DamageFile(follower_, Damage::kShortened, log, kLastSectorOfBlock);
  EXPECT_TRUE(RunUntil([&] { return !cluster_->status(follower_).repairing; }));
  ExpectAllRecover();
}

TEST_F(DiskFaults, NodesThatAreAllDamagedInSeveralPlacesRepairEachOther) {
  Start();
  PutKeys(20);
  for (int node = 0; node < 3; ++node) Stop(node);
  for (int key = 10; key < 19; ++key) ASSERT_TRUE(CorruptText(key % 3, "key" + std::to_string(key)));
  ExpectAllRecover();
}

TEST_F(DiskFaults, NodesThatAllNeedSearchedEntriesRepairEachOther) {
  Start();
  PutKeys(20);
  for (int node = 0; node < 3; ++node) Stop(node);
  const Index last = safety_checker_.highest_commit();
  for (int node = 0; node < 3; ++node) {
    const std::string early = RecordAt(node, last - 15 + node), late = RecordAt(node, last - 2 - 3 * node);
    ASSERT_TRUE(CorruptHeader(node, early) && CorruptHeader(node, late));
  }
  ExpectAllRecover();
}

TEST_F(DiskFaults, ARepairDoesNotWaitForAPeerThatHasLostItsDirectoryAndWaitsToJoin) {
  Start();
  PutKeys(5);
  Stop(follower_);
  const std::string record = RecordAt(leader_, safety_checker_.highest_commit() - 2);
  PutKeys(3);
  Stop(other_);
  Stop(leader_);
  ASSERT_TRUE(CorruptHeader(leader_, record));
  cluster_->LoseDirectory(other_);
  cluster_->Join(other_);
  cluster_->Start(follower_);
  cluster_->Start(leader_);
  EXPECT_TRUE(Put(0));
}

// The safety checker fails these tests if any node takes the entry inside the value for a real one.
class ForgedRecords : public DiskFaults, public ::testing::WithParamInterface<Forgery> {
 protected:
  void SetUp() override { Start(); }
  void TearDown() override {
    EXPECT_EQ(cluster_->outside_fault_model(), "");
    DiskFaults::TearDown();
  }

  // Returns the record of the entry that contains the forged ones.
  std::string WriteForgedRecordsFor(int node) {
    PutKeys(2);
    std::string record = cluster_->ProposeForgedRecords(node, GetParam());
    RunFor(500ms);
    return record;
  }
  void ExpectToWait(int node) {
    RunFor(100s);
    EXPECT_TRUE(cluster_->up(node) && cluster_->status(node).repairing);
  }
};

TEST_P(ForgedRecords, AreReplacedByThePeersEntry) {
  const std::string record = WriteForgedRecordsFor(follower_);
  PutKeys(2);
  Stop(follower_);
  ASSERT_TRUE(CorruptHeader(follower_, record));
  ExpectAllRecover();
}

TEST_P(ForgedRecords, AbsentPeerDoesNotBlockTheRepairIfAnotherOneHasTheEntries) {
  const std::string record = WriteForgedRecordsFor(follower_);
  PutKeys(2);
  Stop(other_);
  Stop(follower_);
  ASSERT_TRUE(CorruptHeader(follower_, record));
  cluster_->Start(follower_);
  RunFor(5s);
  EXPECT_TRUE(Put(0));
}

TEST_P(ForgedRecords, RepairWaitsForTheAbsentPeerThatHasTheOnlyCopy) {
  Stop(other_);
  const std::string record = WriteForgedRecordsFor(follower_);
  PutKeys(2);
  Stop(follower_);
  Stop(leader_);
  ASSERT_TRUE(CorruptHeader(follower_, record));
  cluster_->Start(other_);
  cluster_->Start(follower_);
  ExpectToWait(follower_);
  ExpectAllRecover();
}

TEST_P(ForgedRecords, OfADamagedPeerDoNotCountWhileAnotherPeerIsAbsent) {
  const std::string record = WriteForgedRecordsFor(follower_);
  PutKeys(2);
  for (int node = 0; node < 3; ++node) Stop(node);
  ASSERT_TRUE(CorruptHeader(follower_, record));
  ASSERT_TRUE(CorruptText(other_, record.substr(0, 30)));
  cluster_->Start(other_);
  cluster_->Start(follower_);
  ExpectToWait(other_);
  ExpectAllRecover();
}

TEST_P(ForgedRecords, DoNotCountAlongWithLaterEntriesThatNoPeerHas) {
  const std::string record = WriteForgedRecordsFor(leader_);
  Stop(follower_);
  Stop(other_);
  for (int i = 0; i < 5; ++i) cluster_->Propose(leader_, PutCommand("tail", "v"), 1s, [](const auto&) {});
  RunFor(1s);
  Stop(leader_);
  const Index last = wal::RecoverLog(cluster_->disk(leader_), Directory(leader_), {}).value().contents.last().index;
  ASSERT_TRUE(CorruptHeader(leader_, record));
  for (const int node : {follower_, other_, leader_}) cluster_->Start(node);
  ASSERT_TRUE(RunUntil([&] { return !cluster_->status(leader_).repairing; }));
  EXPECT_EQ(cluster_->status(leader_).last_index, last);
  EXPECT_TRUE(Put(0));
  ExpectAllRecover();
}

INSTANTIATE_TEST_SUITE_P(DiskFaults, ForgedRecords, ::testing::Values(Forgery::kMarker, Forgery::kSharedChecksum));

TEST_F(DiskFaults, ANodeUnderRepairSendsItsSnapshot) {
  Start();
  PutKeys(5);
  const Index in_snapshot = safety_checker_.highest_commit() - 2;
  TakeSnapshot(leader_);
  Stop(follower_);
  ASSERT_TRUE(Put(77));
  Stop(other_);
  Stop(leader_);
  for (int node = 0; node < 3; ++node) ASSERT_TRUE(CorruptEntry(node, in_snapshot));
  ASSERT_TRUE(CorruptText(leader_, "key77"));
  cluster_->Start(leader_);
  cluster_->Start(follower_);
  EXPECT_TRUE(RunUntil([&] { return !cluster_->status(follower_).repairing; }));
  EXPECT_TRUE(cluster_->status(leader_).repairing) << "only the node that is down has the entry";
  ExpectAllRecover();
}

// Both peers take a snapshot after every write, and so several during each round trip of the damaged node.
TEST_F(DiskFaults, ARepairFinishesAlthoughThePeersTakeSnapshotsFasterThanItFetchesThem) {
  settings_.snapshots = {.log_bytes = 100, .chunk_bytes = 1000};
  settings_.segment_bytes = 2000;
  Start();
  PutKeys(5);
  Stop(follower_);
  for (const auto& [path, contents] : cluster_->disk(follower_).Contents()) {
    if (path.ends_with(".snap")) cluster_->DamageFile(follower_, Damage::kFlippedBit, path, contents.size() / 2);
  }
  for (const int peer : {leader_, other_})
    cluster_->link(peer, follower_) = {.latency_low = 100ms, .latency_high = 100ms};
  PutKeys(5);
  cluster_->Start(follower_);
  ASSERT_TRUE(RunUntil([&] { return cluster_->status(follower_).repairing; }));
  const Time deadline = scheduler_.now() + 3s;
  while (cluster_->status(follower_).repairing && scheduler_.now() < deadline) ASSERT_TRUE(Put(0));
  EXPECT_FALSE(cluster_->status(follower_).repairing);
  ExpectAllRecover();
}

// Each peer has another snapshot, so a node that turned to the next peer after a lost chunk would never finish.
TEST_F(DiskFaults, ARepairFinishesTheDownloadOfASnapshotAlthoughChunksAreLost) {
  settings_.snapshots = {.log_bytes = 1 << 20, .chunk_bytes = 100};
  Start();
  PutKeys(1);
  Stop(follower_);
  ASSERT_TRUE(CorruptText(follower_, "key0"));
  RunFor(10s);
  for (const int peer : {leader_, other_, leader_, other_}) {
    PutKeys(10);
    TakeSnapshot(peer);
    cluster_->link(peer, follower_).loss_permille = 100;
  }
  cluster_->Start(follower_);
  for (int i = 0; i < 100 && cluster_->status(follower_).repairing; ++i) RunFor(2s);
  EXPECT_FALSE(cluster_->status(follower_).repairing);
  EXPECT_TRUE(cluster_->status(follower_).snapshot_index);
}

TEST_F(DiskFaults, ANodeExitsIfTheClusterWaitsForEntriesThatItCannotRead) {
  settings_.limits.bytes_in_memory = 0;
  Start();
  Stop(follower_);
  Stop(other_);
  cluster_->Propose(leader_, PutCommand("uncommitted", "v"), 1s, [](const auto&) {});
  RunFor(1s);
  Stop(leader_);
  cluster_->Start(leader_);
  RunFor(1s);
  ASSERT_TRUE(CorruptText(leader_, "uncommitted"));
  cluster_->Start(follower_);
  EXPECT_TRUE(RunUntil([&] { return !cluster_->up(leader_); }));
  ExpectAllRecover();
}

// The node has loaded its snapshot, and must not apply the fetched entries on top of it.
TEST_F(DiskFaults, EntriesAreNotAppliedAgainIfASnapshotIsLostDuringARepair) {
  Start();
  ASSERT_TRUE(Execute(EncodeAdd("sum", 1), Effect::kGrowsState));
  RunFor(1s);
  TakeSnapshot(follower_);
  PutKeys(1);
  StartRepairWithoutPeers("key0");
  DeleteSnapshots(follower_);
  cluster_->Start(leader_);
  cluster_->Start(other_);
  RunFor(5s);
  ExpectAllRecover();
  EXPECT_EQ(cluster_->machine(follower_).Get("sum"), "1");
}

TEST_F(DiskFaults, ADeletedFileNoLongerCountsAsDamageAfterARepair) {
  Start();
  PutKeys(1);
  TakeSnapshot(follower_);
  DeleteSnapshots(follower_);
  StartRepairWithoutPeers("key0");
  cluster_->DamageFile(follower_, Damage::kFlippedBit, IdentityPath(Directory(follower_)), 0);
  ExpectAllRecover();
  for (const auto& [path, contents] : cluster_->disk(follower_).UndamagedContents())
    EXPECT_FALSE(path.ends_with(".snap"));
}

TEST_F(DiskFaults, InstallingASnapshotReusesTheSpaceOfTheOldLog) {
  settings_.snapshots.log_bytes = 1 << 20;
  Start();
  cluster_->Crash(follower_, SimDisk::Crash::kProcess);
  PutKeys(20);
  RunFor(10s);
  TakeSnapshot(leader_);
  const uint64_t before = cluster_->disk(other_).UsedBytes();
  TakeSnapshot(other_);
  const uint64_t snapshot_bytes = cluster_->disk(other_).UsedBytes() - before;
  cluster_->disk(follower_).SetCapacity(cluster_->disk(follower_).UsedBytes() + snapshot_bytes + 50);
  ExpectAllRecover();
  EXPECT_TRUE(cluster_->status(follower_).snapshot_index);
}

TEST_F(DiskFaults, AFollowerDeletesItsOlderSnapshotToReceiveANewOne) {
  settings_.snapshots.log_bytes = 1 << 20;
  Start();
  for (int i = 0; i < 2; ++i) {
    PutKeys(10);
    TakeSnapshot(follower_);
  }
  cluster_->Crash(follower_, SimDisk::Crash::kProcess);
  PutKeys(10);
  RunFor(10s);
  TakeSnapshot(leader_);
  cluster_->disk(follower_).SetCapacity(cluster_->disk(follower_).UsedBytes() + 1000);
  ExpectAllRecover();
}

TEST_F(DiskFaults, DeletingKeysFreesDisksThatAreFullOfSnapshots) {
  settings_.snapshots.log_bytes = settings_.segment_bytes = 5000;
  ExpectWritesAfterFillingAndDeleting();
}

TEST_F(DiskFaults, DeletingKeysFreesDisksThatOneLogSegmentHasFilled) {
  settings_.snapshots.log_bytes = 1 << 20;
  ExpectWritesAfterFillingAndDeleting();
}

TEST_F(DiskFaults, DeletingKeysFreesAFollowerWhoseLogHasNoSpaceLeft) {
  settings_.snapshots.log_bytes = 1 << 20;
  settings_.snapshots.reserve_bytes = 4000;
  settings_.wal_reserve = 64 << 10;
  Start();
  cluster_->disk(follower_).SetCapacity(kSmallDisk);
  PutKeys(150);
  RunFor(60s);  // the leader sends a snapshot that does not fit on the follower's disk
  ASSERT_LT(cluster_->status(follower_).last_applied, safety_checker_.highest_commit());
  for (int key = 0; key < 150; ++key) ASSERT_TRUE(Delete(key));
  RunFor(30s);
  ExpectAllRecover();
  RunFor(5s);
  Stop(other_);
  PutKeys(5);
}

// Runs simulations in which most faults are disk faults, which are rare in ordinary simulations. --gtest_random_seed
// sets the first seed.
TEST(DiskFaultsAtRandom, KeepTheClusterSafeAndLive) {
  const uint64_t first = static_cast<uint64_t>(::testing::GTEST_FLAG(random_seed));
  for (uint64_t seed = first; seed < first + 10; ++seed) {
    Settings settings = SettingsOf(seed, MembershipChangeMode::kDisabled, BandwidthMode::kUnlimited);
    settings.nodes = 3;
    settings.faults = {Fault::kUnreadableSector, Fault::kTruncatedFile, Fault::kDamageEverywhere,
                       Fault::kBitRot,           Fault::kDiskFull,      Fault::kIsolateLeader,
                       Fault::kCrashAtEvent,     Fault::kForgedRecords};
    settings.disks.garbled_permille = 200;
    settings.syncs_during_crash = 2;
    settings.fault_interval = settings.fault_duration = 400ms;
    SimulationOptions options;
    options.seed = seed;
    EXPECT_EQ(RunSimulation(options, settings).violation, "") << "seed " << seed;
  }
}

using GracefulStop = DiskFaults;

// A refusal is legitimate, because the client can safely repeat the proposal.
TEST_F(GracefulStop, NoProposalAtAnotherNodeHasAnUnknownOutcome) {
  Start();
  int committed = 0;
  for (int round = 0; round < 10; ++round) {
    const int leader = cluster_->leader();
    ASSERT_GE(leader, 0);
    for (int step = 0; step < 300; ++step, RunFor(1ms)) {
      if (step == 20 + round) cluster_->Stop(leader, [] {});
      cluster_->Propose(
          (leader + 1 + step % 2) % 3, PutCommand("k", "v"), 5s, [&](const absl::StatusOr<Applied>& applied) {
            committed += applied.ok() ? 1 : 0;
            const absl::Status& status = applied.status();
            EXPECT_TRUE(status.ok() || absl::IsAborted(status) || absl::IsFailedPrecondition(status)) << status;
          });
    }
    ASSERT_TRUE(RunUntil([&] { return !cluster_->up(leader); }));
    cluster_->Start(leader);
    RunFor(6s);
  }
  EXPECT_GT(committed, 2000);
}

}  // namespace
}  // namespace raftly
