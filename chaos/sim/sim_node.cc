#include "chaos/sim/sim_node.h"

#include "absl/strings/str_cat.h"
#include "chaos/sim/state_files.h"

namespace raftly {

namespace {

std::string PositionText(const LogPosition& position) {
  return absl::StrCat("at index ", position.index.value, " of term ", position.term.value);
}

}  // namespace

std::string Describe(const CoreEvent& event) {
  struct Visitor {
    std::string operator()(const ElectionStarted& e) const {
      return absl::StrCat("campaigns for term ", e.term.value, " as ", std::string(ToString(e.role)));
    }
    std::string operator()(const RoleChanged& e) const {
      return absl::StrCat("becomes ", std::string(ToString(e.to)), " in term ", e.term.value, " (",
                          std::string(ToString(e.reason)), ")");
    }
    std::string operator()(const LeaderChanged& e) const {
      return e.leader.empty() ? std::string("knows no leader")
                              : absl::StrCat("follows ", e.leader, " in term ", e.term.value);
    }
    std::string operator()(const VoteCast& e) const {
      return absl::StrCat("votes for ", e.candidate, " in term ", e.term.value);
    }
    std::string operator()(const LogTruncated& e) const {
      return absl::StrCat("removes ", e.entries, " entries from index ", e.from.value,
                          " on, which conflict with the log of ", e.leader);
    }
    std::string operator()(const CommitAdvanced& e) const {
      return absl::StrCat("commits up to index ", e.commit.value);
    }
    std::string operator()(const PeerLostLog& e) const {
      return absl::StrCat("detects that ", e.peer, " lost its log, which it had acknowledged up to index ",
                          e.acknowledged.value);
    }
    std::string operator()(const RemovalLearned& e) const {
      return absl::StrCat("learns from ", e.from, " that it was removed");
    }
    std::string operator()(const VotingRightGranted& e) const {
      return absl::StrCat("may vote now, after committing up to index ", e.commit.value);
    }
    std::string operator()(const MessageRejected& e) const {
      return absl::StrCat("rejects a message from ", e.from, " in term ", e.term.value, " (",
                          std::string(ToString(e.why)), ")");
    }
    std::string operator()(const VoteRejected& e) const {
      return absl::StrCat("denies ", e.candidate, e.pre_vote ? " a pre-vote" : " its vote", " in term ", e.term.value,
                          ": ", std::string(ToString(e.why)), " (the log ends ", PositionText(e.theirs),
                          " on the candidate and ", PositionText(e.ours), " on this node",
                          e.voted_for.empty() ? std::string() : absl::StrCat("; voted for ", e.voted_for), ")");
    }
    std::string operator()(const SnapshotTransferEvent& e) const {
      using Phase = SnapshotTransferEvent::Phase;
      const char* what = e.what == Phase::kBegun  ? "starts sending "
                         : e.what == Phase::kDone ? "has sent "
                                                  : "aborts sending ";
      return absl::StrCat(what, e.peer, " its snapshot ", PositionText(e.last_included));
    }
    std::string operator()(const ConfigurationChanged& e) const {
      return absl::StrCat("uses the configuration of entry ", e.at.value, ": ", ToString(e.configuration));
    }
    std::string operator()(const LeadershipTransferEvent& e) const {
      return absl::StrCat(std::string(ToString(e.what)), " ", e.to);
    }
    std::string operator()(const SnapshotInstalled& e) const {
      return absl::StrCat("installs the snapshot ", PositionText(e.last_included), " from ", e.leader);
    }
  };
  return std::visit(Visitor(), event);
}

// ---- Observer ------------------------------------------------------------------------------------------------------

void SimCluster::Observer::OnRecovered(const Wal::OpenResult& opened, Duration) {
  if (cluster_.trace_) {
    cluster_.LogTrace(absl::StrCat(
        cluster_.id(run_.index), " recovers term ", opened.hard_state.term.value, ", ", opened.entries.size(),
        " entries",
        opened.torn_tail ? absl::StrCat(", and cuts a torn tail of ", opened.torn_tail->bytes, " bytes") : ""));
  }
  // Damage that the recovery has removed no longer explains a later report of corruption.
  Machine& machine = *cluster_.machines_[run_.index];
  machine.disk.ForgetDeletedFiles();
  if (machine.damaged && !run_.disk_was_damaged) machine.damaged = HasDamagedFile(machine.disk);
  machine.recovered_at = machine.disk.IdleAt(cluster_.scheduler_.now());
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnRecovered(run_.index, opened);
  cluster_.safety_checker_.OnRecovered(run_.index, opened, cluster_.InitialConfiguration(run_.index));
}

void SimCluster::Observer::On(const RaftEvent& raft) {
  if (!run_.alive) return;
  if (const auto* truncated = std::get_if<LogTruncated>(&raft.what))
    cluster_.safety_checker_.OnTruncated(run_.index, truncated->from);
  if (std::holds_alternative<VotingRightGranted>(raft.what)) cluster_.safety_checker_.OnVoteRegained(run_.index);
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnCoreEvent(run_.index, raft.what);
  if (cluster_.trace_) cluster_.LogTrace(absl::StrCat(cluster_.id(run_.index), " ", Describe(raft.what)));
}

void SimCluster::Observer::OnStep(Time, const RaftCore& core) {
  if (!run_.alive) return;
  // A node that lost its data directory, or was restored from an old copy, has recovered once it may vote again and
  // that right is durable. Clear both marks at that point.
  if (core.may_vote() && !core.HasUnsyncedHardState() && !cluster_.ActsAsOldCopy(run_.index)) {
    cluster_.machines_[run_.index]->lost_directory = false;
    cluster_.machines_[run_.index]->old_copy.reset();
  }
  cluster_.safety_checker_.OnStep(run_.index, core);
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnStep(run_.index, core);
}

void SimCluster::Observer::OnInput(Time now, const Input& input, const RaftCore& core) {
  if (run_.alive && cluster_.observer_ != nullptr) cluster_.observer_->OnInput(run_.index, now, input, core);
}

void SimCluster::Observer::OnInputsHandled(const RaftCore& core) {
  if (run_.alive && cluster_.observer_ != nullptr) cluster_.observer_->OnInputsHandled(run_.index, core);
}

void SimCluster::Observer::OnOutput(const Output& output, const RaftCore& core) {
  if (run_.alive && cluster_.observer_ != nullptr) cluster_.observer_->OnOutput(run_.index, output, core);
}

void SimCluster::Observer::OnApplied(const Entry& entry) {
  if (!run_.alive) return;
  // The simulator may have flipped a bit in this node's memory. That is not a bug in the node, so undo the flip while
  // the checkers run. They still notice if the node spreads the corruption, for example into a snapshot.
  run_.ToggleFlippedBit();
  run_.has_applied = true;
  if (IsStateAt(*run_.machine, entry.index)) {
    cluster_.safety_checker_.OnApplied(run_.index, entry, cluster_.application_.Digest(*run_.machine));
    CheckInvariants(Violation::kInvariantBrokenByEntry, entry.index);
    cluster_.Require(cluster_.application_.OnApplied(run_.index, entry, *run_.machine));
  } else {
    cluster_.safety_checker_.OnApplied(run_.index, entry, std::nullopt);
  }
  run_.ToggleFlippedBit();
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnApplied(run_.index, entry, *run_.machine);
}

void SimCluster::Observer::On(const StateLoaded& event) {
  if (!run_.alive) return;
  run_.flipped_value = {};
  if (!IsStateAt(*run_.machine, event.at.index))
    return cluster_.safety_checker_.OnStateLoaded(run_.index, event.at, std::nullopt);
  cluster_.safety_checker_.OnStateLoaded(run_.index, event.at, cluster_.application_.Digest(*run_.machine));
  CheckInvariants(Violation::kInvariantBrokenBySnapshot, event.at.index);
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnStateLoaded(run_.index, event.at, *run_.machine);
  if (run_.has_applied && !cluster_.recent_queries_.empty()) CompareReadsWithCopy(event.at.index);
}

// A value that survives Load, such as a cached one, is in neither the digest nor the snapshot. A client might read it
// only rarely. A new state machine with the same snapshot does not have it.
void SimCluster::Observer::CompareReadsWithCopy(Index loaded) {
  sim::AnyApplication& application = cluster_.application_;
  const std::unique_ptr<RawStateMachine> copy = CopyMachine(application, *run_.machine, loaded);
  if (copy == nullptr) return cluster_.ReportViolation({.kind = Violation::kSnapshotNotLoadable});
  for (const std::string& query : cluster_.recent_queries_) {
    const std::string ours = application.Read(*run_.machine, query), expected = application.Read(*copy, query);
    if (ours == expected) continue;
    return cluster_.ReportViolation({.kind = Violation::kReadDiffersAfterLoad,
                                     .node = cluster_.id(run_.index),
                                     .index = loaded,
                                     .command = query,
                                     .actual = ours,
                                     .expected = expected});
  }
}

void SimCluster::Observer::On(const StateOutdated& event) {
  cluster_.ReportViolation({.kind = Violation::kSyncedStateLost,
                            .node = cluster_.id(run_.index),
                            .index = event.stored,
                            .other_index = event.synced});
}

void SimCluster::Observer::CheckInvariants(Violation::Kind kind, Index index) {
  const absl::Status status = cluster_.application_.CheckInvariants(*run_.machine);
  if (status.ok()) return;
  cluster_.ReportViolation(
      {.kind = kind, .node = cluster_.id(run_.index), .index = index, .detail = std::string(status.message())});
}

void SimCluster::Observer::On(const SnapshotAttempted& event) {
  if (run_.alive && event.status.ok() && cluster_.observer_ != nullptr)
    cluster_.observer_->OnSnapshotTaken(run_.index, event.last_included);
}

void SimCluster::Observer::On(const StreamFailed& event) {
  if (!run_.alive) return;
  cluster_.LogTrace(absl::StrCat(cluster_.id(run_.index), " ends its stream for ",
                                 event.peer.empty() ? "a backup" : event.peer, ": ", event.why.message()));
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnStreamFailed(run_.index, event);
}

void SimCluster::Observer::On(const SnapshotDamaged& event) {
  if (cluster_.machines_[run_.index]->damaged) return;
  cluster_.safety_checker_.ReportViolation({.kind = Violation::kSnapshotCorruptWithoutFault,
                                            .node = cluster_.id(run_.index),
                                            .detail = std::string(event.why.message())});
}

void SimCluster::Observer::On(const ClusterIdLearned& event) {
  if (!run_.alive) return;
  if (cluster_.cluster_id_.empty()) cluster_.cluster_id_ = event.cluster_id;
  if (event.cluster_id != cluster_.cluster_id_) {
    cluster_.safety_checker_.ReportViolation({.kind = Violation::kClusterIdsDiffer, .node = cluster_.id(run_.index)});
  }
}

void SimCluster::Observer::On(const OldCopyFound& event) {
  if (!run_.alive) return;
  cluster_.LogTrace(event.evidence);
  const Machine& machine = *cluster_.machines_[run_.index];
  if (machine.old_copy || machine.lost_directory || machine.damaged) return;
  if (!AllOn(cluster_.settings_.protections, Protection::Kind::kProtocolSafety)) return;
  cluster_.ReportViolation({.kind = Violation::kOldCopyImagined, .detail = event.evidence});
}

void SimCluster::Observer::On(const Corruption& corruption) {
  if (!run_.alive) return;
  const std::string what = absl::StrCat(cluster_.id(run_.index), " finds corrupt data: ", corruption.why.message());
  cluster_.LogTrace(what);
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnCorruption(run_.index, corruption);
  const bool in_memory = corruption.place == Corruption::Place::kState;
  if (in_memory ? run_.memory_was_flipped : cluster_.machines_[run_.index]->damaged) return;
  cluster_.ReportViolation({.kind = Violation::kDataCorruptWithoutFault, .detail = what});
}

// The safety checker compares whole states itself.
void SimCluster::Observer::On(const StatesDiffer& event) {
  if (!run_.alive || !event.in_results) return;
  cluster_.ReportViolation(
      {.kind = Violation::kResultsDiffer, .node = cluster_.id(run_.index), .other = event.peer, .index = event.at});
}

void SimCluster::Observer::On(const RepairEvent& event) { cluster_.OnRepair(run_, event); }

void SimCluster::Observer::On(const FatalError& event) {
  if (run_.alive && absl::IsAlreadyExists(event.why))
    cluster_.ReportViolation({.kind = Violation::kOriginalStops, .detail = event.why.ToString()});
  cluster_.OnFatal(run_, event.why);
}

// ---- Tap -----------------------------------------------------------------------------------------------------------

SimCluster::Tap::VoteOrAck SimCluster::Tap::VoteOrAckFor(const Request& request) {
  if (const auto* vote = std::get_if<VoteRequest>(&request)) {
    return {.is_vote = true, .binds = !vote->pre_vote, .term = vote->term, .candidate = vote->candidate, .up_to = {}};
  }
  if (const auto* chunk = std::get_if<InstallSnapshotRequest>(&request)) {
    return {.term = chunk->term, .candidate = {}, .up_to = chunk->last_included};
  }
  if (!std::holds_alternative<AppendRequest>(request)) return {.binds = false};
  const auto& append = std::get<AppendRequest>(request);
  return {.term = append.term,
          .candidate = {},
          .up_to = append.entries.empty() ? append.prev : append.entries.back().position()};
}

void SimCluster::Tap::Check(const VoteOrAck& vote_or_ack, const Reply& reply) {
  if (!run_.alive || !vote_or_ack.binds) return;
  if (cluster_.ActsAsOldCopy(run_.index)) {
    return cluster_.ReportViolation({.kind = Violation::kOldCopyUnnoticed, .node = cluster_.id(run_.index)});
  }
  if (vote_or_ack.is_vote) {
    const auto* vote = std::get_if<VoteReply>(&reply);
    if (vote != nullptr && vote->granted)
      cluster_.safety_checker_.OnVote(run_.index, vote_or_ack.term, vote_or_ack.candidate);
  } else {
    const auto* append = std::get_if<AppendReply>(&reply);
    const auto* chunk = std::get_if<InstallSnapshotReply>(&reply);
    const bool holds = (append != nullptr && append->success) || (chunk != nullptr && chunk->installed);
    if (holds) cluster_.safety_checker_.OnAppendAcknowledged(run_.index, vote_or_ack.up_to);
  }
}

absl::Status SimCluster::Tap::Start(Handler handler) {
  return inner_.Start([this, handler = std::move(handler)](Request&& request, ReplyFn&& reply) {
    VoteOrAck vote_or_ack = VoteOrAckFor(request);
    // A node that was restored from an old copy learns from request headers that its data is outdated. A long-delayed
    // request may be too old to tell it that. Drop such a request: on a real network, it would have been lost when the
    // node restarted.
    if (vote_or_ack.binds && cluster_.ActsAsOldCopy(run_.index)) {
      const DirectoryCopy& copy = *cluster_.machines_[run_.index]->old_copy;
      const MessageHeader& header = HeaderOf(request);
      if (header.to_held <= copy.last && !IsLaterIncarnation(header.to_incarnation, copy.incarnation)) return;
    }
    handler(std::move(request),
            [this, vote_or_ack = std::move(vote_or_ack), request_number = cluster_.links_.arriving(),
             reply = std::move(reply)](absl::StatusOr<Reply>&& result) mutable {
              if (result.ok()) Check(vote_or_ack, *result);
              const SimLinks::Sending sending(cluster_.links_, request_number, result);
              reply(std::move(result));
            });
  });
}

void SimCluster::Tap::Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) {
  const auto* vote = std::get_if<VoteRequest>(&request);
  // A candidate's vote for itself never appears as a reply, so record it when the candidate sends a vote request.
  if (vote != nullptr && !vote->pre_vote && run_.alive) {
    cluster_.safety_checker_.OnVote(run_.index, vote->term, vote->candidate);
  }
  if (std::holds_alternative<IdentifyRequest>(request) && HeaderOf(request).wants_peer_info) {
    done = [this, peer = cluster_.IndexOf(to), inner = std::move(done)](absl::StatusOr<Reply>&& reply) mutable {
      // If `peer` does not answer, stop its clones, which are extra processes that run on copies of its data. Raftly
      // detects a clone only while the original node answers, so it cannot guarantee safety otherwise.
      const auto* answer = reply.ok() ? std::get_if<IdentifyReply>(&*reply) : nullptr;
      if (run_.alive && (answer == nullptr || !answer->peer_info)) cluster_.EndClones(peer);
      inner(std::move(reply));
    };
  }
  const SimLinks::Sending sending(cluster_.links_, request);
  inner_.Call(to, std::move(request), timeout, std::move(done));
}

// ---- One run of a node ----------------------------------------------------------------------------------------------

SimExecutor::ServiceTime SimCluster::NodeRun::ServiceTimeOf(SimCluster& cluster, int node_index) {
  return [&scheduler = cluster.scheduler_, &machine = *cluster.machines_[node_index]] {
    return machine.disk.ServiceTime(scheduler.now());
  };
}

SimCluster::NodeRun::NodeRun(SimCluster& cluster, int node_index, uint64_t number, NodeConfig config)
    : index(node_index),
      loop(cluster.scheduler_, ActorOf(node_index, 0), cluster.settings_.wakeup_latency,
           cluster.machines_[node_index]->clock),
      disk(cluster.scheduler_, ActorOf(node_index, 1), cluster.settings_.wakeup_latency, {},
           ServiceTimeOf(cluster, node_index)),
      snapshots(cluster.scheduler_, ActorOf(node_index, 2), cluster.settings_.wakeup_latency, {},
                ServiceTimeOf(cluster, node_index)),
      apply(cluster.scheduler_, ActorOf(node_index, 3), cluster.settings_.wakeup_latency, {}),
      files(cluster.machines_[node_index]->disk.OpenForProcess()),
      machine(cluster.application_.NewStateMachine()),
      checked_machine(*machine, cluster.id(node_index),
                      [this, &cluster](Violation violation) {
                        // Blame the application only if the protocol is safe. Otherwise Raft itself can give the
                        // state machine a corrupt snapshot.
                        if (alive && AllOn(cluster.settings_.protections, Protection::Kind::kProtocolSafety))
                          cluster.ReportViolation(std::move(violation));
                      }),
      observer(cluster, *this),
      transport(cluster.endpoints_, cluster.id(node_index), loop),
      proxy(transport, cluster.id(node_index), cluster.machines_[node_index]->rules, loop,
            Mix64(cluster.seed_ ^ (number << 8))),
      tap(proxy, cluster, *this),
      node(std::make_unique<RaftNode>(std::move(config), environment(Mix64(cluster.seed_ + number)),
                                      OpenMachine(cluster), &observer)),
      background_work(cluster.application_.StartBackgroundWork(*machine, *node, loop)) {
  if (cluster.application_.StretchesSnapshots()) checked_machine.StretchSnapshots();
}

CheckedMachine& SimCluster::NodeRun::OpenMachine(SimCluster& cluster) {
  // A node that needs a snapshot has rarely served a read since its last entry. These reads fill its caches, so that
  // CompareReadsWithCopy notices if one of them survives.
  checked_machine.BeforeLoad([this, &cluster] {
    if (!alive || !has_applied || checked_machine.crashed()) return;
    for (const std::string& query : cluster.recent_queries_) cluster.application_.Read(*machine, query);
  });
  if (!machine->stored()) return checked_machine;
  cluster.state_is_on_disk_ = true;
  checked_machine.BeforeCall([this, &cluster](CheckedMachine::Call call) {
    const CallFault fault = alive && cluster.call_faults_ ? cluster.call_faults_(index, call) : CallFault{};
    apply.BlockFor(fault.delay);
    return fault.fails;
  });
  Machine& host = *cluster.machines_[index];
  checked_machine.OpenWithCrashes(
      std::make_shared<CrashingStorage>(NewSimStorage(host.state_disk.OpenForProcess()), host.state_crashes),
      [&cluster] { return cluster.scheduler_.now() < Time(cluster.settings_.chaos_duration); });
  if (!checked_machine.open_status().ok()) return checked_machine;
  const Index stored = machine->stored()->position.index;
  if (!stored) {
    if (cluster.application_.Digest(*machine) == cluster.application_.Digest(*NewScratchMachine(cluster.application_)))
      return checked_machine;
    cluster.ReportViolation({.kind = Violation::kStoredPositionMissing, .node = cluster.id(index)});
    return checked_machine;
  }
  cluster.LogTrace(absl::StrCat(cluster.id(index), " finds its state at index ", stored.value));
  cluster.safety_checker_.OnStateOpened(index, stored, cluster.application_.Digest(*machine));
  return checked_machine;
}

void SimCluster::NodeRun::ToggleFlippedBit() {
  if (!flipped_value.empty()) const_cast<char&>(flipped_value.view().back()) ^= 1;
}

void SimCluster::NodeRun::TearDown() {
  if (joiner) joiner->Stop();
  node->Stop([] {});
  bool busy = true;
  while (busy) {
    busy = false;
    for (SimExecutor* executor : executors()) busy = executor->RunPendingTask() || busy;
  }
  background_work = nullptr;
  node = nullptr;
  for (SimExecutor* executor : executors()) executor->Discard();
}

}  // namespace raftly
