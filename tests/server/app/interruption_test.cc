// Interrupts multi-step disk operations, such as a restore, after each of their steps. A node must then either start
// with all its data or refuse to start. Repeating the operation must finish it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "library/directory.h"
#include "library/offline.h"
#include "raft/adapter/envelope.h"
#include "raft/storage/address_changes.h"
#include "raft/storage/snapshot_store.h"
#include "raftly/advanced/adapter.h"
#include "server/app/offline/addresses.h"
#include "server/app/offline/restore.h"
#include "server/kv/store/kv_store.h"
#include "tests/library/journal.h"
#include "tests/node/scripted_node.h"
#include "tests/support/commands.h"
#include "tests/support/disk_counter.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

constexpr int64_t kYear2027 = 1'798'761'600'000;

// Runs the node "a" on the test's thread, with tiny log segments. Its state machine is `machine`, or else `store`.
struct SmallNode {
  explicit SmallNode(FileSystem& files, const std::vector<NodeId>& peers = {}, RawStateMachine* machine = nullptr)
      : node(Config(peers), Environment{loop, loop, loop, loop, files, transport, /*seed=*/1},
             machine != nullptr ? *machine : store, nullptr),
        started(node.Start()) {
    Run();
  }
  static NodeConfig Config(const std::vector<NodeId>& peers) {
    NodeConfig config;
    config.initial_cluster_state = InitialClusterState::kNew;
    config.core.self = "a";
    config.core.peers = peers;
    config.data_dir = "d";
    config.wal = {.reserve_bytes = 1024, .low_water_bytes = 512, .segment_bytes = 400};
    config.snapshots.log_bytes = 1 << 20;
    return config;
  }
  void Run() { loop.Advance(std::chrono::seconds(1)); }
  std::optional<std::string> Execute(const std::string& command) {
    std::optional<std::string> result;
    node.Propose(command, loop.Now() + std::chrono::milliseconds(500), [&](const absl::StatusOr<Applied>& applied) {
      if (applied.ok()) result = applied->result;
    });
    Run();
    return result;
  }
  bool Put(const std::string& key) { return Execute(EncodePut(key, "value")).has_value(); }
  void TakeSnapshot() {
    node.TakeSnapshot([](const absl::StatusOr<SnapshotInfo>&) {});
    Run();
  }
  void Receive(Request request) {
    transport.Deliver(std::move(request));
    Run();
  }

  KvStore store;
  ManualLoop loop;
  ScriptedTransport transport{loop};
  RaftNode node;
  absl::Status started;
};

class Interruption : public ::testing::Test {
 protected:
  Interruption() { options_.directory = "d"; }

  // Runs `operation` repeatedly, interrupts it after 0, 1, 2, … disk operations, and calls `check` each time. Tries
  // both a killed process and a power failure at each point. Returns the number of points.
  int AtEveryStep(const std::function<void()>& prepare, const std::function<void()>& operation,
                  const std::function<void()>& check) {
    int steps = 0;
    for (bool finished = false; !finished && !HasFailure(); ++steps) {
      for (const bool power_fails : {false, true, true}) {
        SCOPED_TRACE(std::to_string(steps) + (power_fails ? " steps, power failure" : " steps, kill"));
        files_ = {};
        prepare();
        steps_ = steps;
        files_.operations_until_power_loss = steps;
        operation();
        finished = std::exchange(files_.operations_until_power_loss, -1) > 0;
        if (power_fails) files_.Crash(random_, 64);
        check();
      }
    }
    return steps;
  }

  static Entry PutAt(uint64_t index, const std::string& key) {
    return {Index{index}, Term{1}, EntryType::kNormal, Bytes(EncodePut(key, "value"))};
  }
  // Returns the bytes of a snapshot at index 5 that contains `key`. Its cluster members are a, b and c.
  static std::string Snapshot(const std::string& key = "in snapshot") {
    KvStore store;
    store.Apply(PutAt(5, key));
    return SnapshotOf(store);
  }
  static std::string SnapshotOf(RawStateMachine& store) {
    std::string state, file;
    for (const auto exporter = store.Save(); exporter->Read(1024, state);) {
    }
    Members members = BuildMembers({.voters = {"a", "b", "c"}}, {{"a", {"a:1", "a:2"}}, {"b", {"b:1", "b:2"}}});
    members.admission_keys = {UniqueId(7, 7)};
    SnapshotEncoder encoder;
    encoder.Header({{Term{1}, Index{5}}, {}, EncodeMembers(members), store.format().name, store.format().version},
                   file);
    encoder.Block(state, file);
    encoder.End(file);
    return file;
  }
  // Runs the node as a follower of node b. It receives a snapshot, and then one uncommitted entry.
  void FollowLeader() {
    SmallNode follower(files_, {"b", "c"});
    if (!follower.started.ok()) return;
    const std::string file = Snapshot();
    const LogPosition at{Term{1}, Index{5}};
    follower.Receive(InstallSnapshotRequest{Term{1}, "b", at, 0, file.size(), Bytes(file)});
    follower.Receive(AppendRequest{Term{1}, "b", at, {PutAt(6, "in log")}, Index{5}, Index{6}});
  }

  NewCluster NextCluster() {
    const uint64_t id = random_();
    return {{.incarnation = UniqueId(1, id), .cluster_id = UniqueId(2, id)}, ++clock_ms_};
  }
  RecoverDependencies Operator(bool agrees = true) {
    return {files_, [](const std::string&) {}, [agrees](const std::string&) { return agrees; }};
  }
  absl::Status Restore() { return RestoreBackup(files_, options_, NextCluster()).status(); }
  absl::Status GoOnAlone() { return ContinueAlone(Operator(), options_, NextCluster()); }
  // Checks that the node now works as a single-node cluster, even when started with its old list of peers. It must hold
  // the given number of keys and accept a new write.
  void ExpectAloneWith(size_t keys) {
    ASSERT_EQ(CheckMayStart(files_, options_), absl::OkStatus());
    SmallNode alone(files_, {"b", "c"});
    ASSERT_EQ(alone.started, absl::OkStatus());
    EXPECT_EQ(alone.store.size(), keys);
    EXPECT_THAT(alone.node.status().members->admission_keys, ::testing::ElementsAre(::testing::Ne(UniqueId(7, 7))));
    EXPECT_TRUE(alone.Put(std::to_string(keys)));
    EXPECT_GT(alone.node.status().commit_index, Index{kYear2027 * 1000});
    // The old cluster may have executed this write at index 8.
    const Entry late{.index = alone.node.status().commit_index + 1,
                     .data = Bytes(WithIdempotencyKey(EncodeDelete("k"), "late", Index{7}))};
    EXPECT_EQ(alone.store.Apply(late), EncodeOutcome({WriteOutcome::Kind::kTooLate, {}}));
  }

  FaultyFiles files_;
  int steps_ = 0;  // after how many disk operations AtEveryStep has interrupted the current run
  std::mt19937_64 random_{1};
  int64_t clock_ms_ = kYear2027;
  Options options_ = *ParseOptions({"-id=a", "-grpc-addr=:1", "-http-addr=:2", "-data-dir=d", "-restore=d/backup"});
};

enum class OfflineCall { kRestore, kContinueAlone, kMove, kMoveBack };

// The first parameter is the state machine of an application of the library. Without one, the server runs.
class OfflineInterruption : public Interruption,
                            public ::testing::WithParamInterface<std::tuple<std::optional<test::Kind>, OfflineCall>> {
 protected:
  struct Machine {
    std::shared_ptr<test::AnyJournal> journal;
    std::unique_ptr<RawStateMachine> raw;
    size_t size() const {
      return journal ? std::ranges::count(journal->text, ';') : static_cast<const KvStore&>(*raw).size();
    }
  };

  static std::shared_ptr<FileSystem> Shared(FileSystem& files) {
    return {&files, [](FileSystem*) {}};
  }
  Machine OpenMachine(FileSystem& files) {
    if (!kind_) return {nullptr, std::make_unique<KvStore>()};
    const std::shared_ptr<test::AnyJournal> journal = test::NewJournal(*kind_, probe_);
    Machine machine{journal, Adapt({journal, &journal->machine()}, "journal")};
    EXPECT_EQ(OpenState(Shared(files), "d", *machine.raw).status(), absl::OkStatus());
    return machine;
  }

  // Returns a command that adds one item to the state. Its client has first sent it after the index `after`.
  std::string Command(const std::string& name, uint64_t after) const {
    if (!kind_) return WithIdempotencyKey(EncodePut(name, "value"), name, Index{after});
    return EncodeEnvelope({name, MakeRequestId(Index{after}, name), /*remembered_requests=*/100});
  }
  Entry CommandAt(uint64_t index) const {
    return {Index{index}, Term{1}, EntryType::kNormal, Bytes(Command(std::to_string(index), index - 1))};
  }

  // The backup has the entries up to 5. The node also has entry 6, which it has compacted, and 7, which is uncommitted.
  void Prepare() {
    FaultyFiles elsewhere;
    const Machine source = OpenMachine(elsewhere);
    for (uint64_t index = 1; index < 5; ++index) source.raw->Apply({.index = Index{index}, .term = Term{1}});
    source.raw->Apply(CommandAt(5));
    const std::string file = SnapshotOf(*source.raw);
    result_of_retry_ = source.raw->Apply({Index{6}, Term{1}, EntryType::kNormal, CommandAt(5).data});
    files_.Put("d/backup", file);
    if (call_ != OfflineCall::kRestore) {
      const Machine machine = OpenMachine(files_);
      SmallNode follower(files_, {"b", "c"}, machine.raw.get());
      const LogPosition at{Term{1}, Index{5}};
      follower.Receive(InstallSnapshotRequest{Term{1}, "b", at, 0, file.size(), Bytes(file)});
      follower.Receive(AppendRequest{Term{1}, "b", at, {CommandAt(6), CommandAt(7)}, Index{6}, Index{7}});
      follower.TakeSnapshot();
    }
    if (call_ == OfflineCall::kMoveBack) {
      ASSERT_EQ(Call(OfflineCall::kMove), absl::OkStatus());
    }
    ASSERT_EQ(files_.SyncDirectory("d"), absl::OkStatus());
    before_ = files_.Everything();
  }

  absl::Status Call(OfflineCall call) {
    const std::string address_of_b = call == OfflineCall::kMove ? "new:1" : "b:1";
    if (!kind_) {
      if (call == OfflineCall::kRestore) return Restore();
      if (call == OfflineCall::kContinueAlone) return GoOnAlone();
      return ChangeAddresses(Operator(), *ParseOptions({"-recover=d", "-peers=b=" + address_of_b}));
    }
    const NodeOptions options{
        .id = "a", .directory = "d", .application = "journal", .members = {{"a", "a:1"}, {"b", "b:1"}}};
    const std::unique_ptr<test::AnyJournal> journal = test::NewJournal(*kind_, probe_);
    if (call == OfflineCall::kRestore) return RestoreOn(Shared(files_), options, journal->machine(), "d/backup");
    if (call == OfflineCall::kContinueAlone) return RecoverAloneOn(Shared(files_), options, journal->machine());
    return offline::ChangeAddresses({files_, "d", "journal", "a", {{"b", {address_of_b}}}, kLibraryNames});
  }

  // Returns true if the node may start as the member of a new cluster.
  bool ExpectUnchangedOrBlockedOrDone() {
    const absl::Status may_start =
        kind_ ? ClaimDirectory(files_, {.directory = "d", .application = "journal"}) : CheckMayStart(files_, options_);
    if (!may_start.ok()) {
      EXPECT_THAT(may_start.ToString(), ::testing::HasSubstr("finish it by repeating"));
      EXPECT_EQ(Call(call_ == OfflineCall::kRestore ? OfflineCall::kContinueAlone : OfflineCall::kRestore), may_start);
      EXPECT_EQ(Call(OfflineCall::kMove), may_start);
      return false;
    }
    if (files_.Read("d/restored").ok()) return true;
    for (const auto& [path, contents] : before_)
      EXPECT_TRUE(path == "d/addresses" || files_.Contents(path) == contents) << path;
    if (call_ == OfflineCall::kRestore) {
      auto now = files_.Everything();
      std::erase_if(now, [](const auto& file) { return file.first.starts_with("d/state/raftly-new"); });
      EXPECT_EQ(now, before_);
    }
    return false;
  }

  // Starts the node with its old list of peers, checks its state and its memory of requests, and adds one item.
  void ExpectNewCluster(size_t& items) {
    const Machine machine = OpenMachine(files_);
    SmallNode alone(files_, {"b", "c"}, machine.raw.get());
    ASSERT_EQ(alone.started, absl::OkStatus());
    EXPECT_THAT(alone.node.status().members->admission_keys, ::testing::ElementsAre(::testing::Ne(UniqueId(7, 7))));
    EXPECT_EQ(alone.Execute(Command("5", 4)), result_of_retry_);
    // The old cluster may have executed this command at index 8.
    EXPECT_EQ(alone.Execute(Command("late", 7)),
              kind_ ? EncodeResponse(CommandOutcome::kForgotten) : EncodeOutcome({WriteOutcome::Kind::kTooLate, {}}));
    EXPECT_EQ(machine.size(), items);
    const uint64_t commit = alone.node.status().commit_index.value;
    EXPECT_GT(commit, 1'000'000'000'000'000U);
    EXPECT_TRUE(alone.Execute(Command(std::to_string(commit), commit)));
    EXPECT_EQ(machine.size(), ++items);
  }

  void FinishAndCheck() {
    size_t items = call_ == OfflineCall::kRestore ? 1 : 3;
    const bool is_done = ExpectUnchangedOrBlockedOrDone();
    // The operator may start the node without repeating the call, if nothing prevents that.
    bool has_run = is_done && random_() % 2 == 0;
    if (has_run) ExpectNewCluster(items);
    files_.operations_until_power_loss = steps_ / 2;
    Call(call_).IgnoreError();
    files_.operations_until_power_loss = -1;
    for (int repetition = 0; repetition < 2; ++repetition, has_run = true) {
      const bool is_refused = has_run && kind_ && call_ == OfflineCall::kRestore;
      ASSERT_EQ(Call(call_).code(), is_refused ? absl::StatusCode::kAlreadyExists : absl::StatusCode::kOk);
      files_.Crash(random_, 64);
      ASSERT_EQ(ExpectUnchangedOrBlockedOrDone(), bootstraps_cluster_);
      if (bootstraps_cluster_) {
        ExpectNewCluster(items);
      } else {
        EXPECT_EQ(WithNewAddresses("b", {"b:1"}, *ReadAddressChanges(files_, "d")).peer_address,
                  call_ == OfflineCall::kMove ? "new:1" : "b:1");
      }
    }
  }

  const std::optional<test::Kind> kind_ = std::get<0>(GetParam());
  const OfflineCall call_ = std::get<1>(GetParam());
  const bool bootstraps_cluster_ = call_ == OfflineCall::kRestore || call_ == OfflineCall::kContinueAlone;
  test::Probe probe_;
  std::string result_of_retry_;
  std::map<std::string, std::string> before_;
};

std::string OfflineCaseName(const ::testing::TestParamInfo<OfflineInterruption::ParamType>& info) {
  constexpr const char* kKinds[] = {"Memory", "Disk", "LazyDisk"};
  constexpr const char* kCalls[] = {"Restores", "ContinuesAlone", "Moves", "MovesBack"};
  const auto& [kind, call] = info.param;
  return std::string(kind ? kKinds[static_cast<int>(*kind)] : "Server") + kCalls[static_cast<int>(call)];
}

INSTANTIATE_TEST_SUITE_P(, OfflineInterruption,
                         ::testing::Combine(::testing::Values(std::optional<test::Kind>(), test::Kind::kMemory,
                                                              test::Kind::kDisk, test::Kind::kLazyDisk),
                                            ::testing::Values(OfflineCall::kRestore, OfflineCall::kContinueAlone,
                                                              OfflineCall::kMove, OfflineCall::kMoveBack)),
                         OfflineCaseName);

TEST_P(OfflineInterruption, RepeatedCallFinishesAndNeverUndoesLaterWrites) {
  const int steps = AtEveryStep([&] { Prepare(); }, [&] { Call(call_).IgnoreError(); }, [&] { FinishAndCheck(); });
  EXPECT_GT(steps, bootstraps_cluster_ ? 10 : 1);
}

TEST_F(Interruption, RestoreOnFullDiskIsRefusedUntilThereIsSpace) {
  files_.Put("d/backup", Snapshot());
  // The first attempt has room only for the mark that a restore is in progress.
  for (files_.capacity = Snapshot().size() + 100; !Restore().ok(); files_.capacity += 200) {
    ASSERT_THAT(CheckMayStart(files_, options_).ToString(), ::testing::HasSubstr("-restore d/backup"));
    ASSERT_LT(files_.capacity, 100'000U);
  }
  EXPECT_GT(std::exchange(files_.capacity, UINT64_MAX), 0U);
  ExpectAloneWith(1);
}

TEST_F(Interruption, RestoredDirectoryIsNotRestoredAgain) {
  files_.Put("d/backup", Snapshot());
  ASSERT_EQ(Restore(), absl::OkStatus());
  options_.restore = "other";
  EXPECT_TRUE(absl::IsAlreadyExists(Restore()));
  options_.restore = "d/backup";
  for (const auto& [path, contents] : files_.Everything()) {
    if (path != "d/backup" && path != "d/restored") files_.Remove(path).IgnoreError();
  }
  EXPECT_THAT(Restore().ToString(), ::testing::HasSubstr("contains no data"));
}

TEST_F(Interruption, EarlierRestoreIsRecognizedByTheContentsOfTheBackup) {
  const auto restore = [&](const std::string& path, const std::string& contents) {
    options_.restore = path;
    files_.Put(path, contents);
    return RestoreBackup(files_, options_, NextCluster());
  };
  EXPECT_EQ(restore("d/backup", Snapshot()).value(), Restored::kNow);
  EXPECT_EQ(restore("d/moved", Snapshot()).value(), Restored::kEarlier);
  EXPECT_TRUE(absl::IsAlreadyExists(restore("d/moved", Snapshot("other")).status()));
  EXPECT_EQ(restore("d/backup", Snapshot("other")).value(), Restored::kFromOtherBackup);
  files_.Remove("d/backup").IgnoreError();
  EXPECT_EQ(RestoreBackup(files_, options_, NextCluster()).value(), Restored::kEarlier);
  EXPECT_TRUE(SmallNode(files_).store.Get("in snapshot"));
}

TEST_F(Interruption, SurvivorIsUnchangedIfDeclinedRunningCorruptOrAlone) {
  FollowLeader();
  {
    const SmallNode running(files_);
    EXPECT_TRUE(absl::IsFailedPrecondition(GoOnAlone()));
  }
  auto before = files_.Everything();
  EXPECT_TRUE(absl::IsCancelled(ContinueAlone(Operator(false), options_, NextCluster())));
  const std::string snapshot = SnapshotStore(files_, "d").PathOf(Index{5});
  files_.Put(snapshot, "corrupt");
  EXPECT_TRUE(absl::IsDataLoss(GoOnAlone()));
  files_.Put(snapshot, Snapshot());
  EXPECT_EQ(files_.Everything(), before);
  ASSERT_EQ(GoOnAlone(), absl::OkStatus());
  before = files_.Everything();
  ASSERT_EQ(GoOnAlone(), absl::OkStatus());
  EXPECT_EQ(files_.Everything(), before);
  ExpectAloneWith(2);
}

TEST_F(Interruption, UnusableAddressesAreNeverStored) {
  const auto expect_refused = [&](const std::function<absl::Status()>& operation) {
    const auto before = files_.Everything();
    const absl::Status status = operation();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
    EXPECT_THAT(status.ToString(), ::testing::HasSubstr("-peers"));
    EXPECT_EQ(files_.Everything(), before);
  };
  files_.Put("d/backup", Snapshot());
  options_.peers["a"] = {"0.0.0.0", 1};
  expect_refused([&] { return Restore(); });
  FollowLeader();
  expect_refused([&] { return GoOnAlone(); });
  expect_refused([&] { return ChangeAddresses(Operator(), options_); });
  expect_refused([&] { return ChangeAddresses(Operator(), *ParseOptions({"-recover=d", "-peers=b=127.0.0.1:1"})); });
}

TEST_F(Interruption, FirstStartSegmentsSnapshotsAndShutdownKeepAcknowledgedWrites) {
  int acknowledged = 0;
  const auto run = [&] {
    SmallNode first(files_);
    if (!first.started.ok()) return;
    for (; acknowledged < 4 && first.Put(std::to_string(acknowledged)); ++acknowledged) first.TakeSnapshot();
    first.node.Stop([] {});
    first.Run();
  };
  const int steps = AtEveryStep([&] { acknowledged = 0; }, run,
                                [&] {
                                  SmallNode second(files_);
                                  ASSERT_EQ(second.started, absl::OkStatus());
                                  EXPECT_TRUE(second.Put("later"));
                                  for (int key = 0; key < acknowledged; ++key)
                                    EXPECT_TRUE(second.store.Get(std::to_string(key))) << key;
                                });
  EXPECT_GT(steps, 10);
  EXPECT_EQ(acknowledged, 4);
  EXPECT_FALSE(files_.Everything().contains("d/raft.wal")) << "the log was not compacted";
}

TEST_F(Interruption, SnapshotInstallationCanBeRepeated) {
  const int steps = AtEveryStep([] {}, [&] { FollowLeader(); },
                                [&] {
                                  FollowLeader();
                                  const SmallNode follower(files_);
                                  EXPECT_TRUE(follower.store.Get("in snapshot"));
                                  EXPECT_EQ(follower.node.status().last_index, Index{6});
                                });
  EXPECT_GT(steps, 10);
}

TEST_F(Interruption, NewAddressesSurviveRestartsWithoutLeaderAndYieldToLaterChanges) {
  FollowLeader();
  EXPECT_TRUE(absl::IsInvalidArgument(ChangeAddresses(Operator(), *ParseOptions({"-recover=d", "-peers=x=new:1"}))));
  ASSERT_EQ(ChangeAddresses(Operator(), *ParseOptions({"-recover=d", "-peers=b=new:1"})), absl::OkStatus());
  ASSERT_EQ(SmallNode(files_).started, absl::OkStatus());
  const AddressChanges changes = *ReadAddressChanges(files_, "d");
  EXPECT_EQ(WithNewAddresses("b", {"b:1", "b:2"}, changes), (Member{"new:1", "b:2"}));
  EXPECT_EQ(WithNewAddresses("b", {"later:1", "later:2"}, changes), (Member{"later:1", "later:2"}));
}

TEST(IndexAfterRestore, IsAboveEarlierRestoresOfTheSameBackup) {
  const Index first = IndexAfterRestore(Index{5}, kYear2027);
  EXPECT_GE(IndexAfterRestore(Index{5}, kYear2027 + 1000), first + 1'000'000);
}

TEST(IndexAfterRestore, IsFarAboveBackupAndExactInJavaScriptWithAnyClock) {
  for (const Index last : {Index{5}, Index{kYear2027 * 1000}}) {
    for (const int64_t clock : {int64_t{-1}, int64_t{60'000}, kYear2027 - 1, kYear2027 * 100}) {
      EXPECT_GT(IndexAfterRestore(last, clock), last + 1'000'000'000'000);
      EXPECT_LT(IndexAfterRestore(last, clock), Index{uint64_t{1} << 53});
    }
  }
}

class DatabaseInterruption : public Interruption {
 protected:
  // Opens the state as Node::Start does.
  absl::Status Open() {
    counter_ = std::make_shared<DiskCounter>();
    machine_ = Adapt(counter_, "counter");
    absl::Status status = ClaimDirectory(files_, node_);
    if (status.ok()) status = ClaimState(files_, "d");
    return status.ok() ? OpenState(shared_files_, "d", *machine_).status() : status;
  }
  absl::Status Adopt() {
    DiskCounter counter;
    return AdoptOn(shared_files_, node_, counter);
  }
  // Writes a counter without records.
  void WriteDatabase(uint64_t count) {
    std::string body, file;
    PutBigEndian(body, count);
    PutString(file, body);
    PutBigEndian(file, Checksum(body));
    files_.Put("d/state/counter", file);
  }

  const NodeOptions node_{.id = "a", .directory = "d", .application = "counter", .members = {{"a", "a:1"}}};
  const std::shared_ptr<FileSystem> shared_files_{&files_, [](FileSystem*) {}};
  std::shared_ptr<DiskCounter> counter_;
  std::unique_ptr<RawStateMachine> machine_;
};

TEST_F(DatabaseInterruption, AdoptCanBeRepeated) {
  const auto check = [&] {
    if (!files_.Read("d/restored").ok()) {
      EXPECT_THAT(Open().ToString(), ::testing::HasSubstr("Adopt"));
    }
    ASSERT_EQ(Adopt(), absl::OkStatus());
    files_.Crash(random_, 64);
    ASSERT_EQ(Open(), absl::OkStatus());
    EXPECT_EQ(SmallNode(files_, {}, machine_.get()).Execute("increment"), "42");
  };
  EXPECT_GT(AtEveryStep([&] { WriteDatabase(41); }, [&] { Adopt().IgnoreError(); }, check), 10);
}

TEST_F(DatabaseInterruption, FirstStartCanBeRepeated) {
  const auto start = [&] { return Open().ok() && SmallNode(files_, {}, machine_.get()).started.ok(); };
  EXPECT_GT(AtEveryStep([] {}, start, [&] { EXPECT_TRUE(start()); }), 10);
}

}  // namespace
}  // namespace raftly::testing
