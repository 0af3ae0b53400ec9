#include "chaos/runner/recorder.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/state_files.h"
#include "chaos/trace/trace_fields.h"

namespace raftly::sim {
namespace {

// The trace shows only this many values of a state, so that large states do not fill it.
constexpr size_t kMaxTracedValues = 8;

class Recorder : public Trace {
 public:
  explicit Recorder(const Experiment& experiment)
      : Trace(IdsOf(experiment),
              [this](std::string_view data) { return CommandDescription{CommandText(application(), data)}; }),
        brief_(experiment.brief),
        nodes_(IdsOf(experiment).size()) {}

  void OnAttached(const SimScheduler& scheduler, SimCluster& cluster) override {
    Trace::OnAttached(scheduler, cluster);
    cluster_ = &cluster;
  }

  void OnArrived(uint64_t number) override {
    if (!brief_) Trace::OnArrived(number);
  }
  void OnOutput(int node, const Output& output, const RaftCore& core) override {
    if (!brief_) Trace::OnOutput(node, output, core);
  }
  void OnStep(int node, const RaftCore& core) override {
    if (!brief_) Trace::OnStep(node, core);
  }
  void OnFault(uint64_t number, const std::string& what) override {
    Trace::OnFault(number, what);
    evidence_.has_faults = evidence_.has_faults || number > 0;
    if (!brief_) NoteLinks(*cluster_);
  }
  void OnFaultEnded(const std::string& what) override {
    Trace::OnFaultEnded(what);
    if (!brief_) NoteLinks(*cluster_);
  }

  void OnSent(const Message& message) override {
    if (!brief_) {
      NoteLinks(*cluster_);
      Trace::OnSent(message);
    }
    const auto* request = std::get_if<raftly::Request>(&message.content);
    const auto* reply = std::get_if<absl::StatusOr<Reply>>(&message.content);
    if (const auto* chunk = std::get_if<InstallSnapshotRequest>(request)) PassOn(message, chunk->last_included.index);
    if (const auto* chunk = reply != nullptr && reply->ok() ? std::get_if<FetchSnapshotReply>(&**reply) : nullptr) {
      PassOn(message, chunk->last_included.index);
    }
  }

  void OnProcess(int node, Process what, Cause cause, const std::string& why) override {
    if (what != Process::kPaused && what != Process::kResumed && what != Process::kStarted) {
      NodeHistory& history = nodes_[node];
      if (history.process.applied) history.last_stop = {{size() - 1, now()}, history.process.applied};
      history.process = {};
    }
    Trace::OnProcess(node, what, cause, why);
  }

  void OnApplied(int node, const Entry& entry, const RawStateMachine& machine) override {
    evidence_.log.try_emplace(entry.index, entry);
    if (IsStateAt(machine, entry.index)) Observe(EventType::kApply, node, entry.position(), machine);
  }

  void OnStateLoaded(int node, LogPosition at, const RawStateMachine& machine) override {
    NodeHistory& history = nodes_[node];
    history.process.snapshot = {.index = at.index, .moment = Next(), .applied_before = history.process.applied};
    // A node can stop after it has stored a snapshot, but before it has reported that.
    if (!history.process.applied && history.reached.contains(at.index)) {
      const auto [moment, applied] = history.last_stop;
      history.snapshots.try_emplace(at.index,
                                    TakenSnapshot{id(node), at.index, history.reached.at(at.index), moment, applied});
    }
    if (history.snapshots.contains(at.index)) history.process.snapshot->origin = history.snapshots.at(at.index);
    Observe(EventType::kLoaded, node, at, machine);
  }

  void OnSnapshotTaken(int node, LogPosition at) override {
    NodeHistory& history = nodes_[node];
    evidence_.snapshots.push_back({id(node), at.index, history.reached[at.index], Next(), history.process.applied});
    history.snapshots[at.index] = evidence_.snapshots.back();
    Trace::OnSnapshotTaken(node, at);
  }

  void OnCall(int node, const Operation& operation) override {
    const std::string text = Abbreviated(RequestText(application(), operation.request));
    events_of_operation_[operation.number].push_back(size());
    evidence_.operations[operation.number] = operation;
    Add(EventType::kCall, {{field::kOp, kFirstOfTheSwarm + operation.number},
                           {field::kClient, operation.client},
                           {field::kAttempt, 1},
                           {field::kNode, id(node)},
                           {field::kDo, operation.request.is_read ? "get" : "command"},
                           {field::kKey, operation.request.is_read ? text : ""},
                           {field::kText, text}});
  }

  void OnAnswer(int node, const Operation& operation) override {
    Fields fields = {{field::kOp, kFirstOfTheSwarm + operation.number}, {field::kBy, id(node)}};
    if (operation.outcome == Operation::Outcome::kOk) {
      const std::string text = Abbreviated(ResponseText(application(), operation));
      fields.Set(field::kOutcome, "ok");
      fields.Set(field::kText, text);
      fields.Set(field::kValue, text);
    } else if (operation.outcome == Operation::Outcome::kFailed) {
      fields.Set(field::kOutcome, "refused");
      fields.Set(field::kText, "refused");
    } else {
      fields.Set(field::kOutcome, "unknown");
      fields.Set(field::kText, "no answer");
    }
    events_of_operation_[operation.number].push_back(size());
    evidence_.operations[operation.number] = operation;
    Add(EventType::kAnswer, fields);
  }

  void OnFinished(const SimulationResult& result) override {
    evidence_.simulation = result;
    evidence_.end = Next();
    if (result.first_violation) AddFinding("simulator", *result.first_violation);
    for (const uint64_t number : result.contradicting) {
      for (const size_t event : events_of_operation_[number]) evidence_.contradicting_events.push_back(event);
    }
  }

  const Evidence& evidence() const { return evidence_; }

 private:
  struct ProcessHistory {
    Index applied;
    std::optional<LoadedSnapshot> snapshot;
  };
  struct NodeHistory {
    ProcessHistory process;                    // what the node's process has done since it started
    std::pair<TracePoint, Index> last_stop;    // when its previous process ended, and what that had applied
    std::map<Index, TracePoint> reached;       // when the node's state reached each index
    std::map<Index, TakenSnapshot> snapshots;  // the snapshots that the node has taken or received
  };

  AnyApplication& application() const { return cluster_->application(); }
  TracePoint Next() const { return {size(), now()}; }

  void PassOn(const Message& message, Index snapshot) {
    const auto& sent = nodes_[message.from].snapshots;
    if (sent.contains(snapshot)) nodes_[message.to].snapshots.try_emplace(snapshot, sent.at(snapshot));
  }

  void Observe(EventType event, int node, LogPosition at, const RawStateMachine& machine) {
    NodeHistory& history = nodes_[node];
    history.process.applied = at.index;
    history.reached[at.index] = Next();
    const ObservedState state{id(node),
                              at.index,
                              Next(),
                              application().Digest(machine),
                              application().DescribeState(machine),
                              history.process.snapshot};
    auto values = field::Json::object();
    for (const auto& [name, value] : state.values) {
      if (values.size() < kMaxTracedValues) values[name] = Abbreviated(value);
    }
    Add(event, {{field::kNode, id(node)},
                {field::kIndex, at.index.value},
                {field::kTerm, at.term.value},
                {field::kState, values}});

    const ObservedState& first = evidence_.first_states.try_emplace(at.index, state).first->second;
    const std::optional<Violation>& violation = cluster_->safety_checker().first_violation();
    const bool about_state = violation && (violation->property() == properties::kEqualStates ||
                                           violation->property() == properties::kInvariant);
    if (!about_state || !evidence_.suspects.empty()) return;
    evidence_.suspects = {state};
    if (first.digest != state.digest) evidence_.suspects.push_back(first);
    if (const absl::Status status = application().CheckInvariants(machine); !status.ok()) {
      evidence_.broken_invariant =
          status.message().empty() ? "no reason given" : Printable(std::string(status.message()));
    }
  }

  const bool brief_;
  SimCluster* cluster_ = nullptr;
  std::vector<NodeHistory> nodes_;
  std::map<uint64_t, std::vector<size_t>> events_of_operation_;
  Evidence evidence_;
};

}  // namespace

SimulationResult Simulate(const ApplicationFactory& application, const Experiment& experiment, SimObserver* observer) {
  Settings settings = SettingsOf(experiment);
  settings.chaos_duration = experiment.faults_end.value_or(experiment.duration);
  return RunSimulation(application,
                       {.seed = *experiment.swarm,
                        .protections = settings.protections,
                        .quiet_phase = experiment.faults_end.has_value(),
                        .observer = observer},
                       settings);
}

RecordedRun Record(const ApplicationFactory& application, const Experiment& experiment) {
  Recorder recorder(experiment);
  const SimulationResult simulation = Simulate(application, experiment, &recorder);
  RecordedRun run;
  if (simulation.verdict != Verdict::kPassed) {
    run.diagnosis = Diagnose(*application(ProfileOf(SettingsOf(experiment))), recorder.evidence());
    if (run.diagnosis.advice.empty() && !simulation.advice.empty()) run.diagnosis.advice = {simulation.advice};
  }
  if (!experiment.off.empty()) {
    run.diagnosis.advice = {
        absl::StrCat("This run switches off protections of Raft: ", absl::StrJoin(experiment.off, ", "),
                     ". Raft itself can then fail, so the application may well be correct.")};
  }
  run.result.events = recorder.notable_events();
  run.result.times = recorder.times();
  run.result.verdicts = run.diagnosis.verdicts;
  run.result.summary = recorder.summary();
  run.result.simulator_events = simulation.events;
  run.result.faults = simulation.faults;
  run.result.trace = TraceDocument(experiment, recorder, run.result);
  return run;
}

}  // namespace raftly::sim
