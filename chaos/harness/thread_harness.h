// A test cluster on real threads, with real files in a temporary directory. It uses the server's node, log and
// executors, and an in-memory network. It is slower than SimHarness, and its runs cannot be repeated exactly. It
// confirms that scenarios have the same results outside the simulator.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "chaos/harness/cluster_harness.h"
#include "chaos/harness/crashable_files.h"
#include "chaos/threads/thread_cluster.h"
#include "server/kv/store/kv_store.h"

namespace raftly {

class ThreadHarness : public ClusterHarness {
 public:
  // Creates a directory inside the system's temporary directory. The destructor removes it.
  ThreadHarness(const HarnessOptions& options, Timeline& timeline);
  ~ThreadHarness() override;

  absl::Status Start(int node) override;
  void Stop(int node) override;
  void Crash(int node) override;
  bool up(int node) const override { return cluster_.running(id(node)); }

  void Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) override;
  void Read(int node, const std::string& key, Duration timeout, ReadCallback done) override;
  std::optional<std::string> ReadStale(int node, const std::string& key) const override;

  NodeStatus status(int node) const override;
  void SetTimings(int node, Timings timings) override;

  Time now() const override;
  bool RunUntil(const Condition& condition, Duration limit) override;
  void After(Duration delay, Task task) override;

  NetworkRules& rules(int node) override { return At(node).rules; }
  FileSystem& disk(int node) override { return At(node).files; }
  std::string WalPath(int node) const override;

 protected:
  void FetchLogTail(int node, absl::AnyInvocable<void(Entries)> done) override;

 private:
  class Inbox;
  class Observer;
  // The machine that one node runs on. Its files and injected network faults remain when the node stops or crashes.
  struct Machine {
    Machine(ThreadHarness& harness, int node);
    NetworkRules rules;
    CrashableFiles files;
    std::unique_ptr<NodeObserver> observer;
  };

  Machine& At(int node) { return *machines_[static_cast<size_t>(node)]; }
  ThreadNode<KvStore>& Process(int node) const { return cluster_.at(id(node)); }
  void RunDueTimers();

  ThreadLoop clock_;  // used only to read the time
  const Time began_;
  // Tasks that the nodes' threads post to the thread that drives the harness. Shared with callbacks that may outlive
  // the harness.
  const std::shared_ptr<Inbox> inbox_;
  std::vector<std::unique_ptr<Machine>> machines_;
  ThreadCluster<KvStore> cluster_;
  std::multimap<Time, Task> timers_;
};

}  // namespace raftly
