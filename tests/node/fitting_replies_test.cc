// repair/repair_test.cc has the same test for a node that repairs its log.
#include "tests/node/fitting_replies.h"

#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

class FittingReplies : public ::testing::Test {
 protected:
  ScriptedNode& Start() {
    node_.emplace(config_, files_);
    EXPECT_TRUE(node_->node.Start().ok());
    return *node_;
  }

  NodeConfig config_{.core = {.self = "a", .peers = {"b", "c"}},
                     .initial_cluster_state = InitialClusterState::kNew,
                     .data_dir = "data",
                     .fresh_ids = {.cluster_id = UniqueId(2, 2)}};
  FaultyFiles files_;
  std::optional<ScriptedNode> node_;
};

TEST_F(FittingReplies, OfAnEmptyNode) { ExpectFittingReplies(Start(), "b"); }

TEST_F(FittingReplies, OfANodeThatJoins) {
  config_.core.peers.clear();
  config_.core.joins = true;
  ExpectFittingReplies(Start(), "b");
}

// Peer b has the directory that the log names, and another process answers at its address.
TEST_F(FittingReplies, OfAMemberThatSuspectsAClone) {
  ScriptedNode& a = Start();
  a.transport.peers = [](const Request& request, ReplyFn reply) {
    if (HeaderOf(request).wants_peer_info) reply(Reply(IdentifyReply{.peer_info = PeerInfo{UniqueId(8, 8), "", 5}}));
  };
  Members members{.configuration = {.voters = {"a", "b", "c"}}, .nodes = {{"a", {}}, {"b", {}}, {"c", {}}}};
  members.nodes["b"] = {.incarnation = UniqueId(8, 8), .run_id = 5};
  a.transport.Deliver(AppendRequest{.term = {1},
                                    .leader = "c",
                                    .entries = {{{1}, {1}, EntryType::kConfig, Bytes(EncodeClusterId(UniqueId(1, 1)))},
                                                {{2}, {1}, EntryType::kConfig, Bytes(EncodeMembers(members))}},
                                    .commit = {2},
                                    .leader_last = {2},
                                    .header = {.to = "a"}});
  a.loop.Advance(std::chrono::milliseconds(10));
  ASSERT_EQ(a.node.status().cluster_id, UniqueId(1, 1));
  const MessageHeader clone{.cluster_id = UniqueId(1, 1), .to = "a", .incarnation = UniqueId(8, 8), .run_id = 6};
  absl::StatusOr<Reply> to_identify, to_vote;
  a.transport.Deliver(IdentifyRequest{"b", clone}, [&](auto reply) { to_identify = std::move(reply); });
  a.transport.Deliver(VoteRequest{.term = {2}, .candidate = "b", .header = clone},
                      [&](auto reply) { to_vote = std::move(reply); });
  a.loop.Advance(std::chrono::milliseconds(10));
  EXPECT_TRUE(to_identify.value() == Reply(IdentifyReply{.membership = {.sender_is_clone = true}}));
  EXPECT_TRUE(to_vote.value() == Reply(VoteReply{.membership = {.sender_is_clone = true}}));
  ExpectFittingReplies(a, "c");
}

TEST_F(FittingReplies, OfALeader) {
  config_.core.peers.clear();
  ScriptedNode& a = Start();
  a.loop.Advance(std::chrono::seconds(1));
  ASSERT_EQ(a.node.status().role, Role::kLeader);
  ExpectFittingReplies(a, "b");
}

}  // namespace
}  // namespace raftly::testing
