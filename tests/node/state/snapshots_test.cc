// Tests when snapshots are taken, and how fast they are written. The test controls the clock.
#include "raft/state/snapshots.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/storage/snapshot_format.h"
#include "raftly/advanced/string_state.h"
#include "tests/support/faulty_files.h"
#include "tests/support/manual_loop.h"
#include "transport/inmem_transport.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

TEST(SnapshotPolicy, IsTakenDuringALullOrAtTwiceTheLimit) {
  const SnapshotPolicy policy{.log_bytes = 100};
  EXPECT_FALSE(IsSnapshotDue(policy, 99, /*idle=*/true));
  EXPECT_TRUE(IsSnapshotDue(policy, 100, /*idle=*/true));
  EXPECT_FALSE(IsSnapshotDue(policy, 199, /*idle=*/false));
  EXPECT_TRUE(IsSnapshotDue(policy, 200, /*idle=*/false));
  EXPECT_FALSE(IsSnapshotUrgent(policy, 399));
  EXPECT_TRUE(IsSnapshotUrgent(policy, 400));
}

TEST(SnapshotPolicy, ZeroLogLimitDisablesSnapshots) {
  EXPECT_FALSE(IsSnapshotDue({}, 1'000'000'000, true));
  EXPECT_FALSE(IsSnapshotUrgent({}, 1'000'000'000));
}

class AtOnce : public Executor {
 public:
  void Post(Task task) override { task(); }
};

// A state machine that saves its state in ten parts, which take 1 ms each by default. It calls `apply_one` after each
// part, so that a test can simulate client writes during a snapshot.
class Busy : public RawStateMachine {
 public:
  explicit Busy(ManualLoop& loop) : loop_(loop) {}
  std::string Apply(const Entry&) override { return {}; }
  Format format() const override { return {"busy", 1}; }
  std::unique_ptr<StateExporter> Save() override { return std::make_unique<Reader>(*this); }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
    return NewStringStateImporter([](const std::string&) { return absl::OkStatus(); });
  }

  std::function<void()> apply_one = [] {};
  int slices = 0;
  Duration slice_takes = 1ms;

 private:
  class Reader : public StateExporter {
   public:
    explicit Reader(Busy& machine) : machine_(machine) {}
    bool Read(size_t bytes, std::string& out) override {
      out.append(bytes, 's');
      machine_.loop_.Pass(machine_.slice_takes);
      machine_.apply_one();
      return ++machine_.slices < 10;
    }

   private:
    Busy& machine_;
  };
  ManualLoop& loop_;
};

class Constant : public RawStateMachine {
 public:
  std::string Apply(const Entry&) override { return {}; }
  Format format() const override { return {"constant", 1}; }
  std::unique_ptr<StateExporter> Save() override { return NewStringStateExporter(std::string(1000, 's')); }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
    return NewStringStateImporter([](const std::string&) { return absl::OkStatus(); });
  }
};

// Fixture for sending a snapshot to peers. The snapshot contains 1000 bytes of state.
class SnapshotsSent : public ::testing::Test {
 protected:
  void Begin(const SnapshotPolicy& policy) {
    const Environment environment{loop_, now_, now_, now_, files_, transport_, 1};
    applier_ = std::make_shared<Applier>(environment, machine_, NoObserver());
    snapshots_ =
        std::make_shared<Snapshots>(environment, machine_, applier_, "data", policy, Protections{}, NoObserver());
    ASSERT_TRUE(snapshots_->Open({}).ok());
    applier_->SetPosition({{1}, {7}});
    snapshots_->Take("", [this](const absl::StatusOr<Snapshots::Info>& info) {
      ASSERT_TRUE(info.ok()) << info.status();
      info_ = *info;
    });
    loop_.Advance(1ms);
    ASSERT_GT(info_.size, 1000u);
  }

  ManualLoop loop_;
  AtOnce now_;
  FaultyFiles files_;
  InMemNetwork network_;
  InMemTransport transport_{network_, "a", loop_};
  Constant machine_;
  std::shared_ptr<Applier> applier_;
  std::shared_ptr<Snapshots> snapshots_;
  Snapshots::Info info_;
};

// Fixture that measures how much simulated time it takes to write a snapshot.
class SnapshotsTaken : public ::testing::Test {
 protected:
  Duration Make(const SnapshotPolicy& policy, bool writes, bool hurry = false) {
    const Environment environment{loop_, now_, now_, now_, files_, transport_, 1};
    auto applier = std::make_shared<Applier>(environment, machine_, NoObserver());
    auto snapshots =
        std::make_shared<Snapshots>(environment, machine_, applier, "data", policy, Protections{}, NoObserver());
    EXPECT_TRUE(snapshots->Open({}).ok());
    uint64_t applied = 7;
    applier->SetPosition({{1}, {applied}});
    if (writes) machine_.apply_one = [&] { applier->SetPosition({{1}, {++applied}}); };
    const Time begin = loop_.Now();
    std::optional<Time> end;
    snapshots->Take("", [&](const absl::StatusOr<Snapshots::Info>& info) {
      EXPECT_TRUE(info.ok()) << info.status();
      end = loop_.Now();
    });
    if (hurry) snapshots->StopThrottling();
    loop_.Advance(10s);
    EXPECT_TRUE(end.has_value());
    return end.value_or(begin) - begin;
  }

  ManualLoop loop_;
  AtOnce now_;
  FaultyFiles files_;
  InMemNetwork network_;
  InMemTransport transport_{network_, "a", loop_};
  Busy machine_{loop_};
};

TEST_F(SnapshotsTaken, DoesNotPauseWithoutWrites) { EXPECT_EQ(Make({}, /*writes=*/false), 10ms); }

// Saving the snapshot takes ten steps of 1 ms, each followed by a 20 ms pause. Two steps overlap at any time, so the
// total is about 10 / 2 * 20 ms.
TEST_F(SnapshotsTaken, PausesWhileClientsWrite) {
  const Duration took = Make({.pause_factor = 20}, /*writes=*/true);
  EXPECT_GE(took, 80ms);
  EXPECT_LE(took, 120ms);
}

TEST_F(SnapshotsTaken, APauseHasALimit) {
  machine_.slice_takes = 1s;
  EXPECT_LE(Make({.pause_factor = 20, .max_pause = 50ms}, /*writes=*/true), 10s + 5 * 50ms);
}

TEST_F(SnapshotsTaken, DoesNotPauseIfTheLogGrowsTooLong) {
  EXPECT_LE(Make({.pause_factor = 20}, /*writes=*/true, /*hurry=*/true), 30ms);
}

TEST_F(SnapshotsSent, AChunkAfterTheEndIsAnError) {
  Begin({.chunk_bytes = 300});
  absl::Status status;
  snapshots_->ReadChunk({info_.last_included.index, info_.size, 300},
                        [&](const absl::StatusOr<Bytes>& data) { status = data.status(); });
  EXPECT_TRUE(absl::IsDataLoss(status)) << status;
}

// A state machine whose state is one string. It collects the bytes of an incoming snapshot in `arrived`.
class Letters : public RawStateMachine {
 public:
  explicit Letters(std::string letters = "") : state(std::move(letters)) {}
  std::string Apply(const Entry&) override { return {}; }
  Format format() const override { return {"letters", 1}; }
  std::unique_ptr<StateExporter> Save() override { return NewStringStateExporter(state); }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override { return std::make_unique<Writer>(*this); }

  std::string state;
  std::string arrived;

 private:
  class Writer : public StateImporter {
   public:
    explicit Writer(Letters& machine) : machine_(machine) { machine_.arrived.clear(); }
    absl::Status Write(std::string_view bytes) override {
      machine_.arrived.append(bytes);
      return absl::OkStatus();
    }
    absl::Status Finish() override {
      machine_.state = machine_.arrived;
      return absl::OkStatus();
    }

   private:
    Letters& machine_;
  };
};

constexpr LogPosition kReceivedAt{{1}, {7}};

class SnapshotsReceived : public ::testing::Test {
 protected:
  SnapshotsReceived() { EXPECT_TRUE(snapshots_->Open({}).ok()); }

  static std::string FileOf(const std::string& state) {
    SnapshotEncoder encoder;
    std::string bytes;
    encoder.Header({.last_included = kReceivedAt, .machine = "letters", .machine_version = 1}, bytes);
    for (const char letter : state) encoder.Block(std::string(1, letter), bytes);
    encoder.End(bytes);
    return bytes;
  }
  ChunkStored Receive(const std::string& file, size_t begin, size_t end) {
    std::optional<ChunkStored> stored;
    snapshots_->Store({.last_included = kReceivedAt,
                       .offset = begin,
                       .size = file.size(),
                       .data = Bytes(file.substr(begin, end - begin))},
                      "", Snapshots::EagerLoad::kEnabled, [&](absl::StatusOr<ChunkStored> kept, const std::string&) {
                        EXPECT_TRUE(kept.ok()) << kept.status();
                        if (kept.ok()) stored = *kept;
                      });
    loop_.Advance(1ms);
    return stored.value_or(ChunkStored{});
  }
  void Load() {
    applier_->SetFailureHandler([](const absl::Status& why) { ADD_FAILURE() << why; });
    snapshots_->Load(kReceivedAt);
  }

  ManualLoop loop_;
  AtOnce now_;
  FaultyFiles files_;
  InMemNetwork network_;
  InMemTransport transport_{network_, "a", loop_};
  Letters machine_;
  const Environment environment_{loop_, now_, now_, now_, files_, transport_, 1};
  const std::shared_ptr<Applier> applier_ = std::make_shared<Applier>(environment_, machine_, NoObserver());
  std::shared_ptr<Snapshots> snapshots_ = std::make_shared<Snapshots>(environment_, machine_, applier_, "data",
                                                                      SnapshotPolicy{}, Protections{}, NoObserver());
};

TEST_F(SnapshotsReceived, LoadingBeginsBeforeTheWholeSnapshotHasArrived) {
  machine_.state = "old";
  const std::string file = FileOf("abcdef");
  EXPECT_FALSE(Receive(file, 0, file.size() - 30).complete);
  EXPECT_FALSE(machine_.arrived.empty());
  EXPECT_TRUE(std::string("abcdef").starts_with(machine_.arrived)) << machine_.arrived;
  EXPECT_EQ(machine_.state, "old") << "the snapshot is not complete yet";
  EXPECT_TRUE(Receive(file, file.size() - 30, file.size()).complete);
  EXPECT_EQ(machine_.state, "old") << "the node has not requested the load yet";
  Load();
  EXPECT_EQ(machine_.state, "abcdef");
  EXPECT_EQ(applier_->applied(), kReceivedAt.index);
}

TEST_F(SnapshotsReceived, NothingIsAppliedOrReadAfterAFailedLoad) {
  absl::Status loaded, read;
  applier_->SetFailureHandler([&](const absl::Status& why) { loaded = why; });
  snapshots_->Load(kReceivedAt);  // the file does not exist
  std::vector<CommittedEntry> next(1);
  next.front().entry.index = kReceivedAt.index + 1;
  applier_->Apply(std::move(next), loop_.Now());
  applier_->CompleteAfter(kReceivedAt.index, ReadCompletion([&](const absl::Status& status) { read = status; }));
  loop_.Advance(1ms);
  EXPECT_FALSE(loaded.ok());
  EXPECT_FALSE(read.ok());
  EXPECT_EQ(applier_->applied(), Index{});
}

// Two leaders' snapshots of the same log index can differ in their bytes. So a follower must not mix their chunks.
TEST_F(SnapshotsReceived, ANewTransferKeepsNothingOfThePreviousOne) {
  const std::string first = FileOf("aaaaaaaa"), second = FileOf("bbbbbbbb");
  Receive(first, 0, first.size() - 40);
  EXPECT_THAT(machine_.arrived, ::testing::StartsWith("a"));
  // Send a corrupt chunk, so that the node abandons the snapshot that it is receiving.
  std::string damaged = first;
  damaged[first.size() - 39] ^= 1;
  snapshots_->Store({.last_included = kReceivedAt,
                     .offset = first.size() - 40,
                     .size = first.size(),
                     .data = Bytes(damaged.substr(first.size() - 40))},
                    "", Snapshots::EagerLoad::kEnabled,
                    [](const absl::StatusOr<ChunkStored>& kept, const std::string&) { EXPECT_FALSE(kept.ok()); });
  loop_.Advance(1ms);
  Receive(second, 0, 60);
  EXPECT_TRUE(Receive(second, 60, second.size()).complete);
  Load();
  EXPECT_EQ(machine_.state, "bbbbbbbb");
}

// A node uses StateLoader::size() as its read offset in a snapshot. So size() must count all bytes passed to Feed(),
// even if Feed() fails. This test makes Feed() fail with a snapshot whose format is too new.
TEST_F(SnapshotsReceived, AFailedLoaderStillCountsTheBytes) {
  const std::string file = FileOf("abcdef");
  StateLoader loader(machine_, {"letters", 0}, kReceivedAt.index, "the snapshot received");
  size_t rejected = 0;
  for (const char byte : file) rejected += absl::IsUnimplemented(loader.Feed(std::string(1, byte))) ? 1 : 0;
  EXPECT_GT(rejected, 1u);
  EXPECT_EQ(loader.size(), file.size());
  EXPECT_TRUE(absl::IsUnimplemented(loader.Finish().status()));
}

TEST_F(SnapshotsReceived, ASnapshotThatIsAlreadyAppliedIsNotLoaded) {
  applier_->SetPosition({{1}, {8}});
  machine_.arrived = "untouched";
  const std::string file = FileOf("abcdef");
  Receive(file, 0, file.size() - 30);
  EXPECT_EQ(machine_.arrived, "untouched");
}

TEST_F(SnapshotsReceived, APartialLoadIsDiscardedIfTheSnapshotIsNotNeeded) {
  const std::string file = FileOf("abcdef");
  Receive(file, 0, file.size() - 30);
  applier_->SetPosition({{1}, {8}});
  snapshots_->Take("", [](const absl::StatusOr<Snapshots::Info>& info) { EXPECT_TRUE(info.ok()) << info.status(); });
  loop_.Advance(1ms);
  machine_.arrived = "untouched";
  EXPECT_FALSE(Receive(file, file.size() - 30, file.size()).complete) << "the partial file is gone, too";
  EXPECT_EQ(machine_.arrived, "untouched");
  EXPECT_TRUE(Receive(file, 0, file.size()).complete);
  Load();
  EXPECT_EQ(machine_.state, "abcdef");
}

}  // namespace
}  // namespace raftly::testing
