// Runs one seed of the simulator: a cluster with random clients and faults. The verdict says whether the run passed.
//
//   const SimulationResult result = RunSimulation({.seed = 17});
//   if (result.verdict != Verdict::kPassed) std::cerr << result.violation;
//
// Deterministic: equal options give equal results, including the hash, on every machine. Thread-safe; several
// simulations may run in parallel.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/sim/settings.h"
#include "raft/core/config.h"

namespace raftly {

struct SimulationOptions {
  uint64_t seed = 1;
  // The safeguards that the nodes use. Tests switch some off, to prove that the simulator finds the resulting failures.
  Protections protections;
  bool trace = false;
  MembershipChangeMode members = MembershipChangeMode::kBySeed;
  BandwidthMode bandwidth = BandwidthMode::kBySeed;
};

enum class Verdict {
  kPassed,
  kSafety,    // a safety property was violated
  kLiveness,  // the cluster made no progress, or did not recover after all faults had ended
};

struct SimulationResult {
  Verdict verdict = Verdict::kPassed;
  std::string violation;  // a description of the violation; empty if the run passed
  uint64_t hash = 0;      // hash of all events
  uint64_t events = 0;
  Duration simulated{};
  size_t operations = 0;
  size_t member_changes = 0;       // number of committed configuration changes
  bool undecided = false;          // the linearizability checker reached its step limit without a result
  std::vector<std::string> trace;  // empty unless SimulationOptions::trace is set
};

// Returns the seed that RunSimulation uses for its SimCluster.
uint64_t ClusterSeedOf(uint64_t seed);

SimulationResult RunSimulation(const SimulationOptions& options);
// Like the overload above, but uses `settings` instead of deriving them from the seed. `options.protections` overrides
// `settings.protections`.
SimulationResult RunSimulation(const SimulationOptions& options, const Settings& settings);

}  // namespace raftly
