// Tests membership changes while clients write, with real threads and files (Raft paper, §6; Raft thesis, chapter 4).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <future>
#include <set>
#include <string>
#include <vector>

#include "raft/membership/membership_steps.h"
#include "raft/state/errors.h"
#include "tests/node/node_cluster.h"

namespace raftly::testing {
namespace {

using ::testing::IsSupersetOf;

class MembershipTest : public ::testing::Test {
 protected:
  void Write(int from, int to) {
    for (int i = from; i < to; ++i) {
      written_.push_back("command " + std::to_string(i));
      cluster_.ProposeUntilDone(written_.back());
    }
  }
  void TakeIn(const NodeId& node) {
    ASSERT_TRUE(cluster_.StartToJoin(node).ok());
    cluster_.ChangeMembers([&](Members now) {
      now.configuration.learners.insert(node);
      now.nodes[node] = {.promote = true};
      return now;
    });
  }
  // Restarts the node with an empty data directory, as after a disk failure. If `joins` is true, the node waits to be
  // added to an existing cluster, as with the flag -join.
  void RestartWithoutDirectory(const NodeId& node, bool joins) {
    cluster_.Stop(node);
    std::filesystem::remove_all(cluster_.directory(node));
    cluster_.config(node).core.joins = joins;
    ASSERT_TRUE(cluster_.Start(node).ok());
  }
  bool MayVote(const NodeId& node) { return cluster_.at(node).node.status().may_vote; }
  void Remove(const NodeId& node) {
    cluster_.ChangeMembers([&](Members now) {
      now.configuration.voters.erase(node);
      return now;
    });
  }

  NodeCluster cluster_{3, nullptr, /*members_may_change=*/true};
  std::vector<std::string> written_;
};

TEST_F(MembershipTest, ANewNodeCatchesUpAndVotes) {
  Write(0, 20);
  TakeIn("node4");
  cluster_.WaitForMembers({"node1", "node2", "node3", "node4"});
  Write(20, 30);
  EXPECT_TRUE(Eventually([&] { return cluster_.at("node4").state.commands() == written_; }));
}

// Node1 is down while the members change from {1, 2, 3} to {1, 4, 5}, so it has never heard of node5. It must still
// vote for node5, although node2 and node3 are gone and cannot tell it that node5 is a member.
TEST_F(MembershipTest, ALaggingNodeVotesForAMemberThatItDoesNotKnow) {
  ASSERT_TRUE(Eventually([&] {
    const NodeStatus status = cluster_.at("node1").node.status();
    return status.members_index && status.members_index <= status.commit_index;
  }));
  cluster_.Stop("node1");
  TakeIn("node4");
  TakeIn("node5");
  cluster_.WaitForMembers({"node1", "node2", "node3", "node4", "node5"});
  Remove("node2");
  Remove("node3");
  cluster_.WaitForMembers({"node1", "node4", "node5"});
  for (const char* node : {"node2", "node3", "node4", "node5"}) cluster_.Stop(node);
  ASSERT_TRUE(cluster_.Start("node1").ok());
  ASSERT_TRUE(cluster_.Start("node5").ok());
  EXPECT_TRUE(Eventually([&] { return cluster_.at("node1").node.status().members->nodes.contains("node5"); }));
}

TEST_F(MembershipTest, EveryNodeIsReplacedAndNothingIsLost) {
  const std::vector<std::pair<NodeId, NodeId>> changes = {{"node4", "node1"}, {"node5", "node2"}, {"node6", "node3"}};
  std::set<NodeId> voters = {"node1", "node2", "node3"};
  int written = 0;
  for (const auto& [in, out] : changes) {
    Write(written, written + 10);
    TakeIn(in);
    voters.insert(in);
    cluster_.WaitForMembers(voters);
    Write(written + 10, written + 20);
    Remove(out);
    voters.erase(out);
    cluster_.WaitForMembers(voters);
    cluster_.Stop(out);
    written += 20;
  }
  EXPECT_THAT(voters, ::testing::ElementsAre("node4", "node5", "node6"));
  Write(written, written + 5);
  EXPECT_THAT(cluster_.WaitForAgreement(written_.size()), IsSupersetOf(written_));
}

TEST_F(MembershipTest, ANodeThatLostItsDirectoryMayVoteAgainOnceItIsReplaced) {
  for (const bool joins : {true, false}) {
    Write(joins ? 0 : 20, joins ? 20 : 40);
    const NodeId node = cluster_.WaitForLeader() == "node3" ? "node2" : "node3";
    const auto incarnation = [&] {
      const auto members = cluster_.at(cluster_.WaitForLeader()).node.status().members;
      const auto known = members->nodes.find(node);
      return known == members->nodes.end() ? std::string() : known->second.incarnation;
    };
    ASSERT_TRUE(Eventually([&] { return !incarnation().empty(); }));
    const std::string before = incarnation();
    RestartWithoutDirectory(node, joins);
    Write(joins ? 40 : 50, joins ? 50 : 60);
    EXPECT_EQ(cluster_.at(node).state.commands().size(), 0u) << "the members reject the new directory";
    cluster_.ChangeMembers([&](const Members& now) { return ReplaceMember(now, node, node, {}); });
    EXPECT_TRUE(Eventually([&] { return MayVote(node) && !incarnation().empty() && incarnation() != before; }));
    cluster_.WaitForMembers({"node1", "node2", "node3"});
    cluster_.config(node).core.joins = false;
  }
  EXPECT_THAT(cluster_.WaitForAgreement(written_.size()), IsSupersetOf(written_));
}

// One append can both remove a configuration from the log and commit another entry at the same index. The node must not
// conclude that the removed configuration is committed.
TEST_F(MembershipTest, AConfigurationThatIsTruncatedGivesNoRightToVote) {
  ASSERT_TRUE(cluster_.StartToJoin("node4").ok());
  const auto append_first_entry = [&](Term term, EntryType type, std::string data, Index commit) {
    const AppendRequest request{.term = term,
                                .leader = "node1",
                                .entries = {{Index{1}, term, type, Bytes(std::move(data))}},
                                .commit = commit,
                                .leader_last = Index{1}};
    std::promise<bool> accepted;
    cluster_.at("node1").inner.Call("node4", request, kTimeout, [&](const absl::StatusOr<Reply>& reply) {
      accepted.set_value(reply.ok() && std::get<AppendReply>(*reply).success);
    });
    return accepted.get_future().get();
  };
  const std::string incarnation = cluster_.at("node4").node.status().incarnation;
  const Members with_node4 =
      BuildMembers({.voters = {"node1"}, .learners = {"node4"}}, {{"node4", {.incarnation = incarnation}}});

  ASSERT_TRUE(append_first_entry(Term{1}, EntryType::kConfig, EncodeMembers(with_node4), /*commit=*/{}));
  ASSERT_TRUE(append_first_entry(Term{2}, EntryType::kNormal, "command", /*commit=*/Index{1}));

  ASSERT_TRUE(Eventually([&] { return cluster_.at("node4").node.status().commit_index == Index{1}; }));
  EXPECT_FALSE(MayVote("node4"));
}

// A membership change that is requested while another one is uncommitted must wait instead of failing. Clients cannot
// avoid such overlaps, because the leader also starts changes on its own.
TEST_F(MembershipTest, AChangeWaitsUntilTheCurrentConfigurationIsCommitted) {
  const auto add_learner = [](const std::string& node) {
    return [node](Members now) {
      now.configuration.learners.insert(node);
      now.nodes[node] = {};
      return now;
    };
  };
  cluster_.ChangeMembers(add_learner("learner"));
  auto& leader = cluster_.at(cluster_.WaitForLeader());
  std::vector<std::promise<absl::Status>> done(3);
  for (size_t i = 0; i < done.size(); ++i) {
    leader.node.ChangeMembers(
        add_learner("learner" + std::to_string(i)), leader.loop.Now() + std::chrono::minutes(1),
        [&done, i](const absl::StatusOr<Applied>& applied) { done[i].set_value(applied.status()); });
  }
  for (auto& one : done) {
    const absl::Status status = one.get_future().get();
    EXPECT_TRUE(status.ok()) << status;
  }
}

TEST_F(MembershipTest, ALeaderCanRemoveItselfAndAnotherNodeTakesOver) {
  Write(0, 5);
  const NodeId leader = cluster_.WaitForLeader();
  Remove(leader);
  std::set<NodeId> rest = {"node1", "node2", "node3"};
  rest.erase(leader);
  cluster_.WaitForMembers(rest);
  Write(5, 10);
  // Allow extra commands: Write() retries after an unknown outcome, so a command may be applied twice.
  EXPECT_TRUE(Eventually([&] {
    const auto commands = cluster_.at(*rest.begin()).state.commands();
    return ::testing::Value(commands, IsSupersetOf(written_));
  }));
  EXPECT_TRUE(Eventually([&] { return cluster_.at(leader).node.status().role != Role::kLeader; }));
}

TEST_F(MembershipTest, ARestartFindsTheMembersInTheLogAndInASnapshot) {
  Write(0, 5);
  TakeIn("node4");
  const std::set<NodeId> all = {"node1", "node2", "node3", "node4"};
  cluster_.WaitForMembers(all);
  for (const NodeId& node : all) cluster_.Stop(node);
  for (const NodeId& node : all) ASSERT_TRUE(cluster_.Start(node).ok());
  cluster_.WaitForMembers(all);
  Write(5, 10);
  cluster_.WaitForAgreement(written_.size());  // a snapshot contains only what its node has applied
  for (const NodeId& node : all) {
    std::promise<absl::Status> taken;
    cluster_.at(node).node.TakeSnapshot([&](const auto& info) { taken.set_value(info.status()); });
    ASSERT_EQ(taken.get_future().get(), absl::OkStatus()) << node;
  }
  for (const NodeId& node : all) cluster_.Stop(node);
  for (const NodeId& node : all) ASSERT_TRUE(cluster_.Start(node).ok());
  for (const NodeId& node : all) EXPECT_EQ(cluster_.at(node).node.status().members->configuration.voters, all);
  Write(10, 12);
  EXPECT_THAT(cluster_.WaitForAgreement(written_.size()), IsSupersetOf(written_));
}

}  // namespace
}  // namespace raftly::testing
