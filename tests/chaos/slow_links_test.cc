// Measures replication over links with low bandwidth or high latency, with three real nodes in simulated time. The
// tests print each result relative to the best result that the links allow.
#include <gtest/gtest.h>

#include <cstdio>
#include <functional>
#include <memory>
#include <string>

#include "chaos/kv/kv_simulation.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr uint64_t kKiB = 1 << 10;
constexpr uint64_t kMiB = 1 << 20;

double Seconds(Duration duration) { return std::chrono::duration<double>(duration).count(); }

double PrintRatio(const char* what, double measured, double ideal) {
  std::printf("%s: %.2f, ideal %.2f, ratio %.2f\n", what, measured, ideal, measured / ideal);
  return measured / ideal;
}

class SlowLinks : public ::testing::Test, private SimObserver {
 protected:
  SlowLinks() {
    settings_.protections = ProtectionsUnderTest();
    settings_.timings = {.election_timeout = 300ms, .heartbeat = 50ms};
    settings_.ordered_connections = true;
    settings_.links.latency_high = 200us;
    settings_.disks.sync_high = 500us;
    settings_.disks.slow_permille = 0;
    settings_.wakeup_latency.spike_permille = 0;
  }
  void TearDown() override { EXPECT_EQ(safety_checker_.violation(), ""); }

  void UseRoundTripOf100Ms() {
    settings_.links.latency_low = settings_.links.latency_high = 50ms;
    settings_.timings = {.election_timeout = 1s, .heartbeat = 100ms};
  }

  void Start() {
    cluster_ = std::make_unique<KvCluster>(scheduler_, safety_checker_, settings_, 1, nullptr);
    cluster_->SetObserver(this);
    for (int node = 0; node < 3; ++node) cluster_->Start(node);
    EXPECT_TRUE(RunUntil(1min, [&] { return safety_checker_.highest_commit() > Index{}; }));
    RunFor(1s);
    leader_ = cluster_->leader();
    follower_ = (leader_ + 1) % 3;
    first_term_ = cluster_->status(leader_).term;
  }

  void RunFor(Duration time) { scheduler_.RunUntil(scheduler_.now() + time); }
  bool RunUntil(Duration limit, const std::function<bool()>& done) {
    const Time deadline = scheduler_.now() + limit;
    while (!done() && !scheduler_.stopped() && scheduler_.now() < deadline) RunFor(2ms);
    return done();
  }
  uint64_t NewTerms() const { return cluster_->status(leader_).term - first_term_; }

  // Sends a write to the leader, and runs the callback if the write succeeds.
  void Put(
      uint64_t key, uint64_t bytes, Task then = [] {}) {
    cluster_->Propose(leader_, PutCommand(std::to_string(key), std::string(bytes, 'x')), 1min,
                      [this, then = std::move(then)](const absl::StatusOr<Applied>& outcome) mutable {
                        if (!outcome.ok()) return;
                        ++acknowledged_;
                        scheduler_.At(scheduler_.now(), kEnvironment, std::move(then));
                      });
  }
  void PutInALoop(uint64_t bytes) {
    Put(0, bytes, [this, bytes] { PutInALoop(bytes); });
  }
  void PutEvery(Duration interval, uint64_t bytes) {
    if (!clients_write_) return;
    Put(0, bytes);
    scheduler_.At(scheduler_.now() + interval, kEnvironment, [this, interval, bytes] { PutEvery(interval, bytes); });
  }

  // Starts the cluster, crashes a follower, and then writes the given number of values while the follower is down.
  void MissWrites(uint64_t values, uint64_t value_bytes, uint64_t keys) {
    Start();
    cluster_->Crash(follower_, SimDisk::Crash::kProcess);
    for (uint64_t i = 0; i < values; ++i) Put(1 + i % keys, value_bytes);
    EXPECT_TRUE(RunUntil(1min, [&] { return acknowledged_ == values; }));
    RunFor(1min);  // wait until the leader's calls to the crashed follower have timed out
    missed_bytes_ = values * value_bytes;
  }
  void MissEntries(uint64_t bytes) { MissWrites(bytes / (16 * kKiB), 16 * kKiB, 1); }
  void MissSnapshot(uint64_t bytes) {
    // Enable automatic snapshots. Otherwise the leader would keep its whole log, and never need to send a snapshot.
    if (settings_.snapshots.log_bytes == 0) settings_.snapshots.log_bytes = 2 * bytes;
    MissWrites(bytes / kMiB, kMiB, bytes / kMiB);
    cluster_->node(leader_).TakeSnapshot([](const absl::StatusOr<SnapshotInfo>&) {});
    RunFor(10s);
    EXPECT_GT(cluster_->status(leader_).first_index, Index{2});
  }

  // Restarts the crashed follower and measures how long it takes to catch up over a link of `bytes_per_second`.
  // Returns actual time / ideal time, so 1 means that the link was fully used. A ratio above 5 fails the test.
  // The wait before data starts to flow is not counted.
  double CatchUpRatio(uint64_t bytes_per_second) {
    const ByteRate bandwidth{bytes_per_second};
    SimNetwork& network = cluster_->network();
    network.SetBandwidth(leader_, follower_, bandwidth);
    const uint64_t before = network.BytesSent(leader_, follower_);
    const auto sent = [&] { return network.BytesSent(leader_, follower_) - before; };
    cluster_->Start(follower_);
    EXPECT_TRUE(RunUntil(10s, [&] { return sent() >= 16 * kKiB; }));
    const Time begin = scheduler_.now();
    const Duration ideal = bandwidth.TimeFor(missed_bytes_);
    EXPECT_TRUE(RunUntil(5 * ideal, [&] { return FollowerLacksAtMost(0); }));
    EXPECT_EQ(NewTerms(), 0u);
    EXPECT_LE(PrintRatio("MiB sent", static_cast<double>(sent()) / kMiB, static_cast<double>(missed_bytes_) / kMiB),
              1.3);
    return PrintRatio("seconds", Seconds(scheduler_.now() - begin), Seconds(ideal));
  }
  bool FollowerLacksAtMost(uint64_t entries) const {
    return cluster_->status(follower_).last_index + entries >= safety_checker_.highest_commit();
  }

  void WriteFiveValuesOf1MiB(uint64_t bytes_per_second) {
    settings_.bandwidth = {bytes_per_second};
    Start();
    const Time begin = scheduler_.now();
    const Duration ideal = settings_.bandwidth.TimeFor(5 * kMiB);
    PutInALoop(kMiB);
    RunUntil(5 * ideal, [&] { return acknowledged_ == 5; });
    EXPECT_EQ(acknowledged_, 5u);
    EXPECT_LE(PrintRatio("seconds", Seconds(scheduler_.now() - begin), Seconds(ideal)), 1.3);
  }

  // Returns the average number of writes that a client completes per network round trip (100 ms).
  double WritesPerRoundTrip(int clients) {
    UseRoundTripOf100Ms();
    return PrintRatio("writes per second", WritesPerSecond(clients), clients * 10);
  }
  // Returns the throughput with round trips of 0 to 80 ms, relative to the most that a constant 80 ms would allow.
  double JitterRatio(int clients) {
    settings_.links.latency_low = 0ms;
    settings_.links.latency_high = 40ms;
    settings_.timings.election_timeout = 1s;
    return PrintRatio("writes per second", WritesPerSecond(clients), clients / Seconds(80ms));
  }
  double WritesPerSecond(int clients) {
    Start();
    for (int i = 0; i < clients; ++i) PutAfterShortPauses();
    RunFor(2s);
    acknowledged_ = 0;
    RunFor(3s);
    return static_cast<double>(acknowledged_) / 3;
  }
  // Writes in a loop, with random pauses. Without the pauses, all clients would write at the same instant, and the
  // leader would batch their writes into one message.
  void PutAfterShortPauses() {
    scheduler_.At(scheduler_.now() + scheduler_.random().Between(100us, 2ms), kEnvironment,
                  [this] { Put(0, 100, [this] { PutAfterShortPauses(); }); });
  }

  // Restarts a follower that has missed 4 MiB of state and needs a snapshot. The links carry 2 MiB/s and clients write
  // 1 MiB/s, so the leader takes several newer snapshots before the transfer ends.
  void ReturnUnderLoad() {
    settings_.snapshots.log_bytes = kMiB / 2;
    settings_.snapshots.keep_bytes = kMiB / 8;
    settings_.snapshots.chunk_bytes = kMiB / 4;
    MissWrites(64, 64 * kKiB, 64);
    for (int node = 0; node < 3; ++node) cluster_->network().SetBandwidth(leader_, node, {2 * kMiB});
    PutEvery(Duration(1s) / kLoadPerSecond, kMiB / kLoadPerSecond);
    RunFor(1s);
    acknowledged_ = 0;
    cluster_->Start(follower_);
  }
  static constexpr int kLoadPerSecond = 32;

  Settings settings_;
  int leader_ = 0;
  int follower_ = 0;
  Term first_term_;
  uint64_t acknowledged_ = 0;
  bool clients_write_ = true;  // false ends PutEvery()
  uint64_t missed_bytes_ = 0;
  int installed_snapshots_ = 0;  // number of snapshots that the follower has installed
  SimScheduler scheduler_{1};
  SafetyChecker safety_checker_{scheduler_, SimCluster::Ids(3)};
  std::unique_ptr<KvCluster> cluster_;

 private:
  void OnCoreEvent(int node, const CoreEvent& event) override {
    if (node == follower_ && std::holds_alternative<SnapshotInstalled>(event)) ++installed_snapshots_;
  }
};

TEST_F(SlowLinks, EntriesFillALinkOf512KiBPerSecond) {
  MissEntries(20 * kMiB);
  EXPECT_LE(CatchUpRatio(512 * kKiB), 1.3);
}

TEST_F(SlowLinks, EntriesFillALinkOf2MiBPerSecond) {
  MissEntries(20 * kMiB);
  EXPECT_LE(CatchUpRatio(2 * kMiB), 1.3);
}

TEST_F(SlowLinks, EntriesFillALinkOf8MiBPerSecond) {
  MissEntries(20 * kMiB);
  EXPECT_LE(CatchUpRatio(8 * kMiB), 1.3);
}

TEST_F(SlowLinks, EntriesFillALinkWithARoundTripOf100Ms) {
  UseRoundTripOf100Ms();
  MissEntries(20 * kMiB);
  EXPECT_LE(CatchUpRatio(20 * kMiB), 1.5);
}

TEST_F(SlowLinks, ASnapshotFillsALinkOf128KiBPerSecond) {
  MissSnapshot(4 * kMiB);
  EXPECT_LE(CatchUpRatio(128 * kKiB), 1.3);
}

TEST_F(SlowLinks, ASnapshotFillsALinkOf700KiBPerSecond) {
  MissSnapshot(10 * kMiB);
  EXPECT_LE(CatchUpRatio(700 * kKiB), 1.3);
}

TEST_F(SlowLinks, ASnapshotFillsALinkOf2MiBPerSecond) {
  MissSnapshot(10 * kMiB);
  EXPECT_LE(CatchUpRatio(2 * kMiB), 1.3);
}

TEST_F(SlowLinks, ASnapshotFillsALinkOf20MiBPerSecond) {
  MissSnapshot(20 * kMiB);
  EXPECT_LE(CatchUpRatio(20 * kMiB), 1.3);
}

TEST_F(SlowLinks, ASnapshotFillsALinkWithARoundTripOf100Ms) {
  UseRoundTripOf100Ms();
  MissSnapshot(40 * kMiB);
  EXPECT_LE(CatchUpRatio(20 * kMiB), 1.5);
}

TEST_F(SlowLinks, ASnapshotArrivesFromALeaderWithASlowDisk) {
  MissSnapshot(10 * kMiB);
  cluster_->disk(leader_).SetExtraLatency(1500ms);  // delays the read of each of the snapshot's 11 chunks
  const Time begin = scheduler_.now();
  cluster_->Start(follower_);
  EXPECT_TRUE(RunUntil(2min, [&] { return installed_snapshots_ == 1; }));
  EXPECT_LE(PrintRatio("seconds", Seconds(scheduler_.now() - begin), 11 * 1.5), 3);
}

TEST_F(SlowLinks, LargeValuesCauseNoElectionAt2MiBPerSecond) {
  WriteFiveValuesOf1MiB(2 * kMiB);
  EXPECT_EQ(NewTerms(), 0u);
}

TEST_F(SlowLinks, LargeValuesCauseNoElectionAt100KiBPerSecond) {
  WriteFiveValuesOf1MiB(100 * kKiB);
  EXPECT_EQ(NewTerms(), 0u);
}

TEST_F(SlowLinks, EachOf64ClientsWritesOncePerRoundTrip) { EXPECT_GE(WritesPerRoundTrip(64), 0.9); }

TEST_F(SlowLinks, EachOf1024ClientsWritesOncePerRoundTrip) { EXPECT_GE(WritesPerRoundTrip(1024), 0.9); }

TEST_F(SlowLinks, JitterIsNoWorseThanItsLongestRoundTrip) { EXPECT_GE(JitterRatio(512), 1); }

// TCP keeps messages in order, but an injected delay does not. A follower rejects an append that has overtaken another.
TEST_F(SlowLinks, JitterThatReordersMessagesIsNoWorseThanItsLongestRoundTrip) {
  settings_.ordered_connections = false;
  EXPECT_GE(JitterRatio(512), 1);
}

TEST_F(SlowLinks, ANodeThatReturnsUnderLoadNeedsOneSnapshotAndSlowsNoClient) {
  ReturnUnderLoad();
  const Time begin = scheduler_.now();
  EXPECT_TRUE(RunUntil(30s, [&] { return FollowerLacksAtMost(2); }));
  const double seconds = Seconds(scheduler_.now() - begin);
  PrintRatio("seconds", seconds, 4);
  EXPECT_GE(PrintRatio("writes per second", static_cast<double>(acknowledged_) / seconds, kLoadPerSecond), 0.95);
  EXPECT_EQ(installed_snapshots_, 1);
  EXPECT_EQ(NewTerms(), 0u);
}

TEST_F(SlowLinks, AFollowerThatIsSlowerThanTheClientsDelaysNobodyAndCatchesUpWhenTheyStop) {
  ReturnUnderLoad();
  const ByteRate bandwidth{kMiB / 4};  // a quarter of what the clients write
  cluster_->network().SetBandwidth(leader_, follower_, bandwidth);
  RunFor(30s);
  EXPECT_FALSE(FollowerLacksAtMost(10 * kLoadPerSecond));
  EXPECT_GE(PrintRatio("writes per second", static_cast<double>(acknowledged_) / 30, kLoadPerSecond), 0.95);
  // The leader keeps two snapshots' worth of log for the follower: 8 MiB, which the clients write in 8 s.
  EXPECT_LE(safety_checker_.highest_commit() - cluster_->status(leader_).first_index, 10u * kLoadPerSecond);

  clients_write_ = false;
  const Time begin = scheduler_.now();
  const Duration snapshot_and_log = bandwidth.TimeFor(4 * kMiB + 8 * kMiB);
  EXPECT_TRUE(RunUntil(snapshot_and_log, [&] { return FollowerLacksAtMost(0); }));
  PrintRatio("seconds", Seconds(scheduler_.now() - begin), Seconds(snapshot_and_log));
  EXPECT_EQ(installed_snapshots_, 1);
  EXPECT_EQ(NewTerms(), 0u);
}

TEST_F(SlowLinks, ALeaderWhoseDataChannelIsCutIsReplaced) {
  Start();
  for (int i = 0; i < 3; ++i) cluster_->link(leader_, i).data_cut = cluster_->link(i, leader_).data_cut = true;
  const Time begin = scheduler_.now();
  const Index committed = safety_checker_.highest_commit();
  Put(0, 100);
  EXPECT_TRUE(RunUntil(5s, [&] { return safety_checker_.highest_commit() > committed; }));
  EXPECT_NE(cluster_->leader(), leader_);
  // Compare the time taken to replace the leader with the ideal of five election timeouts. The leader steps down after
  // failing to replicate for four timeouts. A follower starts an election one timeout later.
  PrintRatio("seconds", Seconds(scheduler_.now() - begin), Seconds(5 * settings_.timings.election_timeout));
}

}  // namespace
}  // namespace raftly
