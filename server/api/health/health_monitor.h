// Keeps an up-to-date assessment of the cluster's health, by asking every node for its report in the background.
// Requests for the health or the metrics get the latest assessment, so they never wait for another node.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "raft/env/executor.h"
#include "raft/node/node_status.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/health/assessment.h"
#include "server/api/health/recent_history.h"

namespace raftly {

class HealthMonitor {
 public:
  static constexpr std::chrono::milliseconds kInterval{400};  // how often the nodes are asked for their reports

  struct Dependencies {
    EventLoop& loop;
    FanOut& fan_out;
    PeerClientInterface& peers;
    RecentHistory& history;  // receives an event when a problem begins or ends
    std::function<NodeStatus()> status;
    std::function<NodeReport()> own_report;
    std::function<void(const ClusterHealth&)> on_assessed;
    RemedyFormatter remedy_formatter = {};
  };

  // Stop the event loop and the FanOut before destroying the monitor, because their threads call the monitor.
  explicit HealthMonitor(Dependencies dependencies) : dependencies_(std::move(dependencies)) {}

  // Makes the first assessment, and schedules the following ones. Call it once, after the Raft node has started.
  void Start();
  // Returns the latest assessment, or null before Start. Thread-safe.
  std::shared_ptr<const ClusterHealth> health() const;

 private:
  struct PolledPeer {
    Time heard_at;  // when the peer last sent a report, or when the peer was first asked for one
    Time next_request = Time::min();
    bool request_in_flight = false;
    std::optional<NodeReport> report = {};
    std::string error = {};
    bool rejected = false;
    bool certificate_rejected = false;
    bool other_cluster = false;
  };
  struct TrackedProblem {
    HealthProblem problem;
    Time first_seen;
    int64_t found_ms = 0;   // `first_seen` as Unix time
    bool recorded = false;  // the history has an event for the beginning of the problem
  };

  void Poll();
  void RequestReport(const NodeId& node, Duration timeout);
  void OnResponse(const NodeId& node, const PeerResponse& answer);
  void Refresh();
  void ExcuseSuspension();
  std::shared_ptr<const ClusterHealth> Assess();
  void RecordChanges(const ClusterHealth& health);

  const Dependencies dependencies_;
  // Once the monitor has started, only tasks on its event loop use the next four fields.
  bool collecting_ = false;  // the peers were just asked for reports, and an assessment is scheduled
  Time awake_at_;            // when the monitor last checked whether the process had been suspended
  std::map<NodeId, PolledPeer> peers_;
  std::vector<TrackedProblem> tracked_;  // the problems of the previous assessment

  mutable Mutex mutex_;
  std::shared_ptr<const ClusterHealth> health_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
