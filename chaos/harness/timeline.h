// A record of one run: the injected faults and what the nodes did, each with its time.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "raftly/time.h"

namespace raftly {

struct Observation {
  Time at;
  std::string what;
};

// Timestamped notes about a test run, in the order in which they were added. On real threads (ThreadHarness), the
// timestamps can be slightly out of order. Not thread-safe: use it only on the thread that calls the test harness.
class Timeline {
 public:
  void Note(Time at, std::string what) { observations_.push_back({at, std::move(what)}); }
  const std::vector<Observation>& observations() const { return observations_; }

 private:
  std::vector<Observation> observations_;
};

}  // namespace raftly
