// Simulated clients that send an application's reads and writes to a simulated cluster. They record all operations and
// responses for the linearizability check.
#pragma once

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
  // The number of writes that were both requested and acknowledged after `since`.
  int AcknowledgedSince(Time since) const;

 private:
  class Client;
  friend class Client;

  void ScheduleLargeValue();
  void FindUnknownWritesInLog(sim::History& history) const;

  SimScheduler& scheduler_;
  SimCluster& cluster_;
  const Settings settings_;
  std::vector<std::unique_ptr<Client>> clients_;
  sim::History history_;
  uint64_t operation_count_ = 0;
  bool commands_changed_ = false;  // whether Application::BeforePropose has changed any command
  bool ending_ = false;
};

}  // namespace raftly
