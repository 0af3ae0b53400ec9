// Runs one seed of the simulator: a cluster with random clients and faults. The verdict says whether the run passed.
//
//   const SimulationResult result = RunSimulation(sim::FactoryOf<BankTest>(), {.seed = 17});
//   if (result.verdict != Verdict::kPassed) std::cerr << result.violation;
//
// Deterministic: equal options give equal results, including the hash, on every machine. Thread-safe; several
// simulations may run in parallel.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "chaos/checkers/violation.h"
#include "chaos/sim/settings.h"
#include "raftly/advanced/config.h"
#include "raftly/sim/any_application.h"

namespace raftly {

class SimObserver;

struct SimulationOptions {
  uint64_t seed = 1;
  // The safeguards that the nodes use. Tests switch some off, to prove that the simulator finds the resulting failures.
  Protections protections;
  bool trace = false;
  MembershipChangeMode members = MembershipChangeMode::kBySeed;
  BandwidthMode bandwidth = BandwidthMode::kBySeed;
  bool quiet_phase = true;  // whether the cluster must recover after the faults; if false, the run ends with the faults
  SimObserver* observer = nullptr;  // receives every event of the run
  bool extra_runs = true;           // see SimulationResult::has_extra_run
};

enum class Verdict {
  kPassed,
  kSafety,    // a safety property was violated
  kLiveness,  // the cluster made no progress, or did not recover after all faults had ended
};

struct SimulationResult {
  Verdict verdict = Verdict::kPassed;
  std::optional<Violation> first_violation;  // nullopt if the run passed
  std::string violation;                     // its text for people; empty if the run passed
  // Set if disk damage was so severe that the run could not check everything: it left the fault model, or the cluster
  // stopped safely because too few copies were left.
  bool outside_fault_model = false;
  bool too_few_copies = false;
  // Tells the author of the application where to look. Empty if the violation has no typical cause in applications.
  std::string advice;
  // For a history that is not linearizable: the numbers of the operations that the violation names. The last one is the
  // operation whose response the search could not explain.
  std::vector<uint64_t> contradicting;
  // The response that the model expects for the last operation in `contradicting`, if the model can tell.
  std::optional<std::string> expected_response;
  // Hash of all committed commands, of the digest after each of them, and of the events of the seed's further runs.
  uint64_t state_hash = 0;
  uint64_t faults = 0;  // see Nemesis::faults
  uint64_t hash = 0;    // hash of all events
  uint64_t events = 0;
  Duration simulated{};
  size_t operations = 0;
  size_t member_changes = 0;  // number of committed configuration changes
  // Set if the linearizability checker reached its step limit without a result. The text names the keys.
  std::optional<std::string> undecided;
  // True if the run passed and a second one followed, with a cluster that was restored from a backup. The verdict is
  // then that of the second run. `hash`, `events` and `faults` still describe the first, which the lab can repeat.
  bool restored = false;
  // Likewise, if another kind of run followed (stream_run.h, bootstrap_run.h).
  bool has_extra_run = false;
  std::vector<std::string> trace;  // empty unless SimulationOptions::trace is set
};

// Returns the seed that RunSimulation uses for its SimCluster.
uint64_t ClusterSeedOf(uint64_t seed);

SimulationResult RunSimulation(const sim::ApplicationFactory& factory, const SimulationOptions& options);
// Like the overload above, but uses `settings` instead of deriving them from the seed. `options.protections` overrides
// `settings.protections`.
SimulationResult RunSimulation(const sim::ApplicationFactory& factory, const SimulationOptions& options,
                               const Settings& settings);

}  // namespace raftly
