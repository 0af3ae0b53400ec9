// Runs an experiment in the simulator and checks which guarantees held.
//
//   const LabResult result = RunExperiment(*ParseExperiment(text));
//   if (result.has_violation()) std::cout << result.trace;
//
// Equal experiments give equal traces, byte for byte, on every machine.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "chaos/sim/liveness_checker.h"
#include "chaos/sim/membership_nemesis.h"
#include "chaos/sim/nemesis.h"
#include "chaos/sim/workload.h"
#include "chaos/trace/result.h"
#include "lab/run/action_performer.h"
#include "lab/run/verdicts.h"

namespace raftly {

// The RunFunction of the key-value store.
LabResult RunExperiment(const Experiment& experiment, const OnProgress& on_progress = {});

// Runs the phases of an experiment: its actions and random faults, and then the healing of all faults.
class ExperimentRunner : public KvTrace {
 public:
  ExperimentRunner(const Experiment& experiment, SimScheduler& scheduler);

  LabResult Run(const OnProgress& on_progress);

  void OnCall(int node, const sim::Operation& call) override;
  void OnAnswer(int node, const sim::Operation& answer) override;
  void OnFault(uint64_t number, const std::string& what) override {
    Trace::OnFault(number, what);
    NoteLinks(cluster_);
  }
  void OnFaultEnded(const std::string& what) override {
    Trace::OnFaultEnded(what);
    NoteLinks(cluster_);
  }
  void OnInput(int node, Time, const Input& input, const RaftCore& core) override {
    actions_.OnInput(node, input, core);
  }
  void OnStep(int node, const RaftCore& core) override {
    Trace::OnStep(node, core);
    if (experiment_.trace_cores) NoteCore(node, core);
    verdicts_.RecordSafetyViolation();
  }
  void OnApplied(int node, const Entry& entry, const RawStateMachine& machine) override {
    KvTrace::OnApplied(node, entry, machine);
    verdicts_.RecordSafetyViolation();
  }

 protected:
  const SimCluster& cluster() const { return cluster_; }

 private:
  // The simulator's random clients and faults. Used only if the experiment names a simulator seed (Experiment::swarm).
  struct Swarm {
    explicit Swarm(ExperimentRunner& lab)
        : workload(lab.scheduler_, lab.cluster_, lab.settings_),
          nemesis(lab.scheduler_, lab.cluster_, lab.settings_, *lab.experiment_.swarm),
          progress(lab.scheduler_, lab.cluster_, lab.settings_,
                   [&lab](const Violation& violation) { lab.verdicts_.RecordLivenessViolation(violation); }) {}
    void End() {
      progress.End();
      nemesis.Stop();
      workload.End();
    }

    Workload workload;
    Nemesis nemesis;
    LivenessChecker progress;
    // Maps Operation::number to the positions of the operation's request and response events in the trace.
    std::map<uint64_t, std::pair<size_t, size_t>> events;
  };
  // Forwards only the events that a run with Experiment::brief records.
  struct BriefObserver : SimObserver {
    explicit BriefObserver(ExperimentRunner& runner) : lab(runner) {}
    void OnCall(int node, const sim::Operation& operation) override { lab.OnCall(node, operation); }
    void OnAnswer(int node, const sim::Operation& operation) override { lab.OnAnswer(node, operation); }
    void OnAttached(const SimScheduler& scheduler, SimCluster& cluster) override { lab.OnAttached(scheduler, cluster); }
    void OnFault(uint64_t number, const std::string& what) override { lab.Trace::OnFault(number, what); }
    void OnFaultEnded(const std::string& what) override { lab.Trace::OnFaultEnded(what); }
    void OnStep(int node, const RaftCore& core) override {
      if (core.role() == Role::kLeader) lab.NoteLog(node, core.log());
    }

    ExperimentRunner& lab;
  };

  // Runs the cluster until `time`, in short slices. After each slice, calls NoteEnvironment() and reports progress.
  void RunUntil(Time time, const OnProgress& on_progress);
  // Adds the events "links" and "health" to the trace if the cut links or the healthy majorities have changed.
  void NoteEnvironment();
  void BeginSwarm();
  void CountWrites(TraceSummary& summary) const;
  History history() const;

  EndOfRun Close();
  void HealAndConverge();
  // Helps the cluster recover at the end of a run: starts members that were never started, and replaces members that
  // lost their data directory. Repeats periodically until all members are in sync.
  void ReconcileMembers();
  bool Await(absl::FunctionRef<bool()> condition, Duration timeout);
  bool HasConverged() const;
  void ReadAll();
  NodeLogs Logs();

  const Experiment& experiment_;
  SimScheduler& scheduler_;
  // A dummy scheduler for the safety checker. The checker stops its scheduler at the first violation, but an experiment
  // must keep running. Unused when replaying a simulator seed: the checker then gets the real scheduler.
  SimScheduler checker_scheduler_;
  SafetyChecker safety_checker_;
  bool over_ = false;  // the run has ended; later responses are ignored
  const Settings settings_;
  BriefObserver brief_observer_{*this};
  KvCluster cluster_;
  MembershipNemesis operator_;
  LivenessChecker health_;  // used only for HealthyMajorities(); never started
  std::set<NodeId> healthy_nodes_;
  std::unique_ptr<Swarm> swarm_;  // random clients and faults; null unless Experiment::swarm is set
  ScriptedClients clients_{cluster_, safety_checker_, *this, [this] { verdicts_.RecordSafetyViolation(); }};
  ActionPerformer actions_{experiment_, cluster_, clients_, *this};
  Verdicts verdicts_{experiment_, cluster_, safety_checker_, clients_, *this};
  bool converged_ = false;
};

}  // namespace raftly
