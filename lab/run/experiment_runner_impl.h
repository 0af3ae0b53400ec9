// Declares ExperimentRunner, which runs one experiment. It is implemented in four files:
// - experiment_runner.cc performs the actions.
// - lab_members.cc handles membership changes.
// - lab_clients.cc runs the clients.
// - verdicts.cc ends the run and checks the guarantees.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "chaos/checkers/safety_checker.h"
#include "chaos/kv/guarantees.h"
#include "chaos/kv/history.h"
#include "chaos/kv/kv_simulation.h"
#include "chaos/sim/liveness_checker.h"
#include "chaos/sim/membership_nemesis.h"
#include "chaos/sim/nemesis.h"
#include "chaos/sim/workload.h"
#include "lab/run/experiment_runner.h"
#include "lab/run/kv_trace.h"

namespace raftly {

class ExperimentRunner : public KvTrace {
 public:
  ExperimentRunner(const Experiment& experiment, SimScheduler& scheduler);

  LabResult Run(const OnProgress& on_progress);

  void OnCall(int node, const sim::Operation& operation) override;
  void OnAnswer(int node, const sim::Operation& operation) override;
  void OnFault(uint64_t number, const std::string& what) override {
    Trace::OnFault(number, what);
    NoteLinks(cluster_);
  }
  void OnInput(int node, Time node_time, const Input& input, const RaftCore& core) override;
  void OnStep(int node, const RaftCore& core) override {
    Trace::OnStep(node, core);
    if (experiment_.trace_cores) NoteCore(node, core);
    RecordSafetyViolation();
  }
  void OnApplied(int node, const Entry& entry, const StateMachine& machine) override {
    KvTrace::OnApplied(node, entry, machine);
    RecordSafetyViolation();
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
                   [&lab](const std::string& finding) { lab.RecordLivenessViolation(finding); }) {}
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
    void OnStep(int node, const RaftCore& core) override {
      if (core.role() == Role::kLeader) lab.NoteLog(node, core.log());
    }

    ExperimentRunner& lab;
  };
  struct Invocation {
    Action action;
    Operation operation;
    std::string command;     // for a write: the encoded command
    int node = 0;            // -1 if the client found no leader
    int attempt = 1;         // number of the current attempt; responses to earlier ones are ignored
    bool uncertain = false;  // an earlier attempt of this operation may have taken effect
    bool waiting = false;    // the current attempt has been sent, and has no response yet
    bool answered = false;
    LogPosition at;     // for a write: index and term from the response
    size_t call = 0;    // index of the request in the run's recorded events
    size_t answer = 0;  // index of the response in the run's recorded events
  };

  // ---- Actions
  // Runs the cluster until `time`, in short slices. After each slice, calls NoteEnvironment() and reports progress.
  void RunUntil(Time time, const OnProgress& on_progress);
  // Adds the events "links" and "health" to the trace if the cut links or the healthy majorities have changed.
  void NoteEnvironment();
  void BeginSwarm();
  void Perform(size_t number);
  // Converts node names to node indexes. Returns nullopt if an alias such as "leader" cannot be resolved because the
  // cluster has no leader.
  std::optional<std::vector<int>> Resolve(std::vector<std::string> names, const std::vector<std::string>& more = {});
  int IndexOf(const std::string& name);
  void Execute(const Action& action, const std::vector<int>& nodes);
  void Cut(int from, int to, bool cut = true) { cluster_.link(from, to).cut = cut; }
  LinkSettings HealthyLink() const { return experiment_.swarm ? LinkSettings{} : settings_.links; }
  void Heal(int node);
  void TimeOut(int node);
  // ---- Membership (lab_members.cc)

  // Returns the membership change that `action` requests, or an empty plan if it requests none. Returns nullopt if the
  // action names a node by its role, such as "leader", while there is no leader.
  std::optional<MembershipChangePlan> PlanMembershipChange(const Action& action);
  static Fields FieldsOf(const MembershipChangePlan& plan);
  void RequestMembershipChange(size_t number, int node, const MembershipChangePlan& plan);
  void Start(int node);
  void LoseDirectory(int node);
  // Helps the cluster recover at the end of a run: starts members that were never started, and replaces members that
  // lost their data directory. Repeats periodically until all members are in sync.
  void ReconcileMembers();
  // ---- Clients
  void StartOperation(const Action& action, int node);
  void Send(size_t number);
  bool Awaited(size_t number, int attempt) const;
  void OnReply(size_t number, int attempt, const absl::Status& status);
  void RecordAnswer(size_t number, const absl::Status& status, bool retry);
  void AbandonOpenOperations();

  // ---- After the experiment
  void Close();
  void HealAndConverge();
  bool Await(absl::FunctionRef<bool()> condition, Duration timeout);
  bool HasConverged() const;
  void ReadAll();
  NodeLogs Logs();
  void RecordSafetyViolation();
  void SetStartupViolationAside();
  void RecordLivenessViolation(const std::string& finding);
  History history() const;

  // Records the verdict on `guarantee`. An empty `finding` means that the guarantee held.
  void Check(const Guarantee& guarantee, Finding finding);
  Finding FindingOf(const std::vector<Violation>& found) const;
  void CheckDurability(const std::vector<AcknowledgedWrite>& writes, const NodeLogs& logs);
  void CountLostWritesInTrace();
  void CheckService();
  void CheckRaftSafety();
  void CheckLogs(const NodeLogs& logs);

  const Experiment& experiment_;
  SimScheduler& scheduler_;
  // A dummy scheduler for the safety checker. The checker stops its scheduler at the first violation, but an experiment
  // must keep running. Unused when replaying a simulator seed: the checker then gets the real scheduler.
  SimScheduler checker_scheduler_;
  SafetyChecker safety_checker_;
  std::vector<Invocation> invocations_;
  bool over_ = false;  // the run has ended; later responses are ignored
  const Settings settings_;
  BriefObserver brief_observer_{*this};
  KvCluster cluster_;
  MembershipNemesis operator_;
  LivenessChecker health_;  // used only for HealthyMajorities(); never started
  std::set<NodeId> healthy_nodes_;
  std::unique_ptr<Swarm> swarm_;  // random clients and faults; null unless Experiment::swarm is set
  std::map<std::string, int> node_aliases_;
  std::map<int, Timings> timings_to_restore_;  // the usual timings of each node whose timer TimeOut() has shortened
  Finding finding_;                            // the first violation of Raft's safety properties
  Finding startup_violation_;   // a violation before the first action; reported only if `finding_` stays empty
  Finding liveness_violation_;  // set if the cluster stopped committing although a majority was healthy
  bool converged_ = false;
  LabResult result_;
};

}  // namespace raftly
