// A node with a new data directory is called by the cluster that knows its old one.
#include "gtest/gtest.h"
#include "tests/node/scripted_node.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

NodeConfig EmptyNodeWith(std::vector<NodeId> peers, InitialClusterState state = InitialClusterState::kNew) {
  return {.core = {.self = "a", .peers = std::move(peers)},
          .initial_cluster_state = state,
          .data_dir = "data",
          .fresh_ids = {.cluster_id = UniqueId(2, 2)}};
}

IdentifyRequest CallOfTheFirstCluster() {
  return {
      .from = "b",
      .header = {
          .cluster_id = UniqueId(1, 1), .to = "a", .incarnation = UniqueId(5, 5), .to_incarnation = UniqueId(3, 3)}};
}

TEST(SecondCluster, RefusesClientsLongAfterTheLastCall) {
  FaultyFiles files;
  ScriptedNode a(EmptyNodeWith({}), files);
  ASSERT_TRUE(a.node.Start().ok());
  a.loop.Advance(1s);
  ASSERT_TRUE(a.node.status().ready);
  a.transport.Deliver(CallOfTheFirstCluster());
  a.loop.Advance(1h);
  EXPECT_FALSE(a.node.CheckServesClients().ok());
}

TEST(SecondCluster, IsNotShownByAnotherApplication) {
  FaultyFiles files;
  NodeConfig config = EmptyNodeWith({});
  config.application = "jobs";
  ScriptedNode a(std::move(config), files);
  ASSERT_TRUE(a.node.Start().ok());
  a.loop.Advance(1s);
  IdentifyRequest call = CallOfTheFirstCluster();
  call.header.application = "counter";
  a.transport.Deliver(call);
  a.loop.Advance(1s);
  EXPECT_TRUE(a.node.CheckServesClients().ok());
}

TEST(SecondCluster, AnotherApplicationNeitherSetsNorLiftsAVeto) {
  for (const bool has_veto : {false, true}) {
    FaultyFiles files;
    NodeConfig config = EmptyNodeWith({"b", "c"});
    config.application = "jobs";
    ScriptedNode a(std::move(config), files);
    bool campaigns = false;
    a.transport.peers = [&](const Request& request, ReplyFn) {
      EXPECT_EQ(HeaderOf(request).application, "jobs");
      campaigns |= std::holds_alternative<VoteRequest>(request);
    };
    ASSERT_TRUE(a.node.Start().ok());
    IdentifyRequest call = CallOfTheFirstCluster();
    call.from = "unlisted";
    if (has_veto) {
      a.transport.Deliver(call);
      call.header = {.to = "a", .incarnation = UniqueId(4, 4)};  // from the same application, this would lift the veto
    }
    call.header.application = "counter";
    a.transport.Deliver(call);
    a.loop.Advance(10s);
    EXPECT_EQ(campaigns, !has_veto);
  }
}

TEST(SecondCluster, NodeThatWasToldThatItsClusterExistsKeepsServing) {
  FaultyFiles files;
  NodeConfig config = EmptyNodeWith({});
  config.initial_cluster_state = InitialClusterState::kExisting;
  ScriptedNode a(std::move(config), files);
  ASSERT_TRUE(a.node.Start().ok());
  a.loop.Advance(10s);
  ASSERT_TRUE(a.node.status().ready);
  a.transport.Deliver(CallOfTheFirstCluster());
  a.loop.Advance(1s);
  EXPECT_TRUE(a.node.CheckServesClients().ok());
}

TEST(SecondCluster, NodeWithoutPeersRemembersAVetoUntilAFirstStartIsVouchedFor) {
  FaultyFiles files;
  const auto bootstraps = [&](InitialClusterState state, bool is_called) {
    ScriptedNode a(EmptyNodeWith({}, state), files);
    EXPECT_TRUE(a.node.Start().ok());
    a.loop.Advance(1s);
    if (is_called) a.transport.Deliver(CallOfTheFirstCluster());
    a.loop.Advance(10min);
    const bool ready = a.node.status().ready;
    a.node.Stop([] {});
    a.loop.Advance(1s);
    return ready;
  };
  EXPECT_FALSE(bootstraps(InitialClusterState::kAuto, /*is_called=*/true));
  EXPECT_FALSE(bootstraps(InitialClusterState::kAuto, /*is_called=*/false));
  EXPECT_TRUE(bootstraps(InitialClusterState::kNew, /*is_called=*/false));
  EXPECT_TRUE(bootstraps(InitialClusterState::kAuto, /*is_called=*/false));
}

// With entries, the node would leave the rule. If it lost its vote too, a cluster of two could never admit it.
TEST(SecondCluster, NodeThatWaitsForAPeerFollowsNoNewLeader) {
  FaultyFiles files;
  ScriptedNode a(EmptyNodeWith({"b", "c"}, InitialClusterState::kAuto), files);
  bool c_answers = false;
  a.transport.peers = [&](const Request& request, ReplyFn reply) {
    if (HeaderOf(request).to == "c" && !c_answers) return reply(absl::UnavailableError("c is down"));
    reply(ReplyWith(request, {}));
  };
  ASSERT_TRUE(a.node.Start().ok());
  const AppendRequest append{
      .term = Term{1}, .leader = "b", .entries = {{Index{1}, Term{1}}}, .leader_last = Index{1}, .header = {.to = "a"}};
  for (const bool is_up : {false, true}) {
    c_answers = is_up;
    a.loop.Advance(10s);
    a.transport.Deliver(append);
    a.loop.Advance(1ms);
    EXPECT_EQ(a.node.status().last_index, Index{is_up ? 1U : 0U});
    EXPECT_EQ(a.node.status().may_vote, is_up);
    EXPECT_EQ(a.node.status().bootstrap_waits_for.empty(), is_up);
  }
}

TEST(SecondCluster, EmptyNodeGivesUpItsVoteUntilItRestarts) {
  FaultyFiles files;
  for (const bool is_called : {true, false}) {
    ScriptedNode a(EmptyNodeWith({"b", "c"}), files);
    bool campaigns = false;
    a.transport.peers = [&](const Request& request, ReplyFn) {
      campaigns |= std::holds_alternative<VoteRequest>(request);
    };
    ASSERT_TRUE(a.node.Start().ok());
    if (is_called) a.transport.Deliver(CallOfTheFirstCluster());
    // The new term makes the node write its state.
    a.transport.Deliver(VoteRequest{.term = Term{5}, .candidate = "c"});
    a.loop.Advance(10min);
    EXPECT_EQ(a.node.status().may_vote, !is_called);
    EXPECT_EQ(campaigns, !is_called);
    a.node.Stop([] {});
    a.loop.Advance(1s);
  }
}

TEST(SecondCluster, FailedFirstCallsDoNotCountAsAnswers) {
  FaultyFiles files;
  ScriptedNode a(EmptyNodeWith({"b", "c"}), files);
  const Time resolved_at = a.loop.Now() + 700ms;
  a.transport.peers = [&](const Request& request, ReplyFn reply) {
    EXPECT_TRUE(std::holds_alternative<IdentifyRequest>(request));
    if (a.loop.Now() < resolved_at) return reply(absl::UnavailableError("its address is being looked up"));
    reply(ReplyWith(request, {.has_cluster = true}));
  };
  ASSERT_TRUE(a.node.Start().ok());
  a.loop.Advance(10s);
  EXPECT_EQ(a.node.status().bootstrap_blocked_by, (std::vector<NodeId>{"b", "c"}));
  EXPECT_TRUE(a.node.status().may_vote) << "nobody has refused it";
}

TEST(SecondCluster, EmptyNodeThatKnowsALeaderDoesNotAskToBeAdded) {
  FaultyFiles files;
  ScriptedNode a(EmptyNodeWith({"b", "c"}), files);
  a.transport.peers = [](const Request& request, ReplyFn reply) { reply(ReplyWith(request, {.has_cluster = true})); };
  ASSERT_TRUE(a.node.Start().ok());
  const AppendRequest heartbeat{
      .term = Term{3}, .leader = "b", .leader_last = Index{99}, .header = {.cluster_id = UniqueId(1, 1), .to = "a"}};
  for (int i = 0; i < 200; ++i) {
    a.transport.Deliver(heartbeat);
    a.loop.Advance(50ms);
    ASSERT_TRUE(a.node.status().bootstrap_blocked_by.empty());
  }
  a.loop.Advance(10s);
  EXPECT_FALSE(a.node.status().bootstrap_blocked_by.empty()) << "the leader has gone";
}

TEST(SecondCluster, SoleInitialMemberVetoesACandidateEvenBeforeItsElection) {
  FaultyFiles files;
  ScriptedNode a(EmptyNodeWith({}), files);
  ASSERT_TRUE(a.node.Start().ok());
  for (const Duration wait : {1ms, 1000ms, 1ms}) {
    absl::StatusOr<Reply> answer;
    a.transport.Deliver(VoteRequest{.term = Term{1}, .candidate = "b", .header = {.to = "a"}},
                        [&](absl::StatusOr<Reply> reply) { answer = std::move(reply); });
    a.loop.Advance(wait);
    ASSERT_EQ(answer.status(), absl::OkStatus());
    EXPECT_TRUE(std::get<VoteReply>(*answer).membership.has_cluster);
  }
}

}  // namespace
}  // namespace raftly::testing
