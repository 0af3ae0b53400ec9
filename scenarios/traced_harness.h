// A simulated cluster that records its run as a trace of the lab, so that the lab's narrators can tell it as a story.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "chaos/harness/sim_harness.h"
#include "chaos/story/story.h"
#include "lab/run/kv_trace.h"

namespace raftly {

class TracedHarness : public SimHarness {
 public:
  // `timeline` and `trace` must outlive the harness.
  TracedHarness(const HarnessOptions& options, Timeline& timeline, KvTrace& trace);

  void Crash(int node) override;
  void Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) override;
  void Read(int node, const std::string& key, Duration timeout, ReadCallback done) override;

 private:
  struct Writer {
    int client = 0;
    int attempts = 0;
  };

  KvTrace& trace_;
  int clients_ = 0;                        // as in an experiment, each operation has a client of its own
  std::map<std::string, Writer> writers_;  // by command, so that the story can tell when a client repeats its write
  uint64_t crashes_ = 0;
};

// Returns the steps of the run from its first fault on, and highlights the first write of `watched_key` after that
// fault. `experiment` must have the run's nodes, timings and protections.
Story StoryOf(const Trace& trace, const Experiment& experiment, const std::string& watched_key);

}  // namespace raftly
