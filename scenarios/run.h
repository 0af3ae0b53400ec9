// One run of a scenario on a test cluster: its results, and the operations that a script can use.
//
//   Run run(harness);
//   if (!run.Assemble()) return;                       // starts all nodes and waits until they agree
//   auto isolation = run.inject.Isolate(run.harness.leader());
//   run.Expect(n == 0, "nothing commits without a quorum");
//   run.Set("isolated_commits", n);
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/harness/clients.h"
#include "chaos/harness/cluster_harness.h"
#include "chaos/harness/fault_injector.h"
#include "chaos/kv/guarantees.h"

namespace raftly {

class Run {
 public:
  using Operations = std::vector<size_t>;

  using OnTell = std::function<void(const std::string& clause)>;

  explicit Run(ClusterHarness& on, OnTell on_tell = nullptr)
      : harness(on), inject(on), clients(on), on_tell_(std::move(on_tell)) {}

  ClusterHarness& harness;
  FaultInjector inject;
  Clients clients;

  // ---- Verdicts

  // Records a failed precondition if `holds` is false, which makes the run inconclusive. Returns `holds`.
  bool Need(bool holds, const std::string& what);
  // Records a failed expectation if `holds` is false. That fails the scenario, unless this run has turned off the
  // safety mechanism under test.
  void Expect(bool holds, const std::string& what);
  // Adds a result to the summary of the run.
  template <class Value>
  void Set(const std::string& key, const Value& value) {
    summary_.emplace_back(key, absl::StrCat(value));
  }

  // Adds a step to the story of the run, for what only the script knows: why the network changes, or what it does to a
  // disk. `clause` is a sentence without its capital letter and its full stop.
  void Tell(const std::string& clause) const {
    if (on_tell_) on_tell_(clause);
  }

  // ---- Steps of a script
  // If one of these steps fails or times out, it returns false and records a failed precondition (see Need).
  bool Start(int node);
  // Starts all nodes that are down, and waits until all nodes have the same leader and the same log.
  bool Assemble();
  // Waits until all running nodes follow one leader and have the same log, completely committed and applied.
  bool Agree();
  bool WaitForLeader(const ClusterHarness::Condition& acceptable, const std::string& what);
  // Sends numbered puts at intervals of `every`, without waiting for responses. Ask(node, "k", "v", 2, every) sends
  // k1=v and k2=v. The clients wait for longer than any scenario lasts.
  Operations Ask(int node, const std::string& key, const std::string& value, int count, Duration every);
  // Sends numbered puts (k1=v, k2=v, ...), each after the previous one was acknowledged.
  bool Put(int node, const std::string& key, const std::string& value, int from, int to);
  // Writes entries until `node`, which must be the leader, has committed everything up to `index`.
  bool CommitUpTo(int node, Index index);
  // Waits for the responses to `writes`, and repeats at the current leader each write that was not acknowledged.
  bool RepeatUnacknowledged(const Operations& writes);
  // Reads `key` at the current leader, so that the story shows what a client finds there.
  bool Get(const std::string& key);

  int CountAcknowledged(const Operations& operations) const;
  bool AllAnswered(const Operations& operations) const;
  // Returns how many of the writes in `operations` the log contains.
  int CountIn(const Entries& log, const Operations& operations) const;
  std::string Milliseconds(Time time) const {
    return absl::StrCat(time.time_since_epoch() / std::chrono::milliseconds(1), "ms");
  }

  // Runs the final checks, such as for lost writes and linearizability. Before that, heals the network, starts all
  // nodes that are down, and reads all keys through the leader.
  void Examine();

  const std::vector<std::pair<std::string, std::string>>& summary() const { return summary_; }
  const std::vector<std::string>& unmet() const { return unmet_; }
  const std::vector<std::string>& broken() const { return broken_; }
  const std::vector<Anomaly>& anomalies() const { return anomalies_; }

 private:
  bool HasConverged() const;
  bool PutAndWait(int node, const std::string& key, const std::string& value);
  void ReadBack(int leader);

  const OnTell on_tell_;
  std::vector<std::pair<std::string, std::string>> summary_;
  std::vector<std::string> unmet_;   // failed preconditions
  std::vector<std::string> broken_;  // failed expectations
  std::vector<Anomaly> anomalies_;
};

}  // namespace raftly
