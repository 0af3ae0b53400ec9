// Counts a node's events for NodeOptions::on_metrics. A metric has the name, unit and labels that it has in
// raftly-server, if the server has it too.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "raft/node/node_status.h"
#include "raft/state/observer.h"
#include "raftly/node.h"

namespace raftly {

// The values of the label `outcome` of raftly_proposals_total, and of the label `place` of raftly_corruptions_total.
const std::vector<std::string>& ProposalOutcomeNames();
const std::vector<std::string>& CorruptionPlaceNames();
// Returns a position in ProposalOutcomeNames. A shutdown and a failure of the node both give the status Unavailable, so
// `node_failed` is needed to tell them apart.
size_t OutcomeOf(const absl::Status& status, bool node_failed);
// Returns the value of raftly_state.
double StateNumber(Role role);

// Thread-safe.
class EventCounters : public NodeObserver {
 public:
  void OnEvent(const NodeEvent& event) override;
  // Returns the counters, together with the gauges of `status`. `raft` adds what the application cannot see there.
  std::map<std::string, double> Collect(const Node::Status& status, const NodeStatus& raft) const;

 private:
  struct Durations {
    void Add(Duration took) {
      ++count;
      seconds += std::chrono::duration<double>(took).count();
    }
    double count = 0;
    double seconds = 0;
  };

  mutable Mutex mutex_;
  std::vector<double> outcomes_ ABSL_GUARDED_BY(mutex_) = std::vector<double>(ProposalOutcomeNames().size());
  std::vector<double> corruptions_ ABSL_GUARDED_BY(mutex_) = std::vector<double>(CorruptionPlaceNames().size());
  Durations proposals_ ABSL_GUARDED_BY(mutex_);
  Durations log_syncs_ ABSL_GUARDED_BY(mutex_);
  Durations snapshots_ ABSL_GUARDED_BY(mutex_);
  double failed_snapshots_ ABSL_GUARDED_BY(mutex_) = 0;
  double installed_snapshots_ ABSL_GUARDED_BY(mutex_) = 0;
  double leader_changes_ ABSL_GUARDED_BY(mutex_) = 0;
  Term counted_term_ ABSL_GUARDED_BY(mutex_);  // of the last leader in leader_changes_
  bool failed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace raftly
