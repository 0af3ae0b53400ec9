#include "server/app/metrics/node_metrics.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "library/metrics.h"
#include "raft/state/errors.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

enum FailureKind : size_t { kUnreachable, kNoAnswer, kCancelled, kRejectedByPeer, kOther };
const std::vector<std::string>& FailureKindNames() {
  static const std::vector<std::string> names = {"unreachable", "timed_out", "cancelled", "refused", "other"};
  return names;
}

// The values of the `reason` label for rejected messages. They must be in the order of the enum InvalidMessage,
// followed by "misdirected".
const std::vector<std::string>& InvalidMessageNames() {
  static const std::vector<std::string> names = {"non_member",
                                                 "impossible_number",
                                                 "malformed",
                                                 "second_leader",
                                                 "committed_would_change",
                                                 "another_entry_of_one_term",
                                                 "wrong_answer",
                                                 "misdirected"};
  return names;
}

FailureKind KindOf(const absl::Status& why) {
  switch (why.code()) {
    case absl::StatusCode::kUnavailable:
      return kUnreachable;
    case absl::StatusCode::kDeadlineExceeded:
      return kNoAnswer;
    case absl::StatusCode::kCancelled:
      return kCancelled;
    case absl::StatusCode::kFailedPrecondition:
      return kRejectedByPeer;
    default:
      return kOther;
  }
}

prometheus::Family<prometheus::Counter>& ProposalFamily(prometheus::Registry& registry) {
  return prometheus::BuildCounter()
      .Name("raftly_proposals_total")
      .Help("Proposals made at this node, by outcome")
      .Register(registry);
}

prometheus::Family<prometheus::Counter>& RejectedFamily(prometheus::Registry& registry) {
  return prometheus::BuildCounter()
      .Name("raftly_messages_rejected_total")
      .Help("Invalid or misdirected messages that this node rejected, by reason")
      .Register(registry);
}

}  // namespace

CounterVec::CounterVec(prometheus::Family<prometheus::Counter>& family, prometheus::Labels labels,
                       const std::string& label, const std::vector<std::string>& values) {
  for (const std::string& value : values) {
    labels[label] = value;
    counters_.push_back(&family.Add(labels));
  }
}

NodeMetrics::NodeMetrics(prometheus::Registry& registry, NodeId self)
    : applied_index_(AddGauge(registry, "raftly_applied_index", "Index of the last entry that this node has applied")),
      committed_index_(AddGauge(registry, "raftly_committed_index", "Index of the last entry known to be committed")),
      recovery_duration_(
          AddGauge(registry, "raftly_recovery_duration_seconds", "Time to recover the log when the node started")),
      elections_(AddCounter(registry, "raftly_elections_total", "Elections started by this node, without pre-votes")),
      leader_changes_(
          AddCounter(registry, "raftly_leader_changes_total", "Leaders that this node has seen, at most one per term")),
      log_entries_(AddCounter(registry, "raftly_log_entries_total",
                              "Entries applied to the state machine since the start; a restart applies the log again")),
      repaired_entries_(AddCounter(registry, "raftly_repaired_entries_total",
                                   "Entries of a corrupt log that were restored from peers")),
      wal_fsync_duration_(AddHistogram(registry, "raftly_wal_fsync_duration_ms",
                                       "Time to write and sync a batch of the log, in milliseconds",
                                       ExponentialBuckets(0.1, 12))),
      append_batch_entries_(AddHistogram(registry, "raftly_append_batch_entries",
                                         "Entries written with one sync of the log", ExponentialBuckets(1, 12))),
      apply_duration_(AddHistogram(registry, "raftly_apply_duration_seconds",
                                   "Time from the commit of a batch of entries until all of them are applied",
                                   ExponentialBuckets(0.00001, 16))),
      proposal_duration_(AddHistogram(registry, "raftly_proposal_duration_seconds",
                                      "Time from a proposal until it is committed and applied at this node",
                                      ExponentialBuckets(0.0001, 16))),
      proposals_(ProposalFamily(registry), {}, "outcome", ProposalOutcomeNames()),
      rejected_(RejectedFamily(registry), {}, "reason", InvalidMessageNames()),
      lags_(prometheus::BuildHistogram()
                .Name("raftly_replication_lag")
                .Help("Entries that a peer is missing, recorded once a second by the leader")
                .Register(registry)),
      lag_entries_(prometheus::BuildGauge()
                       .Name("raftly_peer_lag_entries")
                       .Help("Entries that a peer is missing, updated once a second; 0 unless this node is leader")
                       .Register(registry)),
      in_flight_(prometheus::BuildGauge()
                     .Name("raftly_append_in_flight")
                     .Help("Unanswered appends and snapshot chunks to a peer; 0 unless this node is leader")
                     .Register(registry)),
      bytes_in_flight_(prometheus::BuildGauge()
                           .Name("raftly_peer_in_flight_bytes")
                           .Help("Bytes that a peer has not acknowledged yet; 0 unless this node is leader")
                           .Register(registry)),
      bandwidth_(prometheus::BuildGauge()
                     .Name("raftly_peer_bandwidth_bytes_per_second")
                     .Help("The leader's estimate of the bandwidth to a peer; 0 if it has none")
                     .Register(registry)),
      failures_(prometheus::BuildCounter()
                    .Name("raftly_rpc_failures_total")
                    .Help("Failed calls to a peer, by kind of failure")
                    .Register(registry)),
      members_(AddGauge(registry, "raftly_voters", "Voters in the latest cluster configuration of this node")),
      learners_(AddGauge(registry, "raftly_learners", "Members without a vote")),
      changing_(AddGauge(registry, "raftly_members_changing",
                         "1 while voters are being changed (joint configuration), otherwise 0")),
      state_(AddGauge(registry, "raftly_state", "0 follower, 1 candidate or pre-candidate, 2 leader")),
      current_term_(AddGauge(registry, "raftly_current_term", "Current term")),
      self_(std::move(self)) {}

void NodeMetrics::OnMembersChanged(const Members& members) {
  members_.Set(static_cast<double>(members.configuration.voters.size()));
  learners_.Set(static_cast<double>(members.configuration.learners.size()));
  changing_.Set(members.configuration.joint() ? 1 : 0);
  std::vector<Peer> peers;
  for (const NodeId& node : members.configuration.OtherMembers(self_)) {
    const auto known = std::find_if(peers_.begin(), peers_.end(), [&](const Peer& one) { return one.id == node; });
    peers.push_back(known == peers_.end() ? AddPeer(node) : std::move(*known));
    if (known != peers_.end()) peers_.erase(known);
  }
  for (Peer& removed : peers_) removed.ResetGauges();
  peers_ = std::move(peers);
}

// Creates the metrics for `peer`. If it was a member before, the registry returns its old counters with their values.
NodeMetrics::Peer NodeMetrics::AddPeer(const NodeId& peer) {
  const prometheus::Labels labels = {{"peer", peer}};
  return {.id = peer,
          .lag = &lags_.Add(labels, ExponentialBuckets(1, 10)),
          .lag_entries = Cached(lag_entries_.Add(labels)),
          .in_flight = Cached(in_flight_.Add(labels)),
          .bytes_in_flight = Cached(bytes_in_flight_.Add(labels)),
          .bandwidth = Cached(bandwidth_.Add(labels)),
          .failures = CounterVec(failures_, labels, "kind", FailureKindNames())};
}

void NodeMetrics::OnRecovered(const Wal::OpenResult& opened, Duration took) {
  recovery_duration_.Set(Seconds(took));
  current_term_.Set(opened.hard_state.term.value);
}

void NodeMetrics::On(const RaftEvent& raft) {
  if (const auto* advanced = std::get_if<CommitAdvanced>(&raft.what)) {
    committed_index_.Set(static_cast<double>(advanced->commit.value));
  } else if (const auto* started = std::get_if<ElectionStarted>(&raft.what)) {
    if (started->role == Role::kCandidate) elections_.Increment();
  } else if (const auto* changed = std::get_if<LeaderChanged>(&raft.what)) {
    // A node may lose contact with a leader and find it again in the same term. Do not count that as a change of
    // leader.
    if (changed->leader.empty() || changed->term == last_leaders_term_) return;
    last_leaders_term_ = changed->term;
    leader_changes_.Increment();
  } else if (const auto* rejected = std::get_if<MessageRejected>(&raft.what)) {
    rejected_.Increment(static_cast<size_t>(rejected->why));
  }
}

void NodeMetrics::On(const RepairEvent& event) { repaired_entries_.Increment(static_cast<double>(event.entries)); }

void NodeMetrics::On(const RequestMisdirected&) { rejected_.Increment(kInvalidMessageKinds); }

void NodeMetrics::OnStep(Time now, const RaftCore& core) {
  current_term_.Set(core.term().value);
  state_.Set(StateNumber(core.role()));
  if (disk_failed_) state_.Set(StateNumber(Role::kFollower));  // another thread may have reported a FatalError
  if (core.role() == Role::kLeader) {
    WatchPeers(now, core);
  } else if (leads_) {
    StopLeading();
  }
}

void NodeMetrics::WatchPeers(Time now, const RaftCore& core) {
  // A new leader does not know its peers' match indexes yet, so delay the first sample of the replication lag.
  if (!std::exchange(leads_, true)) {
    next_lag_ = now + kLagEvery;
    base_at_election_ = core.log().base().index;
  }
  const bool observe_lag = now >= next_lag_;
  if (observe_lag) next_lag_ = next_lag_ + kLagEvery > now ? next_lag_ + kLagEvery : now + kLagEvery;
  auto peer = peers_.begin();
  for (const auto& [id, progress] : core.progress()) {
    while (peer != peers_.end() && peer->id < id) ++peer;
    if (peer == peers_.end() || peer->id != id) continue;
    peer->in_flight.Set(progress.window().in_flight().size());
    peer->bytes_in_flight.Set(progress.window().bytes_in_flight());
    peer->bandwidth.Set(progress.window().bandwidth());
    // If the peer's match index is unknown, measure its lag from the start of our log. Measuring from 0 would inflate
    // the lag, because a log that was restored from a backup starts at a very high index. Use the start as it was at
    // the election, so that the lag of a dead peer does not shrink when the log is compacted.
    const Index match = progress.match() ? progress.match() : base_at_election_;
    if (observe_lag) {
      const uint64_t lag = core.log().last().index - match;
      peer->lag->Observe(static_cast<double>(lag));
      peer->lag_entries.Set(lag);
    }
    ++peer;
  }
}

void NodeMetrics::StopLeading() {
  leads_ = false;
  for (Peer& peer : peers_) peer.ResetGauges();
}

void NodeMetrics::On(const CallFailed& event) { CountFailure(event.peer, KindOf(event.why)); }

void NodeMetrics::CountFailure(const NodeId& peer, size_t kind) {
  for (Peer& one : peers_) {
    if (one.id == peer) one.failures.Increment(kind);
  }
}

void NodeMetrics::On(const LogSynced& event) {
  wal_fsync_duration_.Observe(Milliseconds(event.took));
  if (event.entries > 0) append_batch_entries_.Observe(static_cast<double>(event.entries));
}

void NodeMetrics::OnApplied(const Entry& entry) {
  applied_index_.Set(static_cast<double>(entry.index.value));
  log_entries_.Increment();
}

void NodeMetrics::On(const StateLoaded& event) {
  applied_index_.Set(static_cast<double>(event.at.index.value));
  committed_index_.Set(std::max(committed_index_.Value(), static_cast<double>(event.at.index.value)));
}

void NodeMetrics::On(const BatchApplied& event) { apply_duration_.Observe(Seconds(event.took)); }

void NodeMetrics::On(const ProposalCompleted& event) {
  proposals_.Increment(OutcomeOf(event.status, disk_failed_.load(std::memory_order_relaxed)));
  if (event.status.ok()) proposal_duration_.Observe(Seconds(event.took));
}

void NodeMetrics::On(const FatalError&) {
  disk_failed_ = true;
  state_.Set(StateNumber(Role::kFollower));
}

}  // namespace raftly
