// The command line of raftly-sim.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/sim/settings.h"
#include "raft/core/config.h"

namespace raftly {

struct SimOptions {
  uint64_t first_seed = 1;
  uint64_t last_seed = 100;
  bool trace = false;
  bool hashes = false;         // print the hash of all events of each run
  uint64_t minutes = 0;        // if not 0, ignore last_seed and keep running seeds for this many real minutes
  uint64_t threads = 0;        // number of seeds that run in parallel; 0: one per core
  uint64_t verify_every = 16;  // check determinism by running every n-th seed twice; 0: never
  Protections protections;     // all protections are enabled, except those named by --without
  MembershipChangeMode members = MembershipChangeMode::kBySeed;
  BandwidthMode bandwidth = BandwidthMode::kBySeed;
  bool experiment = false;  // if true, print the run of first_seed as JSON input for raftly-lab
  std::string pages;        // directory for HTML pages of the seeds that fail; empty: none
  bool help = false;
};

extern const char* const kSimUsage;

// Returns InvalidArgument with the flag and the value if an argument is wrong. Flags may begin with one or two dashes,
// and their value may follow after a space or after `=`.
absl::StatusOr<SimOptions> ParseSimOptions(const std::vector<std::string>& arguments);

}  // namespace raftly
