// Performs the actions of an experiment on a simulated cluster, and records them in the trace.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "chaos/sim/membership_change_plan.h"
#include "lab/run/scripted_clients.h"

namespace raftly {

class ActionPerformer {
 public:
  ActionPerformer(const Experiment& experiment, KvCluster& cluster, ScriptedClients& clients, KvTrace& trace)
      : experiment_(experiment), cluster_(cluster), clients_(clients), trace_(trace) {}

  // Performs Experiment::actions[number].
  void Perform(size_t number);
  // Must see each input of each node's core.
  void OnInput(int node, const Input& input, const RaftCore& core);
  // Ignores later responses to membership changes.
  void End() { over_ = true; }
  // Maps aliases such as "L" to the ids of the nodes that they have stood for.
  nlohmann::ordered_json cast() const;

 private:
  // Converts node names to node indexes. Returns nullopt if an alias such as "leader" cannot be resolved because the
  // cluster has no leader.
  std::optional<std::vector<int>> Resolve(std::vector<std::string> names, const std::vector<std::string>& more = {});
  int IndexOf(const std::string& name);
  void Execute(const Action& action, const std::vector<int>& nodes);
  void Cut(int from, int to, bool cut = true) { cluster_.link(from, to).cut = cut; }
  LinkSettings HealthyLink() const { return experiment_.swarm ? LinkSettings{} : cluster_.settings().links; }
  void Heal(int node);
  void TimeOut(int node);
  // Returns the membership change that `action` requests, or an empty plan if it requests none. Returns nullopt if the
  // action names a node by its role, such as "leader", while there is no leader.
  std::optional<MembershipChangePlan> PlanMembershipChange(const Action& action);
  void RequestMembershipChange(size_t number, int node, const MembershipChangePlan& plan);
  void Start(int node);
  void LoseDirectory(int node);

  const Experiment& experiment_;
  KvCluster& cluster_;
  ScriptedClients& clients_;
  KvTrace& trace_;
  std::map<std::string, int> node_aliases_;
  std::map<int, Timings> timings_to_restore_;  // the usual timings of each node whose timer TimeOut() has shortened
  bool over_ = false;
};

}  // namespace raftly
