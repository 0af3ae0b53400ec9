#include "raft/node/joiner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/node/scripted_node.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using namespace std::chrono_literals;

// One run of node d, which joins through the follower b.
struct JoiningNode : ScriptedNode {
  explicit JoiningNode(FileSystem& files)
      : ScriptedNode({.core = {.self = "d", .joins = true}, .data_dir = "data"}, files),
        joiner({.self = "d",
                .directory = "data",
                .addresses = {{"b", "b:1"}, {"d", "d:1"}},
                .on_refusal = [this](const NodeId&, const std::string& reason) { reasons.push_back(reason); }},
               node, {loop, loop, loop, loop, files, transport}) {
    transport.peers = [this](const Request& request, ReplyFn reply) {
      if (!std::holds_alternative<JoinRequest>(request)) return;
      ++requests;
      reply(Reply(answer));
    };
    EXPECT_TRUE(node.Start().ok());
    joiner.Start();
    loop.Advance(1s);
  }
  // The leader sends the committed configuration that adds this node.
  void HearOfOwnAddition() {
    const Members members =
        BuildMembers({.voters = {"a", "b"}, .learners = {"d"}}, {{"d", {.incarnation = node.status().incarnation}}});
    transport.Deliver(AppendRequest{.term = {1},
                                    .leader = "a",
                                    .entries = {{{1}, {1}, EntryType::kConfig, Bytes(EncodeMembers(members))}},
                                    .commit = {1},
                                    .leader_last = {1},
                                    .header = {.to = "d"}});
    loop.Advance(1s);
  }

  Joiner joiner;
  JoinReply answer{.leader = "a", .members = {{"a", "a:1"}, {"b", "b:1"}}};
  int requests = 0;
  std::vector<std::string> reasons;
};

TEST(Joiner, DoesNotAskAgainAfterARestart) {
  FaultyFiles files;
  JoiningNode(files).HearOfOwnAddition();
  const JoiningNode again(files);
  EXPECT_TRUE(again.joiner.has_joined());
  EXPECT_EQ(again.requests, 0);
}

TEST(Joiner, AsksAgainIfOnlyItsMarkerHasReachedTheDisk) {
  FaultyFiles files;
  {
    JoiningNode first(files);
    files.fail_syncs = true;
    first.HearOfOwnAddition();
    files.fail_syncs = false;
    ASSERT_NE(files.Contents("data/joined"), "");
  }
  files.Put("data/raft.wal", files.Durable("data/raft.wal"));
  files.Put("data/raft.end", files.Durable("data/raft.end"));
  JoiningNode again(files);
  ASSERT_EQ(again.node.status().last_index, Index{});
  again.HearOfOwnAddition();
  EXPECT_EQ(again.node.status().last_index, Index{1});
}

TEST(Joiner, ReportsTheAddressAtWhichTheLeaderDoesNotReachIt) {
  FaultyFiles files;
  JoiningNode joining(files);
  joining.answer.members["d"] = "elsewhere:1";
  joining.loop.Advance(1s);
  EXPECT_THAT(joining.reasons, IsEmpty());
  joining.loop.Advance(60s);
  EXPECT_THAT(joining.reasons, ElementsAre("join request accepted, but the leader has not called at elsewhere:1"));
}

TEST(Joiner, ReportsNothingIfTheLeaderCallsInTime) {
  FaultyFiles files;
  JoiningNode joining(files);
  joining.answer.members["d"] = "d:1";
  joining.loop.Advance(1s);
  joining.HearOfOwnAddition();
  joining.loop.Advance(60s);
  EXPECT_THAT(joining.reasons, IsEmpty());
}

TEST(Joiner, IsAddedOnlyByTheNodeThatItHasAddressed) {
  FaultyFiles files;
  NodeConfig config{.core = {.self = "a"}, .data_dir = "data"};
  config.first_members["a"].peer_address = "a:1";
  config.accepts_joins = true;
  ScriptedNode member(config, files);
  ASSERT_TRUE(member.node.Start().ok());
  member.loop.Advance(2s);
  JoinReply answer;
  const auto ask = [&](const NodeId& to) {
    member.transport.Deliver(JoinRequest{"d", "d:1", {.to = to, .incarnation = UniqueId(4, 4)}},
                             [&](const absl::StatusOr<Reply>& reply) { answer = std::get<JoinReply>(*reply); });
    member.loop.Advance(1s);
  };
  ask("b");
  EXPECT_EQ(answer, JoinReply{.refusal = "its address for b leads to a"});
  EXPECT_FALSE(member.node.status().members->nodes.contains("d"));
  ask("a");
  EXPECT_TRUE(member.node.status().members->nodes.contains("d"));
}

}  // namespace
}  // namespace raftly::testing
