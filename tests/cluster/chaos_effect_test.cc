// Injects network faults into a real cluster and checks their effect on terms, commits and replication.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <nlohmann/json.hpp>
#include <vector>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;
using Json = nlohmann::json;

// A cluster of three nodes. Its timeouts are long, so that a busy machine does not cause elections.
class ChaosEffect : public ::testing::Test {
 protected:
  ChaosEffect() : cluster_(3, {"-election-timeout", "1000", "-heartbeat", "100"}) {}

  void SetUp() override {
    cluster_.StartAll();
    ASSERT_TRUE(cluster_.WaitForLeader()) << cluster_.ErrorOutput(1);
    leader_ = cluster_.Leader().value_or(1);
    follower_ = leader_ == 1 ? 2 : 1;
    other_ = 6 - leader_ - follower_;
    ASSERT_EQ(cluster_.Put(leader_, "before", "x").status, 200);
    ASSERT_TRUE(cluster_.WaitForAgreement());
    term_ = Number(leader_, "term");
  }

  std::string Name(int node) const { return cluster_.Name(node); }
  uint64_t Number(int node, const std::string& field) const {
    return std::strtoull(cluster_.Status(node).Field(field).c_str(), nullptr, 10);
  }
  bool Has(int node, const std::string& key) const { return cluster_.GetStale(node, key).status == 200; }
  bool Becomes(int node, const std::string& state) const {
    return Eventually([&] { return cluster_.Status(node).Field("state") == state; });
  }

  void Install(int node, const Json& rule) {
    const Answer answer = Ask(cluster_.http_port(node), "POST", "/api/chaos/apply", Json{{"rules", {rule}}}.dump());
    ASSERT_EQ(answer.status, 200) << answer.body;
  }
  void Remove(int node, const std::string& id) {
    ASSERT_EQ(Ask(cluster_.http_port(node), "DELETE", "/api/chaos/rules/" + id).status, 200);
  }
  // Injects a fault into the whole cluster. `through` is the node that receives the HTTP request.
  void Everywhere(int through, const std::string& action, const Json& body) {
    const Answer answer = Ask(cluster_.http_port(through), "POST", "/api/cluster/chaos/" + action, body.dump());
    ASSERT_EQ(answer.status, 200) << answer.body;
    ASSERT_EQ(answer.body.find("\"error\""), std::string::npos) << answer.body;
  }
  Json DropRule(const std::string& id, int from, int to) const {
    return {{"id", id}, {"action", "drop"}, {"from_node", Name(from)}, {"to_node", Name(to)}};
  }
  // Returns one of the counters that `node` keeps for the messages from `from` to `to`.
  uint64_t Count(const std::string& counter, int node, int from, int to) const {
    const Json answer = Json::parse(Ask(cluster_.http_port(node), "GET", "/api/links").body);
    for (const Json& link : answer["links"]) {
      if (link["from"] == Name(from) && link["to"] == Name(to)) return link[counter];
    }
    return 0;
  }
  uint64_t Losses(int node, int from, int to) const { return Count("losses", node, from, to); }

  void ExpectWritesPass() {
    for (int i = 0; i < 5; ++i) {
      const Answer put = cluster_.Put(leader_, "during-" + std::to_string(i), "x");
      EXPECT_EQ(put.status, 200) << put.body;
    }
    EXPECT_TRUE(Eventually([&] { return Has(other_, "during-4"); }));
  }
  // Expects that the leader is the same and that no election has started.
  void ExpectNothingChanged() {
    for (int node = 1; node <= 3; ++node) EXPECT_EQ(Number(node, "term"), term_) << Name(node);
    EXPECT_EQ(cluster_.Status(other_).Field("leader_id"), Name(leader_));
  }
  void ExpectItHeals() {
    Everywhere(other_, "heal", Json::object());
    EXPECT_TRUE(cluster_.WaitForLeader());
    EXPECT_TRUE(Eventually([&] { return cluster_.Put(other_, "after", "x").status == 200; }));
    EXPECT_TRUE(cluster_.WaitForAgreement());
    for (int node = 1; node <= 3; ++node) EXPECT_TRUE(Has(node, "after")) << Name(node);
  }

  TestCluster cluster_;
  int leader_ = 0;
  int follower_ = 0;  // the follower into which most tests inject their fault
  int other_ = 0;
  uint64_t term_ = 0;
};

TEST_F(ChaosEffect, FollowerPartitionedFromLeaderCausesNoElection) {
  Everywhere(other_, "partition", {{"a", Name(leader_)}, {"b", Name(follower_)}});
  ASSERT_TRUE(Becomes(follower_, "PreCandidate"));
  ExpectWritesPass();
  EXPECT_FALSE(Has(follower_, "during-0"));
  EXPECT_EQ(cluster_.Status(leader_).Field("state"), "Leader");
  ExpectNothingChanged();
  ExpectItHeals();
  EXPECT_TRUE(Has(follower_, "during-4"));
}

TEST_F(ChaosEffect, AnIsolatedLeaderIsReplacedAndCommitsNothing) {
  Everywhere(follower_, "isolate", {{"node", Name(leader_)}});
  const uint64_t committed = Number(leader_, "commit_index");
  auto lost = std::async(std::launch::async, [&] { return cluster_.Put(leader_, "lost", "x").status; });
  ASSERT_TRUE(Eventually([&] {
    const Answer status = cluster_.Status(other_);
    return !status.Field("leader_id").empty() && status.Field("leader_id") != Name(leader_);
  }));
  EXPECT_GT(Number(other_, "term"), term_);
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(other_, "kept", "x").status == 200; }));
  EXPECT_TRUE(Eventually([&] { return cluster_.Status(leader_).Field("state") != "Leader"; }))
      << "the isolated leader does not step down";
  EXPECT_GE(lost.get(), 503) << "503 or 504";
  EXPECT_EQ(Number(leader_, "commit_index"), committed);
  EXPECT_EQ(Number(leader_, "term"), term_) << "pre-vote must prevent a higher term";
  EXPECT_FALSE(Has(leader_, "kept"));
  ExpectItHeals();
  for (int node = 1; node <= 3; ++node) {
    EXPECT_TRUE(Has(node, "kept")) << Name(node);
    EXPECT_FALSE(Has(node, "lost")) << Name(node);
  }
}

TEST_F(ChaosEffect, IsolatedFollowerDoesNotIncreaseTerm) {
  Everywhere(leader_, "isolate", {{"node", Name(follower_)}});
  ASSERT_TRUE(Becomes(follower_, "PreCandidate"));
  ExpectWritesPass();
  EXPECT_FALSE(Has(follower_, "during-0"));
  ExpectItHeals();
  ExpectNothingChanged();
}

TEST_F(ChaosEffect, DropRuleOnOneNodeAffectsOneDirectionOnly) {
  Install(follower_, DropRule("deaf", leader_, follower_));
  ASSERT_TRUE(Becomes(follower_, "PreCandidate"));
  ExpectWritesPass();
  EXPECT_FALSE(Has(follower_, "during-0"));
  EXPECT_GT(Losses(follower_, leader_, follower_), 0u);
  EXPECT_EQ(Losses(follower_, follower_, leader_), 0u);
  EXPECT_EQ(Losses(leader_, leader_, follower_), 0u) << "the leader has no rule";
  ExpectNothingChanged();
  Remove(follower_, "deaf");
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "during-4"); }));
  ExpectNothingChanged();
}

TEST_F(ChaosEffect, FollowerWithLostRepliesReplicatesButDoesNotCountForQuorum) {
  Install(leader_, DropRule("no-replies", follower_, leader_));
  ExpectWritesPass();
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "during-4"); })) << "only its replies are lost";
  EXPECT_EQ(cluster_.Status(follower_).Field("state"), "Follower");
  EXPECT_GT(Losses(leader_, follower_, leader_), 0u);
  ExpectNothingChanged();

  // The replies of one follower are already being dropped. Isolate the other follower too, so that the leader has no
  // majority and writes must fail.
  Everywhere(leader_, "isolate", {{"node", Name(other_)}});
  const Answer rejected = cluster_.Put(leader_, "alone", "x");
  EXPECT_GE(rejected.status, 503) << rejected.body;

  Remove(leader_, "no-replies");
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(leader_, "together", "x").status == 200; }));
  EXPECT_FALSE(Has(other_, "together"));
  ExpectItHeals();
  EXPECT_TRUE(Has(other_, "together"));
}

// Delays messages by 6 s, which exceeds both the election timeout and the 5 s timeout of a call between nodes.
TEST_F(ChaosEffect, MessagesDelayedBeyondAllTimeoutsStillArrive) {
  Everywhere(leader_, "delay", {{"node", Name(follower_)}, {"delay_ms", 6000}});
  ExpectWritesPass();
  EXPECT_FALSE(Has(follower_, "during-4"));
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "during-4"); })) << "delayed entries must arrive";
  ASSERT_EQ(cluster_.Put(leader_, "later", "x").status, 200);
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "later"); })) << "later entries must arrive too";
  ExpectNothingChanged();
  ExpectItHeals();
}

TEST_F(ChaosEffect, DelayAboveElectionTimeoutCausesNoElection) {
  Everywhere(leader_, "delay", {{"node", Name(follower_)}, {"delay_ms", 2500}, {"jitter_ms", 50}});
  ASSERT_TRUE(Becomes(follower_, "PreCandidate"));
  ASSERT_TRUE(Becomes(follower_, "Follower")) << "heartbeats arrive late, but at the usual interval";
  ExpectWritesPass();
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "during-4"); }));
  ExpectNothingChanged();
  ExpectItHeals();
}

// Delays the leader's messages, but too little to trigger an election. The leader itself must notice that its network
// is slow.
TEST_F(ChaosEffect, LeaderWithSlowNetworkToAllPeersTransfersLeadership) {
  // "Slow" means much slower than the fastest heartbeat so far. A new leader has measured only one, which may have
  // been late.
  for (const int peer : {follower_, other_}) {
    const uint64_t enough = Count("appends", peer, leader_, peer) + 10;
    ASSERT_TRUE(Eventually([&] { return Count("appends", peer, leader_, peer) >= enough; }));
  }
  Everywhere(leader_, "delay", {{"node", Name(leader_)}, {"delay_ms", 250}});
  ASSERT_TRUE(Becomes(leader_, "Follower"));
  EXPECT_THAT(cluster_.ErrorOutput(leader_), HasSubstr("network to all peers is slow"));
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(follower_, "after", "x").status == 200; }));
}

TEST_F(ChaosEffect, FollowerKeepsUpWhenHalfOfItsMessagesAreLost) {
  Everywhere(leader_, "loss", {{"node", Name(follower_)}, {"loss_rate", 0.5}});
  ExpectWritesPass();
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "during-4"); }));
  EXPECT_TRUE(Eventually([&] { return Losses(follower_, leader_, follower_) > 0; }));
  EXPECT_TRUE(Eventually([&] { return Losses(follower_, follower_, leader_) > 0; }));
  ExpectNothingChanged();
  ExpectItHeals();
}

TEST_F(ChaosEffect, RuleWithExistingIdReplacesTheOldRule) {
  Install(follower_, DropRule("mine", leader_, follower_));
  ASSERT_TRUE(Becomes(follower_, "PreCandidate"));
  ExpectWritesPass();
  EXPECT_FALSE(Has(follower_, "during-0"));
  Install(follower_, {{"id", "mine"}, {"action", "delay"}, {"params", {{"delay_ms", 1}}}});
  EXPECT_TRUE(Eventually([&] { return Has(follower_, "during-4"); }));
  const Answer rules = Ask(cluster_.http_port(follower_), "GET", "/api/chaos/rules");
  EXPECT_EQ(Json::parse(rules.body)["rules"].size(), 1u) << rules.body;
}

TEST_F(ChaosEffect, ChangedTimeoutsApplyAtOnceToOneNodeOnly) {
  const auto set = [&](int node, const Json& timings) {
    return Ask(cluster_.http_port(node), "POST", "/api/config", timings.dump()).status;
  };
  EXPECT_EQ(set(follower_, {{"election_timeout_ms", 100}}), 400)
      << "the election timeout must be longer than the heartbeat interval of 100 ms";
  // The follower's election timeout is now shorter than the leader's heartbeat interval, so it times out again and
  // again.
  ASSERT_EQ(set(follower_, {{"election_timeout_ms", 50}, {"heartbeat_ms", 10}}), 200);
  EXPECT_TRUE(Becomes(follower_, "PreCandidate"));
  ExpectWritesPass();
  // Stop the follower from timing out: shorten the leader's heartbeat interval, and raise the follower's timeout.
  ASSERT_EQ(set(leader_, {{"heartbeat_ms", 20}}), 200);
  ASSERT_EQ(set(follower_, {{"election_timeout_ms", 2000}}), 200);
  EXPECT_TRUE(Becomes(follower_, "Follower"));
  EXPECT_TRUE(Eventually([&] { return cluster_.Status(follower_).Field("leader_id") == Name(leader_); }));
  ExpectNothingChanged();
}

TEST_F(ChaosEffect, CrossSiteRequestIsRejectedAndInjectsNoFault) {
  const std::string body = Json{{"node", Name(follower_)}}.dump();
  const Answer rejected = Ask(cluster_.http_port(1), "POST", "/api/cluster/chaos/isolate", body, kTimeout,
                              {{"Origin", "http://elsewhere.example"}});
  EXPECT_EQ(rejected.status, 403) << rejected.body;
  for (int node = 1; node <= 3; ++node) {
    EXPECT_EQ(Json::parse(Ask(cluster_.http_port(node), "GET", "/api/chaos/rules").body)["rules"], Json::array());
  }
}

}  // namespace
}  // namespace raftly::test
