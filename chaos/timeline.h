// A record of one run: the injected faults and what the nodes did, each with its time.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "raft/core/time.h"

namespace raftly {

struct Observation {
  Time at;
  std::string what;
};

// The observations of a run, in the order in which they were added. With a ThreadHarness, their times can be slightly
// out of order. Not thread-safe: call it from the same thread as the harness.
class Timeline {
 public:
  void Note(Time at, std::string what) { observations_.push_back({at, std::move(what)}); }
  const std::vector<Observation>& observations() const { return observations_; }

 private:
  std::vector<Observation> observations_;
};

}  // namespace raftly
