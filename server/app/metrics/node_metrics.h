// Metrics of the Raft node (docs/operations/monitor.md).
//
// The methods that update metrics run on the node's threads, so they must be fast. To save time, metrics are created in
// advance, and gauges that rarely change are written only when their value differs.
#pragma once

#include <atomic>
#include <vector>

#include "raft/state/observer.h"
#include "raftly/types.h"
#include "server/app/metrics/prometheus_helpers.h"

namespace raftly {

// A Prometheus metric with one counter per label value. All counters exist from the start, with the value 0.
class CounterVec {
 public:
  CounterVec(prometheus::Family<prometheus::Counter>& family, prometheus::Labels labels, const std::string& label,
             const std::vector<std::string>& values);
  void Increment(size_t value) { counters_[value]->Increment(); }

 private:
  std::vector<prometheus::Counter*> counters_;
};

class NodeMetrics : public NodeObserver {
 public:
  // How often a leader records the replication lag of each peer.
  static constexpr Duration kLagEvery = std::chrono::seconds(1);

  // `registry` must outlive this object.
  NodeMetrics(prometheus::Registry& registry, NodeId self);

  void OnRecovered(const Wal::OpenResult& opened, Duration took) override;
  void OnEvent(const NodeEvent& event) override {
    std::visit([this](const auto& one) { On(one); }, event);
  }
  void OnStep(Time now, const RaftCore& core) override;
  void OnApplied(const Entry& entry) override;
  void OnMembersChanged(const Members& members) override;

 private:
  void On(const RaftEvent& raft);
  void On(const CallFailed& event);
  void On(const LogSynced& event);
  void On(const StateLoaded& event);
  void On(const BatchApplied& event);
  void On(const ProposalCompleted& event);
  void On(const RepairEvent& event);
  void On(const RequestMisdirected& event);
  void On(const FatalError& event);
  void On(const auto&) {}

  // A gauge that remembers its value, so that setting the same value again costs nothing. Only one thread may set it.
  class Cached {
   public:
    explicit Cached(prometheus::Gauge& gauge) : gauge_(&gauge) {}
    void Set(uint64_t value) {
      if (value == value_) return;
      value_ = value;
      gauge_->Set(static_cast<double>(value));
    }

   private:
    prometheus::Gauge* gauge_;
    uint64_t value_ = 0;
  };

  struct Peer {
    NodeId id;
    prometheus::Histogram* lag;
    Cached lag_entries;
    Cached in_flight;
    Cached bytes_in_flight;
    Cached bandwidth;
    CounterVec failures;

    void ResetGauges() {
      for (Cached* gauge : {&lag_entries, &in_flight, &bytes_in_flight, &bandwidth}) gauge->Set(0);
    }
  };

  Peer AddPeer(const NodeId& peer);
  void WatchPeers(Time now, const RaftCore& core);
  void StopLeading();
  void CountFailure(const NodeId& peer, size_t kind);

  // Declare this before committed_index_, so that a scrape reads it first. Otherwise a scrape could show more entries
  // applied than committed.
  prometheus::Gauge& applied_index_;
  prometheus::Gauge& committed_index_;
  prometheus::Gauge& recovery_duration_;
  prometheus::Counter& elections_;
  prometheus::Counter& leader_changes_;
  prometheus::Counter& log_entries_;
  prometheus::Counter& repaired_entries_;
  prometheus::Histogram& wal_fsync_duration_;
  prometheus::Histogram& append_batch_entries_;
  prometheus::Histogram& apply_duration_;
  prometheus::Histogram& proposal_duration_;
  CounterVec proposals_;
  CounterVec rejected_;
  prometheus::Family<prometheus::Histogram>& lags_;
  prometheus::Family<prometheus::Gauge>& lag_entries_;
  prometheus::Family<prometheus::Gauge>& in_flight_;
  prometheus::Family<prometheus::Gauge>& bytes_in_flight_;
  prometheus::Family<prometheus::Gauge>& bandwidth_;
  prometheus::Family<prometheus::Counter>& failures_;
  prometheus::Gauge& members_;
  prometheus::Gauge& learners_;
  prometheus::Gauge& changing_;
  prometheus::Gauge& state_;  // not Cached, because any thread may report a FatalError

  // The following fields are used only on the node's event loop, and while the node starts.
  Cached current_term_;
  const NodeId self_;
  // The metrics of each current peer, in the same order as RaftCore::progress (by node id). A peer that leaves the
  // cluster is dropped from this list, but its metrics stay in the Prometheus registry.
  std::vector<Peer> peers_;
  Term last_leaders_term_;
  bool leads_ = false;
  Time next_lag_{};  // when this node, as leader, next records the replication lag
  Index base_at_election_;

  std::atomic<bool> disk_failed_{false};
};

}  // namespace raftly
