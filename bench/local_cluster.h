// The cluster of the benchmarks. Its nodes sync real files, and their state machine does nothing.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "bench/raw_sync.h"
#include "chaos/threads/thread_cluster.h"
#include "raft/env/posix_files.h"
#include "raftly/advanced/check.h"
#include "raftly/advanced/string_state.h"

namespace raftly::bench {

class Sink : public RawStateMachine {
 public:
  std::string Apply(const Entry&) override { return {}; }
  Traits traits() const override { return {.is_quick = true}; }
  Format format() const override { return {"sink", 1}; }
  std::unique_ptr<StateExporter> Save() override { return NewStringStateExporter({}); }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
    return NewStringStateImporter([](const std::string&) { return absl::OkStatus(); });
  }
};

class LocalCluster {
 public:
  explicit LocalCluster(size_t nodes, Timings timings = {}) : cluster_(nodes, directory_.Path("")) {
    for (const NodeId& id : cluster_.ids()) {
      cluster_.config(id).core.timings = timings;
      Restart(id);
    }
  }

  // Waits until a leader has committed an entry, and returns that leader.
  NodeId AwaitLeader() {
    for (;; std::this_thread::yield()) {
      for (const auto& [id, process] : cluster_.running()) {
        if (process->node.status().role == Role::kLeader && Propose(id, "first")) return id;
      }
    }
  }
  RaftNode& node(const NodeId& id) { return cluster_.at(id).node; }
  // Waits for the result, and returns whether the command was applied.
  bool Propose(const NodeId& id, const std::string& command) {
    return cluster_.Propose(id, command, std::chrono::seconds(5)).ok();
  }
  void Crash(const NodeId& id) { cluster_.Crash(id); }
  void Restart(const NodeId& id) { RAFTLY_CHECK(cluster_.Start(id, *files_).ok(), "a benchmark node does not start"); }

 private:
  ScratchDirectory directory_;
  const std::unique_ptr<FileSystem> files_ = NewPosixFileSystem();
  ThreadCluster<Sink> cluster_;
};

}  // namespace raftly::bench
