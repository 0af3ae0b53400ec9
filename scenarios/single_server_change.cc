// Scenario: a cluster adds or removes one server at a time, without joint consensus. Two successive leaders each begin
// a different change. The two new configurations can have majorities with no node in common, so committed entries can
// be lost.
#include <vector>

#include "scenarios/scenario.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr int kMembers = 4;
constexpr int kNewNode = 4;  // index of n5, the node that joins the cluster
constexpr int kProposals = 5;
constexpr Duration kTimeout = 20s;

struct Roles {
  // The first leader. It makes the new node n5 a voter while the two are cut off from the other nodes.
  int first = -1;
  int second = -1;  // the second leader, which tries to remove the first leader from the cluster
  int supporter = -1;
  // The node that switches sides. It helps to elect the scenario's second leader. Later it forms a majority with the
  // first leader and with n5, the node that joins the cluster.
  int voter = -1;
};

Configuration Of(const ClusterHarness& harness, const std::vector<int>& voters, const std::vector<int>& learners = {}) {
  Configuration members;
  for (const int node : voters) members.voters.insert(harness.id(node));
  for (const int node : learners) members.learners.insert(harness.id(node));
  return members;
}

bool Begin(Run& run, Roles& roles) {
  ClusterHarness& harness = run.harness;
  for (int node = 0; node < kMembers; ++node) {
    if (!run.Start(node)) return false;
  }
  if (!run.WaitForLeader([] { return true; }, "the four members elect a leader") || !run.Start(kNewNode)) return false;
  roles.first = harness.leader();
  roles.second = (roles.first + 1) % kMembers;
  roles.supporter = (roles.first + 2) % kMembers;
  roles.voter = (roles.first + 3) % kMembers;
  const bool learns = run.ChangeMembers(roles.first, Of(harness, {0, 1, 2, 3}, {kNewNode}), kTimeout);
  return run.Need(learns, "the fifth node becomes a learner") && run.Put(roles.first, "k", "before-", 1, kProposals) &&
         run.Agree() && run.Need(harness.leader() == roles.first, "the first leader is still the leader");
}

std::vector<FaultInjector::Fault> CutBetween(Run& run, const std::vector<int>& some, const std::vector<int>& others) {
  std::vector<FaultInjector::Fault> cuts;
  for (const int one : some) {
    for (const int other : others) cuts.push_back(run.inject.Partition(one, other));
  }
  return cuts;
}

// Makes `roles.second` the leader, but keeps its entries from reaching `roles.voter`. To do so, blocks the messages
// from `roles.second` to the voter as soon as the vote is cast.
bool ElectSecond(Run& run, const Roles& roles, std::vector<FaultInjector::Fault>& cuts) {
  ClusterHarness& harness = run.harness;
  const Timings usual = harness.options().timings;
  const Timings slow_timings{.election_timeout = 50 * usual.election_timeout, .heartbeat = usual.heartbeat};
  for (const int node : {roles.supporter, roles.voter}) harness.SetTimings(node, slow_timings);
  auto delay = run.inject.Delay(roles.voter, usual.election_timeout / 10);
  const Term before = harness.status(roles.first).term;
  const auto voted = [&] { return harness.status(roles.voter).term > before; };
  if (!run.Need(harness.RunUntil(voted, kTimeout), "the voter votes")) return false;
  cuts.push_back(run.inject.OneWay(roles.second, roles.voter));
  const auto leads = [&] { return harness.status(roles.second).role == Role::kLeader; };
  return run.Need(harness.RunUntil(leads, usual.election_timeout), "the second leader is elected");
}

void Script(Run& run) {
  ClusterHarness& harness = run.harness;
  Roles roles;
  if (!Begin(run, roles)) return;
  const Duration timeout = harness.options().timings.election_timeout;

  auto outside = CutBetween(run, {roles.first, kNewNode}, {roles.second, roles.supporter});
  auto from_voter = CutBetween(run, {roles.first, kNewNode}, {roles.voter});
  const bool first_change = run.ChangeMembers(roles.first, Of(harness, {0, 1, 2, 3, kNewNode}), timeout);
  if (!run.Need(first_change, "the first leader makes the fifth node a voter")) return;
  if (!ElectSecond(run, roles, outside)) return;
  const bool second_change = run.ChangeMembers(
      roles.second, Of(harness, {roles.second, roles.supporter, roles.voter}, {kNewNode}), timeout / 2);
  const Run::Operations second = run.Ask(roles.second, "k", "second-", 6, 5 + kProposals, kTimeout);
  harness.RunFor(timeout / 2);
  const int acknowledged = run.CountAcknowledged(second);

  // Take the current leader (`second`) and its only follower (`supporter`) away, so that the other three nodes elect a
  // new leader. Crash `second` instead of isolating it. Otherwise it and the new leader could lead in the same term,
  // and the cluster would never converge.
  outside.push_back(run.inject.Isolate(roles.supporter));
  auto second_down = run.inject.Crash(roles.second);
  from_voter.clear();
  if (!run.WaitForLeader([] { return true; }, "the other nodes elect a leader")) return;
  const int last = harness.leader();
  if (!run.Put(last, "k", "last-", 6, 5 + kProposals)) return;
  for (const int node : {roles.supporter, roles.voter}) harness.SetTimings(node, harness.options().timings);
  outside.clear();
  const absl::Status restarted = second_down.Heal();
  if (!run.Need(restarted.ok(), "the second leader starts again") || !run.Agree()) return;

  run.Set("first_leader", harness.id(roles.first));
  run.Set("second_leader", harness.id(roles.second));
  run.Set("second_change_began", second_change ? "true" : "false");
  run.Set("acknowledged_by_second_leader", acknowledged);
  run.Set("acknowledged_by_last_leader", kProposals);
  run.Set("observation",
          absl::StrCat(harness.id(last), " was elected by three of five while ", harness.id(roles.second),
                       second_change ? " led with two of three" : " could not commit anything"));
  run.Expect(!second_change, "a leader does not change the members before it has committed an entry of its own term");
  run.Expect(acknowledged == 0, "a leader with two of four voters acknowledges nothing");
}

}  // namespace

Scenario SingleServerChange() {
  return {
      .name = "single-server-change-2015",
      .test = "TestChaosSingleServerChange",
      .incidents = {"single-server-change"},
      // Always disable these features, because they would hide the bug:
      // - joint_consensus makes the membership changes safe.
      // - stickiness makes nodes refuse to vote while they believe that a leader is alive.
      // - leader_member_check keeps nodes that have removed the first leader from following it again.
      .masks = {"joint_consensus", "stickiness", "leader_member_check"},
      .script = Script,
      .nodes = kMembers + 1,
      .spares = 1,
  };
}

}  // namespace raftly
