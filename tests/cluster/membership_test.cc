// Tests adding, removing and replacing members of a running cluster (docs/operations/members.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "tests/cluster/support/adders.h"

namespace raftly::test {
namespace {

using Json = nlohmann::json;
using ::testing::HasSubstr;

constexpr char kMembers[] = "/api/cluster/members";

class Membership : public ::testing::Test {
 protected:
  // Tests start node 1 alone and then add nodes. `nodes` is the highest node number that a test can use.
  explicit Membership(int nodes = 10) : cluster_(nodes) {}

  void Grow(int to) {
    cluster_.StartAlone(1);
    EXPECT_TRUE(cluster_.WaitForLeader());
    for (int node = 2; node <= to; ++node) {
      cluster_.StartToJoin(node, 1);
      std::set<int> voters;
      for (int one = 1; one <= node; ++one) voters.insert(one);
      WaitForVoters(1, voters);
    }
  }

  Json MembersAt(int node) const {
    const Answer answer = cluster_.Ask(node, "GET", kMembers);
    return Json::parse(answer.body, nullptr, /*allow_exceptions=*/false);
  }
  // Returns the members as `node` reports them, for example "node1 voter, node2 learner". A joint configuration begins
  // with "joint: ".
  std::string Roles(int node) const {
    const Json members = MembersAt(node);
    if (!members.is_object() || !members.contains("members")) return "no answer";
    std::string text = members["joint"].get<bool>() ? "joint: " : "";
    for (const Json& one : members["members"]) {
      text += (text.empty() || text.back() == ' ' ? "" : ", ") + one["id"].get<std::string>() + " " +
              one["role"].get<std::string>();
    }
    return text;
  }
  std::string Voters(const std::set<int>& nodes) const {
    std::set<std::string> names;
    for (const int node : nodes) names.insert(cluster_.Name(node) + " voter");
    std::string text;
    for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
    return text;
  }
  void WaitForVoters(int asked, const std::set<int>& nodes) const {
    EXPECT_TRUE(Eventually([&] { return Roles(asked) == Voters(nodes); }))
        << Roles(asked) << " instead of " << Voters(nodes);
  }

  // Sends a membership request. Repeats it if it fails for a temporary reason, for example because a new leader has not
  // heard from its peers yet.
  Answer Change(int node, const std::string& method, const std::string& path, const std::string& body = "") const {
    Answer answer;
    EXPECT_TRUE(Eventually([&] {
      answer = cluster_.Ask(node, method, kMembers + path, body);
      return answer.status == 200 || (answer.status >= 400 && answer.status < 500 && answer.status != 412);
    })) << answer.status
        << answer.body;
    return answer;
  }

  TestCluster cluster_;
};

TEST_F(Membership, ClusterGrowsFromOneToThreeAndNewNodesLearnAllMembers) {
  Grow(2);
  ASSERT_EQ(cluster_.Put(2, "key", "value").status, 200);
  cluster_.StartToJoin(3, 2);  // node 3 joins through node 2, which need not be the leader
  WaitForVoters(3, {1, 2, 3});
  EXPECT_EQ(cluster_.Get(3, "key").Field("value"), "value");
  const Json members = MembersAt(2);
  EXPECT_EQ(members["cluster_id"].get<std::string>().size(), 32u);
  std::set<std::string> incarnations;
  for (const Json& one : members["members"]) {
    incarnations.insert(one["incarnation"].get<std::string>());
    EXPECT_THAT(one["http"].get<std::string>(), HasSubstr("127.0.0.1:"));
    EXPECT_EQ(one["progress"], "replicate");
  }
  EXPECT_EQ(incarnations.size(), 3u);
  EXPECT_FALSE(incarnations.contains(""));
  // A restarted node needs no -peers flag, because its log contains the members.
  cluster_.Kill(1);
  cluster_.StartAlone(1);
  WaitForVoters(1, {1, 2, 3});
  EXPECT_EQ(cluster_.Put(1, "key", "other").status, 200);
  for (const int node : {1, 2, 3}) {
    EXPECT_TRUE(Eventually([&] { return cluster_.GetStale(node, "key").Field("value") == "other"; }));
  }
}

TEST_F(Membership, ARemovedNodeTellsClientsThatItWasRemoved) {
  Grow(3);
  for (const int node : {3, 1}) {
    ASSERT_EQ(Change(2, "DELETE", "/" + cluster_.Name(node)).status, 200);
    EXPECT_TRUE(
        Eventually([&] { return cluster_.Ask(node, "GET", "/readyz").body.find("was removed") != std::string::npos; }));
    for (const Answer& answer : {cluster_.Put(node, "key", "value"), cluster_.Get(node, "key")}) {
      EXPECT_EQ(answer.status, 503);
      EXPECT_THAT(answer.body, HasSubstr("was removed"));
    }
  }
}

TEST_F(Membership, LearnerServesReadsAndVotesOnlyAfterPromotion) {
  Grow(2);
  const std::string member_json = cluster_.MemberJson(3);
  EXPECT_EQ(Change(1, "POST", "", member_json.substr(0, member_json.size() - 1) + ",\"learner\":true}").status, 200);
  cluster_.StartToJoin(3, 1);
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(1, "key", "value").status == 200; }));
  EXPECT_TRUE(Eventually([&] { return cluster_.Get(3, "key").Field("value") == "value"; }));
  EXPECT_EQ(Roles(3), "node1 voter, node2 voter, node3 learner");
  // Kill one of the two voters. The learner does not count for the majority, so writes must fail.
  cluster_.Kill(2);
  EXPECT_EQ(cluster_.Put(1, "key", "lost").status / 100, 5);
  cluster_.StartToJoin(2, 1);
  ASSERT_TRUE(cluster_.WaitForLeader());
  EXPECT_EQ(Change(2, "POST", "/node3/promote").status, 200);
  WaitForVoters(1, {1, 2, 3});
}

TEST_F(Membership, RemovedLeaderIsReplacedAndDisturbsNobody) {
  Grow(3);
  const int leader = *cluster_.Leader();
  std::set<int> rest = {1, 2, 3};
  rest.erase(leader);
  EXPECT_EQ(Change(leader, "DELETE", "/" + cluster_.Name(leader)).status, 200);
  WaitForVoters(*rest.begin(), rest);
  // The removed node leads until its removal is committed.
  ASSERT_TRUE(Eventually([&] { return rest.contains(cluster_.Leader().value_or(leader)); }));
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(*rest.begin(), "key", "value").status == 200; }));
  // Restart the removed node. It must not cause elections in the cluster.
  const std::string term = cluster_.Status(*rest.begin()).Field("term");
  cluster_.Kill(leader);
  cluster_.StartAlone(leader);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(cluster_.Put(*rest.rbegin(), "key", std::to_string(i)).status, 200);
  EXPECT_EQ(cluster_.Status(*rest.begin()).Field("term"), term);
}

// A node that lost its data directory must not rejoin until an operator sends a request to replace it.
TEST_F(Membership, NodeWithLostDirectoryIsRejectedUntilReplaced) {
  Grow(3);
  ASSERT_EQ(cluster_.Put(1, "key", "value").status, 200);
  cluster_.Kill(3);
  std::filesystem::remove_all(cluster_.DataDirectory(3));
  cluster_.StartToJoin(3, 1);
  EXPECT_TRUE(Eventually([&] {
    return cluster_.ErrorOutput(3).find("node3 is a member already") != std::string::npos;
  })) << cluster_.ErrorOutput(3);
  EXPECT_TRUE(Eventually([&] {
    return cluster_.ErrorOutput(3).find("node3 has a new data directory") != std::string::npos;
  })) << cluster_.ErrorOutput(3);
  EXPECT_EQ(cluster_.Status(3).Field("commit_index"), "0");
  EXPECT_TRUE(cluster_.Replace(2, 3));
  WaitForVoters(3, {1, 2, 3});
  EXPECT_TRUE(Eventually([&] { return cluster_.Get(3, "key").Field("value") == "value"; }));
  // Check that node 3 counts as a voter again: without node 1, a write needs both node 2 and node 3.
  cluster_.Kill(1);
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(3, "key", "after").status == 200; }));
}

TEST_F(Membership, InvalidChangesAreRejectedWithReason) {
  Grow(3);
  const std::string before = Roles(1);
  EXPECT_EQ(Change(2, "POST", "", "{}").Field("error"), "field \"id\" is missing (line 1, column 1)");
  EXPECT_THAT(Change(2, "POST", "", R"({"id":"a b","grpc":":1","http":":2"})").Field("error"), HasSubstr("node id"));
  EXPECT_THAT(Change(2, "POST", "", R"({"id":"x","grpc":"host","http":":2"})").Field("error"),
              HasSubstr("field \"grpc\": want host:port"));
  EXPECT_THAT(Change(1, "POST", "",
                     R"({"id":"x","grpc":"127.0.0.1:)" + std::to_string(cluster_.grpc_port(2)) + R"(","http":":2"})")
                  .Field("error"),
              HasSubstr("is the address of node2"));
  EXPECT_EQ(Change(3, "POST", "", cluster_.MemberJson(2)).status, 409);
  EXPECT_EQ(Change(3, "DELETE", "/node9").status, 404);
  EXPECT_EQ(Change(3, "POST", "/node9/replace", cluster_.MemberJson(4)).status, 404);
  EXPECT_EQ(Change(3, "POST", "/node1/praise", cluster_.MemberJson(4)).status, 404);
  EXPECT_EQ(Roles(1), before);
}

TEST_F(Membership, ChangeThatWouldLeaveNoMajorityIs412) {
  Grow(3);
  const int leader = *cluster_.Leader();
  const int dead = leader == 3 ? 2 : 3;
  const int alive = 6 - leader - dead;
  cluster_.Kill(dead);
  // Wait until the leader reports that the dead node does not respond.
  EXPECT_TRUE(Eventually([&] {
    const Json members = MembersAt(leader);
    return std::any_of(members["members"].begin(), members["members"].end(),
                       [&](const Json& one) { return one["id"] == cluster_.Name(dead) && one.contains("error"); });
  }));
  const Answer answer = cluster_.Ask(leader, "DELETE", std::string(kMembers) + "/" + cluster_.Name(alive));
  EXPECT_EQ(answer.status, 412) << answer.body;
  EXPECT_THAT(answer.Field("error"), HasSubstr("does not respond"));
  EXPECT_EQ(Roles(leader), Voters({1, 2, 3}));
  // Removing the dead node is allowed, because the two live nodes form a majority.
  EXPECT_EQ(Change(leader, "DELETE", "/" + cluster_.Name(dead)).status, 200);
  WaitForVoters(leader, {leader, alive});
}

// Grows the cluster from one node to five, shrinks it to three, and then replaces each of the three with a new node.
// The leader is killed several times in between.
TEST_F(Membership, NoWriteIsLostOrFailsWhileAllNodesAreReplaced) {
  constexpr int kClients = 64;
  cluster_.StartAlone(1);
  ASSERT_TRUE(cluster_.WaitForLeader());
  const Adders adders = StartAdders(cluster_, kClients);
  std::set<int> voters = {1};
  const auto kill_the_leader = [&] {
    const auto leader = cluster_.Leader();
    if (!leader || !voters.contains(*leader)) return;
    cluster_.Kill(*leader);
    EXPECT_TRUE(AllAddMore(adders, 1)) << "after the leader was killed";
    cluster_.StartAlone(*leader);
    EXPECT_TRUE(cluster_.WaitForLeader());
  };
  // Until a change is committed, killing the leader can leave the old voters without a majority. So wait for a write.
  const auto await_commit = [&] {
    EXPECT_TRUE(Eventually([&] { return cluster_.Put(*voters.begin(), "key", "value").status == 200; }));
  };
  for (int node = 2; node <= 5; ++node) {
    cluster_.StartToJoin(node, *voters.rbegin());
    voters.insert(node);
    WaitForVoters(1, voters);
    if (node == 3) await_commit();
    if (node >= 3) kill_the_leader();
    ASSERT_TRUE(AllAddMore(adders, 2)) << "with " << node << " nodes";
  }
  for (const int node : {5, 4}) {
    EXPECT_EQ(Change(1, "DELETE", "/" + cluster_.Name(node)).status, 200);
    voters.erase(node);
    WaitForVoters(1, voters);
    EXPECT_EQ(cluster_.Terminate(node), 0);
    ASSERT_TRUE(AllAddMore(adders, 2)) << "without node " << node;
  }
  for (int old = 1; old <= 3; ++old) {
    const int node = 5 + old;
    const int asked = *voters.rbegin() == old ? *voters.begin() : *voters.rbegin();
    if (old == 2) cluster_.Kill(old);  // kill node 2 first, to also test replacing a dead node
    EXPECT_EQ(Change(asked, "POST", "/" + cluster_.Name(old) + "/replace", cluster_.MemberJson(node)).status, 200);
    cluster_.StartToJoin(node, asked);
    voters.erase(old);
    voters.insert(node);
    WaitForVoters(node, voters);
    await_commit();
    if (old != 2) {
      EXPECT_EQ(cluster_.Terminate(old), 0);
    }
    kill_the_leader();
    ASSERT_TRUE(AllAddMore(adders, 2)) << "with node " << node << " instead of " << old;
  }
  EXPECT_EQ(StopAndCheck(adders, *ClientOf(cluster_, 6)), "");
  int added = 0, failed = 0;
  for (const auto& adder : adders) {
    added += adder->added();
    failed += adder->failed();
  }
  RecordProperty("added", added);
  EXPECT_EQ(failed, 0) << "of " << added;
}

}  // namespace
}  // namespace raftly::test
