// A cluster in simulated time. It runs the node and the log of the server, and the joiner of the library.
// docs/faults.md#the-simulator lists what it leaves out.
//
//   SimScheduler scheduler(seed);
//   SafetyChecker safety_checker(scheduler, SimCluster::Ids(3));
//   SimCluster cluster(scheduler, safety_checker, application, settings, seed, /*trace=*/nullptr);
//   for (int i = 0; i < 3; ++i) cluster.Start(i);
//   scheduler.RunUntil(Time(5s));
//   cluster.Crash(0, SimDisk::Crash::kPower);
//
// Nodes are numbered from 0 to size() - 1; node 0 has the id "n1". Call the methods between events, never from a node's
// own task.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/checkers/checked_machine.h"
#include "chaos/checkers/safety_checker.h"
#include "chaos/env/crashing_storage.h"
#include "chaos/env/sim_disk.h"
#include "chaos/env/sim_scheduler.h"
#include "chaos/sim/disk_damage.h"
#include "chaos/sim/forged_records.h"
#include "chaos/sim/settings.h"
#include "chaos/sim/sim_links.h"
#include "chaos/sim/sim_observer.h"
#include "raft/node/node_status.h"
#include "raft/node/raft_node.h"
#include "raftly/sim/any_application.h"
#include "transport/inmem_transport.h"
#include "transport/network_rules.h"

namespace raftly {

class Clone;
class Restores;

class SimCluster {
 public:
  using Trace = std::function<void(std::string)>;
  using ProposeCallback = absl::AnyInvocable<void(absl::StatusOr<Applied>)>;
  using Changed = std::function<void(const absl::StatusOr<Applied>&)>;
  using ReadCallback = absl::AnyInvocable<void(absl::StatusOr<std::string>)>;

  // `trace` receives a line of text for each notable event. It may be null. `application` must outlive the cluster.
  SimCluster(SimScheduler& scheduler, SafetyChecker& safety_checker, sim::AnyApplication& application,
             const Settings& settings, uint64_t seed, Trace trace);
  ~SimCluster();

  static std::vector<NodeId> Ids(int nodes);
  static std::string AddressOf(const NodeId& id) { return id + ":7001"; }
  int size() const { return static_cast<int>(machines_.size()); }
  // The number of members that the cluster starts with. They are the nodes 0 to members() - 1.
  int members() const { return settings_.nodes; }
  // Whether the node is supposed to be running. False for a spare node before Join() and for any node after Retire().
  bool is_deployed(int node) const { return machines_[node]->is_deployed; }
  // True while the node may not vote because it lost its data directory, which recorded its earlier votes.
  bool lost_directory(int node) const { return machines_[node]->lost_directory; }
  const NodeId& id(int node) const { return ids_[node]; }
  // Returns -1 if there is no such node.
  int IndexOf(const NodeId& id) const;

  // ---- Processes

  // Starts a node that is down. If the node cannot start because its log is corrupt, there are two cases:
  // - A fault has left too few copies for a repair: the node starts with an empty data directory.
  // - Otherwise the run fails with a safety violation.
  void Start(int node);
  // Like Start, but the power fails if the start needs more than `syncs` syncs.
  void StartWithFailingPower(int node, uint64_t syncs);
  void Crash(int node, SimDisk::Crash crash);
  // Shuts a running node down properly. `stopped` runs once it is down, unless it crashes first. After it has
  // prepared for the stop, the node keeps running for `drain`, as a real one does while it finishes its own work.
  void Stop(int node, std::function<void()> stopped, Duration drain = {});
  // ---- Membership

  // Starts an unused node with an empty data directory. The node then waits for a leader to add it to the cluster.
  void Join(int node);
  // Restarts one of the first members with its data, and tells it to join instead of giving it peers.
  void RestartToJoin(int node);
  // Whether the node runs, and still asks its contacts for the members of the cluster.
  bool IsJoining(int node) const;
  // Whether a contact of the joining node is a member that has its data, and whose link from that node is not cut.
  // Otherwise, the next start of the node gives it new contacts.
  bool HasUsableContact(int node) const;
  // Deletes the data directory of a node that is down.
  void LoseDirectory(int node);
  // Stops a node permanently and deletes its data directory. For nodes that were removed from the cluster.
  void Retire(int node);
  // Same as RaftNode::ChangeMembers. Requires up(node). `done` may be null, and does not run if the node dies first.
  void ChangeMembers(int node, RaftNode::MembersChange change, Duration timeout, Changed done = nullptr);
  // Tests that `node` rejects vote requests from non-members, and reports a violation otherwise. Each request carries
  // the admission keys (secrets that prove membership) that its sender still knows. The test is skipped during a
  // membership change, and until `node` has learned the latest configuration.
  void CheckAdmission(int node);
  // Whether the last committed configuration contains the node, as voter or learner.
  bool IsMember(int node) const { return safety_checker_.members().committed().configuration.IsMember(ids_[node]); }
  // Returns the committed configuration, or nullptr while a membership change is in progress.
  const Configuration* StableConfiguration() const;
  const SafetyChecker& safety_checker() const { return safety_checker_; }

  // Tells `node`, after a delay, that `failed_peer` seems to have died. A real node learns this from a broken
  // connection.
  void SchedulePeerFailureReport(int node, int failed_peer, Duration after);
  // Cuts the node's power while its disk is writing, so that the end of the last write is missing. Requires up(node).
  void CrashDuringWrite(int node);
  void Pause(int node);
  void Resume(int node);
  // Makes the node's state machine hang, while the rest of the node keeps running. The stall ends with ResumeApply, or
  // with the process. Both calls require up(node).
  void StallApply(int node);
  void ResumeApply(int node);
  // Lets `choose` decide how long each Sync, Save and Load of a DiskStateMachine takes, and whether a Save fails.
  struct CallFault {
    Duration delay{};
    bool fails = false;
  };
  using CallFaults = std::function<CallFault(int node, CheckedMachine::Call)>;
  void SetCallFaults(CallFaults choose) { call_faults_ = std::move(choose); }
  // Changes the speed of the node's clock. The change persists when the node restarts.
  void SkewClock(int node, int64_t drift_ppm);
  bool up(int node) const { return machines_[node]->run != nullptr; }
  bool paused(int node) const { return machines_[node]->paused; }
  // `ended` runs after a node's process has aborted or could not start, usually because of a disk error. The node is
  // down by then.
  void OnProcessEnded(std::function<void(int node)> ended) { ended_ = std::move(ended); }

  // ---- Copies of data directories

  struct DirectoryCopy {
    std::map<std::string, std::string> files;  // contents by path
    std::string incarnation;
    Configuration configuration;
    LogPosition last;  // the newest entry that this copy holds, whether in its log or as part of a snapshot
  };
  // Copies a running node's data directory. Returns nullopt if the node or its files are not healthy.
  std::optional<DirectoryCopy> CopyDirectory(int node);
  // Whether the cluster is certain to notice if the node's data directory is rolled back to `copy`. For each node, the
  // cluster configuration records an entry that this node has stored. The cluster notices if `copy` ends before that
  // entry and all members have received that configuration.
  bool IsRecognizablyOld(int node, const DirectoryCopy& copy) const;
  // Replaces the data directory of a node that is down.
  void RestoreCopy(int node, const DirectoryCopy& copy);
  // Whether the node's data directory was replaced by an old copy, and the node has not yet regained the right to vote.
  bool has_old_copy(int node) const { return machines_[node]->old_copy.has_value(); }
  // The configuration that the node uses as long as its log contains none. It is empty for a node that joins.
  Configuration InitialConfiguration(int node) const;
  // Starts a clone of a running node: a second process that uses `copy` as its data directory. The peers do not know
  // the clone's address. They can detect the clone only by contacting the original node. So Raftly offers no protection
  // while the original is unreachable. In that case, the simulator stops the clone itself.
  void StartClone(int node, const DirectoryCopy& copy);
  // How many clones (second processes of a running node) have stopped because a peer detected the duplicate.
  int clones_stopped() const;

  // ---- Backups

  Restores& restores() const { return *restores_; }
  // Makes the ids of new data directories differ from those of another cluster, because they derive from `runs`.
  void ContinueRunsFrom(uint64_t runs) { runs_ = runs; }

  // ---- Disks and links
  SimDisk& disk(int node) { return machines_[node]->disk; }
  // Damages a random file of the node at a random offset, whether or not the node is running. Returns the file's path,
  // or "" if the node has no such file.
  std::string DamageFile(int node, SimDisk::Damage damage, DamagedFiles which = DamagedFiles::kAny);
  void DamageFile(int node, SimDisk::Damage damage, const std::string& path, uint64_t offset,
                  std::optional<int> bit = {});
  // Damages each file of the node whose durable contents include `text`, at the end of the last occurrence, but spares
  // raft.end. Returns false if there is no such file. `text` must not be empty.
  bool DamageText(int node, SimDisk::Damage damage, const std::string& text);
  // Asks the leader to append an entry with forged records that fit the log of `node`. Returns the record of that
  // entry, or "" if there is none. If another write comes first, the forged records do not fit.
  std::string ProposeForgedRecords(int node, Forgery forgery);
  // Counts the nodes that cannot vote because their files were damaged or lost.
  int CountNodesWithoutVote() const;
  // Whether damaged and lost data leave too few voters that can repair themselves. The cluster may then stop.
  bool HasTooFewCopies();
  // Not empty if the run has ended early, because of damage that Raftly does not promise to survive. Describes it.
  const std::string& outside_fault_model() const { return outside_fault_model_; }
  SimLinks& links() { return links_; }
  LinkSettings& link(int from, int to) { return links_.link(from, to); }
  SimNetwork& network() { return links_.network(); }
  NetworkRules& rules(int node) { return machines_[node]->rules; }
  InMemNetwork& endpoints() { return endpoints_; }
  void HealLinks();
  // Heals all links and disks, resumes paused nodes, and starts nodes that are down.
  void HealAll();
  // Makes the disk of a DiskStateMachine nearly full: copies of its state, as snapshots, may take about `bytes` more.
  // If they take more, its files cannot grow, which is a violation. The growth of the state itself and of the log is
  // not counted, because no node can prevent it. Nullopt removes the limit.
  void LimitSpaceForCopies(int node, std::optional<uint64_t> bytes);
  bool state_is_on_disk() const { return state_is_on_disk_; }

  // ---- Damage that a node does not notice until it reads the data
  // Flips a bit in the memory that Application::MemoryToCorrupt returns for `name`. Returns false if the node has no
  // such value, or if its memory is already corrupt.
  bool FlipMemoryBit(int node, const std::string& name);
  // Whether the node still has a flipped bit in its state, or damaged data in its log or snapshots.
  bool HasLatentDamage(int node);

  // ---- Health
  // Whether the node is running, may vote, and has a working disk with free space.
  bool IsHealthy(int node) const;
  // Whether all messages from `from` to `to` arrive, without unusual delay.
  bool IsLinkHealthy(int from, int to) const;
  // Records that a fault has just affected the node. The liveness checker then gives the node time to recover.
  void Disturb(int node) { machines_[node]->disturbed_at = scheduler_.now(); }
  Time disturbed_at(int node) const { return machines_[node]->disturbed_at; }
  // When the node's disk has finished the writes of its last recovery, or will have. A repair rewrites the whole log.
  Time recovered_at(int node) const { return machines_[node]->recovered_at; }

  // ---- Clients. `done` does not run if the node dies first.

  void Propose(int node, const std::string& command, Duration timeout, ProposeCallback done);
  // Whether the node's state machine executes a command with a request id only once (raft/adapter/envelope.h).
  bool has_request_ids(int node) const { return machine(node).traits().has_request_ids; }
  // Performs a linearizable read. `done` receives the result of Application::Read.
  void Read(int node, const std::string& query, Duration timeout, ReadCallback done);

  // ---- Checks

  // Runs Application::CheckFinalState on a node that has applied all committed entries, if there is such a node.
  void CheckFinalState(const sim::History& history);
  // Fails the run with a safety violation.
  void ReportViolation(Violation violation) { safety_checker_.ReportViolation(std::move(violation)); }
  // Fails the run with the status's message, unless the status is OK.
  void Require(const absl::Status& status);

  sim::AnyApplication& application() const { return application_; }
  SimScheduler& scheduler() const { return scheduler_; }
  const Settings& settings() const { return settings_; }
  NodeConfig ConfigOf(int node) const;
  // A node has four executors, numbered from 0.
  static Actor ActorOf(int node, int executor) { return static_cast<Actor>(1 + node * 4 + executor); }
  // The node must be running for the following calls. The result of alive() becomes false when this process ends.
  const bool& alive(int node) const;
  Time NowOn(int node) const;
  NodeStatus status(int node) const;
  uint64_t repaired() const { return repaired_; }
  RaftNode& node(int node);
  const RawStateMachine& machine(int node) const;
  // The leader with the highest term, or -1 if there is no leader.
  int leader() const;

  // Call this before any node starts. `observer` must outlive the cluster.
  void SetObserver(SimObserver* observer);
  SimObserver* observer() const { return observer_; }
  bool tracing() const { return trace_ != nullptr; }
  void LogTrace(const std::string& what);

 private:
  class Observer;
  class Tap;
  struct NodeRun;
  struct Machine {
    Machine(const NodeId& id, DiskSettings disk_settings, uint64_t seed);
    ~Machine();
    SimDisk disk;
    // Holds the files of a DiskStateMachine. It crashes together with `disk`, and see LimitSpaceForCopies.
    SimDisk state_disk;
    CrashPlan state_crashes;
    NetworkRules rules;
    SimExecutor::ClockError clock;
    std::unique_ptr<NodeRun> run;  // null while the node is down
    bool paused = false;
    // Decides how calls to the node fail while it is down: with an error if true, by timing out if false.
    bool refuses_connections = true;
    bool damaged = false;         // a fault may have damaged the files since the node last recovered
    bool repair_failed = false;   // if true, the node's next start uses an empty data directory
    bool lost_directory = false;  // the node lost its data directory and has not yet regained the right to vote
    bool is_deployed = false;
    bool joins = false;         // the node is told to join, so it knows no members at first
    std::vector<int> contacts;  // the nodes that it asks when it joins
    Time disturbed_at{};
    Time recovered_at{};
    std::optional<DirectoryCopy> old_copy;
    // Extra processes that run on a copy of this node's data. Ended ones are kept, because timers still refer to them.
    std::vector<std::unique_ptr<Clone>> clones;
  };

  bool IsUsableContact(int node, int contact) const;
  void ChooseContacts(int node);
  void StartJoiner(NodeRun& run);
  bool CanBeRepaired(int node);
  void CheckFaultModel(int node);
  void CheckForgedRecords();
  void LeaveFaultModel(std::string why);
  void CheckGivingUp(int node, const absl::Status& why);
  void CheckGivingUpVote(int node);
  std::unique_ptr<NodeRun> StartRun(int node);
  void EndRun(int node, SimDisk::Crash crash, bool in_a_write = false);
  void OnFatal(NodeRun& run, const absl::Status& why);
  void OnRepair(NodeRun& run, const RepairEvent& event);
  void WipeDataDirectory(int node);
  void EndClones(int node);
  bool ActsAsOldCopy(int node) const;
  void Carry(const InMemEnvelope& envelope, Task deliver);
  void NotifyProcessEvent(int node, SimObserver::Process what, const std::string& why = {},
                          SimObserver::Cause cause = SimObserver::Cause::kOther);
  SimObserver::Cause CauseOfFailure(int node, const absl::Status& why);

  SimScheduler& scheduler_;
  SafetyChecker& safety_checker_;
  sim::AnyApplication& application_;
  const Settings settings_;
  const uint64_t seed_;
  bool state_is_on_disk_ = false;
  const Trace trace_;
  Random failure_report_random_;  // picks how long each peer takes to notice that a node has crashed
  Random crash_random_;           // picks how far a disk task gets before a crash
  const std::vector<NodeId> ids_;
  SimLinks links_;
  InMemNetwork endpoints_;
  const std::unique_ptr<Restores> restores_;
  std::vector<std::unique_ptr<Machine>> machines_;
  // Node processes that have ended. They are kept because pending timers and callbacks may still refer to them.
  std::vector<std::unique_ptr<NodeRun>> ended_runs_;
  std::function<void(int)> ended_;
  CallFaults call_faults_;
  std::string cluster_id_;  // the first cluster id that any node reported; all nodes must report the same
  std::string outside_fault_model_;
  std::vector<LogPosition> forged_;         // the entries that contain forged records
  std::deque<std::string> recent_queries_;  // of the clients' reads, without duplicates
  uint64_t runs_ = 0;
  uint64_t repaired_ = 0;
  int dying_ = -1;  // the node whose process is ending; its messages are dropped

  SimObserver* observer_ = nullptr;
};

}  // namespace raftly
