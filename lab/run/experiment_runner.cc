#include "lab/run/experiment_runner.h"

#include <algorithm>
#include <utility>

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr Duration kPollInterval = 5ms;  // how often Await evaluates its condition
constexpr Duration kReadTimeout = 5s;
// How often to check for members that must be started or replaced, while the cluster recovers at the end of a run.
constexpr Duration kReconcileEvery = std::chrono::milliseconds(200);
constexpr Actor kOperator = 6001;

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
    if (i == 0 && !swarm_) verdicts_.SetStartupViolationAside();
    BeginStep();
    actions_.Perform(i);
    NoteEnvironment();
  }
  RunUntil(Time(experiment_.duration), on_progress);
  EndOfExperiment();
  LabResult result{.summary = summary(), .faults = swarm_ ? swarm_->nemesis.faults() : 0};
  CountWrites(result.summary);
  result.verdicts = verdicts_.Judge(Close(), result.summary);
  result.simulator_events = scheduler_.events();
  result.trace = TraceDocument(experiment_, *this, result, actions_.cast());
  result.events = notable_events();
  result.times = times();
  return result;
}

void ExperimentRunner::CountWrites(TraceSummary& summary) const {
  for (const Operation& operation : history()) {
    if (operation.kind == Operation::Kind::kGet) continue;
    ++(operation.outcome == Operation::Outcome::kOk ? summary.acknowledged
       : operation.outcome == Operation::Outcome::kFailed || operation.outcome == Operation::Outcome::kRejected
           ? summary.failed
           : summary.unknown);
  }
}

void ExperimentRunner::BeginSwarm() {
  swarm_->workload.Begin();
  swarm_->nemesis.Begin();
  // Clients that follow a plan are mostly idle, so a healthy cluster may have nothing to commit.
  if (!experiment_.operations) swarm_->progress.Begin();
  if (!experiment_.faults_end) return;
  const Time end(*experiment_.faults_end);
  scheduler_.At(end, kEnvironment, [this] {
    OnFaultEnded("the period of random faults ends");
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
  if (std::exchange(healthy_nodes_, healthy) != healthy)
    Add(EventType::kHealth, {{field::kNodes, field::Nodes(healthy.begin(), healthy.end())}});
}

History ExperimentRunner::history() const {
  History history;
  for (const auto& invocation : clients_.invocations()) history.push_back(invocation.operation);
  if (!swarm_) return history;
  for (const sim::Operation& operation : swarm_->workload.history())
    history.push_back(cluster_.kv_application().OperationOf(operation));
  return history;
}

void ExperimentRunner::OnCall(int node, const sim::Operation& call) {
  const Operation operation = cluster_.kv_application().OperationOf(call);
  swarm_->events[operation.number].first =
      Add(EventType::kCall, CallOf(kFirstOfTheSwarm + operation.number, 1, node, operation));
}

void ExperimentRunner::OnAnswer(int node, const sim::Operation& answer) {
  const Operation operation = cluster_.kv_application().OperationOf(answer);
  Fields fields = AnswerOf(kFirstOfTheSwarm + operation.number, operation);
  fields.Set(field::kBy, cluster_.id(node));
  if (operation.version) fields.Set(field::kVersion, *operation.version);
  swarm_->events[operation.number].second = Add(EventType::kAnswer, fields);
}

// ---- After the experiment -------------------------------------------------------------------------------------------

EndOfRun ExperimentRunner::Close() {
  if (!scheduler_.stopped()) HealAndConverge();
  EndOfRun end{.converged = converged_};
  if (converged_) end.logs = Logs();
  if (experiment_.brief) end.logs.reset();
  over_ = true;
  actions_.End();
  clients_.AbandonOpenOperations();
  end.history = history();
  for (const auto& invocation : clients_.invocations()) end.events.emplace_back(invocation.call, invocation.answer);
  for (size_t i = end.events.size(); i < end.history.size(); ++i)
    end.events.push_back(swarm_->events[end.history[i].number]);
  return end;
}

void ExperimentRunner::HealAndConverge() {
  BeginStep();
  Add(EventType::kClosing, {});
  if (swarm_) swarm_->End();
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.is_deployed(i)) cluster_.Crash(i, SimDisk::Crash::kProcess);
    if (cluster_.up(i)) cluster_.node(i).SetTimings(settings_.timings);
  }
  cluster_.HealAll();
  NoteEnvironment();
  operator_.Stop();
  if (!swarm_) ReconcileMembers();
  converged_ = Await([this] { return HasConverged(); }, std::max(kClosingTimeout, settings_.quiet_duration));
  if (converged_) ReadAll();
}

void ExperimentRunner::ReconcileMembers() {
  operator_.Reconcile();
  scheduler_.At(scheduler_.now() + kReconcileEvery, kOperator, [this] {
    if (!converged_ && !over_) ReconcileMembers();
  });
}

// Runs the cluster until `condition` holds, `timeout` expires or a violation stops the simulation. Returns whether
// `condition` holds.
bool ExperimentRunner::Await(absl::FunctionRef<bool()> condition, Duration timeout) {
  const Time deadline = scheduler_.now() + timeout;
  while (!condition() && scheduler_.now() < deadline && !scheduler_.stopped())
    scheduler_.RunUntil(scheduler_.now() + kPollInterval);
  return condition();
}

bool ExperimentRunner::HasConverged() const {
  const int leader = cluster_.leader();
  if (leader < 0 || cluster_.StableConfiguration() == nullptr) return false;
  const NodeStatus first = cluster_.status(leader);
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.IsMember(i)) continue;
    if (!cluster_.up(i) || !IsInSyncWith(first, cluster_.status(i))) return false;
  }
  return true;
}

// Reads back every key that the experiment's operations used, so that the linearizability check sees the final values.
void ExperimentRunner::ReadAll() {
  std::set<std::string> keys;
  for (const auto& invocation : clients_.invocations()) keys.insert(invocation.operation.key);
  const size_t first = clients_.invocations().size();
  for (const std::string& key : keys) {
    clients_.StartOperation({.what = Action::Type::kGet, .key = key, .time = kReadTimeout},
                            std::max(cluster_.leader(), 0));
  }
  Await(
      [&] {
        return std::all_of(clients_.invocations().begin() + static_cast<std::ptrdiff_t>(first),
                           clients_.invocations().end(), [](const auto& invocation) { return invocation.answered; });
      },
      kReadTimeout);
}

NodeLogs ExperimentRunner::Logs() {
  NodeLogs logs;
  int waiting = 0;
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.IsMember(i)) continue;
    ++waiting;
    logs.emplace_back(cluster_.id(i), Entries());
    // If the node dies, this callback may never run, and the Await call below times out.
    cluster_.node(i).Tail(SIZE_MAX, [this, i, &logs, &waiting, which = logs.size() - 1](Entries entries) {
      if (over_) return;
      logs[which].second = CompleteLog(i, std::move(entries));
      --waiting;
    });
  }
  Await([&waiting] { return waiting == 0; }, kClosingTimeout);
  return logs;
}

LabResult RunExperiment(const Experiment& experiment, const OnProgress& on_progress) {
  SimScheduler scheduler(Mix64(experiment.swarm.value_or(experiment.seed)));
  return ExperimentRunner(experiment, scheduler).Run(on_progress);
}

}  // namespace raftly
