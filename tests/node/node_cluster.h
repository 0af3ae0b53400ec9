// A cluster of real nodes in one process, with real threads, files in a temporary directory, and an in-memory network.
//
//   NodeCluster cluster(3);
//   const NodeId leader = cluster.WaitForLeader();
//   EXPECT_TRUE(cluster.Propose(leader, "x").ok());
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "raft/env/posix_files.h"
#include "raft/env/string_state.h"
#include "raft/env/thread_loop.h"
#include "raft/node/raft_node.h"
#include "transport/inmem_transport.h"
#include "transport/network_proxy.h"
#include "transport/network_rules.h"

namespace raftly::testing {

// Timeout for operations that should succeed. It is far longer than any of them takes.
inline constexpr Duration kTimeout = std::chrono::seconds(30);

// A state machine that records the applied commands. The result of each command is its log index.
class Recorder : public StateMachine {
 public:
  std::string Apply(const Entry& entry) override;
  Format format() const override { return {"recorder", 1}; }
  std::unique_ptr<StateExporter> Save() override;
  std::unique_ptr<StateImporter> Load(uint32_t version, Index at) override;
  // Returns the recorded commands. Omits the empty entries that new leaders append.
  std::vector<std::string> commands() const;

 private:
  mutable Mutex mutex_;
  Index last_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::string> commands_ ABSL_GUARDED_BY(mutex_);
};

// All parts of one server. Destroying it without Stop simulates a crash of the process.
struct Server {
  Server(InMemNetwork& network, FileSystem& files, const NodeConfig& config, uint64_t seed, NodeObserver* observer);
  ~Server();

  ThreadLoop loop;
  ThreadLoop disk;
  ThreadLoop snapshots;
  ThreadLoop apply;
  NetworkRules rules;
  InMemTransport inner;
  NetworkProxy transport;
  Recorder state;
  RaftNode node;
  bool stopped = false;
};

class NodeCluster {
 public:
  explicit NodeCluster(int servers, FileSystem* files = nullptr, bool members_may_change = false);
  ~NodeCluster();

  // Starts the server. If `files` is given, the server uses that file system.
  absl::Status Start(const NodeId& id, FileSystem* files = nullptr);
  // Starts a server that is not a member of the cluster yet.
  absl::Status StartToJoin(const NodeId& id);
  void Stop(const NodeId& id);   // shuts the server down properly
  void Crash(const NodeId& id);  // stops the server like a killed process
  Server& at(const NodeId& id) { return *servers_.at(id); }
  bool running(const NodeId& id) const { return servers_.count(id) != 0; }
  const std::vector<NodeId>& ids() const { return ids_; }
  std::filesystem::path directory(const NodeId& id) const { return root_ / id; }
  NodeConfig& config(const NodeId& id) { return configs_.at(id); }

  // Disconnects a server from all others, until Heal is called.
  void Isolate(const NodeId& id);
  void Heal();

  // Waits until a majority of all servers reports the same leader, and returns it. That leader is never `other_than`.
  NodeId WaitForLeader(const NodeId& other_than = {});
  absl::StatusOr<Applied> Propose(const NodeId& id, const std::string& command, Duration timeout = kTimeout);
  // Requests a membership change from the current leader, and retries until a leader accepts it.
  void ChangeMembers(const std::function<absl::StatusOr<Members>(const Members& now)>& change);
  // Waits until all running members report exactly these voters.
  void WaitForMembers(const std::set<NodeId>& voters);
  // Proposes the command to the current leader, and retries until it succeeds.
  void ProposeUntilDone(const std::string& command);
  absl::Status Read(const NodeId& id, Duration timeout = kTimeout);
  // Waits until all running servers have applied the same commands, and at least `at_least` of them. Returns the
  // commands.
  std::vector<std::string> WaitForAgreement(size_t at_least);

 private:
  std::filesystem::path root_;
  std::unique_ptr<FileSystem> posix_;
  FileSystem& files_;
  InMemNetwork network_;
  std::vector<NodeId> ids_;
  std::map<NodeId, NodeConfig> configs_;
  std::map<NodeId, std::unique_ptr<Server>> servers_;
  uint64_t starts_ = 0;
};

// Waits until the condition is true. Returns false if that takes longer than kTimeout.
template <class Condition>
bool Eventually(Condition condition) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::yield();
  }
  return true;
}

}  // namespace raftly::testing
