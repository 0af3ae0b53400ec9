#include "chaos/sim/sim_cluster.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/sim/sim_node.h"

namespace raftly {
namespace {

absl::StatusOr<Reply> DownError() { return absl::UnavailableError("the node is down"); }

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
      links_(ids_.size() * ids_.size(), settings.links),
      network_(scheduler, settings.bandwidth, settings.ordered_connections),
      endpoints_([this](const InMemEnvelope& envelope, Task deliver) { Carry(envelope, std::move(deliver)); }) {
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
    : disk(disk_settings, seed), rules(id) {}
SimCluster::Machine::~Machine() = default;

SimCluster::~SimCluster() {
  for (int i = 0; i < size(); ++i) {
    EndOldNode(i);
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
  }
  config.core.timings = settings_.timings;
  config.core.limits = settings_.limits;
  config.core.protections = settings_.protections;
  config.data_dir = absl::StrCat("data/", ids_[node]);
  config.forward = settings_.forward;
  config.repair_timeout = std::chrono::seconds(3);
  config.record_progress_every = settings_.record_progress_every;
  config.snapshots = settings_.snapshots;
  config.scrub_interval = settings_.scrub_interval;
  config.wal = {.reserve_bytes = settings_.wal_reserve,
                .low_water_bytes = settings_.wal_reserve / 4,
                .delete_reserve_bytes = settings_.wal_reserve / 4,
                .segment_bytes = settings_.segment_bytes,
                .verify_checksums = settings_.protections.verify_checksums,
                .truncate_torn_tail = settings_.protections.truncate_torn_tail,
                .sync_failure_is_fatal = settings_.protections.sync_failure_is_fatal,
                .preallocate_log = settings_.protections.preallocate_log,
                .record_log_end = settings_.protections.record_log_end,
                .sync = settings_.protections.sync_before_send};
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
  EndOldNode(node);
  RepeatRestore(node);
  CheckFaultModel(node);
  for (int attempt = 0; attempt < 3 && outside_fault_model_.empty(); ++attempt) {
    machine.run = StartRun(node);
    const absl::Status started = machine.run->node->Start();
    if (started.ok()) {
      NotifyProcessEvent(node, SimObserver::Process::kStarted);
      return LogTrace(absl::StrCat(ids_[node], " starts", machine.lost_directory ? " with a new data directory" : ""));
    }
    NotifyProcessEvent(node, SimObserver::Process::kStartFailed, std::string(started.message()));
    LogTrace(absl::StrCat(ids_[node], " does not start: ", started.ToString()));
    EndRun(node, machine.disk.dying() ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess);
    if (absl::IsFailedPrecondition(started)) {
      return safety_checker_.ReportViolation(absl::StrCat(
          "identity: a node rejected its data directory, which no fault had changed: ", started.message()));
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
  NotifyProcessEvent(node, power ? SimObserver::Process::kPowerLost : SimObserver::Process::kKilled,
                     !power && machines_[node]->run->stopping ? "shutdown" : "");
  LogTrace(absl::StrCat(ids_[node], power ? " loses power" : " is killed"));
  EndRun(node, crash);
}

void SimCluster::Stop(int node, std::function<void()> stopped) {
  NodeRun& run = *machines_[node]->run;
  LogTrace(absl::StrCat(ids_[node], " shuts down"));
  run.stopping = true;
  run.node->Stop([this, &run, stopped = std::move(stopped)] {
    if (!run.alive) return;
    scheduler_.At(scheduler_.now(), kEnvironment, [this, &run, stopped] {
      if (!run.alive) return;
      Crash(run.index, SimDisk::Crash::kProcess);
      stopped();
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
  if (settings_.disks.garbled_permille > 0 && HasDamagedFile(node)) machine.damaged = true;
  machine.refuses_connections = scheduler_.random().Chance(500);
  run.TearDown();
  ended_runs_.push_back(std::move(machine.run));
  dying_ = -1;
  network_.OnCrash(node, machine.refuses_connections);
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
  NotifyProcessEvent(run.index, SimObserver::Process::kAborted, std::string(why.message()));
  LogTrace(absl::StrCat(ids_[run.index], " aborts: ", why.ToString()));
  Machine& machine = *machines_[run.index];
  machine.repair_failed = absl::IsDataLoss(why) && machine.damaged && run.node->status().repairing;
  if (machine.repair_failed) CheckGivingUp(run.index, why);
  scheduler_.At(scheduler_.now() + std::chrono::milliseconds(1), 0, [this, &run] {
    if (!run.alive) return;
    // If only the process ends, the next one reads what a failed sync has left in the page cache.
    const bool only_process = settings_.syncs_during_crash > 0 && crash_random_.Chance(500);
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
        safety_checker_.ReportViolation(
            absl::StrCat("recovery: a log is corrupt, although no fault corrupted it: ", event.text));
      if (event.new_incarnation) {
        CheckGivingUpVote(run.index);
        machine.lost_directory = true;
        safety_checker_.OnDirectoryLost(run.index);
      }
      return;
    case RepairEvent::Phase::kWaits:
      return LogTrace(absl::StrCat(id, " cannot repair its log yet: ", event.text));
    case RepairEvent::Phase::kFetched:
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
}

void SimCluster::SkewClock(int node, int64_t drift_ppm) {
  Machine& machine = *machines_[node];
  machine.clock.drift_ppm = drift_ppm;
  if (up(node)) machine.clock = machine.run->loop.SetDrift(drift_ppm);
}

// ---- Links ---------------------------------------------------------------------------------------------------------

void SimCluster::HealLinks() {
  for (auto& machine : machines_) machine->rules.Clear();
  std::fill(links_.begin(), links_.end(),
            LinkSettings{.latency_low = settings_.links.latency_low, .latency_high = settings_.links.latency_high});
}

void SimCluster::HealAll() {
  HealLinks();
  for (int node = 0; node < size(); ++node) {
    if (!is_deployed(node)) continue;
    disk(node).SetFull(false);
    disk(node).SetCapacity(UINT64_MAX);
    disk(node).StallUntil({});
    disk(node).SetExtraLatency(Duration(0));
    disk(node).ForgetErrors();
    Resume(node);
    if (!up(node)) Start(node);
  }
}

bool SimCluster::IsHealthy(int node) const {
  const Machine& machine = *machines_[node];
  if (machine.run == nullptr || machine.run->stopping || machine.paused || machine.damaged || machine.lost_directory)
    return false;
  const NodeStatus now = status(node);
  return now.may_vote && !now.state_corrupt && !machine.old_copy && now.has_space &&
         machine.disk.IsHealthy(scheduler_.now());
}

bool SimCluster::IsLinkHealthy(int from, int to) const {
  const LinkSettings& way = links_[static_cast<size_t>(from) * machines_.size() + static_cast<size_t>(to)];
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

Duration SimCluster::Latency(const LinkSettings& link) {
  Duration latency = scheduler_.random().Between(link.latency_low, link.latency_high);
  if (scheduler_.random().Chance(link.late_permille)) latency += scheduler_.random().Between(Duration(0), link.late);
  return latency;
}

void SimCluster::SetObserver(SimObserver* observer) {
  observer_ = observer;
  observer->OnAttached(scheduler_, *this);
  for (int i = 0; i < size(); ++i) {
    disk(i).SetObserver([observer, i](SimDisk::Seen what, uint64_t bytes) { observer->OnDisk(i, what, bytes); });
  }
}

void SimCluster::NotifyProcessEvent(int node, SimObserver::Process what, const std::string& why) {
  if (observer_ != nullptr) observer_->OnProcess(node, what, why);
}

// Lets the observer follow a message: gives the message a number and reports it as sent. Returns a task to run in place
// of `deliver`, which also reports whether the message arrived.
Task SimCluster::TrackDelivery(int from, int to, Task deliver) {
  // Describe the message for the observer. A message from a node is already described in `sending_`. Any other message
  // is the "node is down" error with which the simulator answers a request to a stopped node.
  SimObserver::Message message = sending_.has_value()
                                     ? *std::exchange(sending_, std::nullopt)
                                     : SimObserver::Message{.answers = arriving_, .content = DownError()};
  message.number = ++messages_;
  message.from = from;
  message.to = to;
  observer_->OnSent(message);
  return [this, number = message.number, to, deliver = std::move(deliver)]() mutable {
    if (up(to)) {
      observer_->OnArrived(number);
    } else {
      observer_->OnLost(number, SimObserver::Lost::kDown);
    }
    arriving_ = number;
    deliver();
    arriving_ = 0;
  };
}

void SimCluster::Carry(const InMemEnvelope& envelope, Task deliver) {
  const int source = IndexOf(envelope.from()), target = IndexOf(envelope.to());
  if (source < 0 || target < 0 || source == dying_) return;
  if (!up(source) && !machines_[source]->refuses_connections) return;
  if (observer_ != nullptr) deliver = TrackDelivery(source, target, std::move(deliver));
  const auto lose = [this, number = messages_](SimObserver::Lost why) {
    if (observer_ != nullptr) observer_->OnLost(number, why);
  };
  const LinkSettings& way = link(source, target);
  if (way.cut || (way.data_cut && envelope.channel == Channel::kData)) return lose(SimObserver::Lost::kCut);
  if (to_drop_.contains(messages_)) return lose(SimObserver::Lost::kDropped);
  if (scheduler_.random().Chance(way.loss_permille)) {
    network_.Lose(source, target, envelope, way.latency_high);
    return lose(SimObserver::Lost::kChance);
  }
  if (settings_.drop_in_flight_on_cut) {
    deliver = [this, &way, lose, number = messages_, deliver = std::move(deliver)]() mutable {
      if (to_drop_.contains(number)) return lose(SimObserver::Lost::kDropped);
      way.cut ? lose(SimObserver::Lost::kCut) : deliver();
    };
  }
  const auto send = [&](Task arrived) {
    network_.Send(source, target, envelope,
                  {Latency(way), std::move(arrived), [lose] { lose(SimObserver::Lost::kCut); }});
  };
  if (scheduler_.random().Chance(way.duplicate_permille) && !suppress_duplicate_ && !settings_.ordered_connections) {
    auto shared = std::make_shared<Task>(std::move(deliver));
    send([shared] { (*shared)(); });
    deliver = [shared] { (*shared)(); };
  }
  send(std::move(deliver));
}

// ---- Clients -------------------------------------------------------------------------------------------------------

void SimCluster::Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) {
  NodeRun& run = *machines_[node]->run;
  auto on_response = [this, &run, command, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
    if (!run.alive) return;
    if (!applied.ok()) return done(applied.status());
    safety_checker_.OnClientAcknowledged(applied->at, command);
    if (observer_ != nullptr) observer_->OnWriteConfirmed(run.index, applied->at, command);
    Require(application_.OnResponse(command, applied->at.index, applied->result));
    done(std::move(applied));
  };
  run.node->Propose(command, run.loop.Now() + timeout, std::move(on_response));
}

void SimCluster::Read(int node, const std::string& query, Duration timeout, ReadCallback done) {
  NodeRun& run = *machines_[node]->run;
  run.node->Read(run.loop.Now() + timeout, [this, &run, query, done = std::move(done)](absl::Status status) mutable {
    if (!run.alive) return;
    if (!status.ok()) return done(std::move(status));
    done(application_.Read(*run.machine, query));
  });
}

void SimCluster::Require(const absl::Status& status) {
  if (!status.ok()) ReportViolation(status.message().empty() ? status.ToString() : std::string(status.message()));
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
RaftNode& SimCluster::node(int node) { return *machines_[node]->run->node; }
const StateMachine& SimCluster::machine(int node) const { return *machines_[node]->run->machine; }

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
  if (trace_) trace_(absl::StrFormat("%10.6fs  %s", scheduler_.now().time_since_epoch().count() / 1e9, what));
}

}  // namespace raftly
