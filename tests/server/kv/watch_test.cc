// Tests watches of keys. Changes must arrive in order, without gaps or repetitions, even if watchers reconnect. Also
// tests the limits on the load that watchers cause.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <regex>
#include <string>
#include <vector>

#include "server/kv/store/change_log.h"
#include "server/kv/store/kv_store.h"
#include "server/kv/watch_hub.h"
#include "server/kv/watch_monitor.h"
#include "tests/server/kv/fake_consensus.h"
#include "tests/support/commands.h"
#include "tests/support/manual_loop.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr size_t kSmall = 2000;  // size of the change log in bytes, enough for about a dozen changes

std::string PutText(int index, const std::string& key, const std::string& value = "v") {
  const std::string i = std::to_string(index);
  return "id: " + i + "\ndata: {\"op\":\"put\",\"key\":\"" + key + "\",\"value\":\"" + value + "\",\"version\":" + i +
         "}\n\n";
}

class WatchTest : public ::testing::Test {
 protected:
  struct Client {
    std::unique_ptr<WatchHub::Watcher> watcher;
    int woken = 0;

    // Returns all events that are available now, except those that only report a position.
    std::string Read() { return std::regex_replace(ReadAll(), std::regex("id: [0-9.]*\n\n"), ""); }
    std::string ReadAll() const {
      std::string text;
      while (true) {
        const auto read_result = watcher->Next(text);
        if (read_result == WatchHub::ReadResult::kEnd) text += "END";
        if (read_result != WatchHub::ReadResult::kData) return text;
      }
    }
  };

  std::unique_ptr<Client> Watch(const std::string& prefix, std::optional<ChangePosition> from = {},
                                bool stale = false) {
    auto client = std::make_unique<Client>();
    auto watcher = hub_.Watch({prefix, from, stale}, [client = client.get()] { ++client->woken; });
    if (!watcher.ok()) {
      rejection_ = watcher.status();
      return nullptr;
    }
    client->watcher = *std::move(watcher);
    return client;
  }
  void Apply(const std::string& command) {
    store_.Apply({Index{++applied_}, Term{1}, EntryType::kNormal, Bytes(command)});
  }
  void Put(const std::string& key, const std::string& value = "v") { Apply(EncodePut(key, value)); }
  void Transact(const std::string& then) { Apply(EncodeTransaction("{\"then\":[" + then + "]}")); }
  void Pass(Duration time = seconds(60)) { loop_.Advance(time); }
  void LoadElsewhere(uint64_t index) {
    ASSERT_TRUE(store_.Load(2, Index{index})->Finish().ok());
    applied_ = index;
  }

  ManualLoop loop_;
  KvStore store_{{}, kSmall};
  uint64_t applied_ = 0;
  absl::Status rejection_;
  WatchHub hub_{store_.changes(), loop_};
};

TEST_F(WatchTest, ReturnsLaterChangesInOrder) {
  Put("a/early");
  const auto client = Watch("a/");
  EXPECT_EQ(client->Read(), "");
  Put("a/1", "x");
  Put("b/1");
  Apply(EncodeDelete("a/1"));
  EXPECT_EQ(client->Read(), "") << "no round has published the changes yet";
  Pass();
  EXPECT_GE(client->woken, 1);
  EXPECT_EQ(client->Read(),
            PutText(2, "a/1", "x") + "id: 4\ndata: {\"op\":\"delete\",\"key\":\"a/1\",\"version\":4}\n\n");
  EXPECT_EQ(client->Read(), "");
  EXPECT_EQ(ToEventId(client->watcher->position()), "4");
}

TEST_F(WatchTest, PrefixThatChangesInEveryRoundIsCachedOnce) {
  const auto client = Watch("k");
  for (int i = 0; i < 10; ++i) {
    Put("k");
    Pass();
  }
  EXPECT_EQ(hub_.cached_prefixes(), 1u);
}

TEST_F(WatchTest, ChangeLargerThanTheChangeLogIsDelivered) {
  const auto client = Watch("k");
  const std::string large(2 * kSmall, 'v');
  Put("k", large);
  Pass();
  EXPECT_EQ(client->Read(), PutText(1, "k", large));
  Put("k", "small");
  Pass();
  EXPECT_EQ(client->Read(), PutText(2, "k", "small"));
  EXPECT_EQ(Watch("k", ChangePosition{Index{1}}), nullptr) << "the first change was dropped";
}

TEST_F(WatchTest, CommandsWithoutEffectAreNotReported) {
  const auto client = Watch("");
  Apply(EncodeDelete("absent"));
  Put("k");
  Apply(EncodePut("k", "w", Condition(17)));
  Transact(R"({"op":"delete","key":"absent"},{"op":"get","key":"k"})");
  Pass();
  EXPECT_EQ(client->Read(), PutText(2, "k"));
  EXPECT_EQ(ToEventId(client->watcher->position()), "4") << "the position advances even without events";
}

TEST_F(WatchTest, WatchResumesWithinATransaction) {
  const auto client = Watch("t/");
  Transact(
      R"({"op":"put","key":"t/b","value":"2"},{"op":"put","key":"s","value":"1"},{"op":"put","key":"t/c","value":"3"},
              {"op":"put","key":"u","value":"1"})");
  Pass();
  const std::string first = "id: 1.2\ndata: {\"op\":\"put\",\"key\":\"t/b\",\"value\":\"2\",\"version\":1}\n\n";
  const std::string second = "id: 1.3\ndata: {\"op\":\"put\",\"key\":\"t/c\",\"value\":\"3\",\"version\":1}\n\n";
  EXPECT_EQ(client->Read(), first + second);
  EXPECT_EQ(ToEventId(client->watcher->position()), "1");
  EXPECT_EQ(Watch("t/", *ParseEventId("1.2"))->Read(), second) << "without gaps or repetitions";
  EXPECT_EQ(Watch("t/", *ParseEventId("1.3"))->Read(), "");
  EXPECT_EQ(Watch("t/", *ParseEventId("0"))->Read(), first + second);
}

std::vector<std::string> IdsIn(const std::string& text) {
  const std::regex id("id: (.*)");
  return {std::sregex_token_iterator(text.begin(), text.end(), id, 1), {}};
}

TEST_F(WatchTest, TransactionWhoseLastChangeIsOutsideThePrefixEndsWithAnIdAtOnce) {
  const auto client = Watch("t/");
  client->ReadAll();
  for (int i = 0; i < 2; ++i) Transact(R"({"op":"put","key":"t/a","value":"1"},{"op":"put","key":"u","value":"1"})");
  Pass();
  EXPECT_THAT(IdsIn(client->ReadAll()), ElementsAre("1.1", "1", "2.1", "2"));
  client->watcher = nullptr;
  EXPECT_THAT(IdsIn(Watch("t/", ChangePosition{Index{1}})->ReadAll()), ElementsAre("1.1", "1", "2.1", "2"))
      << "also from the change log";
}

TEST_F(WatchTest, TransactionEndsForAResumedWatchBeforeTheHubHasPublishedIt) {
  const auto other = Watch("other");
  Transact(R"({"op":"put","key":"t/a","value":"1"},{"op":"put","key":"u","value":"1"})");
  const auto client = Watch("t/", *ParseEventId("1.1"));
  std::string opening;
  client->watcher->AppendPosition(opening);
  EXPECT_THAT(IdsIn(opening + client->ReadAll()), ElementsAre("1.1", "1"));
}

TEST_F(WatchTest, EventsShowTheLeaseOrTheTimeThatIsLeftWhenTheyAreSent) {
  const auto client = Watch("");
  Apply(EncodeGrant(60'000));
  Transact(R"({"op":"put","key":"a","value":"1","lease":1},{"op":"put","key":"b","value":"1","ttl_ms":9000})");
  Pass();
  const std::string text = client->Read();
  EXPECT_THAT(text, HasSubstr(R"("key":"a","value":"1","version":2,"lease":1})"));
  EXPECT_THAT(text, HasSubstr(R"("key":"b","value":"1","version":2,"remaining_ms":9000})"));
  Apply(EncodeClock(0, 500));
  Pass();
  EXPECT_THAT(Watch("b", ChangePosition{Index{1}})->Read(), HasSubstr(R"("remaining_ms":8500})"));
}

TEST_F(WatchTest, ReconnectedWatcherGetsMissedChanges) {
  for (int i = 1; i <= 5; ++i) Put("k" + std::to_string(i));
  const auto back = Watch("k", *ParseEventId("3"));
  EXPECT_EQ(back->Read(), PutText(4, "k4") + PutText(5, "k5"));
  Put("k6");
  Pass();
  EXPECT_EQ(back->Read(), PutText(6, "k6"));
}

TEST_F(WatchTest, WatchMayBeginAtAFutureIndex) {
  Put("k1");
  const auto client = Watch("k", ChangePosition{Index{4}});
  for (int i = 2; i <= 5; ++i) {
    Put("k" + std::to_string(i));
    Pass();
  }
  EXPECT_EQ(client->Read(), PutText(4, "k4") + PutText(5, "k5"));
}

TEST_F(WatchTest, WatchFromDroppedChangesIsRejectedNamingTheOldest) {
  for (int i = 1; i <= 100; ++i) Put("k");
  const ChangeLog::Bounds bounds = store_.changes().bounds();
  ASSERT_GT(bounds.begin.index, Index{50});
  EXPECT_EQ(Watch("k", ChangePosition{Index{50}}), nullptr);
  EXPECT_TRUE(absl::IsOutOfRange(rejection_));
  EXPECT_THAT(std::string(rejection_.message()), HasSubstr("before index " + std::to_string(bounds.begin.index.value)));
  EXPECT_EQ(hub_.watchers(), 0u);
  ASSERT_NE(Watch("k", bounds.begin), nullptr);
}

TEST_F(WatchTest, SlowWatcherIsDisconnectedWithoutAffectingOthers) {
  const auto slow = Watch("k");
  const auto quick = Watch("k");
  std::string received;
  std::string all;
  for (int i = 1; i <= 100; ++i) {
    Put("k");
    all += PutText(i, "k");
    Pass(seconds(1));
    received += quick->Read();
  }
  EXPECT_EQ(received, all);
  const std::string oldest = std::to_string(store_.changes().bounds().begin.index.value);
  EXPECT_EQ(slow->Read(), "event: gone\ndata: {\"error\":\"changes before index " + oldest +
                              " are no longer available\",\"oldest\":" + oldest + "}\n\nEND");
}

// A watcher that does not read for a while must still get every change, from the store's log of recent changes.
TEST_F(WatchTest, LateWatcherReadsAllChangesFromTheLog) {
  const auto client = Watch("k");
  std::string all;
  for (int i = 1; i <= 6; ++i) {
    Put("k");
    Put("other");
    all += PutText(2 * i - 1, "k");
    Pass();
  }
  EXPECT_EQ(client->Read(), all);
}

TEST_F(WatchTest, InstalledSnapshotEndsWatchesThatItOvertakes) {
  Put("k1");
  const auto behind = Watch("");
  const auto ahead = Watch("", ChangePosition{Index{31}});
  LoadElsewhere(30);
  Pass();
  EXPECT_GE(behind->woken, 1);
  EXPECT_THAT(behind->Read(), HasSubstr("event: gone"));
  Put("k31");
  Pass();
  EXPECT_EQ(ahead->Read(), PutText(31, "k31")) << "this watch begins after the snapshot, so it misses nothing";
  EXPECT_EQ(Watch("", *ParseEventId("30"))->Read(), PutText(31, "k31"));
}

TEST_F(WatchTest, WatcherGetsOnlyChangesWithItsPrefix) {
  const auto all = Watch("");
  const auto a = Watch("a");
  const auto aa = Watch("aa");
  const auto b = Watch("b");
  Put("aaa");
  Put("a");
  Pass();
  EXPECT_EQ(all->Read(), PutText(1, "aaa") + PutText(2, "a"));
  EXPECT_EQ(a->Read(), PutText(1, "aaa") + PutText(2, "a"));
  EXPECT_EQ(aa->Read(), PutText(1, "aaa"));
  EXPECT_EQ(b->woken, 0);
  EXPECT_EQ(b->Read(), "");
}

// In each "round", the server wakes the watchers that have new changes. Waking many watchers slows down writes, so the
// server must then wait longer between rounds.
TEST_F(WatchTest, RoundsAreLessFrequentWithManyWatchers) {
  std::vector<std::unique_ptr<Client>> crowd;
  crowd.reserve(1000);
  for (int i = 0; i < 1000; ++i) crowd.push_back(Watch("k"));
  for (int ms = 0; ms < 1000; ++ms) {
    Apply(EncodeClock(static_cast<uint64_t>(ms), 1));
    if (ms % 5 == 0) Put("k");
    Pass(milliseconds(1));
    crowd[0]->Read();
  }
  const int rounds = crowd[0]->woken;
  EXPECT_GE(rounds, 20) << "a pause delays the watchers of other keys too";
  EXPECT_LE(rounds, 30) << "of 200 changes";
  crowd.resize(1);
  Pass();
  crowd[0]->Read();
  const int before = crowd[0]->woken;
  for (int ms = 0; ms < 100; ++ms) {
    Put("k");
    Pass(milliseconds(2));
  }
  EXPECT_GE(crowd[0]->woken - before, 90) << "a single watcher is woken for almost every change";
}

// Normally a timer triggers the delivery of changes to watchers. A nearly full buffer of changes triggers it at once.
// Checks that such an early delivery cancels the timer.
TEST_F(WatchTest, UrgentRoundReplacesTheScheduledOne) {
  std::vector<std::unique_ptr<Client>> crowd;
  for (int i = 0; i < 1000; ++i) crowd.push_back(Watch("k"));
  Put("k");
  Pass(milliseconds(1));
  ASSERT_EQ(crowd[0]->woken, 1);
  Put("k");  // with this many watchers, the server waits about 40 ms before it delivers a change
  Pass(milliseconds(25));
  for (int i = 0; i < 7; ++i) Put("k", std::string(100, 'v'));
  Pass(milliseconds(1));
  ASSERT_EQ(crowd[0]->woken, 2)
      << "an urgent round, because unpublished changes filled three quarters of the change log";
  Put("k");
  Pass(milliseconds(25));
  EXPECT_EQ(crowd[0]->woken, 2);
  Pass(seconds(1));
  EXPECT_EQ(crowd[0]->woken, 3);
}

TEST_F(WatchTest, DestroyedWatcherIsUnregistered) {
  auto first = Watch("k");
  const auto second = Watch("k");
  const auto third = Watch("k");
  first = nullptr;
  EXPECT_EQ(hub_.watchers(), 2u);
  Put("k");
  Pass();
  EXPECT_EQ(second->Read(), PutText(1, "k"));
  EXPECT_EQ(third->Read(), PutText(1, "k"));
}

TEST_F(WatchTest, StopDeliversRemainingChangesAndPositionAndEndsAllWatchers) {
  const auto client = Watch("k", {}, /*stale=*/true);
  Put("k");
  Put("other");
  hub_.Stop();
  EXPECT_EQ(client->woken, 1);
  EXPECT_EQ(client->ReadAll(),
            PutText(1, "k") + "id: 2\n\nevent: unavailable\ndata: {\"error\":\"the node is stopping\"}\n\nEND");
  hub_.SetNodeState(WatchHub::NodeState::kCurrent);
  EXPECT_EQ(Watch("k"), nullptr);
}

TEST_F(WatchTest, QuietWatcherReportsItsPositionWhenItAdvances) {
  Put("other");
  const auto client = Watch("quiet", ChangePosition{Index{1}});
  EXPECT_EQ(client->ReadAll(), "id: 1\n\n") << "a watcher reports as soon as it has caught up";
  Put("other");
  Pass();
  hub_.ReportPositions();
  EXPECT_EQ(client->ReadAll(), "id: 2\n\n");
  Pass();
  hub_.ReportPositions();
  EXPECT_EQ(client->woken, 1);
}

TEST_F(WatchTest, PositionsAreReportedLessOftenWithManyWatchers) {
  std::vector<std::unique_ptr<Client>> crowd;
  crowd.reserve(1000);
  for (int i = 0; i < 1000; ++i) crowd.push_back(Watch("quiet"));
  for (int i = 0; i < 8; ++i) {
    Put("other");
    Pass(seconds(1));
    hub_.ReportPositions();
  }
  EXPECT_EQ(crowd[0]->woken, 2);
}

TEST_F(WatchTest, FuturePositionHasAnEmptyId) {
  std::string text;
  Watch("k", ChangePosition{Index{9}})->watcher->AppendPosition(text);
  EXPECT_EQ(text, "id: \n\n");
}

TEST_F(WatchTest, QuietWatcherSurvivesABurstThatOverflowsTheChangeLog) {
  const auto client = Watch("quiet");
  for (int i = 1; i <= 100; ++i) Put("other");
  Put("quiet");
  Pass();
  EXPECT_EQ(client->Read(), PutText(101, "quiet"));
  Put("other");
  EXPECT_GT(store_.changes().bounds().begin.index, Index{50}) << "published changes are evicted";
}

TEST_F(WatchTest, QuietWatcherThatReadsAFewRoundsLateGetsItsChange) {
  const auto client = Watch("quiet");
  for (int i = 1; i <= 103; ++i) {
    Put(i == 100 ? "quiet" : "other");
    Pass();
  }
  EXPECT_EQ(client->Read(), PutText(100, "quiet"));
}

TEST_F(WatchTest, UnpublishedChangesAreRetainedOnlyUpToALimit) {
  const auto client = Watch("quiet");
  for (int i = 0; i < 70; ++i) Put("other", std::string(ChangeLog::kMaxRetainedBytes / 64, 'v'));
  Pass();
  EXPECT_THAT(client->Read(), HasSubstr("event: gone"));
}

class WatchMonitorTest : public WatchTest {
 protected:
  // A node whose reads end with `result`, or stay in progress if it is nullopt.
  struct Node : FakeConsensus {
    using FakeConsensus::FakeConsensus;
    void Read(Time, ReadFn done, Batching) override {
      ++reads;
      if (result) done(*result);
    }
    std::optional<absl::Status> result = absl::OkStatus();
    int reads = 0;
  };

  WatchMonitorTest() { monitor_.Start(); }

  Node node_{store_};
  WatchMonitor monitor_{hub_, node_, store_, loop_};
};

TEST_F(WatchMonitorTest, NodeWithoutWatchersMakesNoReads) {
  Pass();
  EXPECT_EQ(node_.reads, 0);
}

// A leader sends its commits at once only to followers that have served a read in its term.
TEST_F(WatchMonitorTest, NodeWithOnlyAStaleWatcherKeepsReadingSoThatANewLeaderLearnsOfIt) {
  const auto client = Watch("k", ChangePosition{Index{1}}, /*stale=*/true);
  Pass(seconds(1));
  const int before = node_.reads;
  Pass(milliseconds(250));
  EXPECT_EQ(node_.reads, before + 1);
}

TEST_F(WatchMonitorTest, WatchesSurviveShortOutages) {
  const auto client = Watch("k");
  for (int i = 0; i < 3; ++i) {
    node_.result = absl::AbortedError("there is an election");
    Pass(kMaxWatchLag - seconds(1));
    EXPECT_EQ(client->Read(), "");
    node_.result = absl::OkStatus();
    Pass(seconds(1));
  }
}

TEST_F(WatchMonitorTest, WatchesAreEndedAndRefusedUntilAReadSucceeds) {
  auto client = Watch("k");
  node_.result = absl::AbortedError("there is no leader");
  Pass(kMaxWatchLag + seconds(1));
  EXPECT_GE(client->woken, 1);
  EXPECT_THAT(client->Read(), ::testing::MatchesRegex("event: unavailable.*cannot catch up.*END"));
  client = nullptr;
  Pass();
  EXPECT_EQ(Watch("k"), nullptr);
  EXPECT_TRUE(absl::IsUnavailable(rejection_));
  node_.result = absl::OkStatus();
  Pass(seconds(1));
  EXPECT_NE(Watch("k"), nullptr);
}

// A read stays in progress on a node that hears its leader, but does not apply the entries.
TEST_F(WatchMonitorTest, ReadThatNeverCompletesEndsAllButStaleWatches) {
  const auto client = Watch("k");
  const auto stale = Watch("k", {}, /*stale=*/true);
  node_.result = std::nullopt;
  Pass();
  EXPECT_THAT(client->Read(), HasSubstr("event: unavailable"));
  EXPECT_EQ(stale->Read(), "");
  EXPECT_NE(Watch("k", {}, /*stale=*/true), nullptr);
}

TEST_F(WatchMonitorTest, CorruptStateEndsEvenStaleWatches) {
  Put("k", std::string(1000, 'v'));
  const auto stale = Watch("k", {}, /*stale=*/true);
  const_cast<char&>(store_.Get("k")->view().front()) ^= 1;
  const auto exporter = store_.Save();
  std::string bytes;
  ASSERT_FALSE(exporter->Read(1 << 30, bytes));
  ASSERT_TRUE(absl::IsDataLoss(exporter->Verify()));
  Pass(seconds(1));
  EXPECT_THAT(stale->Read(), HasSubstr("corrupt"));
}

TEST(ChangeIds, RoundTripAndRejectInvalidText) {
  for (const ChangePosition position : {ChangePosition{Index{1}}, {Index{18}}, {Index{17}, 3}}) {
    EXPECT_EQ(*ParseEventId(ToEventId(position)), position) << ToEventId(position);
  }
  for (const char* bad : {"", "x", "1.", "1.0", ".1", "-1", "1.x", "1.1.1", " 1", "18446744073709551615",
                          "99999999999999999999", "1.4294967296"}) {
    EXPECT_FALSE(ParseEventId(bad).ok()) << bad;
  }
}

TEST(ChangeLogTest, ReadingStopsAtEachLimit) {
  ChangeLog log(1 << 20);
  for (uint64_t i = 1; i <= 10; ++i) {
    Change change{.key = i % 2 == 0 ? "even" : "odd", .value = Bytes(std::string(10, 'v'))};
    log.Append(Index{i}, std::span(&change, 1), /*clock_ms=*/0);
  }
  const ChangePosition end = log.bounds().end;
  EXPECT_EQ(end.index, Index{11});
  const auto read = [&](ChangePosition from, ChangePosition until, size_t max_changes, size_t bytes) {
    const auto run = log.Read(from, until, "even", max_changes, bytes);
    std::vector<uint64_t> found;
    for (const Change& change : run.changes) found.push_back(change.index.value);
    found.push_back(run.next.index.value);
    return found;
  };
  EXPECT_THAT(read({Index{1}}, end, 100, 1000), ElementsAre(2, 4, 6, 8, 10, 11));
  EXPECT_THAT(read({Index{3}}, {Index{7}}, 100, 1000), ElementsAre(4, 6, 7));
  EXPECT_THAT(read({Index{1}}, end, 5, 1000), ElementsAre(2, 4, 6));
  EXPECT_THAT(read({Index{1}}, end, 100, 20), ElementsAre(2, 4, 5));
  EXPECT_THAT(read({Index{20}}, end, 100, 20), ElementsAre(20)) << "a position in the future is kept";
}

// One Raft entry can change many keys. The change log keeps or drops these changes together. The newest changes are
// always kept, even if they alone exceed the log's size limit.
TEST(ChangeLogTest, ChangesOfAnEntryAreKeptOrDroppedTogether) {
  ChangeLog log(kSmall);
  std::vector<Change> changes(100, Change{.key = "k", .value = Bytes("v")});
  log.Append(Index{1}, changes, /*clock_ms=*/0);
  EXPECT_EQ(log.bounds().begin, ChangePosition{Index{1}});
  log.Append(Index{2}, {}, /*clock_ms=*/0);
  EXPECT_EQ(log.Read({Index{1}}, {Index{9}}, "", 1000, 1000).changes.size(), 100U);
  Change next{.key = "k", .value = Bytes("v")};
  log.Append(Index{3}, std::span(&next, 1), /*clock_ms=*/0);
  EXPECT_EQ(log.bounds().begin, ChangePosition{Index{2}});
  EXPECT_EQ(log.Read({Index{2}}, {Index{9}}, "", 1000, 1000).changes.size(), 1U);
  EXPECT_TRUE(log.Read({Index{1}, 99}, {Index{9}}, "", 1000, 1000).gone);
}

}  // namespace
}  // namespace raftly
