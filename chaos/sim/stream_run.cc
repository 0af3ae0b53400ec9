#include "chaos/sim/stream_run.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/workload.h"
#include "raft/membership/membership_steps.h"
#include "raft/state/snapshot_stream.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

Settings CalmSettings(const Settings& first) {
  Settings calm{.seed = first.seed,
                .spares = 1,
                .join_contacts = first.join_contacts,
                .timings = {.election_timeout = 2s, .heartbeat = 500ms}};
  calm.limits.snapshot_transfer_timeout = 20s;
  calm.segment_bytes = 2000;
  calm.snapshots = {.log_bytes = 500, .slice_bytes = 100, .chunk_bytes = 100, .retry = 2s, .stream_timeout = 10s};
  FitToSnapshotSize(calm, first.large_snapshot_bytes);
  calm.remembered_requests = first.remembered_requests;
  calm.application_random = first.application_random;
  calm.read_permille = 200;
  calm.think = 200ms;
  calm.chaos_duration = {};
  return calm;
}

class StreamRun : private SimObserver {
 public:
  StreamRun(sim::AnyApplication& application, const Settings& settings, const StreamPlan& plan, bool trace)
      : plan_(plan),
        settings_(settings),
        scheduler_(Mix64(~settings.seed)),
        cluster_(scheduler_, checker_, application, settings, settings.seed, trace ? Tracer() : nullptr),
        workload_(scheduler_, cluster_, settings_) {
    cluster_.SetObserver(this);
  }

  StreamResult Go() {
    if (LeaveVoterBehind()) {
      BeginTrouble();
      for (const Time until = scheduler_.now() + plan_.voter_returns_after; scheduler_.now() < until && Step();) {
      }
      cluster_.Start(voter_);
      AwaitVoter();
    }
    result_.violation = checker_.first_violation();
    result_.hash = scheduler_.hash();
    return result_;
  }

 private:
  using Reader = StreamPlan::Reader;

  static constexpr int kLearner = 3;
  static constexpr Duration kStep = 50ms;
  // Whatever the promise demands must happen within this time, not counting the application's slow calls.
  static constexpr Duration kLimit = 10s;
  // An entry takes this much of the log, and as much of the journal. Real sizes would blame Raftly for large commands.
  static constexpr uint64_t kEntryBytes = 32;

  SimCluster::Trace Tracer() {
    return [this](const std::string& what) {
      result_.trace.push_back(absl::StrFormat("%10.6fs  %s", scheduler_.now().time_since_epoch().count() / 1e9, what));
    };
  }

  // ---- The faults

  bool LeaveVoterBehind() {
    for (int node = 0; node < (plan_.voter_is_empty ? 2 : 3); ++node) cluster_.Start(node);
    while (cluster_.leader() < 0 && scheduler_.now() < Time(1min) && !scheduler_.stopped())
      scheduler_.RunUntil(scheduler_.now() + 1s);
    scheduler_.RunUntil(scheduler_.now() + 1s);
    leader_ = cluster_.leader();
    if (leader_ < 0) return false;
    voter_ = plan_.voter_is_empty ? 2 : (leader_ + 1) % 3;
    cluster_.Crash(voter_, SimDisk::Crash::kProcess);
    // Otherwise the leader might begin its stream before the faults do, because it has heard from the voter recently.
    scheduler_.RunUntil(scheduler_.now() + 2 * settings_.timings.election_timeout);
    workload_.Begin();
    scheduler_.RunUntil(scheduler_.now() + 6s);
    if (!plan_.clients_write) workload_.End();
    return !scheduler_.stopped();
  }

  void BeginTrouble() {
    const NodeStatus status = cluster_.status(leader_);
    term_ = status.term;
    synced_ = status.snapshot_index;
    cluster_.SetCallFaults([this](int node, CheckedMachine::Call call) { return OnSlowCall(node, call); });
    if (plan_.leader_space > 0)
      cluster_.disk(leader_).SetFreeSpace([this] { return std::max<uint64_t>(FreeBytes(), 1); });
    if (plan_.reader == Reader::kSlowBackup || plan_.reader == Reader::kHungBackup) {
      cluster_.node(leader_).StreamSnapshot([this](absl::StatusOr<std::unique_ptr<SnapshotStream>> stream) {
        if (!stream.ok() || !cluster_.alive(leader_)) return;
        backup_ = *std::move(stream);
        backup_read_at_ = scheduler_.now();
      });
    } else if (plan_.reader != Reader::kNone) {
      AddLearner();
    }
  }

  void AddLearner() {
    cluster_.Join(kLearner);
    if (plan_.reader == Reader::kSlowLearner)
      cluster_.link(leader_, kLearner) = {.latency_low = 500ms, .latency_high = 1500ms, .loss_permille = 100};
    if (plan_.reader == Reader::kHungLearner) cluster_.StallApply(kLearner);
    if (plan_.reader == Reader::kFullLearner) cluster_.LimitSpaceForCopies(kLearner, settings_.snapshots.chunk_bytes);
    cluster_.ChangeMembers(
        leader_,
        [id = cluster_.id(kLearner)](const Members& now) { return AddMember(now, id, {}, /*stays_learner=*/true); },
        5s);
  }

  void ReadBackupSlowly() {
    if (backup_ == nullptr || plan_.reader != Reader::kSlowBackup || scheduler_.now() < backup_read_at_ + 1s) return;
    backup_read_at_ = scheduler_.now();
    backup_->Read(backup_offset_++, 1, 0, [](const absl::StatusOr<SnapshotStream::Chunk>&) {});
  }

  SimCluster::CallFault OnSlowCall(int node, CheckedMachine::Call call) {
    SimCluster::CallFault fault;
    if (call == CheckedMachine::Call::kLoad) {
      fault.delay = plan_.load_time;
    } else if (call == CheckedMachine::Call::kFirstExport) {
      if (plan_.saves_lazily) fault.delay = plan_.save_time;
    } else if (call == CheckedMachine::Call::kSave) {
      fault = {plan_.saves_lazily ? 0s : plan_.save_time, ++result_.saves <= plan_.failed_saves && node == leader_};
      sync_is_postponed_ |= node == leader_;
    } else if (node == leader_) {
      if (std::exchange(sync_is_postponed_, false)) {
        fault.delay = plan_.sync_time;
        CheckRoomForSync();
      }
      synced_ = applied_;
    }
    if (fault.delay > 0s) busy_until_[node] = std::max(busy_until_[node], scheduler_.now()) + fault.delay;
    return fault;
  }

  uint64_t JournalBytes() const { return kEntryBytes * (std::max(applied_, synced_) - synced_); }
  uint64_t FreeBytes() const { return plan_.leader_space - std::min(plan_.leader_space, log_bytes_ + JournalBytes()); }

  // ---- The promise

  void OnStep(int node, const RaftCore& core) override {
    if (node == leader_) log_bytes_ = kEntryBytes * (core.log().last().index - core.log().base().index);
  }
  void OnApplied(int node, const Entry& entry, const RawStateMachine&) override {
    if (node == leader_) applied_ = entry.index;
  }
  void OnStreamFailed(int, const StreamFailed& event) override {
    voter_was_warned_of_ |= event.peer == cluster_.id(voter_);
  }
  void OnProcess(int node, Process what, Cause, const std::string& why) override {
    if (what == Process::kAborted) Report(Violation::kStreamStopsNode, node, why);
  }

  void Report(Violation::Kind kind, int node, const std::string& detail = {}) {
    cluster_.ReportViolation({.kind = kind, .node = cluster_.id(node), .time = kLimit, .detail = detail});
  }

  // A Sync copies the journal into the database before it can delete the journal.
  void CheckRoomForSync() {
    if (plan_.leader_space > 0 && JournalBytes() > FreeBytes())
      Report(Violation::kStreamStopsNode, leader_, "its disk has no room for the postponed Sync");
  }

  bool IsOverdue(Time since, int node) const { return scheduler_.now() > std::max(since, busy_until_[node]) + kLimit; }

  // Runs the cluster for a moment. Returns false after a violation.
  bool Step() {
    ReadBackupSlowly();
    scheduler_.RunUntil(scheduler_.now() + kStep);
    if (checker_.first_violation()) return false;
    const NodeStatus status = cluster_.status(leader_);
    if (plan_.failed_saves <= 1 && (status.term != term_ || status.role != Role::kLeader))
      Report(Violation::kStreamCausesElection, leader_);

    if (std::exchange(seen_applied_, applied_) != applied_ || applied_ == status.last_index)
      wrote_at_ = scheduler_.now();
    if (IsOverdue(wrote_at_, leader_)) Report(Violation::kStreamPausesWrites, leader_);

    const bool is_read = !status.snapshot_transfers.empty() ||
                         (backup_ && scheduler_.now() < backup_read_at_ + settings_.snapshots.stream_timeout);
    const bool has_compacted = std::exchange(seen_snapshot_, status.snapshot_index) != status.snapshot_index;
    if (is_read || has_compacted || !IsSnapshotUrgent(settings_.snapshots, status.log_since_snapshot))
      log_was_fine_at_ = scheduler_.now();
    if (IsOverdue(log_was_fine_at_, leader_)) Report(Violation::kStreamPreventsCompaction, leader_);

    if (cluster_.up(voter_) && !cluster_.machine(voter_).stored()->position.index &&
        cluster_.disk(voter_).UsedBytes(".received") > 0)
      Report(Violation::kStreamStoredTwice, voter_);
    return !checker_.first_violation();
  }

  uint64_t BytesAtVoter() const {
    const NodeStatus status = cluster_.status(std::max(cluster_.leader(), 0));
    const auto peer = std::ranges::find(status.peers, cluster_.id(voter_), &PeerStatus::id);
    return peer == status.peers.end() ? 0 : peer->snapshot_bytes;
  }

  void AwaitVoter() {
    const Index goal = checker_.highest_commit();
    // Slow calls excuse the wait, so an endless series of them needs a limit of its own.
    const Time give_up_at = scheduler_.now() + 30min;
    Time since = scheduler_.now();
    uint64_t furthest = 0;
    bool has_help = false;
    while (Step() && cluster_.status(voter_).last_applied < goal) {
      if (BytesAtVoter() > furthest) since = scheduler_.now();
      furthest = std::max(furthest, BytesAtVoter());
      const bool is_overdue = IsOverdue(since, 0) && IsOverdue(since, 1) && IsOverdue(since, 2);
      if (!is_overdue && scheduler_.now() < give_up_at) continue;
      if (!voter_was_warned_of_ || std::exchange(has_help, true))
        return Report(Violation::kVoterWaitsForStream, voter_);
      // After a failed stream, the voter waits its turn, and for a stream that costs less. Let it have both.
      workload_.End();
      backup_.reset();
      cluster_.Crash(kLearner, SimDisk::Crash::kProcess);
      since = scheduler_.now() + settings_.limits.snapshot_transfer_timeout;
      furthest = 0;
    }
  }

  const StreamPlan plan_;
  const Settings settings_;
  StreamResult result_;
  int leader_ = -1;
  int voter_ = -1;
  Term term_;

  // The state of the first leader.
  Index applied_, synced_;
  uint64_t log_bytes_ = 0;
  bool sync_is_postponed_ = false;

  std::array<Time, kLearner + 1> busy_until_{};  // when each node's application ends its slow call
  Index seen_applied_, seen_snapshot_;
  Time wrote_at_, log_was_fine_at_, backup_read_at_;
  uint64_t backup_offset_ = 0;
  bool voter_was_warned_of_ = false;

  SimScheduler scheduler_;
  SafetyChecker checker_{scheduler_, SimCluster::Ids(kLearner + 1), kLearner};
  SimCluster cluster_;
  Workload workload_;
  std::unique_ptr<SnapshotStream> backup_;
};

}  // namespace

StreamPlan StreamPlanOf(uint64_t seed) {
  Random random(Mix64(seed ^ 0x572ea3));
  StreamPlan plan;
  plan.reader =
      static_cast<StreamPlan::Reader>(random.Below(static_cast<uint64_t>(StreamPlan::Reader::kHungBackup) + 1));
  if (plan.reader != StreamPlan::Reader::kNone) plan.voter_returns_after = random.Between(0s, 40s);
  plan.voter_is_empty = random.Chance(500);
  if (random.Chance(300)) plan.failed_saves = random.Chance(500) ? 1 : 1000;
  if (random.Chance(300)) plan.load_time = random.Between(1s, 40s);
  // The log also grows during a slow call, and no rule can prevent that. So such a leader has no limit.
  if (random.Chance(400)) {
    plan.leader_space = 6000 + random.Below(30'000);
    return plan;
  }
  if (random.Chance(400)) plan.save_time = random.Between(1s, 30s);
  if (random.Chance(300)) plan.sync_time = random.Between(1s, 15s);
  plan.saves_lazily = random.Chance(300);
  return plan;
}

std::string ToString(const StreamPlan& plan) {
  constexpr std::array kReaders = {"no other reader", "a slow learner", "a hung learner",
                                   "a full learner",  "a slow backup",  "a hung backup"};
  return absl::StrCat(kReaders[static_cast<size_t>(plan.reader)], ", ", plan.voter_is_empty ? "an empty" : "a late",
                      " voter after ", plan.voter_returns_after / 1s,
                      plan.saves_lazily ? " s, first export in " : " s, Save in ", plan.save_time / 1s, " s, Sync in ",
                      plan.sync_time / 1s, " s, Load in ", plan.load_time / 1s, " s, ", plan.failed_saves,
                      " failed calls of Save",
                      plan.leader_space > 0 ? absl::StrCat(", and ", plan.leader_space, " bytes on the leader") : "");
}

StreamResult RunStreamPlan(const sim::ApplicationFactory& factory, const Settings& settings, const StreamPlan& plan,
                           bool trace) {
  const Settings calm = CalmSettings(settings);
  const std::unique_ptr<sim::AnyApplication> application = factory(ProfileOf(calm));
  return StreamRun(*application, calm, plan, trace).Go();
}

}  // namespace raftly
