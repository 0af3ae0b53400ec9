// Simulated clients that send an application's reads and writes to a simulated cluster. They record all operations and
// responses for the linearizability check.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "chaos/sim/sim_cluster.h"

namespace raftly {

class Workload {
 public:
  Workload(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings);
  ~Workload();

  // Begin() starts the clients. After End(), they complete their current operations but start no new ones.
  void Begin();
  void End() { ending_ = true; }

  // All operations so far. Operations without a response have an unknown outcome.
  sim::History history() const;
  // The number of writes that were requested after `since`, were committed and succeeded (Application::Succeeded).
  int SucceededSince(Time since) const;

 private:
  class Client;
  friend class Client;

  // The simulator uses these facts to find a write of unknown outcome in the log.
  struct Attempts {
    Index committed_before;        // the highest committed index when the client began the write
    std::vector<uint64_t> hashes;  // the hash of each proposed command that may have entered the log
    bool has_request_id = false;
  };

  void ScheduleLargeValue();
  void FindFirstAttemptsInLog(sim::History& history) const;
  void FindUnknownWritesInLog(sim::History& history) const;

  SimScheduler& scheduler_;
  SimCluster& cluster_;
  const Settings settings_;
  std::vector<std::unique_ptr<Client>> clients_;
  sim::History history_;
  uint64_t operation_count_ = 0;
  std::map<uint64_t, Attempts> attempts_;  // by Operation::number; for writes of unknown outcome or with an id
  bool ending_ = false;
};

}  // namespace raftly
