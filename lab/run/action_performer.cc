#include "lab/run/action_performer.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Type = Action::Type;
using Fields = Trace::Fields;

void AddPlan(Fields& fields, const MembershipChangePlan& plan) {
  if (!plan.learn.empty()) fields.Set(field::kLearn, plan.learn);
  if (plan.promote) fields.Set(field::kPromote, true);
  if (!plan.vote.empty()) fields.Set(field::kVote, plan.vote);
  if (!plan.leave.empty()) fields.Set(field::kLeave, plan.leave);
  if (!plan.replace.empty()) fields.Set(field::kReplace, plan.replace);
}

// An event names the arguments of an action as the experiment does.
void AddArguments(Fields& fields, const Action& action) {
  const nlohmann::ordered_json given = ToJson(action);
  const auto copy = [&](auto... keys) { (fields.CopyFrom(given, keys), ...); };
  copy(field::kKey, field::kOperand, field::kPercent, field::kPpm, field::kMs, field::kFull);
}

// With these timings, a node's election timer runs out as soon as it has started.
constexpr Timings kInstantTimeout{.election_timeout = 2ns, .heartbeat = 1ns};

// Returns false if the action is meant to corrupt data that the node does not have.
bool CorruptData(SimCluster& cluster, const Action& action, const std::vector<int>& nodes) {
  if (action.what == Type::kFlipMemory) return cluster.FlipMemoryBit(nodes[0], action.key);
  if (action.what != Type::kFlipBit && action.what != Type::kBadSector) return true;
  const auto damage =
      action.what == Type::kBadSector ? SimDisk::Damage::kUnreadableSector : SimDisk::Damage::kFlippedBit;
  return action.text.empty() ? !cluster.DamageFile(nodes[0], damage, DamagedFiles::kLogAndSnapshots).empty()
                             : cluster.DamageText(nodes[0], damage, action.text);
}

}  // namespace

int ActionPerformer::IndexOf(const std::string& name) {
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

std::optional<std::vector<int>> ActionPerformer::Resolve(std::vector<std::string> names,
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

void ActionPerformer::Perform(size_t number) {
  const Action& action = experiment_.actions[number];
  const auto nodes = Resolve(action.nodes, {action.node, action.from, action.to});
  const auto plan = PlanMembershipChange(action);
  Fields fields = {{field::kAction, number}, {field::kDo, std::string(NameOf(action.what))}};
  if (!nodes && IsClientOperation(action.what)) {
    trace_.Add(EventType::kAction, fields);
    return clients_.StartOperation(action, -1);
  }
  if (!nodes || !plan || !CorruptData(cluster_, action, *nodes)) {
    fields.Set(field::kWhy, nodes && plan ? "not done: it finds nothing to damage" : "not done: there is no leader");
    trace_.Add(EventType::kAction, fields);
    return;
  }
  std::vector<NodeId> ids;
  for (const int node : *nodes) ids.push_back(cluster_.id(node));
  fields.Set(field::kNodes, ids);
  if (action.what == Type::kMember) AddPlan(fields, *plan);
  AddArguments(fields, action);
  trace_.Add(EventType::kAction, fields);
  action.what == Type::kMember ? RequestMembershipChange(number, nodes->front(), *plan) : Execute(action, *nodes);
}

void ActionPerformer::Execute(const Action& action, const std::vector<int>& nodes) {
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
      return cluster_.links().DropMessage(static_cast<uint64_t>(action.number));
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
      return;  // Perform has done the damage already, because its event says whether there was any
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
      return clients_.StartOperation(action, node);
  }
}

void ActionPerformer::Heal(int node) {
  for (int i = 0; i < cluster_.size(); ++i) {
    cluster_.link(node, i) = cluster_.link(i, node) = HealthyLink();
  }
}

// A RaftNode has no call that fires its election timer. TimeOut therefore shortens the node's election timeout to
// almost zero, and OnInput restores the timeout when the timer fires.
void ActionPerformer::TimeOut(int node) {
  if (!cluster_.up(node) || cluster_.status(node).role == Role::kLeader) return;
  if (const Timings usual = cluster_.status(node).timings; usual != kInstantTimeout) timings_to_restore_[node] = usual;
  cluster_.node(node).SetTimings(kInstantTimeout);
}

void ActionPerformer::OnInput(int node, const Input& input, const RaftCore& core) {
  if (!std::holds_alternative<TimePassed>(input) || core.timings() != kInstantTimeout) return;
  if (const auto saved = timings_to_restore_.extract(node)) cluster_.node(node).SetTimings(saved.mapped());
}

nlohmann::ordered_json ActionPerformer::cast() const {
  auto cast = nlohmann::ordered_json::object();
  for (const auto& [alias, node] : node_aliases_) cast[alias] = cluster_.id(node);
  return cast;
}

// ---- Membership -----------------------------------------------------------------------------------------------------

std::optional<MembershipChangePlan> ActionPerformer::PlanMembershipChange(const Action& action) {
  MembershipChangePlan plan{.promote = action.what == Action::Type::kMember && action.on};
  for (const auto& [names, planned] : {std::pair(&action.learn, &plan.learn), std::pair(&action.vote, &plan.vote),
                                       std::pair(&action.leave, &plan.leave)}) {
    const auto nodes = Resolve(*names);
    if (!nodes) return std::nullopt;
    for (const int node : *nodes) planned->insert(cluster_.id(node));
  }
  const auto replaced = Resolve({}, {action.replace});
  if (!replaced) return std::nullopt;
  if (!replaced->empty()) plan.replace = cluster_.id(replaced->front());
  return plan;
}

void ActionPerformer::RequestMembershipChange(size_t number, int node, const MembershipChangePlan& plan) {
  const auto on_response = [this, number, node](const absl::StatusOr<Applied>& began) {
    if (!over_) trace_.Add(EventType::kChange, trace_.ChangeOf(number, node, began));
  };
  if (!cluster_.up(node)) return on_response(absl::FailedPreconditionError("the node is down"));
  cluster_.ChangeMembers(
      node, [plan](const Members& now) { return Apply(plan, now); }, experiment_.actions[number].time, on_response);
}

void ActionPerformer::Start(int node) {
  const bool is_spare = node >= cluster_.members() + experiment_.non_members;
  is_spare && !cluster_.is_deployed(node) ? cluster_.Join(node) : cluster_.Start(node);
}

// Deletes the node's data directory. Restarts the node if it was running.
void ActionPerformer::LoseDirectory(int node) {
  const bool ran = cluster_.up(node);
  cluster_.Crash(node, SimDisk::Crash::kProcess);
  cluster_.LoseDirectory(node);
  if (ran) Start(node);
}

}  // namespace raftly
