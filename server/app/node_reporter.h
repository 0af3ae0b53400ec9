// Watches this node and its clients. Produces the node's report for the health assessment, and records the node's
// events and measurements in its history.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/mutex.h"
#include "raft/state/observer.h"
#include "server/api/api.h"
#include "server/app/config/credentials.h"
#include "server/app/config/options.h"
#include "server/app/metrics/process_metrics.h"
#include "server/kv/kv_replica.h"

namespace raftly {

class NodeReporter : public NodeObserver {
 public:
  // Arguments passed by reference must outlive this object. `peer_port_error` returns why the gRPC port accepts no
  // connections, or an empty string. `check_connection` returns whether this node is connected to a peer. The caller
  // must add this object to the replica's observers.
  NodeReporter(const Options& options, const Credentials& credentials, KvReplica& replica, Api& api,
               std::function<std::string()> peer_port_error, std::function<bool(const NodeId&)> check_connection);

  // Returns the node's current report. A call also adds a sample to the history if one is due, so call this function at
  // least once per second. Thread-safe.
  NodeReport Report();
  // Counts a response of the HTTP API if the request came from a client of the key-value store. Thread-safe.
  void OnRequestCompleted(const CompletedRequest& served);

  void OnEvent(const NodeEvent& event) override {
    std::visit([this](const auto& one) { On(one); }, event);
  }
  void OnStep(Time now, const RaftCore& core) override;

 private:
  void On(const RaftEvent& raft);
  void On(const LogSynced& event);
  void On(const ProposalCompleted& event);
  void On(const FatalError& event);
  void On(const Corruption& corruption);
  void On(const SnapshotAttempted& event);
  void On(const auto&) {}

  // Counts operations and adds up their durations. Thread-safe.
  struct Tally {
    std::atomic<uint64_t> count = 0;
    std::atomic<uint64_t> microseconds = 0;

    void Add(Duration took);
  };
  // The values of all counters at one moment. The difference between two readings gives a rate or a mean.
  struct Reading {
    Time at;
    Term term;
    Index commit;
    uint64_t terms, requests, reads, errors, unexcused_errors, writes, write_us, syncs, sync_us;
  };

  Reading Read(Time now, const NodeStatus& status) const;
  // Returns the newest stored reading that is at least `age` old, or the oldest reading if none is that old.
  const Reading& ReadingBefore(Time now, Duration age) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Store(const Reading& reading) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  std::map<NodeId, PeerReport> DescribePeers(Time now, const NodeStatus& status) const
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  FailedRequests DescribeFailures(const Reading& current) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  FilesReport DescribeFiles(Time now, const NodeStatus& status) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  ProcessReport DescribeProcess();
  void Record(HistoryEvent event);

  const Options& options_;
  const Credentials& credentials_;
  KvReplica& replica_;
  Api& api_;
  const std::function<std::string()> peer_port_error_;
  const std::function<bool(const NodeId&)> check_connection_;

  std::atomic<uint64_t> terms_ = 0;     // how many times this node's term has changed
  std::atomic<uint64_t> requests_ = 0;  // client requests, without those of the dashboard
  std::atomic<uint64_t> reads_ = 0;
  std::atomic<uint64_t> errors_ = 0;
  // The last moment at which an election or a known problem explained why client requests fail.
  std::atomic<Time> excused_at_ = Time::min();
  std::atomic<uint64_t> unexcused_errors_ = 0;  // failed client requests that began after `excused_at_`
  std::atomic<uint64_t> last_error_status_ = 0;
  Tally writes_;
  Tally syncs_;
  std::atomic<Time> leaderless_since_;          // kNever while this node knows a leader
  std::atomic<Time> disk_busy_since_ = kNever;  // kNever while the disk has nothing to write
  // When this node last rejected a write because of a memory limit, and how much memory its data needed then.
  std::atomic<Time> memory_rejected_at_ = Time::min();
  std::atomic<uint64_t> memory_rejected_with_ = 0;

  // The following five fields hold what the Raft node last showed to this observer. Only the node's loop uses them.
  std::optional<Term> term_;
  Term unreported_vote_;  // the term of this node's latest vote, until the node has learned who won
  Index stable_;
  std::optional<Index> configuration_index_;
  Configuration configuration_;  // the latest configuration that was not joint

  mutable Mutex mutex_;
  std::deque<Reading> readings_ ABSL_GUARDED_BY(mutex_);  // about one reading per second for the last minute
  Reading sampled_ ABSL_GUARDED_BY(mutex_);               // the reading from which the latest sample was computed
  int64_t sample_timestamp_ms_ ABSL_GUARDED_BY(mutex_) = 0;
  Term checked_term_ ABSL_GUARDED_BY(mutex_);  // the term in which the connection to the leader was last checked
  Time leader_unreachable_since_ ABSL_GUARDED_BY(mutex_) = kNever;
  Time snapshot_due_since_ ABSL_GUARDED_BY(mutex_) = kNever;
  std::string reached_at_ ABSL_GUARDED_BY(mutex_);      // see NodeReport::grpc
  std::string stored_address_ ABSL_GUARDED_BY(mutex_);  // this node's gRPC address in the configuration
  Index stored_by_ ABSL_GUARDED_BY(mutex_);             // the log's last index when that address was first seen
  std::string snapshot_error_ ABSL_GUARDED_BY(mutex_);
  std::string last_file_damage_ ABSL_GUARDED_BY(mutex_);
  Time file_damaged_at_ ABSL_GUARDED_BY(mutex_) = Time::min();

  const ProcessMetrics process_metrics_;
  Mutex process_mutex_;
  ProcessReport process_ ABSL_GUARDED_BY(process_mutex_);
  Time measure_process_at_ ABSL_GUARDED_BY(process_mutex_) = Time::min();
};

}  // namespace raftly
