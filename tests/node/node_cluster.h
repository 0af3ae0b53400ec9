// A ThreadCluster in a temporary directory, with functions that wait for it and fail the test after a timeout.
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
#include "chaos/threads/thread_cluster.h"
#include "raft/env/posix_files.h"
#include "raftly/advanced/string_state.h"

namespace raftly::testing {

// Timeout for operations that should succeed. It is far longer than any of them takes.
inline constexpr Duration kTimeout = std::chrono::seconds(30);

// A state machine that records the applied commands. The result of each command is its log index.
class Recorder : public RawStateMachine {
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

using Server = ThreadNode<Recorder>;

class NodeCluster : public ThreadCluster<Recorder> {
 public:
  explicit NodeCluster(int servers, FileSystem* files = nullptr, bool members_may_change = false);
  ~NodeCluster();

  // Starts the server. If `files` is given, the server uses that file system.
  absl::Status Start(const NodeId& id, FileSystem* files = nullptr);
  // Starts a server that is not a member of the cluster yet.
  absl::Status StartToJoin(const NodeId& id);

  // Disconnects a server from all others, until Heal is called.
  void Isolate(const NodeId& id);
  void Heal();

  // Waits until a majority of all servers reports the same leader, and returns it. That leader is never `other_than`.
  NodeId WaitForLeader(const NodeId& other_than = {});
  absl::StatusOr<Applied> Propose(const NodeId& id, const std::string& command, Duration timeout = kTimeout) {
    return ThreadCluster::Propose(id, command, timeout);
  }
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
  std::unique_ptr<FileSystem> posix_;
  FileSystem& files_;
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
