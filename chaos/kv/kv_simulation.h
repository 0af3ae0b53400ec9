// Runs the simulator with the key-value server as its application.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "chaos/kv/kv_application.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/simulation.h"

namespace raftly {

inline SimulationResult RunSimulation(const SimulationOptions& options, const Settings& settings) {
  return RunSimulation(sim::FactoryOf<KvApplication>(options.protections), options, settings);
}
inline SimulationResult RunSimulation(const SimulationOptions& options) {
  return RunSimulation(sim::FactoryOf<KvApplication>(options.protections), options);
}

// Owns the application of a KvCluster. As a base class, it is constructed before the SimCluster and destroyed after it.
class KvApplicationOwner {
 public:
  const KvApplication& kv_application() const { return *application_; }

 protected:
  explicit KvApplicationOwner(std::unique_ptr<KvApplication> application)
      : application_(application.get()), erased_(sim::Erase(std::move(application))) {}
  sim::AnyApplication& erased() { return *erased_; }

 private:
  const KvApplication* const application_;
  const std::unique_ptr<sim::AnyApplication> erased_;
};

// A simulated cluster whose nodes run the key-value state machine.
class KvCluster : public KvApplicationOwner, public SimCluster {
 public:
  KvCluster(SimScheduler& scheduler, SafetyChecker& checker, const Settings& settings, uint64_t seed, Trace trace)
      : KvApplicationOwner(std::make_unique<KvApplication>(ProfileOf(settings), settings.protections)),
        SimCluster(scheduler, checker, erased(), settings, seed, std::move(trace)) {}

  const KvMachine& machine(int node) const { return AsKvMachine(SimCluster::machine(node)); }
};

}  // namespace raftly
