// The writes and faults of one run of another library, as `raftly-lab test` generates and saves them:
//
//   {"snapshot_every": 4, "late_percent": 25, "late_ms": 2800, "experiment": {"format": 1, "nodes": 3, ...}}
//
// A script never names a program, so opening one cannot start anything.
#pragma once

#include <cstdint>
#include <string_view>

#include "absl/status/statusor.h"
#include "chaos/trace/experiment.h"
#include "lab/adapter/protocol.h"

namespace raftly::foreign {

inline constexpr int kMinNodes = 3;  // A library need not support smaller clusters.

struct Script {
  uint64_t snapshot_every = 0;  // 0: no snapshots
  // This share of the messages arrives up to `late_by` late, and is overtaken by others.
  int late_percent = 0;
  Duration late_by{};
  // This share of the messages arrives a second time, up to `late_by` after the first.
  int duplicate_percent = 0;
  // Uses only `nodes`, `seed`, `duration`, `timings` and the actions put, isolate, partition, cut, heal, crash and
  // start.
  Experiment experiment;
};

// Aims at leaders: a burst of writes and a fault follow each other within milliseconds. Uses only the faults that the
// greeting allows.
Script GenerateScript(uint64_t seed, const Greeting& greeting);

// Also fails if the script needs something that the greeting does not allow.
absl::StatusOr<Script> ParseScript(std::string_view text, const Greeting& greeting);
nlohmann::ordered_json ToJson(const Script& script);

}  // namespace raftly::foreign
