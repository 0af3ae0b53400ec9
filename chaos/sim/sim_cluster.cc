#include "chaos/sim/sim_cluster.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/surviving_data.h"
#include "chaos/sim/restores.h"
#include "chaos/sim/sim_node.h"
#include "chaos/sim/stray_node.h"
#include "raft/adapter/envelope.h"
#include "raft/adapter/user_code_error.h"
#include "raft/node/graceful_stop.h"
#include "raft/repair/directory_report.h"
#include "raft/state/errors.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/segments.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

Members WithAddresses(Members members) {
  for (auto* nodes : {&members.nodes, &members.joining}) {
    for (auto& [id, member] : *nodes) member.peer_address = SimCluster::AddressOf(id);
  }
  return members;
}

}  // namespace

std::vector<NodeId> SimCluster::Ids(int nodes) {
  std::vector<NodeId> ids;
  for (int i = 1; i <= nodes; ++i) ids.push_back(absl::StrCat("n", i));
  return ids;
}

SimCluster::SimCluster(SimScheduler& scheduler, SafetyChecker& safety_checker, sim::AnyApplication& application,
                       const Settings& settings, uint64_t seed, Trace trace)
    : scheduler_(scheduler),
      safety_checker_(safety_checker),
      application_(application),
      settings_(settings),
      seed_(seed + (settings.variant << 32)),
      trace_(std::move(trace)),
      failure_report_random_(Mix64(seed ^ 0xe71de7ce)),
      crash_random_(Mix64(seed ^ 0xc2a54)),
      ids_(Ids(settings.nodes + settings.non_members + settings.spares)),
      links_(scheduler, settings_, ids_.size(), [this](int node) { return up(node); }),
      endpoints_([this](const InMemEnvelope& envelope, Task deliver) { Carry(envelope, std::move(deliver)); }),
      restores_(std::make_unique<Restores>(*this, safety_checker, seed_)) {
  application_.OnClusterCreated([&scheduler] { return scheduler.now(); });
  if (settings.variant > 0) scheduler_.random() = Random(seed_);
  for (size_t i = 0; i < ids_.size(); ++i) {
    machines_.push_back(std::make_unique<Machine>(ids_[i], settings.disks, Mix64(seed_ + 100 + i)));
    machines_.back()->clock = {scheduler_.random().Between(Duration(0), settings.clock_offset),
                               scheduler_.random().Between(-settings.clock_drift_ppm, settings.clock_drift_ppm)};
    machines_.back()->is_deployed = i < static_cast<size_t>(settings.nodes);
  }
}

SimCluster::Machine::Machine(const NodeId& id, DiskSettings disk_settings, uint64_t seed)
    : disk(disk_settings, seed),
      state_disk({.lost_permille = disk_settings.lost_permille, .damaged_permille = disk_settings.damaged_permille},
                 ~seed),
      state_crashes{Random(Mix64(~seed))},
      rules(id) {}
SimCluster::Machine::~Machine() = default;

SimCluster::~SimCluster() {
  for (int i = 0; i < size(); ++i) {
    restores_->EndOldNode(i);
    if (up(i)) EndRun(i, SimDisk::Crash::kProcess);
  }
  // Destroy the pending tasks first, because they refer to objects that are destroyed next.
  scheduler_.Close();
}

int SimCluster::IndexOf(const NodeId& id) const {
  const auto found = std::find(ids_.begin(), ids_.end(), id);
  return found == ids_.end() ? -1 : static_cast<int>(found - ids_.begin());
}

// ---- Processes -----------------------------------------------------------------------------------------------------

NodeConfig SimCluster::ConfigOf(int node) const {
  NodeConfig config;
  config.core.self = ids_[node];
  const Machine& machine = *machines_[node];
  config.members_may_change = settings_.members_may_change || settings_.spares > 0;
  // A node with an empty data directory starts without peers, like a server with the -join flag. It waits until a
  // membership change adds it to the cluster.
  config.core.joins = machine.joins || machine.lost_directory;
  for (int i = 0; i < settings_.nodes && !config.core.joins; ++i) {
    if (i != node) config.core.peers.push_back(ids_[i]);
    if (settings_.has_addresses) config.first_members[ids_[i]].peer_address = AddressOf(ids_[i]);
  }
  config.initial_cluster_state = settings_.initial_cluster_state;
  config.draws_cluster_id = settings_.has_cluster_id;
  config.core.timings = settings_.timings;
  config.core.limits = settings_.limits;
  config.core.protections = settings_.protections;
  config.data_dir = absl::StrCat("data/", ids_[node]);
  config.forward = settings_.forward;
  config.repair_timeout = std::chrono::seconds(3);
  config.record_progress_every = settings_.record_progress_every;
  config.snapshots = settings_.snapshots;
  config.snapshots.keep_unused = std::chrono::seconds(1);
  config.snapshots.free_margin_bytes = std::min(settings_.snapshots.free_margin_bytes, kSimFreeMarginBytes);
  config.scrub_interval = settings_.scrub_interval;
  config.wal = WithProtections({.reserve_bytes = settings_.wal_reserve,
                                .low_water_bytes = settings_.wal_reserve / 4,
                                .delete_reserve_bytes = settings_.wal_reserve / 4,
                                .segment_bytes = settings_.segment_bytes,
                                .copy_bytes = settings_.copy_bytes,
                                .sector_bytes = SimDisk::kSectorBytes},
                               settings_.protections);
  return config;
}

Configuration SimCluster::InitialConfiguration(int node) const {
  const CoreConfig core = ConfigOf(node).core;
  Configuration first;
  if (core.joins) return first;
  first.voters.insert(core.peers.begin(), core.peers.end());
  first.voters.insert(core.self);
  return first;
}

std::unique_ptr<SimCluster::NodeRun> SimCluster::StartRun(int node) {
  const uint64_t number = ++runs_;
  NodeConfig config = ConfigOf(node);
  config.fresh_ids.incarnation = UniqueId(Mix64(seed_ + number), number);
  if (settings_.has_cluster_id) config.fresh_ids.cluster_id = UniqueId(Mix64(seed_ ^ number), number);
  config.new_admission_key = [number, keys = uint64_t{0}]() mutable { return UniqueId(number, ++keys); };
  return std::make_unique<NodeRun>(*this, node, number, std::move(config));
}

void SimCluster::Start(int node) {
  Machine& machine = *machines_[node];
  machine.paused = false;
  Disturb(node);
  if (machine.repair_failed) WipeDataDirectory(node);
  restores_->EndOldNode(node);
  if (!machine.joins && !machine.lost_directory) restores_->Repeat(node);
  CheckFaultModel(node);
  for (int attempt = 0; attempt < 3 && outside_fault_model_.empty(); ++attempt) {
    machine.run = StartRun(node);
    const absl::Status opened = machine.run->checked_machine.open_status();
    const bool had_violation = safety_checker_.first_violation().has_value();
    const absl::Status started = opened.ok() ? machine.run->node->Start() : opened;
    // A node without peers repairs itself within Start(), so the checker sees its log even if the run has just ended.
    if (!had_violation && !outside_fault_model_.empty()) safety_checker_.ForgetViolation();
    if (started.ok()) {
      if (machine.joins || machine.lost_directory) StartJoiner(*machine.run);
      if (has_request_ids(node)) machine.run->StartTicker(application_.Options().tick_interval);
      NotifyProcessEvent(node, SimObserver::Process::kStarted);
      return LogTrace(absl::StrCat(ids_[node], " starts", machine.lost_directory ? " with a new data directory" : ""));
    }
    NotifyProcessEvent(node, SimObserver::Process::kStartFailed, std::string(started.message()),
                       CauseOfFailure(node, started));
    LogTrace(absl::StrCat(ids_[node], " does not start: ", started.ToString()));
    EndRun(node, machine.disk.dying() ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess);
    if (absl::IsFailedPrecondition(started)) {
      return safety_checker_.ReportViolation(
          {.kind = Violation::kOwnDirectoryRejected, .detail = std::string(started.message())});
    }
    if (!absl::IsDataLoss(started)) return ended_ ? ended_(node) : void();
    CheckGivingUp(node, started);
    if (!machine.damaged) return;
    WipeDataDirectory(node);
  }
}

void SimCluster::StartWithFailingPower(int node, uint64_t syncs) {
  disk(node).BeginCrash(syncs);
  Start(node);
  disk(node).CancelCrash();
}

void SimCluster::Crash(int node, SimDisk::Crash crash) {
  if (!up(node)) return;
  const bool power = crash == SimDisk::Crash::kPower;
  const bool shutdown = !power && machines_[node]->run->stopping;
  NotifyProcessEvent(node, power ? SimObserver::Process::kPowerLost : SimObserver::Process::kKilled,
                     shutdown ? "shutdown" : "", shutdown ? SimObserver::Cause::kShutdown : SimObserver::Cause::kOther);
  LogTrace(absl::StrCat(ids_[node], power ? " loses power" : " is killed"));
  EndRun(node, crash);
}

void SimCluster::Stop(int node, std::function<void()> stopped, Duration drain) {
  NodeRun& run = *machines_[node]->run;
  LogTrace(absl::StrCat(ids_[node], " shuts down"));
  run.stopping = true;
  if (run.joiner) run.joiner->Stop();
  const auto on_stopped = [this, &run, stopped = std::move(stopped)] {
    if (!run.alive) return;
    scheduler_.At(scheduler_.now(), kEnvironment, [this, &run, stopped] {
      if (!run.alive) return;
      Crash(run.index, SimDisk::Crash::kProcess);
      stopped();
    });
  };
  // A leadership transfer interrupts commits.
  if (node == leader()) Disturb(node);
  PrepareToStop(*run.node, run.loop, [this, &run, on_stopped, drain](const absl::Status&) {
    scheduler_.At(scheduler_.now() + drain, kEnvironment, [&run, on_stopped] {
      if (run.alive) run.node->Stop(on_stopped);
    });
  });
}

const Configuration* SimCluster::StableConfiguration() const {
  const auto active_configs = safety_checker_.ActiveConfigurations();
  const Configuration& committed = active_configs.front()->configuration;
  return active_configs.size() == 1 && !committed.joint() ? &committed : nullptr;
}

void SimCluster::CrashDuringWrite(int node) {
  NotifyProcessEvent(node, SimObserver::Process::kPowerLost, "in the middle of a write");
  machines_[node]->disk.TearLastWrites();
  EndRun(node, SimDisk::Crash::kPower, true);
}

void SimCluster::EndRun(int node, SimDisk::Crash crash, bool in_a_write) {
  Machine& machine = *machines_[node];
  NodeRun& run = *machine.run;
  dying_ = node;
  EndClones(node);
  run.alive = false;
  for (SimExecutor* executor : run.executors()) executor->Die();
  // Sometimes crash in the middle of a disk task, when its data is written but not yet synced.
  if (scheduler_.random().Chance(500) || in_a_write) {
    if (!machine.disk.dying()) machine.disk.BeginCrash(crash_random_.Below(1 + settings_.syncs_during_crash));
    run.disk.RunPendingTask();
    run.snapshots.RunPendingTask();
  }
  machine.disk.Fail(crash);
  machine.state_disk.Fail(crash);
  if (settings_.disks.garbled_permille > 0 && HasDamagedFile(disk(node))) machine.damaged = true;
  machine.refuses_connections = scheduler_.random().Chance(500);
  run.TearDown();
  ended_runs_.push_back(std::move(machine.run));
  dying_ = -1;
  network().OnCrash(node, machine.refuses_connections);
  // Report the crash to the peers only if real peers could detect it. That requires a machine that is still running and
  // refuses their connections.
  if (crash != SimDisk::Crash::kProcess || !machine.refuses_connections) return;
  for (int i = 0; i < size(); ++i) {
    if (i != node)
      SchedulePeerFailureReport(i, node, failure_report_random_.Between(Duration(0), 2 * link(node, i).latency_high));
  }
}

// Tells `node` that the process of `failed_peer` seems to be dead. The report is lost if the link is cut.
void SimCluster::SchedulePeerFailureReport(int node, int failed_peer, Duration after) {
  scheduler_.At(scheduler_.now() + after, LinkActor(failed_peer, node), [this, node, failed_peer] {
    if (!link(failed_peer, node).cut && !link(node, failed_peer).cut)
      endpoints_.ReportPeerFailure(ids_[node], ids_[failed_peer]);
  });
}

void SimCluster::OnFatal(NodeRun& run, const absl::Status& why) {
  if (!run.alive) return;
  NotifyProcessEvent(run.index, SimObserver::Process::kAborted, std::string(why.message()),
                     CauseOfFailure(run.index, why));
  LogTrace(absl::StrCat(ids_[run.index], " aborts: ", why.ToString()));
  Machine& machine = *machines_[run.index];
  machine.repair_failed = absl::IsDataLoss(why) && machine.damaged && run.node->status().repairing;
  if (machine.repair_failed) CheckGivingUp(run.index, why);
  scheduler_.At(scheduler_.now() + std::chrono::milliseconds(1), 0, [this, &run] {
    if (!run.alive) return;
    // If only the process ends, the next one reads what a failed sync has left in the page cache.
    const bool only_process =
        (settings_.syncs_during_crash > 0 || run.checked_machine.crashed()) && crash_random_.Chance(500);
    Crash(run.index, only_process ? SimDisk::Crash::kProcess : SimDisk::Crash::kPower);
    if (ended_) ended_(run.index);
  });
}

void SimCluster::OnRepair(NodeRun& run, const RepairEvent& event) {
  if (!run.alive) return;
  Machine& machine = *machines_[run.index];
  const NodeId& id = ids_[run.index];
  if (observer_ != nullptr) observer_->OnRepair(run.index, event);
  switch (event.what) {
    case RepairEvent::Phase::kBegun:
      LogTrace(absl::StrCat(id, " repairs its log: ", event.text));
      if (!machine.damaged)
        safety_checker_.ReportViolation({.kind = Violation::kLogCorruptWithoutFault, .detail = event.text});
      if (event.new_incarnation) {
        CheckGivingUpVote(run.index);
        machine.lost_directory = true;
        safety_checker_.OnDirectoryLost(run.index);
      }
      return;
    case RepairEvent::Phase::kWaits:
      return LogTrace(absl::StrCat(id, " cannot repair its log yet: ", event.text));
    case RepairEvent::Phase::kFetched:
      CheckForgedRecords();
      return LogTrace(absl::StrCat(id, " fetched ", event.entries, " missing entries from ", event.peer));
    case RepairEvent::Phase::kDone:
      LogTrace(absl::StrCat(id, " has repaired its log"));
      ++repaired_;
      return;
  }
}

void SimCluster::Pause(int node) {
  if (!up(node) || std::exchange(machines_[node]->paused, true)) return;
  Disturb(node);
  NotifyProcessEvent(node, SimObserver::Process::kPaused);
  LogTrace(absl::StrCat(ids_[node], " is paused"));
  for (SimExecutor* executor : machines_[node]->run->executors()) executor->Pause();
}

void SimCluster::Resume(int node) {
  if (!up(node) || !std::exchange(machines_[node]->paused, false)) return;
  NotifyProcessEvent(node, SimObserver::Process::kResumed);
  LogTrace(absl::StrCat(ids_[node], " resumes"));
  for (SimExecutor* executor : machines_[node]->run->executors()) executor->Resume();
  if (machines_[node]->run->apply_stalled) machines_[node]->run->apply.Pause();
}

void SimCluster::StallApply(int node) {
  NodeRun& run = *machines_[node]->run;
  Disturb(node);
  LogTrace(absl::StrCat("the state machine of ", ids_[node], " stalls"));
  run.apply_stalled = true;
  run.apply.Pause();
}

void SimCluster::ResumeApply(int node) {
  NodeRun& run = *machines_[node]->run;
  if (!std::exchange(run.apply_stalled, false)) return;
  Disturb(node);
  LogTrace(absl::StrCat("the state machine of ", ids_[node], " resumes"));
  if (!paused(node)) run.apply.Resume();
}

void SimCluster::SkewClock(int node, int64_t drift_ppm) {
  Machine& machine = *machines_[node];
  machine.clock.drift_ppm = drift_ppm;
  if (up(node)) machine.clock = machine.run->loop.SetDrift(drift_ppm);
}

// ---- Links ---------------------------------------------------------------------------------------------------------

void SimCluster::HealLinks() {
  for (auto& machine : machines_) machine->rules.Clear();
  links_.Heal();
}

void SimCluster::LimitSpaceForCopies(int node, std::optional<uint64_t> bytes) {
  Machine& machine = *machines_[node];
  machine.disk.SetFreeSpace(nullptr);
  machine.state_disk.SetFreeSpace(nullptr);
  if (!bytes) return;
  const auto copies = [&machine] {
    return machine.disk.UsedBytes("/snapshot-") + machine.state_disk.UsedBytes("/raftly-incoming");
  };
  // Leave room for the headers of a few snapshots, and for loading a snapshot that has arrived already.
  const uint64_t limit = 2 * copies() + kSimFreeMarginBytes + *bytes;
  const auto free_bytes = [copies, limit] { return limit - std::min(limit, copies()); };
  machine.disk.SetFreeSpace(free_bytes);
  machine.state_disk.SetFreeSpace([this, node, free_bytes] {
    const uint64_t left = free_bytes();
    if (left == 0) ReportViolation({.kind = Violation::kSnapshotsFillDisk, .node = id(node)});
    return left;
  });
}

void SimCluster::HealAll() {
  HealLinks();
  for (int node = 0; node < size(); ++node) {
    // Heal unused disks too, because a node may still join on one.
    LimitSpaceForCopies(node, std::nullopt);
    disk(node).SetFull(false);
    disk(node).SetCapacity(UINT64_MAX);
    disk(node).StallUntil({});
    disk(node).SetExtraLatency(Duration(0));
    disk(node).ForgetErrors();
    Resume(node);
    if (up(node)) ResumeApply(node);
    if (is_deployed(node) && !up(node)) Start(node);
  }
}

bool SimCluster::IsHealthy(int node) const {
  const Machine& machine = *machines_[node];
  if (machine.run == nullptr || machine.run->stopping || machine.paused || machine.damaged || machine.lost_directory)
    return false;
  const NodeStatus now = status(node);
  return now.may_vote && !now.state_corrupt && !machine.run->apply_stalled && !machine.old_copy && now.has_space &&
         machine.disk.IsHealthy(scheduler_.now());
}

bool SimCluster::IsLinkHealthy(int from, int to) const {
  const LinkSettings& way = links_.link(from, to);
  if (way.cut || way.data_cut || way.loss_permille > 0 || way.late_permille > 0) return false;
  const auto concerns = [&](const Rule& rule) {
    return (!rule.from_node || *rule.from_node == ids_[from]) && (!rule.to_node || *rule.to_node == ids_[to]);
  };
  const auto free = [&](int node) {
    const std::vector<Rule> rules = machines_[node]->rules.List();
    return std::none_of(rules.begin(), rules.end(), concerns);
  };
  return free(from) && free(to);
}

void SimCluster::SetObserver(SimObserver* observer) {
  observer_ = observer;
  links_.SetObserver(observer);
  observer->OnAttached(scheduler_, *this);
  for (int i = 0; i < size(); ++i) {
    disk(i).SetObserver([observer, i](SimDisk::Seen what, uint64_t bytes) { observer->OnDisk(i, what, bytes); });
  }
}

void SimCluster::NotifyProcessEvent(int node, SimObserver::Process what, const std::string& why,
                                    SimObserver::Cause cause) {
  if (observer_ != nullptr) observer_->OnProcess(node, what, cause, why);
}

SimObserver::Cause SimCluster::CauseOfFailure(int node, const absl::Status& why) {
  using Cause = SimObserver::Cause;
  if (absl::IsDataLoss(why) || IsCorruptBeyondRepair(why)) return Cause::kCorruptData;
  if (IsUserCodeError(why) || !(absl::IsInternal(why) || absl::IsResourceExhausted(why))) return Cause::kOther;
  const std::optional<SimDisk::Failure> failure = disk(node).last_failure();
  return !failure ? Cause::kOther : failure == SimDisk::Failure::kNoSpace ? Cause::kDiskFull : Cause::kDiskError;
}

void SimCluster::Carry(const InMemEnvelope& envelope, Task deliver) {
  const int source = IndexOf(envelope.from()), target = IndexOf(envelope.to());
  if (source < 0 || target < 0 || source == dying_) return;
  if (!up(source) && !machines_[source]->refuses_connections) return;
  links_.Carry(source, target, envelope, std::move(deliver));
}

// ---- Membership -----------------------------------------------------------------------------------------------------

void SimCluster::WipeDataDirectory(int node) {
  Machine& machine = *machines_[node];
  machine.disk.Wipe();
  machine.state_disk.Wipe();
  machine.old_copy.reset();
  machine.damaged = machine.repair_failed = false;
  machine.lost_directory = true;
  safety_checker_.OnDirectoryLost(node);
}

void SimCluster::Join(int node) {
  Machine& machine = *machines_[node];
  machine.is_deployed = machine.joins = true;
  LogTrace(absl::StrCat(ids_[node], " joins as a new node"));
  Start(node);
}

void SimCluster::RestartToJoin(int node) {
  Crash(node, SimDisk::Crash::kProcess);
  machines_[node]->joins = true;
  LogTrace(absl::StrCat(ids_[node], " is told to join"));
  Start(node);
}

bool SimCluster::IsJoining(int node) const {
  return up(node) && machines_[node]->run->joiner && !machines_[node]->run->joiner->has_joined();
}

bool SimCluster::IsUsableContact(int node, int contact) const {
  const bool has_data = !lost_directory(contact) && !IsJoining(contact);
  return contact != node && IsMember(contact) && is_deployed(contact) && has_data && !links_.link(node, contact).cut;
}

bool SimCluster::HasUsableContact(int node) const {
  return std::ranges::any_of(machines_[node]->contacts, [&](int contact) { return IsUsableContact(node, contact); });
}

void SimCluster::ChooseContacts(int node) {
  std::vector<int> others, usable;
  for (int other = 0; other < size(); ++other) {
    if (other != node) others.push_back(other);
    if (IsUsableContact(node, other)) usable.push_back(other);
  }
  const auto wanted = static_cast<size_t>(settings_.join_contacts);
  if (wanted == 0 || usable.empty()) return void(machines_[node]->contacts = others);
  while (usable.size() > wanted)
    usable.erase(usable.begin() + static_cast<ptrdiff_t>(crash_random_.Below(usable.size())));
  machines_[node]->contacts = usable;
}

void SimCluster::StartJoiner(NodeRun& run) {
  if (!HasUsableContact(run.index)) ChooseContacts(run.index);
  const NodeId& self = id(run.index);
  Joiner::Config config{
      .self = self, .directory = ConfigOf(run.index).data_dir, .addresses = {{self, AddressOf(self)}}};
  for (const int contact : machines_[run.index]->contacts) config.addresses[id(contact)] = AddressOf(id(contact));
  if (config.addresses.size() > 1) run.joiner.emplace(std::move(config), *run.node, run.environment()).Start();
}

void SimCluster::LoseDirectory(int node) {
  LogTrace(absl::StrCat(ids_[node], " loses its data directory"));
  WipeDataDirectory(node);
  NotifyProcessEvent(node, SimObserver::Process::kLostDirectory);
}

void SimCluster::Retire(int node) {
  Machine& machine = *machines_[node];
  if (up(node)) machine.run->stopping = true;
  Crash(node, SimDisk::Crash::kProcess);
  LogTrace(absl::StrCat(ids_[node], " is shut down permanently"));
  machine.disk.Wipe();
  machine.state_disk.Wipe();
  machine.old_copy.reset();
  machine.is_deployed = machine.damaged = machine.lost_directory = false;
  safety_checker_.OnRetired(node);
}

void SimCluster::CheckAdmission(int node) {
  // A node that joins trusts all nodes that were ever named to it.
  if (!up(node) || IsJoining(node) || StableConfiguration() == nullptr) return;
  const NodeStatus target = status(node);
  const bool knows_all_removals =
      target.members_index &&
      &safety_checker_.members().CommittedAt(target.members_index) == &safety_checker_.members().committed() &&
      target.members->configuration == *StableConfiguration() && target.members->key_changed_by.empty();
  if (!knows_all_removals) return;
  for (int intruder = 0; intruder < size(); ++intruder) {
    if (IsMember(intruder)) continue;
    VoteRequest request{.term = target.term + 1,
                        .candidate = ids_[intruder],
                        .pre_vote = true,
                        .header = {.cluster_id = target.cluster_id}};
    if (up(intruder)) request.header.admission_keys = status(intruder).members->admission_keys;
    endpoints_.Inject(
        ids_[node], request, [this, node, intruder, members = target.members](absl::StatusOr<Reply> reply) {
          // The node must reject a non-member: it must return an error or a reply with term 0. Skip the check if the
          // node has stopped or its member list has changed since the request was sent.
          if (!reply.ok() || !std::get<VoteReply>(*reply).term || !up(node) || status(node).members != members) return;
          ReportViolation({.kind = Violation::kStrangerAdmitted, .node = ids_[node], .other = ids_[intruder]});
        });
  }
}

void SimCluster::ChangeMembers(int node, RaftNode::MembersChange change, Duration timeout, Changed done) {
  NodeRun& run = *machines_[node]->run;
  auto on_response = [this, &run, node, done = std::move(done)](const absl::StatusOr<Applied>& begun) {
    if (!run.alive) return;
    if (begun.ok()) LogTrace(absl::StrCat("the membership change requested from ", ids_[node], " has begun"));
    if (done) done(begun);
  };
  auto with_addresses = [this, change = std::move(change)](const Members& now) mutable -> absl::StatusOr<Members> {
    absl::StatusOr<Members> next = change(now);
    return next.ok() && settings_.has_addresses ? WithAddresses(*std::move(next)) : next;
  };
  run.node->ChangeMembers(std::move(with_addresses), run.loop.Now() + timeout, std::move(on_response));
}

// ---- Copies of data directories -------------------------------------------------------------------------------------

std::optional<SimCluster::DirectoryCopy> SimCluster::CopyDirectory(int node) {
  if (!IsHealthy(node)) return std::nullopt;
  const std::string directory = ConfigOf(node).data_dir;
  const auto report = InspectDataDirectory(disk(node), directory);
  if (!report.ok() || !report->log_status.ok() || !report->members_in_log) return std::nullopt;
  DirectoryCopy copy{.files = disk(node).Contents(),
                     .incarnation = report->hard_state.owner.incarnation,
                     .configuration = report->members_in_log->configuration,
                     .last = report->entries.empty() ? report->base : report->entries.back().position()};
  for (const SnapshotReport& snapshot : report->snapshots) {
    if (!snapshot.status.ok()) return std::nullopt;
    copy.last = std::max(copy.last, snapshot.last_included);
  }
  return copy;
}

bool SimCluster::IsRecognizablyOld(int node, const DirectoryCopy& copy) const {
  if (leader() < 0) return false;
  const NodeStatus now = status(leader());
  const auto has_members = [&](const PeerStatus& peer) { return peer.match >= now.members_index; };
  if (now.members_index > now.commit_index || !std::all_of(now.peers.begin(), now.peers.end(), has_members))
    return false;
  const auto member = now.members->nodes.find(id(node));
  return member != now.members->nodes.end() && IsSameDirectory(member->second.incarnation, copy.incarnation) &&
         copy.last < member->second.held;
}

void SimCluster::RestoreCopy(int node, const DirectoryCopy& copy) {
  RAFTLY_CHECK(!up(node), "the data directory of a running node cannot be replaced");
  LogTrace(absl::StrCat(id(node), " is set back to a copy whose log ends at index ", copy.last.index.value));
  disk(node).Wipe();
  for (const auto& [path, contents] : copy.files) disk(node).Put(path, contents);
  machines_[node]->old_copy = copy;
  safety_checker_.OnDirectoryLost(node);
}

// Whether the node is running on an old copy of its data directory and has not yet detected that the data is outdated.
bool SimCluster::ActsAsOldCopy(int node) const {
  return has_old_copy(node) && up(node) && status(node).incarnation == machines_[node]->old_copy->incarnation;
}

void SimCluster::StartClone(int node, const DirectoryCopy& copy) {
  machines_[node]->clones.push_back(std::make_unique<Clone>(*this, node, copy.files, Mix64(seed_ + ++runs_)));
}

void SimCluster::EndClones(int node) {
  for (const auto& clone : machines_[node]->clones) clone->End();
}

int SimCluster::clones_stopped() const {
  int stopped = 0;
  for (const auto& machine : machines_)
    stopped += static_cast<int>(std::ranges::count_if(machine->clones, &Clone::was_detected));
  return stopped;
}

// ---- Damage --------------------------------------------------------------------------------------------------------

std::string SimCluster::DamageFile(int node, SimDisk::Damage damage, DamagedFiles which) {
  Random& random = scheduler_.random();
  std::string path = ChooseFile(disk(node), ConfigOf(node).data_dir, which, random);
  if (path.empty()) return "";
  const uint64_t offset = ChooseOffset(disk(node).Contents().at(path), random);
  LogTrace(absl::StrCat(path, " is damaged at offset ", offset));
  DamageFile(node, damage, path, offset);
  return path;
}

void SimCluster::DamageFile(int node, SimDisk::Damage damage, const std::string& path, uint64_t offset,
                            std::optional<int> bit) {
  disk(node).Inflict(damage, path, offset, bit);
  machines_[node]->damaged = true;
  if (!up(node)) return;
  machines_[node]->run->disk_was_damaged = true;
  // A node reads its files again during a repair.
  if (status(node).repairing) CheckFaultModel(node);
}

bool SimCluster::DamageText(int node, SimDisk::Damage damage, const std::string& text) {
  bool found = false;
  for (const auto& [path, contents] : disk(node).Contents()) {
    const size_t at = disk(node).DurableContents(path).rfind(text);
    if (at == std::string::npos || path == wal::LogEndPath(ConfigOf(node).data_dir)) continue;
    DamageFile(node, damage, path, at + text.size() - 1, /*bit=*/0);
    found = true;
  }
  return found;
}

std::string SimCluster::ProposeForgedRecords(int node, Forgery forgery) {
  if (leader() < 0 || has_request_ids(leader())) return "";
  const absl::StatusOr<wal::RecoveredLog> log = wal::RecoverLog(disk(node), ConfigOf(node).data_dir, {});
  if (!log.ok()) return "";
  const NodeStatus now = status(leader());
  const std::optional<Entry> entry = ForgeEntry(application_, forgery, {now.term, now.last_index + 1},
                                                log->segments.back().recovery.end + wal::kMarkerRecordBytes);
  if (!entry) return "";
  forged_.push_back(entry->position());
  Propose(leader(), std::string(entry->data.view()), std::chrono::seconds(1), [](const absl::StatusOr<Applied>&) {});
  std::string record;
  wal::AppendEntry(record, *entry);
  return record;
}

bool SimCluster::FlipMemoryBit(int node, const std::string& name) {
  if (!up(node)) return false;
  NodeRun& run = *machines_[node]->run;
  const Bytes value = application_.MemoryToCorrupt(*run.machine, name);
  if (value.empty() || !run.flipped_value.empty()) return false;
  run.flipped_value = value;
  run.memory_was_flipped = true;
  run.ToggleFlippedBit();
  LogTrace(absl::StrCat("a bit of ", name, " flips in the memory of ", ids_[node]));
  return true;
}

bool SimCluster::HasLatentDamage(int node) {
  return (up(node) && !machines_[node]->run->flipped_value.empty()) || HasDamagedData(disk(node));
}

// Ends the run, without a violation, if the node is about to read damage that no recovery could notice.
void SimCluster::CheckFaultModel(int node) {
  if (!machines_[node]->damaged || !FindSurvivingData(disk(node), ConfigOf(node).data_dir).loss_is_invisible) return;
  LeaveFaultModel(id(node) + " has lost both the newest record of its log's end and the batch that it covers");
}

// Ends the run, without a violation, if an entry with forged records is damaged and no member has a certain copy.
void SimCluster::CheckForgedRecords() {
  if (forged_.empty()) return;
  std::vector<SurvivingData> data;
  for (int node = 0; node < size(); ++node) {
    data.push_back(FindSurvivingData(disk(node), ConfigOf(node).data_dir));
    data.back().runs = up(node) && !status(node).repairing;
  }
  for (int node = 0; node < size(); ++node) {
    for (const LogPosition forged : forged_) {
      const SurvivingData& own = data[node];
      bool is_safe =
          own.snapshot >= forged.index || own.copies.contains(forged) || !std::ranges::count(own.log, forged);
      for (int peer = 0; peer < size(); ++peer) is_safe |= IsMember(peer) && data[peer].HasCertainCopy(forged);
      if (!is_safe)
        return LeaveFaultModel(id(node) + " has a damaged entry with forged records, and no peer has a copy");
    }
  }
}

void SimCluster::LeaveFaultModel(std::string why) {
  outside_fault_model_ = std::move(why);
  LogTrace("the run leaves the fault model: " + outside_fault_model_);
  scheduler_.Stop();
}

// Whether the node can repair its damaged files without an operator. It can ask only the members that it knows.
bool SimCluster::CanBeRepaired(int node) {
  const std::vector<NodeId> initial_members = ConfigOf(node).core.peers;
  std::vector<SurvivingData> peers;
  bool waits_for_removed_node = false;
  for (int peer = 0; peer < size(); ++peer) {
    const bool is_in_log = up(node) && status(node).members->nodes.contains(id(peer));
    const bool is_known = is_in_log || std::count(initial_members.begin(), initial_members.end(), id(peer)) > 0;
    if (peer == node || !is_known) continue;
    if (!IsMember(peer) || !is_deployed(peer)) {
      waits_for_removed_node |= is_in_log;
      continue;
    }
    peers.push_back(FindSurvivingData(disk(peer), ConfigOf(peer).data_dir));
    peers.back().runs = up(peer) && !status(peer).repairing;
  }
  SurvivingData own = FindSurvivingData(disk(node), ConfigOf(node).data_dir);
  if (waits_for_removed_node) {
    // Searched entries count only when all members in the log have answered.
    own.copies = own.certain_copies;
    for (SurvivingData& peer : peers) peer.copies = peer.certain_copies;
  }
  return HasEnoughCopies(own, peers);
}

// A node may stop repairing only if copies are missing, or if it may have lost its vote.
void SimCluster::CheckGivingUp(int node, const absl::Status& why) {
  if (!machines_[node]->damaged) {
    return ReportViolation({.kind = Violation::kLogCorruptWithoutFault, .detail = std::string(why.message())});
  }
  if (!CanBeRepaired(node) || FindSurvivingData(disk(node), ConfigOf(node).data_dir).end_is_unknown) return;
  ReportViolation({.kind = Violation::kRepairAbandoned, .node = id(node), .detail = std::string(why.message())});
}

void SimCluster::CheckGivingUpVote(int node) {
  if (FindSurvivingData(disk(node), ConfigOf(node).data_dir).end_is_unknown) return;
  ReportViolation({.kind = Violation::kVoteAbandoned, .node = id(node)});
}

bool SimCluster::HasTooFewCopies() {
  NodeSet able = 0;
  for (int node = 0; node < size(); ++node) {
    const Machine& machine = *machines_[node];
    const bool needs_repair = machine.damaged && (!up(node) || status(node).repairing);
    if (!machine.lost_directory && !machine.old_copy && (!needs_repair || CanBeRepaired(node))) able |= SetOf(node);
  }
  // An initial member that has started late votes only after a majority of the others has admitted it. That explains an
  // outage only if one of those has lost data.
  if (able != SetOf(size()) - 1) {
    for (int node = 0; node < members(); ++node) {
      if (up(node) && !status(node).may_vote) able &= ~SetOf(node);
    }
  }
  const auto configurations = safety_checker_.ActiveConfigurations();
  return std::any_of(configurations.begin(), configurations.end(),
                     [able](const MembershipChecker::Known* known) { return !known->quorum_config.IsQuorum(able); });
}

int SimCluster::CountNodesWithoutVote() const {
  int count = 0;
  for (int node = 0; node < size(); ++node) {
    const Machine& machine = *machines_[node];
    const bool needs_repair = machine.damaged && (!up(node) || status(node).repairing);
    if (needs_repair || machine.lost_directory || machine.old_copy) ++count;
  }
  return count;
}

// ---- Clients -------------------------------------------------------------------------------------------------------

void SimCluster::Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) {
  NodeRun& run = *machines_[node]->run;
  auto on_response = [this, &run, command, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
    if (!run.alive) return;
    if (!applied.ok()) return done(applied.status());
    safety_checker_.OnClientAcknowledged(applied->at, command);
    if (observer_ != nullptr) observer_->OnWriteConfirmed(run.index, applied->at, command);
    const std::optional<Envelope> envelope = has_request_ids(run.index) ? DecodeEnvelope(command) : std::nullopt;
    if (envelope) {
      absl::StatusOr<std::string> result = DecodeResponse(std::move(applied->result));
      if (!result.ok()) return done(result.status());
      applied->result = *std::move(result);
    }
    Require(application_.OnResponse(envelope ? envelope->command : command, applied->at.index, applied->result));
    done(std::move(applied));
  };
  run.node->Propose(command, run.loop.Now() + timeout, std::move(on_response));
}

void SimCluster::Read(int node, const std::string& query, Duration timeout, ReadCallback done) {
  NodeRun& run = *machines_[node]->run;
  constexpr size_t kRecentQueries = 32;
  if (has_request_ids(node) && std::ranges::count(recent_queries_, query) == 0) {
    recent_queries_.push_back(query);
    if (recent_queries_.size() > kRecentQueries) recent_queries_.pop_front();
  }
  run.node->Read(run.loop.Now() + timeout, [this, &run, query, done = std::move(done)](absl::Status status) mutable {
    if (!run.alive) return;
    if (!status.ok()) return done(std::move(status));
    // The process ends a moment after a crash in the state machine, which may have no state meanwhile.
    if (run.checked_machine.crashed()) return done(absl::UnavailableError("the process has crashed"));
    done(application_.Read(*run.machine, query));
  });
}

void SimCluster::Require(const absl::Status& status) {
  if (!status.ok()) ReportViolation(ViolationOf(status));
}

void SimCluster::CheckFinalState(const sim::History& history) {
  for (int node = 0; node < size(); ++node) {
    if (!up(node) || status(node).last_applied != safety_checker_.highest_commit()) continue;
    // A bit that the simulator has flipped in memory is not a bug in the application.
    NodeRun& run = *machines_[node]->run;
    run.ToggleFlippedBit();
    Require(application_.CheckFinalState(*run.machine, history));
    return run.ToggleFlippedBit();
  }
}

NodeStatus SimCluster::status(int node) const { return machines_[node]->run->node->status(); }
const bool& SimCluster::alive(int node) const { return machines_[node]->run->alive; }
Time SimCluster::NowOn(int node) const { return machines_[node]->run->loop.Now(); }
RaftNode& SimCluster::node(int node) { return *machines_[node]->run->node; }
const RawStateMachine& SimCluster::machine(int node) const { return *machines_[node]->run->machine; }

int SimCluster::leader() const {
  int leader = -1;
  Term highest;
  for (int i = 0; i < size(); ++i) {
    if (!up(i)) continue;
    const NodeStatus now = status(i);
    if (now.role == Role::kLeader && now.term >= highest) {
      leader = i;
      highest = now.term;
    }
  }
  return leader;
}

void SimCluster::LogTrace(const std::string& what) {
  if (trace_) trace_(what);
}

}  // namespace raftly
