#include "chaos/sim/simulation.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/checkers/checked_machine.h"
#include "chaos/checkers/linearizability_checker.h"
#include "chaos/checkers/safety_checker.h"
#include "chaos/env/sim_scheduler.h"
#include "chaos/sim/bootstrap_run.h"
#include "chaos/sim/liveness_checker.h"
#include "chaos/sim/nemesis.h"
#include "chaos/sim/restores.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/state_files.h"
#include "chaos/sim/stream_run.h"
#include "chaos/sim/workload.h"
#include "raft/node/joiner.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// How many leader changes are tolerated once all faults have ended and the cluster has had time to recover.
constexpr size_t kMaxQuietElections = 4;
// The maximum number of times that a simulation is extended to let lagging nodes catch up.
constexpr int kRounds = 1000;
// If background work commits entries all the time, followers may never be fully up to date. Such a cluster passes once
// its members have kept up for this many rounds in a row.
constexpr int kRoundsOfKeepingUp = 20;
// One in so many seeds of an application on disk gets a second run for snapshot streams.
constexpr uint64_t kStreamRunEvery = 3;
// One in so many seeds gets a second run in which empty nodes start without `join`.
constexpr uint64_t kBootstrapRunEvery = 4;

// With nullopt, the run has passed.
void SetViolation(SimulationResult& result, std::optional<Violation> violation) {
  result.verdict = !violation                                       ? Verdict::kPassed
                   : violation->property() == properties::kLiveness ? Verdict::kLiveness
                                                                    : Verdict::kSafety;
  result.violation = violation ? ToString(*violation) : "";
  result.first_violation = std::move(violation);
}

class SimulationRun {
 public:
  SimulationRun(sim::AnyApplication& application, const SimulationOptions& options, const Settings& settings)
      : settings_(settings),
        quiet_phase_(options.quiet_phase),
        scheduler_(Mix64(options.seed)),
        safety_checker_(scheduler_, SimCluster::Ids(settings.nodes + settings.spares),
                        static_cast<size_t>(settings.nodes)),
        cluster_(scheduler_, safety_checker_, application, settings, ClusterSeedOf(options.seed),
                 Tracer(options.trace)),
        workload_(scheduler_, cluster_, settings),
        nemesis_(scheduler_, cluster_, settings, options.seed),
        progress_(scheduler_, cluster_, settings, [this](Violation violation) {
          violation.context = DescribeNodes();
          Fail(std::move(violation));
          scheduler_.Stop();
        }) {
    if (options.observer != nullptr) cluster_.SetObserver(options.observer);
    cluster_.SetCallFaults(
        [this, random = Random(Mix64(options.seed ^ 0x510ca11))](int node, CheckedMachine::Call call) mutable {
          const Duration left = Time(settings_.chaos_duration) - scheduler_.now();
          if (left <= 0s || !random.Chance(call == CheckedMachine::Call::kSync ? 10 : 200))
            return SimCluster::CallFault{};
          cluster_.Disturb(node);
          const Duration delay = std::min(left, random.Between(0s, 2s));
          return SimCluster::CallFault{delay, random.Chance(500)};
        });
  }

  SimulationResult Go() {
    for (int i = 0; i < cluster_.members(); ++i) cluster_.Start(i);
    workload_.Begin();
    nemesis_.Begin();
    // Clients that follow a plan are mostly idle, so a healthy cluster may have nothing to commit.
    if (!settings_.operations) progress_.Begin();
    scheduler_.RunUntil(Time(settings_.chaos_duration));
    if (quiet_phase_ && !scheduler_.stopped()) {
      RunQuietPhase();
      result_.too_few_copies = result_.verdict == Verdict::kLiveness && cluster_.HasTooFewCopies();
      if (result_.too_few_copies) SetViolation(result_, std::nullopt);
    }
    result_.outside_fault_model = !cluster_.outside_fault_model().empty();
    if (!safety_checker_.first_violation()) CheckHistory();
    result_.simulated = scheduler_.now().time_since_epoch();
    result_.operations = workload_.history().size();
    result_.hash = scheduler_.hash();
    result_.state_hash = safety_checker_.HashOfCommandsAndStates();
    result_.faults = nemesis_.faults();
    result_.events = scheduler_.events();
    result_.member_changes = safety_checker_.members().committed_changes();
    if (safety_checker_.first_violation()) Fail(*safety_checker_.first_violation());
    if (SimObserver* observer = cluster_.observer()) observer->OnFinished(result_);
    return std::move(result_);
  }

  // Like Go(), for a cluster that begins with the restore of a backup.
  SimulationResult GoFrom(const Restores::Remains& remains) {
    if (cluster_.restores().Restore(remains)) return Go();
    Fail(*safety_checker_.first_violation());
    return std::move(result_);
  }

  std::optional<Restores::Remains> remains() const { return cluster_.restores().remains(); }

 private:
  SimCluster::Trace Tracer(bool wanted) {
    if (!wanted) return nullptr;
    return [this](const std::string& what) {
      result_.trace.push_back(absl::StrFormat("%10.6fs  %s", scheduler_.now().time_since_epoch().count() / 1e9, what));
    };
  }

  void Fail(Violation violation) { SetViolation(result_, std::move(violation)); }

  // Stops the random faults, runs the cluster for settings_.quiet_duration, and checks that it recovers. The cluster
  // must serve clients during the second half of this period, and all nodes must agree at the end.
  void RunQuietPhase() {
    progress_.End();
    nemesis_.Stop();
    if (!AwaitScrubbing()) return;
    scheduler_.RunUntil(scheduler_.now() + settings_.quiet_duration / 4);
    AwaitRecoveries();
    cut_node_ = nemesis_.CutLeaderInbound();
    const Time cut_at = scheduler_.now();
    scheduler_.RunUntil(cut_at + settings_.quiet_duration / 4);
    // After the cut, a majority may need a member that is far behind on a slow link. Wait while it makes progress.
    const Index committed = safety_checker_.highest_commit();
    while (cut_node_ >= 0 && workload_.SucceededSince(cut_at) == 0 && safety_checker_.highest_commit() == committed &&
           !scheduler_.stopped() && CatchingUp()) {
    }
    const Time half = scheduler_.now();
    const size_t leaderships = safety_checker_.leaderships();
    scheduler_.RunUntil(half + settings_.quiet_duration / 2);
    workload_.End();
    if (safety_checker_.leaderships() > leaderships + kMaxQuietElections) {
      return Fail({.kind = Violation::kTooManyElections,
                   .number = safety_checker_.leaderships() - leaderships,
                   .time = settings_.quiet_duration / 2,
                   .context = DescribeNodes()});
    }
    const int succeeded = workload_.SucceededSince(half);
    scheduler_.RunUntil(scheduler_.now() + settings_.client_timeout + 1s);
    if (scheduler_.stopped()) return;
    if (succeeded == 0)
      return Fail(
          {.kind = Violation::kNoWriteSucceeded, .time = settings_.quiet_duration / 2, .context = DescribeNodes()});
    if (AwaitBackgroundWork() && AwaitJoiners()) AwaitAgreement();
  }

  // Waits until the members' disks have finished what their recoveries so far have written.
  void AwaitRecoveries() {
    for (const int node : Members()) scheduler_.RunUntil(cluster_.recovered_at(node));
  }

  // Waits until no member asks to join any more. If that takes too long, fails the simulation and returns false.
  bool AwaitJoiners() {
    const auto is_joining = [this](int node) { return cluster_.IsJoining(node); };
    // Each node that the joiner has heard of may be silent, which costs it a timeout.
    const Time deadline = scheduler_.now() + (cluster_.size() + 1) * Joiner::kCallTimeout;
    for (std::vector<int> members = Members(); !scheduler_.stopped(); members = Members()) {
      const auto waiting = std::ranges::find_if(members, is_joining);
      if (waiting == members.end()) return true;
      if (scheduler_.now() >= deadline && !CatchingUp()) {
        Fail({.kind = Violation::kNodeNeverJoins, .node = cluster_.id(*waiting), .context = DescribeNodes()});
        break;
      }
      scheduler_.RunUntil(scheduler_.now() + 500ms);
    }
    return false;
  }

  // Waits until Application::CheckEventually accepts the newest state. If that takes too long, fails the simulation and
  // returns false.
  bool AwaitBackgroundWork() {
    const Duration timeout = 2 * settings_.quiet_duration;
    for (const Time deadline = scheduler_.now() + timeout; !scheduler_.stopped();) {
      const int node = MostAdvancedNode();
      const absl::Status status =
          node < 0 ? absl::OkStatus() : cluster_.application().CheckEventually(cluster_.machine(node));
      if (status.ok()) return true;
      if (scheduler_.now() >= deadline) {
        Fail({.kind = Violation::kBackgroundWorkUnfinished,
              .time = timeout,
              .detail = std::string(status.message()),
              .context = DescribeNodes()});
        break;
      }
      scheduler_.RunUntil(scheduler_.now() + 500ms);
    }
    return false;
  }

  // Returns the running node that has applied the most entries, or -1 if all nodes are down.
  int MostAdvancedNode() const {
    int best = -1;
    for (int i = 0; i < cluster_.size(); ++i) {
      if (cluster_.up(i) && (best < 0 || cluster_.status(i).last_applied > cluster_.status(best).last_applied))
        best = i;
    }
    return best;
  }

  void AwaitAgreement() {
    int rounds_kept_up = 0;
    for (int round = 0; round < kRounds && !scheduler_.stopped(); ++round) {
      const Index committed = safety_checker_.highest_commit();
      if (!CatchingUp()) break;
      rounds_kept_up = AllMembersApplied(committed) ? rounds_kept_up + 1 : 0;
      if (rounds_kept_up == kRoundsOfKeepingUp) return;
    }
    if (!scheduler_.stopped()) CheckAgreement();
  }

  // Returns false during a membership change, because the members are not known yet.
  bool AllMembersApplied(Index index) const {
    const std::vector<int> members = Members();
    const auto has_applied = [&](int i) { return cluster_.up(i) && cluster_.status(i).last_applied >= index; };
    return cluster_.StableConfiguration() != nullptr && std::all_of(members.begin(), members.end(), has_applied);
  }

  // Waits until the members' background checks have repaired all injected damage: flipped bits in memory and unreadable
  // disk sectors. If that takes too long, fails the simulation and returns false.
  bool AwaitScrubbing() {
    if (settings_.scrub_interval == Duration(0)) return true;
    const Time deadline = scheduler_.now() + 10 * (settings_.scrub_interval + settings_.quiet_duration);
    for (int node = 0; node < cluster_.size(); ++node) {
      while (cluster_.IsMember(node) && cluster_.HasLatentDamage(node) && !scheduler_.stopped()) {
        if (scheduler_.now() >= deadline) {
          Fail({.kind = Violation::kCorruptDataKept, .node = cluster_.id(node), .context = DescribeNodes()});
          return false;
        }
        scheduler_.RunUntil(scheduler_.now() + 500ms);
      }
    }
    return true;
  }

  // Returns the nodes that must catch up by the end of the run: all members of the last committed configuration, except
  // cut_node_, which can no longer receive messages.
  std::vector<int> Members() const {
    std::vector<int> members;
    for (int i = 0; i < cluster_.size(); ++i) {
      if (cluster_.IsMember(i) && i != cut_node_) members.push_back(i);
    }
    return members;
  }

  // Runs the simulation a little longer if a node lags behind or a membership change is unfinished. Returns true if
  // more entries were applied meanwhile, or if snapshot transfers have got further. The caller keeps waiting as long as
  // there is such progress, because a fixed deadline could be too short for slow links and disks.
  bool CatchingUp() {
    const auto applied = [this] {
      uint64_t sum = 0;
      for (const int i : Members()) {
        if (cluster_.up(i)) sum += cluster_.status(i).last_applied.value;
      }
      return sum;
    };
    const uint64_t before = applied();
    const bool all_there = before == safety_checker_.highest_commit().value * Members().size();
    if (all_there && cluster_.StableConfiguration() != nullptr) return false;
    AwaitRecoveries();
    // Wait longer if a membership change is in progress, because it needs several disk syncs to finish.
    const bool stable = cluster_.StableConfiguration() != nullptr;
    scheduler_.RunUntil(scheduler_.now() + 2s + CatchUpAllowance(settings_) +
                        (stable ? Duration(0) : 8 * settings_.disks.sync_high));
    if (applied() != before) {
      most_transferred_ = 0;
      return true;
    }
    const uint64_t transferred = TransferredSnapshotBytes();
    return std::exchange(most_transferred_, std::max(most_transferred_, transferred)) < transferred;
  }

  uint64_t TransferredSnapshotBytes() const {
    uint64_t sum = 0;
    for (const int i : Members()) {
      if (!cluster_.up(i)) continue;
      const NodeStatus status = cluster_.status(i);
      for (const PeerStatus& peer : status.peers) sum += peer.snapshot_bytes;
    }
    return sum;
  }

  void CheckAgreement() {
    if (cluster_.StableConfiguration() == nullptr) {
      return Fail({.kind = Violation::kChangeUnfinished, .context = DescribeNodes()});
    }
    for (const int i : Members()) {
      if (!cluster_.up(i)) return Fail({.kind = Violation::kNodeStaysDown, .node = cluster_.id(i)});
      if (cluster_.status(i).last_applied == safety_checker_.highest_commit()) continue;
      return Fail({.kind = Violation::kNodeStaysBehind,
                   .node = cluster_.id(i),
                   .index = safety_checker_.highest_commit(),
                   .context = DescribeNodes()});
    }
  }

  std::string DescribeNodes() const {
    std::string text;
    for (int i = 0; i < cluster_.size(); ++i) {
      if (!cluster_.is_deployed(i)) continue;
      if (!cluster_.up(i)) {
        absl::StrAppend(&text, "; ", cluster_.id(i), " is down");
        continue;
      }
      const NodeStatus status = cluster_.status(i);
      absl::StrAppend(&text, "; ", status.id, " is ", std::string(ToString(status.role)), " in term ",
                      status.term.value, ", commit ", status.commit_index.value, ", applied ",
                      status.last_applied.value, " of ", status.last_index.value);
      if (status.repairing) absl::StrAppend(&text, ", repairing");
      if (cluster_.IsJoining(i)) absl::StrAppend(&text, ", joining");
      if (!status.may_vote) absl::StrAppend(&text, ", may not vote");
      if (!status.has_space) absl::StrAppend(&text, ", no disk space");
    }
    return text;
  }

  void CheckHistory() {
    const sim::History history = workload_.history();
    cluster_.CheckFinalState(history);
    const LinearizabilityVerdict verdict = CheckLinearizable(cluster_.application(), history);
    if (verdict.result == Linearizability::kUnknown) result_.undecided = verdict.explanation;
    if (verdict.result != Linearizability::kViolated || safety_checker_.first_violation()) return;
    safety_checker_.ReportViolation(
        {.kind = Violation::kNotLinearizable, .detail = verdict.explanation, .context = verdict.longest_order});
    result_.expected_response = verdict.expected_response;
    for (const size_t position : verdict.operations) result_.contradicting.push_back(history[position].number);
  }

  const Settings settings_;
  const bool quiet_phase_;
  SimulationResult result_;
  SimScheduler scheduler_;
  SafetyChecker safety_checker_;
  SimCluster cluster_;
  Workload workload_;
  Nemesis nemesis_;
  LivenessChecker progress_;
  int cut_node_ = -1;
  // How far snapshot transfers have got since entries were last applied. A transfer that begins again is no progress.
  uint64_t most_transferred_ = 0;
};

// Runs a cluster. If it passes and leaves a backup, restores that backup and runs the new cluster too.
SimulationResult RunAndRestore(sim::AnyApplication& application, SimulationOptions options, const Settings& settings) {
  std::optional<SimulationRun> run(std::in_place, application, options, settings);
  SimulationResult result = run->Go();
  if (result.verdict != Verdict::kPassed || result.undecided || !options.quiet_phase || !application.CanRestore())
    return result;
  const std::optional<Restores::Remains> remains = run->remains();
  if (!remains) return result;

  options.seed = Mix64(options.seed ^ 0x2e5702ed);
  options.observer = nullptr;
  const SimulationResult second = run.emplace(application, options, SettingsAfterRestore(settings)).GoFrom(*remains);
  result.restored = true;
  SetViolation(result, second.first_violation);
  if (result.first_violation) result.violation.insert(0, "after a restore: ");
  result.undecided = second.undecided;
  result.outside_fault_model |= second.outside_fault_model;
  result.too_few_copies |= second.too_few_copies;
  result.state_hash = Mix64(result.state_hash ^ second.state_hash) ^ second.hash;
  result.simulated += second.simulated;
  result.operations += second.operations;
  result.trace.insert(result.trace.end(), second.trace.begin(), second.trace.end());
  return result;
}

// The faults of a first run would excuse almost any harm that a stream does. So some seeds test streams by themselves.
void AddStreamRun(const sim::ApplicationFactory& factory, const SimulationOptions& options, const Settings& settings,
                  SimulationResult& result) {
  const StreamPlan plan = StreamPlanOf(options.seed);
  const StreamResult second = RunStreamPlan(factory, settings, plan, options.trace);
  result.has_extra_run = true;
  SetViolation(result, second.violation);
  if (second.violation) absl::StrAppend(&result.violation, " (in a second run, with ", ToString(plan), ")");
  result.state_hash = Mix64(result.state_hash ^ second.hash);
  result.trace.insert(result.trace.end(), second.trace.begin(), second.trace.end());
}

void AddBootstrapRun(const SimulationOptions& options, SimulationResult& result) {
  const BootstrapResult second = RunBootstrap(options.seed, options.protections);
  result.has_extra_run = true;
  result.state_hash = Mix64(result.state_hash ^ second.hash);
  SetViolation(result, second.violation);
  if (!second.violation) return;
  result.violation += " (in a second run, with empty nodes that do not join)";
  if (options.trace) result.trace.insert(result.trace.end(), second.trace.begin(), second.trace.end());
}

// Checks the application's initial state, and fits `settings` to the size of its snapshots. Returns a violation if the
// application cannot be simulated at all.
std::optional<Violation> PrepareFor(sim::AnyApplication* application, Settings& settings) {
  if (application == nullptr) return Violation{.kind = Violation::kNoApplication};
  absl::Status opened;
  const std::unique_ptr<RawStateMachine> first = NewScratchMachine(*application, &opened);
  const std::unique_ptr<RawStateMachine> second = NewScratchMachine(*application);
  if (!opened.ok())
    return Violation{.kind = Violation::kCannotOpenWithoutFiles, .detail = std::string(opened.message())};
  if (first == nullptr || second == nullptr) return Violation{.kind = Violation::kNoStateMachine};
  if (application->Digest(*first) != application->Digest(*second)) {
    return Violation{.kind = Violation::kInitialStatesDiffer};
  }
  const absl::Status invariants = application->CheckInvariants(*first);
  if (!invariants.ok())
    return Violation{.kind = Violation::kInvariantBrokenAtStart, .detail = std::string(invariants.message())};
  std::optional<Violation> violation;
  CheckedMachine checked(*first, "a new node", [&](Violation found) { violation = std::move(found); });
  FitToOptions(settings, application->Options());
  FitToSnapshotSize(settings, std::max<uint64_t>(checked.MeasureSnapshot(), application->ExpectedSnapshotBytes()));
  return violation;
}

std::string AdviceFor(const Violation& violation) {
  switch (violation.kind) {
    case Violation::kStoredStateDiffers:
    case Violation::kStoredPositionMissing:
      return "A crash has kept only a part of a batch. Apply must store Batch::ChangedRecords() in the same "
             "transaction "
             "as the effects of the commands. Load must not leave a mix of the old and the new state. If no crash was "
             "involved, check that Apply stores every effect, and that Open returns all records.";
    case Violation::kSyncedStateLost:
      return "The node compacts its log once Sync or Load has returned, so the state must be durable by then. Check "
             "that "
             "both methods sync every file that Open needs.";
    case Violation::kStoredStateUnreadable:
      return "A crash can interrupt Apply, Sync and Load at any point, and can lose or garble every write that was not "
             "synced. Open must accept the files that remain.";
    case Violation::kStatesDiffer:
      return "Two nodes applied the same entries and got different digests. Check that Apply and Digest use no clock, "
             "random number, address or order of a hash table. If the node has loaded a snapshot, also check that "
             "snapshots and Digest cover all state that Apply uses.";
    case Violation::kResultsDiffer:
      return "A result must depend only on the state and the command. Check that it contains no time, address or name "
             "of a node, and nothing that a restart or a snapshot loses.";
    case Violation::kLoadedStateDiffers:
      return "Check that the exporter writes all state as it was when Save was called, although Apply continues "
             "between the calls of Read. Check that the importer replaces all of the old state.";
    case Violation::kReadDiffersAfterLoad:
      return "Load must replace everything that reads depend on. Look for a cache or an index that survives it.";
    case Violation::kSnapshotRejected:
    case Violation::kSnapshotNotLoadable:
      return "The importer must accept whatever the exporter writes. Write may receive the data split at any byte.";
    case Violation::kEndlessSnapshot:
      return "Read must return false after the last part. If the state is just large, let Read append about as many "
             "bytes as it is asked for, and override Application::ExpectedSnapshotBytes.";
    case Violation::kNoWriteSucceeded:
      return "Check that NextRequest can always choose a write that Application::Succeeded accepts. If the state grows "
             "beyond a few KiB, also override Application::ExpectedSnapshotBytes.";
    case Violation::kBackgroundWorkUnfinished:
      return "A run is short, so shorten your timers and tick_interval for the simulator to a few seconds at most. If "
             "they are that short already, check the commands that Tick returns, and what Apply does with them.";
    case Violation::kNotLinearizable:
      return "The state machine and the model disagree, and either one may be wrong. Also check that KeysOf names "
             "every "
             "key that a request uses, and that a write with Request::retry takes effect only once.";
    default:
      if (violation.property() != properties::kLiveness) return "";
      return "If the state grows beyond a few KiB, the simulator may just be sending snapshots too slowly. In that "
             "case, "
             "override Application::ExpectedSnapshotBytes.";
  }
}

}  // namespace

uint64_t ClusterSeedOf(uint64_t seed) { return Mix64(seed ^ 0xc1u); }

SimulationResult RunSimulation(const sim::ApplicationFactory& factory, const SimulationOptions& options) {
  return RunSimulation(factory, options, SettingsOf(options.seed, options.members, options.bandwidth));
}

SimulationResult RunSimulation(const sim::ApplicationFactory& factory, const SimulationOptions& options,
                               const Settings& settings) {
  Settings chosen = settings;
  chosen.protections = options.protections;
  chosen.seed = options.seed;
  const std::unique_ptr<sim::AnyApplication> application = factory ? factory(ProfileOf(chosen)) : nullptr;
  SimulationResult result;
  SetViolation(result, PrepareFor(application.get(), chosen));
  if (!result.first_violation) result = RunAndRestore(*application, options, chosen);
  const auto goes_on = [&] {
    return !result.first_violation && !result.undecided && options.quiet_phase && options.extra_runs &&
           !chosen.operations;
  };
  if (goes_on() && options.seed % kStreamRunEvery == 0 && application->NewStateMachine()->stored())
    AddStreamRun(factory, options, chosen, result);
  // If a protection is off, the likely cause is in Raft, so advice about the application would mislead.
  if (options.protections == Protections{} && result.first_violation)
    result.advice = AdviceFor(*result.first_violation);
  if (goes_on() && options.seed % kBootstrapRunEvery == 0 && SuitsBootstrapRun(options.protections))
    AddBootstrapRun(options, result);
  return result;
}

}  // namespace raftly
