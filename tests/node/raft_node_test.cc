// Tests a node with real threads and files. Run these tests with ThreadSanitizer, too.
#include "raft/node/raft_node.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <future>
#include <memory>
#include <set>
#include <thread>

#include "raft/state/errors.h"
#include "tests/node/faulty_disk.h"
#include "tests/node/node_cluster.h"

namespace raftly::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(RaftNode, ASingleNodeCommitsWithoutPeers) {
  NodeCluster cluster(1);
  cluster.WaitForLeader();
  auto applied = cluster.Propose("node1", "a");
  ASSERT_TRUE(applied.ok()) << applied.status();
  EXPECT_EQ(applied->result, std::to_string(applied->at.index.value)) << "the result of the state machine";
  EXPECT_TRUE(cluster.Read("node1").ok());
}

TEST(RaftNode, StopsAcknowledgingWhenItsDirectoryIsRenamed) {
  NodeCluster cluster(1);
  cluster.ProposeUntilDone("a");
  std::filesystem::rename(cluster.directory("node1"), cluster.directory("moved"));

  ASSERT_TRUE(Eventually([&] { return !cluster.Propose("node1", "b").ok(); }));
  const NodeStatus status = cluster.at("node1").node.status();
  EXPECT_NE(status.storage_error.find(cluster.directory("node1").string()), std::string::npos);
  EXPECT_EQ(status.role, Role::kFollower);
  EXPECT_FALSE(status.ready);
}

// Runs each task immediately on the calling thread, so that the client gets its result as early as possible.
struct InlineExecutor : Executor {
  void Post(Task task) override { task(); }
};

TEST(RaftNode, TheStatusIncludesAWriteBeforeItsClientGetsTheResult) {
  const NodeCluster nobody(0);  // an empty cluster that only provides a temporary directory
  NodeConfig config = TextbookConfig();
  config.core.self = "alone";
  config.data_dir = nobody.directory("alone").string();
  const auto files = NewPosixFileSystem();
  InMemNetwork network;
  ThreadLoop loop("loop"), disk("disk");
  InlineExecutor apply;
  InMemTransport transport(network, "alone", loop);
  Recorder state;
  RaftNode node(config, Environment{loop, disk, disk, apply, *files, transport, 1}, state, nullptr);
  ASSERT_TRUE(node.Start().ok());
  ASSERT_TRUE(Eventually([&] { return node.status().role == Role::kLeader; }));
  std::promise<std::pair<Index, NodeStatus>> result;
  node.Propose("a", loop.Now() + kTimeout, [&](absl::StatusOr<Applied> applied) {
    result.set_value({applied.ok() ? applied->at.index : Index{}, node.status()});
  });
  const auto [index, seen] = result.get_future().get();
  node.Stop();
  loop.Stop();
  disk.Stop();
  EXPECT_GT(index, Index{});
  EXPECT_EQ(seen.commit_index, index);
  EXPECT_EQ(seen.last_applied, index);
}

TEST(RaftNode, AFollowerRejectsWritesAndNamesTheLeader) {
  NodeCluster cluster(3);
  const NodeId leader = cluster.WaitForLeader();
  for (const NodeId& id : cluster.ids()) {
    if (id == leader || cluster.at(id).node.status().leader != leader) continue;
    const absl::Status rejected = cluster.Propose(id, "a").status();
    EXPECT_TRUE(absl::IsFailedPrecondition(rejected));
    EXPECT_EQ(LeaderHint(rejected), leader);
  }
}

TEST(RaftNode, ManySimultaneousClientsAllGetResultsAndAllServersAgree) {
  NodeCluster cluster(3);
  const NodeId leader = cluster.WaitForLeader();
  constexpr int kClients = 8;
  constexpr int kEach = 50;
  std::atomic<int> done{0};
  std::vector<std::thread> clients;
  clients.reserve(kClients);
  for (int client = 0; client < kClients; ++client) {
    clients.emplace_back([&, client] {
      for (int i = 0; i < kEach; ++i) {
        if (cluster.Propose(leader, std::to_string(client) + ":" + std::to_string(i)).ok()) ++done;
        if (i % 10 == 0) cluster.Read(leader).IgnoreError();
        cluster.at(leader).node.status();
      }
    });
  }
  for (std::thread& client : clients) client.join();
  const auto agreed = cluster.WaitForAgreement(static_cast<size_t>(done));
  EXPECT_GE(std::set<std::string>(agreed.begin(), agreed.end()).size(), static_cast<size_t>(done));
}

TEST(RaftNode, AcknowledgedWritesSurviveACrashOfAllServers) {
  NodeCluster cluster(3);
  for (int i = 0; i < 20; ++i) cluster.ProposeUntilDone(std::to_string(i));
  for (const NodeId& id : cluster.ids()) cluster.Crash(id);
  for (const NodeId& id : cluster.ids()) ASSERT_TRUE(cluster.Start(id).ok());
  const auto agreed = cluster.WaitForAgreement(20);
  for (int i = 0; i < 20; ++i) EXPECT_NE(std::find(agreed.begin(), agreed.end(), std::to_string(i)), agreed.end()) << i;
}

TEST(RaftNode, ACrashedLeaderIsReplacedAndCatchesUpWhenItReturns) {
  NodeCluster cluster(3);
  cluster.ProposeUntilDone("before");
  const NodeId leader = cluster.WaitForLeader();
  cluster.Crash(leader);
  cluster.ProposeUntilDone("without");
  ASSERT_TRUE(cluster.Start(leader).ok());
  const auto agreed = cluster.WaitForAgreement(2);
  EXPECT_NE(std::find(agreed.begin(), agreed.end(), "without"), agreed.end());
}

TEST(RaftNode, AnIsolatedLeaderStepsDownAndRejectsReads) {
  NodeCluster cluster(3);
  cluster.ProposeUntilDone("old");
  const NodeId old_leader = cluster.WaitForLeader();
  cluster.Isolate(old_leader);
  EXPECT_FALSE(cluster.Read(old_leader, seconds(5)).ok()) << "the read could be stale";
  EXPECT_TRUE(Eventually([&] { return cluster.at(old_leader).node.status().role != Role::kLeader; }));
  cluster.WaitForLeader(old_leader);
}

TEST(RaftNode, AWriteToAnIsolatedLeaderIsNeverReportedAsDone) {
  NodeCluster cluster(3);
  const NodeId old_leader = cluster.WaitForLeader();
  cluster.Isolate(old_leader);
  std::promise<absl::Status> result;
  Server& server = cluster.at(old_leader);
  server.node.Propose("lost", server.loop.Now() + kTimeout,
                      [&](const absl::StatusOr<Applied>& applied) { result.set_value(applied.status()); });
  const NodeId new_leader = cluster.WaitForLeader(old_leader);
  ASSERT_TRUE(cluster.Propose(new_leader, "kept").ok());
  cluster.Heal();
  EXPECT_TRUE(absl::IsAborted(result.get_future().get())) << "the entry was certainly overwritten";
  const auto agreed = cluster.WaitForAgreement(1);
  EXPECT_EQ(std::count(agreed.begin(), agreed.end(), "lost"), 0);
}

TEST(RaftNode, StopCompletesEveryOpenRequest) {
  NodeCluster cluster(3);
  const NodeId leader = cluster.WaitForLeader();
  cluster.Isolate(leader);
  std::atomic<int> result{0};
  Server& server = cluster.at(leader);
  for (int i = 0; i < 10; ++i) {
    server.node.Propose("x", server.loop.Now() + kTimeout, [&](const absl::StatusOr<Applied>& applied) {
      EXPECT_FALSE(applied.ok());
      ++result;
    });
    server.node.Read(server.loop.Now() + kTimeout, [&](const absl::Status& status) {
      EXPECT_FALSE(status.ok());
      ++result;
    });
  }
  cluster.Stop(leader);
  EXPECT_EQ(result, 20);
}

TEST(RaftNode, DestroyingANodeCompletesItsOpenRequests) {
  NodeCluster cluster(3);
  const NodeId leader = cluster.WaitForLeader();
  cluster.Isolate(leader);
  std::atomic<int> result{0};
  Server& server = cluster.at(leader);
  server.node.Propose("x", server.loop.Now() + kTimeout, [&](const absl::StatusOr<Applied>&) { ++result; });
  cluster.Crash(leader);
  EXPECT_EQ(result, 1);
}

TEST(RaftNode, TooManyPendingBytesAreRejectedImmediately) {
  NodeCluster cluster(1);
  cluster.Stop("node1");
  cluster.config("node1").limits.pending_bytes = 100;
  ASSERT_TRUE(cluster.Start("node1").ok());
  cluster.WaitForLeader();
  const absl::Status rejected = cluster.Propose("node1", std::string(101, 'x')).status();
  EXPECT_TRUE(absl::IsResourceExhausted(rejected));
  EXPECT_FALSE(IsDiskFull(rejected));
  EXPECT_TRUE(cluster.Propose("node1", "small").ok()) << "the rejected proposal does not count";
}

TEST(RaftNode, CommittedButUnappliedEntriesCountTowardsTheMemoryLimit) {
  std::atomic<bool> rejected{false};
  NodeCluster cluster(1);
  cluster.Stop("node1");
  cluster.config("node1").limits.memory_bytes = 850'000;
  ASSERT_TRUE(cluster.Start("node1").ok());
  cluster.ProposeUntilDone("first");
  Server& server = cluster.at("node1");
  std::promise<void> resume;
  server.apply.Post([resumed = resume.get_future()] { resumed.wait(); });
  // While the state machine is blocked, these proposals are committed and then time out.
  const std::string command(100'000, 'x');
  EXPECT_TRUE(Eventually([&] {
    const auto answered = std::make_shared<std::promise<void>>();
    const std::future<void> answer = answered->get_future();
    server.node.Propose(command, server.loop.Now() + milliseconds(50),
                        [&rejected, answered](const absl::StatusOr<Applied>& applied) {
                          if (absl::IsResourceExhausted(applied.status())) rejected = true;
                          answered->set_value();
                        });
    answer.wait_for(milliseconds(200));
    return rejected.load();
  }));
  resume.set_value();
  cluster.ProposeUntilDone(command);
}

TEST(RaftNode, BatchedRequestsAreProcessedWithTheNextRequestOrAtTheEndOfTheBatch) {
  NodeCluster cluster(1);
  cluster.WaitForLeader();
  Server& server = cluster.at("node1");
  server.node.EndBatch();  // ending an empty batch must be harmless
  std::atomic<int> done{0};
  const auto count = [&](const auto& completed) { done += completed.ok() ? 1 : 0; };
  const Time deadline = server.loop.Now() + kTimeout;
  for (int i = 0; i < 5; ++i) server.node.Propose("x", deadline, count, Batching::kBatched);
  server.node.Read(deadline, count, Batching::kBatched);
  EXPECT_TRUE(cluster.Propose("node1", "y").ok());
  EXPECT_TRUE(Eventually([&] { return done == 6; })) << done;
  for (int i = 0; i < 5; ++i) server.node.Propose("z", deadline, count, Batching::kBatched);
  server.node.Read(deadline, count, Batching::kBatched);
  server.node.EndBatch();
  EXPECT_TRUE(Eventually([&] { return done == 12; })) << done;
}

TEST(RaftNode, TimingsCanChangeWhileItRuns) {
  NodeCluster cluster(3);
  cluster.WaitForLeader();
  for (const NodeId& id : cluster.ids()) cluster.at(id).node.SetTimings({milliseconds(400), milliseconds(40)});
  for (const NodeId& id : cluster.ids()) {
    EXPECT_TRUE(Eventually([&] { return cluster.at(id).node.status().timings.heartbeat == milliseconds(40); }));
  }
  cluster.ProposeUntilDone("a");
}

TEST(RaftNode, TailReturnsTheEndOfTheLog) {
  NodeCluster cluster(1);
  for (int i = 0; i < 5; ++i) cluster.ProposeUntilDone(std::to_string(i));
  std::promise<Entries> tail;
  cluster.at("node1").node.Tail(2, [&](Entries entries) { tail.set_value(std::move(entries)); });
  const Entries entries = tail.get_future().get();
  ASSERT_EQ(entries.size(), 2u);
  EXPECT_EQ(entries[1].data.view(), "4");
}

TEST(RaftNode, AFullDiskRejectsWritesKeepsAcknowledgedOnesAndRecovers) {
  FaultyDisk disk;
  NodeCluster cluster(1, &disk);
  cluster.ProposeUntilDone("before");
  disk.full = true;
  absl::Status rejected;
  size_t accepted = 1;
  EXPECT_TRUE(Eventually([&] {
    rejected = cluster.Propose("node1", std::string(4096, 'x')).status();
    if (rejected.ok()) ++accepted;
    return IsDiskFull(rejected);
  })) << rejected;
  EXPECT_TRUE(cluster.Read("node1").ok()) << "reads need no space";
  EXPECT_EQ(cluster.at("node1").state.commands().size(), accepted) << "exactly the acknowledged writes were applied";
  disk.full = false;
  cluster.ProposeUntilDone("after");
  EXPECT_EQ(cluster.at("node1").state.commands().back(), "after");
}

TEST(RaftNode, ALeaderWithAFullDiskIsReplacedByOneWithSpace) {
  FaultyDisk disk;
  NodeCluster cluster(3);
  const NodeId leader = cluster.WaitForLeader();
  cluster.Stop(leader);
  ASSERT_TRUE(cluster.Start(leader, &disk).ok());
  cluster.ProposeUntilDone("a");
  disk.full = true;
  for (int i = 0; i < 100; ++i) cluster.ProposeUntilDone(std::string(4096, 'x'));
  EXPECT_TRUE(Eventually([&] { return !cluster.at(leader).node.status().has_space; }));
  EXPECT_NE(cluster.WaitForLeader(), leader);
  disk.full = false;
  cluster.WaitForAgreement(101);
}

TEST(RaftNode, AFailedSyncIsFinalAndNothingIsAcknowledgedAfterIt) {
  FaultyDisk disk;
  NodeCluster cluster(1, &disk);
  cluster.ProposeUntilDone("kept");
  disk.syncs_fail = true;
  EXPECT_FALSE(cluster.Propose("node1", "never acknowledged").ok());
  disk.syncs_fail = false;
  EXPECT_TRUE(absl::IsUnavailable(cluster.Propose("node1", "too late").status()))
      << "the node does not recover without a restart";
  cluster.Crash("node1");
  ASSERT_TRUE(cluster.Start("node1").ok());
  cluster.ProposeUntilDone("restarted");
  EXPECT_EQ(cluster.at("node1").state.commands().front(), "kept");
}

class FatalWatcher : public NodeObserver {
 public:
  void OnEvent(const NodeEvent& event) override { fatal += std::holds_alternative<FatalError>(event) ? 1 : 0; }
  std::atomic<int> fatal{0};
};

// With a disk quota, a node may learn only during a sync that the disk is full. It must then stop with an error. A past
// bug left it running, but unable to vote or apply entries.
TEST(RaftNode, AFullDiskThatOnlyASyncDetectsStopsTheNodeAndIsReported) {
  InMemNetwork network;
  FaultyDisk disk;
  FatalWatcher watcher;
  NodeCluster directory(1);  // used only to get a node configuration with a data directory
  directory.Stop("node1");
  Server server(network, disk, directory.config("node1"), 1, &watcher);
  disk.sync_error = absl::StatusCode::kResourceExhausted;
  ASSERT_TRUE(server.node.Start().ok());
  disk.syncs_fail = true;
  EXPECT_TRUE(Eventually([&] { return watcher.fatal == 1; }));
  disk.syncs_fail = false;
  // Proposals must now fail with Unavailable. Retry, because the node's event loop may not have learned of the disk
  // failure yet.
  EXPECT_TRUE(Eventually([&] {
    std::promise<absl::Status> completed;
    server.node.Propose("x", server.loop.Now() + kTimeout,
                        [&](const absl::StatusOr<Applied>& applied) { completed.set_value(applied.status()); });
    const absl::Status outcome = completed.get_future().get();
    EXPECT_FALSE(outcome.ok());
    return absl::IsUnavailable(outcome);
  }));
  server.node.Stop();
}

// An observer that still saw the older status would conclude that the damage has already been repaired.
TEST(RaftNode, StatusShowsALostFileBeforeTheObserverHearsOfIt) {
  struct : NodeObserver {
    void OnEvent(const NodeEvent& event) override {
      if (std::holds_alternative<Corruption>(event) && !heard.exchange(true)) shown.set_value(node->status());
    }
    RaftNode* node = nullptr;
    std::atomic<bool> heard{false};
    std::promise<NodeStatus> shown;
  } watcher;
  std::future<NodeStatus> shown = watcher.shown.get_future();
  InMemNetwork network;
  const auto files = NewPosixFileSystem();
  NodeCluster directory(1);  // used only to get a node configuration with a data directory
  directory.Stop("node1");
  const NodeConfig config = directory.config("node1");
  Server server(network, *files, config, 1, &watcher);
  watcher.node = &server.node;
  ASSERT_TRUE(server.node.Start().ok());
  ASSERT_TRUE(Eventually([&] { return server.node.status().ready; }));

  std::filesystem::remove(config.data_dir + "/raft.wal");

  ASSERT_EQ(shown.wait_for(kTimeout), std::future_status::ready);
  EXPECT_NE(shown.get().file_damage, "");
  server.node.Stop();
}

// Detects if the node calls its observer from two threads at the same time.
class TurnWatcher : public NodeObserver {
 public:
  void OnStep(Time, const RaftCore&) override { Dwell(); }
  void OnEvent(const NodeEvent& event) override {
    if (!std::holds_alternative<CallFailed>(event)) return;
    Dwell();
    ++failures;
  }
  std::atomic<int> failures{0};
  std::atomic<bool> overlapped{false};

 private:
  // Sets `overlapped` if two threads are in this function at once. Lingers briefly to make that easier to catch.
  void Dwell() {
    if (inside_.exchange(true)) overlapped = true;
    for (int i = 0; i < 20; ++i) std::this_thread::yield();
    inside_ = false;
  }
  std::atomic<bool> inside_{false};
};

TEST(RaftNode, FailedCallsAreReportedOneAtATimeWhereverTheyFail) {
  InMemNetwork network;
  FaultyDisk disk;
  TurnWatcher watcher;
  NodeCluster directory(1);  // used only to get a node configuration with a data directory
  NodeConfig config = directory.config("node1");
  directory.Stop("node1");
  config.core.peers = {"nobody"};
  // This test needs RPCs that fail on a thread other than the event loop. Real vote requests do that, because the disk
  // thread sends them. Turn pre-vote off, so that the node sends them although its only peer is unreachable.
  config.core.protections.pre_vote = false;
  Server server(network, disk, config, 1, &watcher);
  ASSERT_TRUE(server.node.Start().ok());
  EXPECT_TRUE(Eventually([&] { return watcher.failures >= 5; }));
  EXPECT_FALSE(watcher.overlapped);
  server.node.Stop();
}

}  // namespace
}  // namespace raftly::testing
