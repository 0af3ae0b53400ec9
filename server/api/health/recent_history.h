// A node's events and coarse measurements of the last 15 minutes. They are kept in memory, so a restart loses them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "base/mutex.h"
#include "raftly/time.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/health/health.h"

namespace raftly {

struct HistoryEvent {
  std::string type;  // a name for programs, such as "leader_elected"
  NodeId node = {};  // the node that the event is about; empty if the event is not about one node
  std::string text = {};
  Severity severity = Severity::kInfo;
  std::string kind = {};     // the kind of the problem that has begun or ended; empty for other events
  int64_t timestamp_ms = 0;  // Unix time; RecentHistory::Add replaces 0 with the current time
  int64_t since_ms = 0;      // when the problem that was found at `timestamp_ms` began; 0 for other events
  uint64_t term = 0;         // of an election; 0 for other events
};

// The measurements of one node for one interval of RecentHistory::kSampleInterval.
struct HistorySample {
  int64_t timestamp_ms = 0;  // the end of the interval, as Unix time
  uint64_t term = 0;
  uint64_t commit_index = 0;
  uint64_t lag = 0;  // how many committed entries the node lacked; 0 if that was unknown
  double reads_per_s = 0;
  double writes_per_s = 0;
  double errors_per_s = 0;  // client requests per second that ended with an HTTP status of 500 or above
  double write_ms = 0;      // mean time to answer a client's write
  double sync_ms = 0;       // mean time to sync the log
};

// Stores a bounded number of events and samples, and drops the oldest ones. Thread-safe.
class RecentHistory {
 public:
  static constexpr std::chrono::milliseconds kWindow = std::chrono::minutes(15);
  static constexpr std::chrono::milliseconds kSampleInterval{5'000};
  static constexpr size_t kMaxEvents = 1'000;
  static constexpr size_t kMaxTextBytes = 500;

  explicit RecentHistory(NodeId self) : self_(std::move(self)) {}

  // `now` is the time of the monotonic clock, which decides when the event or sample is forgotten.
  void Add(Time now, HistoryEvent event);
  void Add(Time now, const HistorySample& sample);

  // Returns the response to GET /api/history. Leaves out events and samples that are not newer than `since_ms`.
  std::string ToJson(Time now, int64_t since_ms) const;

 private:
  const NodeId self_;
  mutable Mutex mutex_;
  std::deque<std::pair<Time, HistoryEvent>> events_ ABSL_GUARDED_BY(mutex_);
  std::deque<std::pair<Time, HistorySample>> samples_ ABSL_GUARDED_BY(mutex_);
};

// Combines the nodes' responses to GET /api/history into the response to GET /api/cluster/history. An event that
// several nodes have recorded appears only once.
std::string MergeHistories(const FanOut::Bodies& bodies, int64_t now_ms);

}  // namespace raftly
