#include "server/app/metrics/snapshot_metrics.h"

#include <chrono>

#include "base/clock.h"

namespace raftly {
namespace {

prometheus::Family<prometheus::Counter>& TakenFamily(prometheus::Registry& registry) {
  return prometheus::BuildCounter()
      .Name("raftly_snapshots_total")
      .Help("Attempts of this node to take a snapshot, by outcome")
      .Register(registry);
}

// The label values for the phases of sending a snapshot, in the order of SnapshotTransferEvent::Phase.
std::vector<std::string> SentOutcomes() { return {"begun", "done", "aborted"}; }

}  // namespace

SnapshotMetrics::SnapshotMetrics(prometheus::Registry& registry, NodeId self)
    : index_(AddGauge(registry, "raftly_snapshot_index",
                      "Last log index included in the newest snapshot; 0: no snapshot")),
      taken_at_(AddGauge(registry, "raftly_snapshot_timestamp_seconds",
                         "Unix time when this process last took a snapshot; 0: not yet")),
      bytes_(AddGauge(registry, "raftly_snapshot_bytes", "Size of the last snapshot that this process took")),
      first_index_(
          AddGauge(registry, "raftly_log_first_index", "First index in the log; earlier entries are compacted")),
      memory_bytes_(AddGauge(registry, "raftly_log_memory_bytes", "Size of the log entries in memory")),
      duration_(AddHistogram(registry, "raftly_snapshot_duration_seconds",
                             "Time from the decision to take a snapshot until it is durable",
                             ExponentialBuckets(0.01, 14))),
      pauses_(AddHistogram(registry, "raftly_apply_pause_seconds",
                           "Time for which applying entries paused while part of the state was read for a snapshot",
                           ExponentialBuckets(0.00005, 14))),
      received_(AddCounter(registry, "raftly_snapshots_installed_total",
                           "Snapshots from a leader that replaced the state of this node")),
      taken_(TakenFamily(registry), {}, "outcome", {"taken", "failed"}),
      sent_family_(prometheus::BuildCounter()
                       .Name("raftly_snapshots_sent_total")
                       .Help("Snapshot transfers to a peer that needs compacted entries, by outcome")
                       .Register(registry)),
      self_(std::move(self)) {}

void SnapshotMetrics::OnMembersChanged(const Members& members) {
  for (const NodeId& peer : members.configuration.OtherMembers(self_)) {
    if (sent_.contains(peer)) continue;
    sent_.emplace(peer, CounterVec(sent_family_, {{"peer", peer}}, "outcome", SentOutcomes()));
  }
}

void SnapshotMetrics::On(const RaftEvent& raft) {
  if (const auto* changed = std::get_if<SnapshotTransferEvent>(&raft.what)) {
    const auto peer = sent_.find(changed->peer);
    if (peer != sent_.end()) peer->second.Increment(static_cast<size_t>(changed->what));
  } else if (std::holds_alternative<SnapshotInstalled>(raft.what)) {
    received_.Increment();
  }
}

void SnapshotMetrics::OnStep(Time, const RaftCore& core) {
  index_.Set(static_cast<double>(core.snapshot().index.value));
  first_index_.Set(static_cast<double>(core.log().first().value));
  memory_bytes_.Set(static_cast<double>(core.log().bytes_in_memory()));
}

void SnapshotMetrics::On(const SnapshotAttempted& event) {
  taken_.Increment(event.status.ok() ? 0 : 1);
  if (!event.status.ok()) return;
  bytes_.Set(static_cast<double>(event.bytes));
  duration_.Observe(Seconds(event.took));
  taken_at_.Set(static_cast<double>(WallClockMs()) / 1e3);
}

void SnapshotMetrics::On(const ApplyPaused& event) { pauses_.Observe(Seconds(event.took)); }

}  // namespace raftly
