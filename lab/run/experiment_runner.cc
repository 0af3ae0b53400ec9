#include "lab/run/experiment_runner.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/simulation.h"
#include "lab/run/experiment_runner_impl.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Type = Action::Type;
using Fields = Trace::Fields;

// With these timings, a node's election timer runs out as soon as it has started.
constexpr Timings kInstantTimeout{.election_timeout = 2ns, .heartbeat = 1ns};

void CorruptData(SimCluster& cluster, const Action& action, int node) {
  const auto damage =
      action.what == Type::kBadSector ? SimDisk::Damage::kUnreadableSector : SimDisk::Damage::kFlippedBit;
  if (action.what == Type::kFlipMemory) {
    cluster.FlipMemoryBit(node, action.key);
  } else if (action.text.empty()) {
    cluster.DamageFile(node, damage, SimCluster::Files::kLogAndSnapshots);
  } else {
    cluster.DamageText(node, damage, action.text);
  }
}

uint64_t ClusterSeedOf(const Experiment& experiment) {
  return experiment.swarm ? raftly::ClusterSeedOf(*experiment.swarm) : Mix64(experiment.seed ^ 0x1ab);
}

}  // namespace

ExperimentRunner::ExperimentRunner(const Experiment& experiment, SimScheduler& scheduler)
    : KvTrace(IdsOf(experiment)),
      experiment_(experiment),
      scheduler_(scheduler),
      checker_scheduler_(0),
      safety_checker_(experiment.swarm ? scheduler : checker_scheduler_, IdsOf(experiment),
                      static_cast<size_t>(experiment.nodes)),
      settings_(SettingsOf(experiment)),
      cluster_(scheduler, safety_checker_, settings_, ClusterSeedOf(experiment), nullptr),
      operator_(scheduler, cluster_, settings_, ClusterSeedOf(experiment)),
      health_(scheduler, cluster_, settings_, nullptr) {
  cluster_.SetObserver(experiment.brief ? static_cast<SimObserver*>(&brief_observer_) : this);
  if (experiment.swarm) swarm_ = std::make_unique<Swarm>(*this);
}

LabResult ExperimentRunner::Run(const OnProgress& on_progress) {
  for (int i = 0; i < cluster_.members(); ++i) {
    BeginStep();
    cluster_.Start(i);
  }
  if (swarm_) BeginSwarm();
  for (size_t i = 0; i < experiment_.actions.size(); ++i) {
    RunUntil(Time(experiment_.actions[i].at), on_progress);
    if (scheduler_.stopped()) break;
    if (i == 0 && !swarm_) SetStartupViolationAside();
    BeginStep();
    Perform(i);
    NoteEnvironment();
  }
  RunUntil(Time(experiment_.duration), on_progress);
  EndOfExperiment();
  result_.summary = summary();
  if (swarm_) result_.faults = swarm_->nemesis.faults();
  for (const Operation& operation : history()) {
    if (operation.kind == Operation::Kind::kGet) continue;
    ++(operation.outcome == Operation::Outcome::kOk ? result_.summary.acknowledged
       : operation.outcome == Operation::Outcome::kFailed || operation.outcome == Operation::Outcome::kRejected
           ? result_.summary.failed
           : result_.summary.unknown);
  }
  Close();
  over_ = true;
  result_.simulator_events = scheduler_.events();
  Fields cast = Fields::object();
  for (const auto& [alias, node] : node_aliases_) cast[alias] = cluster_.id(node);
  result_.trace = TraceDocument(experiment_, *this, result_, cast);
  result_.events = notable_events();
  return std::move(result_);
}

void ExperimentRunner::BeginSwarm() {
  swarm_->workload.Begin();
  swarm_->nemesis.Begin();
  // Clients that follow a plan are mostly idle, so a healthy cluster may have nothing to commit.
  if (!experiment_.operations) swarm_->progress.Begin();
  if (!experiment_.faults_end) return;
  const Time end(*experiment_.faults_end);
  scheduler_.At(end, kEnvironment, [this] {
    OnFault(0, "the period of random faults ends");
    swarm_->nemesis.Stop();
  });
  scheduler_.At(end + settings_.quiet_duration / 4, kEnvironment, [this] {
    if (scheduler_.now() < Time(experiment_.duration)) swarm_->nemesis.CutLeaderInbound();
  });
}

// Uses a loop instead of a timer, because a timer would add events to the simulator and could change the run.
void ExperimentRunner::RunUntil(Time time, const OnProgress& on_progress) {
  constexpr Duration kSlice = 20ms;
  const auto percent = [&](Duration done) { return static_cast<int>(done * 100 / experiment_.duration); };
  for (Duration end = (scheduler_.now().time_since_epoch() / kSlice + 1) * kSlice; Time(end) <= time; end += kSlice) {
    scheduler_.RunUntil(Time(end));
    if (scheduler_.stopped()) return;
    BeginStep();
    NoteEnvironment();
    if (on_progress && percent(end) > percent(end - kSlice)) on_progress(percent(end - kSlice));
  }
  scheduler_.RunUntil(time);
}

void ExperimentRunner::NoteEnvironment() {
  if (experiment_.brief) return;
  NoteLinks(cluster_);
  std::set<NodeId> healthy;
  for (const std::vector<int>& majority : health_.HealthyMajorities()) {
    // A majority is not healthy if a round trip can exceed the election timeout, because its leader could not last.
    Duration latency{};
    for (const int from : majority) {
      for (const int to : majority) latency = std::max(latency, cluster_.link(from, to).latency_high);
    }
    if (2 * latency > settings_.timings.election_timeout) continue;
    for (const int node : majority) healthy.insert(cluster_.id(node));
  }
  if (std::exchange(healthy_nodes_, healthy) != healthy) Add("health", {{"nodes", healthy}});
}

// ---- Actions -------------------------------------------------------------------------------------------------------

int ExperimentRunner::IndexOf(const std::string& name) {
  if (name == "leader") return cluster_.leader();
  if (const int node_index = cluster_.IndexOf(name); node_index >= 0) return node_index;
  if (node_aliases_.empty()) {
    const int leader = cluster_.leader();
    if (leader < 0) return -1;
    node_aliases_["L"] = leader;
    for (int i = 0, other = 0; i < cluster_.members(); ++i) {
      if (i != leader) node_aliases_[absl::StrCat("F", ++other)] = i;
    }
  }
  return node_aliases_.at(name);
}

std::optional<std::vector<int>> ExperimentRunner::Resolve(std::vector<std::string> names,
                                                          const std::vector<std::string>& more) {
  for (const std::string& name : more) {
    if (!name.empty()) names.push_back(name);
  }
  std::vector<int> nodes;
  for (const std::string& name : names) {
    nodes.push_back(IndexOf(name));
    if (nodes.back() < 0) return std::nullopt;
  }
  return nodes;
}

void ExperimentRunner::Perform(size_t number) {
  const Action& action = experiment_.actions[number];
  const auto nodes = Resolve(action.nodes, {action.node, action.from, action.to});
  const auto plan = PlanMembershipChange(action);
  Fields fields = {{"action", number}, {"do", std::string(NameOf(action.what))}};
  if (!nodes && IsClientOperation(action.what)) {
    Add("action", fields);
    return StartOperation(action, -1);
  }
  if (!nodes || !plan) {
    fields["why"] = "not done: there is no leader";
    Add("action", fields);
    return;
  }
  fields["nodes"] = Fields::array();
  for (const int node : *nodes) fields["nodes"].push_back(cluster_.id(node));
  if (action.what == Type::kMember) fields.update(FieldsOf(*plan));
  const Fields given = ToJson(action);
  for (const char* name : {"key", "number", "percent", "ppm", "ms", "full"}) {
    if (given.contains(name)) fields[name] = given[name];
  }
  Add("action", fields);
  action.what == Type::kMember ? RequestMembershipChange(number, nodes->front(), *plan) : Execute(action, *nodes);
}

void ExperimentRunner::Execute(const Action& action, const std::vector<int>& nodes) {
  const int node = nodes.empty() ? -1 : nodes[0];
  switch (action.what) {
    case Type::kCrash:
    case Type::kStop:
      return cluster_.Crash(node, SimDisk::Crash::kProcess);
    case Type::kPowerLoss:
      if (action.on && cluster_.up(node)) return cluster_.CrashDuringWrite(node);
      return cluster_.Crash(node, SimDisk::Crash::kPower);
    case Type::kStart:
      for (int i = 0; i < cluster_.size(); ++i) {
        if (!cluster_.up(i) && (node < 0 ? cluster_.is_deployed(i) : node == i)) Start(i);
      }
      return;
    case Type::kIsolate:
    case Type::kPartition: {
      const std::set<int> side(nodes.begin(), nodes.end());
      for (int i = 0; i < cluster_.size(); ++i) {
        for (int j = 0; j < cluster_.size(); ++j) {
          if (side.contains(i) != side.contains(j)) Cut(i, j);
        }
      }
      return;
    }
    case Type::kCut:
      return Cut(nodes[0], nodes[1]);
    case Type::kDelay: {
      LinkSettings& link = cluster_.link(nodes[0], nodes[1]);
      const LinkSettings usual = HealthyLink();
      link.latency_low = usual.latency_low + action.time;
      link.latency_high = usual.latency_high + action.time;
      return;
    }
    case Type::kLoss:
      cluster_.link(nodes[0], nodes[1]).loss_permille = static_cast<uint32_t>(action.number * 10);
      return;
    case Type::kDuplicate:
      cluster_.link(nodes[0], nodes[1]).duplicate_permille = static_cast<uint32_t>(action.number * 10);
      return;
    case Type::kDropMessage:
      return cluster_.DropMessage(static_cast<uint64_t>(action.number));
    case Type::kPause:
      return cluster_.Pause(node);
    case Type::kResume:
      return cluster_.Resume(node);
    case Type::kClockSkew:
      return cluster_.SkewClock(node, action.number);
    case Type::kSlowDisk:
      return cluster_.disk(node).SetExtraLatency(action.time);
    case Type::kFullDisk:
      return cluster_.disk(node).SetFull(action.on);
    case Type::kFailSync:
      return cluster_.disk(node).FailNextSync();
    case Type::kFlipBit:
    case Type::kFlipMemory:
    case Type::kBadSector:
      return CorruptData(cluster_, action, node);
    case Type::kHeal:
      return node < 0 ? cluster_.HealLinks() : Heal(node);
    case Type::kSnapshot:
      if (cluster_.up(node)) cluster_.node(node).TakeSnapshot([](const absl::StatusOr<SnapshotInfo>&) {});
      return;
    case Type::kSetTimeout:
      if (!cluster_.up(node)) return;
      return cluster_.node(node).SetTimings(
          {.election_timeout = action.time, .heartbeat = std::min(experiment_.timings.heartbeat, action.time / 2)});
    case Type::kTimeOut:
      return TimeOut(node);
    case Type::kLoseDirectory:
      return LoseDirectory(node);
    case Type::kMember:
      return;  // not reached: Perform calls RequestMembershipChange instead
    case Type::kPut:
    case Type::kAppend:
    case Type::kAdd:
    case Type::kDelete:
    case Type::kGet:
      return StartOperation(action, node);
  }
}

void ExperimentRunner::Heal(int node) {
  for (int i = 0; i < cluster_.size(); ++i) {
    cluster_.link(node, i) = cluster_.link(i, node) = HealthyLink();
  }
}

// A RaftNode has no call that fires its election timer. TimeOut therefore shortens the node's election timeout to
// almost zero, and OnInput restores the timeout when the timer fires.
void ExperimentRunner::TimeOut(int node) {
  if (!cluster_.up(node) || cluster_.status(node).role == Role::kLeader) return;
  if (const Timings usual = cluster_.status(node).timings; usual != kInstantTimeout) timings_to_restore_[node] = usual;
  cluster_.node(node).SetTimings(kInstantTimeout);
}

void ExperimentRunner::OnInput(int node, Time, const Input& input, const RaftCore& core) {
  if (!std::holds_alternative<TimePassed>(input) || core.timings() != kInstantTimeout) return;
  if (const auto saved = timings_to_restore_.extract(node)) cluster_.node(node).SetTimings(saved.mapped());
}

LabResult RunExperiment(const Experiment& experiment, const OnProgress& on_progress) {
  SimScheduler scheduler(Mix64(experiment.swarm.value_or(experiment.seed)));
  return ExperimentRunner(experiment, scheduler).Run(on_progress);
}

}  // namespace raftly
