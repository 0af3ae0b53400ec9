#include "chaos/sim/membership_nemesis.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "raft/membership/membership_steps.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Timeout of a requested membership change. It expires if, for example, the leader is isolated.
constexpr Duration kTimeout = 2s;

std::vector<NodeId> ListOf(const std::set<NodeId>& nodes) { return {nodes.begin(), nodes.end()}; }

std::string RequestWords(const MembershipChangePlan& plan) {
  std::vector<std::string> parts;
  if (!plan.learn.empty())
    parts.push_back(absl::StrCat("to add ", absl::StrJoin(plan.learn, " and "), " without a vote"));
  if (plan.promote) parts.emplace_back("to give a vote to new members that have caught up");
  if (!plan.vote.empty()) parts.push_back(absl::StrCat("to give a vote to ", absl::StrJoin(plan.vote, " and ")));
  if (!plan.leave.empty()) parts.push_back(absl::StrCat("to remove ", absl::StrJoin(plan.leave, " and ")));
  return parts.empty() ? "to keep the members as they are" : absl::StrJoin(parts, ", and ");
}

// Whether `node` is repairing a corrupt log but knows none of the other current members. It then has no peer to ask for
// the missing data, and an operator has to replace it.
bool RepairsWithoutKnownMembers(const SimCluster& cluster, int node) {
  if (!cluster.up(node) || cluster.leader() < 0) return false;
  const NodeStatus status = cluster.status(node);
  if (!status.repairing) return false;
  const std::vector<NodeId> initial_members = cluster.ConfigOf(node).core.peers;
  for (int peer = 0; peer < cluster.size(); ++peer) {
    const bool is_known =
        status.members->nodes.contains(cluster.id(peer)) || std::ranges::count(initial_members, cluster.id(peer)) > 0;
    if (peer != node && is_known && cluster.IsMember(peer)) return false;
  }
  return true;
}

// Whether `node` has no admission key, and all of its configured peers have left the cluster. It then rejects every
// member, until an operator tells it to join (docs/identity.md).
bool LacksKeyAndPeers(const SimCluster& cluster, int node) {
  if (!cluster.up(node) || !cluster.status(node).members->admission_keys.empty()) return false;
  const std::vector<NodeId> peers = cluster.ConfigOf(node).core.peers;
  const auto is_member = [&](const NodeId& peer) { return cluster.IsMember(cluster.IndexOf(peer)); };
  return !peers.empty() && std::ranges::none_of(peers, is_member);
}

}  // namespace

MembershipNemesis::MembershipNemesis(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings,
                                     uint64_t seed)
    : scheduler_(scheduler),
      cluster_(cluster),
      settings_(settings),
      seed_(Mix64(seed ^ 0x3e3be25)),
      plan_(seed_),
      random_(Mix64(~seed_)) {}

void MembershipNemesis::Begin() {
  if (settings_.members_may_change || settings_.spares > 0) ScheduleNext();
}

void MembershipNemesis::ScheduleNext() {
  const Duration next = plan_.Between(settings_.change_every / 5, settings_.change_every * 9 / 5);
  scheduler_.At(scheduler_.now() + next, kEnvironment, [this] {
    if (!stopped_ && ++waits_ % settings_.change_slowdown != 0) return ScheduleNext();
    random_ = Random(Mix64(seed_ ^ Mix64(++changes_)));
    cluster_.CheckAdmission(static_cast<int>(changes_ % static_cast<uint64_t>(cluster_.size())));
    Reconcile();
    if (settings_.spares > 0 && !stopped_ && !settings_.skipped_faults.contains(kFirst + changes_)) Change();
    ScheduleNext();
  });
}

void MembershipNemesis::Reconcile() {
  const auto active_configs = cluster_.safety_checker().ActiveConfigurations();
  for (int node = 0; node < cluster_.size(); ++node) {
    const bool is_member = std::any_of(
        active_configs.begin(), active_configs.end(),
        [&](const MembershipChecker::Known* known) { return known->configuration.IsMember(cluster_.id(node)); });
    if (is_member && !cluster_.is_deployed(node)) cluster_.Join(node);
    if (is_member && RepairsWithoutKnownMembers(cluster_, node)) {
      cluster_.Crash(node, SimDisk::Crash::kProcess);
      cluster_.LoseDirectory(node);
      cluster_.Start(node);
    }
    if (is_member && stopped_ && LacksKeyAndPeers(cluster_, node)) cluster_.RestartToJoin(node);
    // An operator gives a node new contacts only if none of the old ones can help it.
    if (is_member && cluster_.IsJoining(node) && !cluster_.HasUsableContact(node) && cluster_.leader() >= 0) {
      cluster_.Crash(node, SimDisk::Crash::kProcess);
      cluster_.Start(node);
    }
    if (is_member && cluster_.lost_directory(node)) Replace(node);
    // If a node's data directory was replaced by an outdated copy, the leader removes the node from the cluster and
    // then adds it again. Do not shut the node down in between.
    if (cluster_.has_old_copy(node)) continue;
    if (!is_member && cluster_.is_deployed(node) && !stopped_ && random_.Chance(300)) cluster_.Retire(node);
  }
}

// Asks the leader to let `node`, which lost its data, rejoin with an empty data directory. The request may fail, so
// Reconcile() repeats it until the node may vote again. Replacing a learner once more restarts its catch-up. That is a
// fault, so it ends with Stop().
void MembershipNemesis::Replace(int node) {
  const int leader = cluster_.leader();
  if (leader < 0 || leader == node || cluster_.paused(leader)) return;
  const NodeId id = cluster_.id(node);
  const std::string to_keep = stopped_ && cluster_.up(node) ? cluster_.status(node).incarnation : "";
  cluster_.ChangeMembers(
      leader,
      [id, to_keep](const Members& now) -> absl::StatusOr<Members> {
        const auto known = now.nodes.find(id);
        if (known == now.nodes.end()) return absl::FailedPreconditionError("the node is no longer a member");
        const bool learns = now.configuration.learners.contains(id);
        if (learns && (known->second.incarnation.empty() || known->second.incarnation == to_keep))
          return absl::FailedPreconditionError("the node has already been replaced");
        return ReplaceMember(now, id, id, {});
      },
      kTimeout);
}

// Requests a random membership change. Skips the change while lost or corrupt data keeps any node from voting. The
// cluster is then already short of a vote, so removing a healthy voter could leave it without a quorum.
void MembershipNemesis::Change() {
  const int leader = cluster_.leader();
  if (leader < 0 || cluster_.paused(leader) || cluster_.CountNodesWithoutVote() > 0) return;
  const MembershipChangePlan plan = Draw(cluster_.status(leader).members->configuration, cluster_.id(leader));
  const std::string what = absl::StrCat("an operator asks ", cluster_.id(leader), " ", RequestWords(plan));
  cluster_.LogTrace(what);
  if (SimObserver* observer = cluster_.observer()) {
    observer->OnFault(kFirst + changes_, "change-members");
    observer->OnFault(0, what);
  }
  for (const std::set<NodeId>* added : {&plan.learn, &plan.vote}) {
    for (const NodeId& id : *added) {
      // Start 70% of the added nodes right away. The others are added while down, and Reconcile() starts them later.
      if (!cluster_.is_deployed(cluster_.IndexOf(id)) && random_.Chance(700)) cluster_.Join(cluster_.IndexOf(id));
    }
  }
  cluster_.ChangeMembers(
      leader,
      [this, plan](const Members& now) -> absl::StatusOr<Members> {
        if (cluster_.CountNodesWithoutVote() > 0)
          return absl::UnavailableError("a node with a new data directory may not vote yet");
        return Apply(plan, now);
      },
      kTimeout);
}

MembershipChangePlan MembershipNemesis::Draw(const Configuration& now, const NodeId& leader) {
  const uint64_t dice = random_.Below(1000);
  const std::vector<NodeId> voters = ListOf(now.voters);
  if (dice < 300) return {.learn = RandomSubset(UnusedNodes(), 2), .promote = true};
  if (dice < 400) return {.learn = RandomSubset(UnusedNodes(), 2)};
  if (dice < 480) return {.promote = true};
  if (dice < 600) return {.leave = {leader}};
  if (dice < 750) return {.leave = RandomSubset(ListOf(now.OtherMembers({})), 2)};
  if (dice < 900) return {.vote = RandomSubset(UnusedNodes(), 3), .leave = RandomSubset(voters, 3)};
  return {.vote = RandomSubset(ListOf(now.learners), 3), .leave = RandomSubset(voters, 2)};
}

// Picks between 1 and `max_count` of the candidates at random, or none if there are no candidates.
std::set<NodeId> MembershipNemesis::RandomSubset(std::vector<NodeId> candidates, size_t max_count) {
  std::set<NodeId> some;
  size_t wanted = 1 + random_.Below(max_count);
  for (; wanted > 0 && !candidates.empty(); --wanted) {
    const size_t which = random_.Below(candidates.size());
    some.insert(candidates[which]);
    candidates.erase(candidates.begin() + static_cast<std::ptrdiff_t>(which));
  }
  return some;
}

std::vector<NodeId> MembershipNemesis::UnusedNodes() const {
  std::vector<NodeId> free;
  for (int node = 0; node < cluster_.size(); ++node) {
    if (!cluster_.is_deployed(node)) free.push_back(cluster_.id(node));
  }
  return free;
}

}  // namespace raftly
