// Tests when a leader may commit entries (§5.3, §5.4.2 and Figure 8).
#include <gtest/gtest.h>

#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

TEST(Commit, Sec5_3_AnEntryOnAMajorityIsCommitted) {
  auto a = Leader({.servers = 5});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{0});
  a.AnswerFrom("c", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{1});
}

TEST(Commit, Sec5_3_OneFollowerCountsOnce) {
  auto a = Leader({.servers = 5});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  a.Propose();
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{0});
}

TEST(Commit, Sec5_3_CommittingAnEntryCommitsAllEarlierOnes) {
  auto a = Leader({.log = "1:1 2:2"});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(3));
  EXPECT_EQ(Text(a.committed), "1:1 2:2 3:3");
}

TEST(Commit, AHeartbeatReplyProvesOnlyTheEntriesUpToPrev) {
  auto a = Leader();
  a.FinishWrites();
  a.TakeCalls();
  a.Wait(std::chrono::milliseconds(50));
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{0});
}

TEST(Commit, RepliesToFinishedOrUnknownCallsAreIgnored) {
  auto a = Leader({.servers = 5});
  a.FinishWrites();
  const auto call = a.TakeCallsTo("b").at(0);
  a.Answer(call, kNoAnswer);
  a.Answer(call, Accept(1));
  EXPECT_EQ(a.core().progress().at("b").match(), Index{0});
  a.Answer(Call{.id = CallId{999}, .to = "b", .request = {}}, Accept(1));  // a reply to a call that was never sent
  EXPECT_EQ(a.core().progress().at("b").match(), Index{0});
}

// Repeats Figure 8 of the Raft paper step by step. Nodes a to e are the paper's servers S1 to S5. All of them have
// entry 1.
class Figure8 : public testing::TestWithParam<bool> {
 protected:
  // Sets up the first three steps of Figure 8 in the Raft paper:
  // 1. Node a leads term 2 and replicates its entry 2 only to node b.
  // 2. Node e leads term 3 and appends a different entry 2.
  // 3. Node a leads term 4 and replicates its old entry 2 to node c.
  // If `rule` is false, leaders wrongly commit entries of earlier terms by counting replicas.
  void UpToC(bool rule) {
    const Protections protections =
        rule ? Without(&Protections::pre_vote) : Without(&Protections::pre_vote, &Protections::current_term_commit);
    const NodeSetup common{.servers = 5, .log = "1:1", .limits = {.entries_per_append = 1}, .protections = protections};
    cluster_.emplace(common);
    NodeSetup replaced = common;
    replaced.log = "1:1 2:2";
    for (const NodeId node : {"a", "b"}) cluster().Replace(node, replaced);
    replaced.log = "1:1 3:2";
    replaced.voted_for = "e";
    cluster().Replace("e", replaced);
    for (const NodeId node : {"c", "d"}) {
      ASSERT_EQ(cluster()[node].Ask(RequestVote({.term = 3, .candidate = "e", .last = "1:1"})), Granted(3));
    }
    cluster().Isolate("e");
    cluster().Cut("a", "d");
    CampaignUntilLeader("a");
    ASSERT_EQ(cluster()["a"].core().term(), Term{4});
    KeepOwnEntriesOf("a");
    ASSERT_EQ(cluster()["c"].log(), "1:1 2:2");
    ASSERT_EQ(cluster()["a"].log(), "1:1 2:2 4:3");
  }

  void CampaignUntilLeader(const NodeId& node) {
    for (int i = 0; i < 3 && cluster().leader() != node; ++i) {
      for (const NodeId& other : cluster().names()) cluster()[other].AdvanceClock(std::chrono::milliseconds(150));
      cluster().TimeOut(node);
      cluster().FinishWrites(node);
      DeliverVotes(node);
    }
    ASSERT_EQ(cluster().leader(), node);
  }

  // Delivers messages until `node` is leader. Its first AppendEntries requests remain queued, undelivered.
  void DeliverVotes(const NodeId& node) {
    while (!cluster().network().empty() && cluster().leader() != node) {
      cluster().DeliverAll();
      for (const NodeId& other : cluster().names()) cluster().FinishWrites(other);
    }
  }

  // Lets the leader `node` replicate only entries of earlier terms. Drops the messages that would replicate the entry
  // of its current term, and delivers all others.
  void KeepOwnEntriesOf(const NodeId& node) {
    const Term own = cluster()[node].core().term();
    for (const NodeId& other : cluster().names()) cluster().FinishWrites(other);
    while (!cluster().network().empty()) {
      const auto* request = std::get_if<Request>(&cluster().network().front().content);
      const auto* append = request ? std::get_if<AppendRequest>(request) : nullptr;
      if (append && !append->entries.empty() && append->entries.back().term == own && append->prev.index == Index{2} &&
          append->prev.term == cluster()["c"].core().log().last().term) {
        cluster().Drop(0);
      } else {
        cluster().Deliver(0);
      }
      for (const NodeId& other : cluster().names()) cluster().FinishWrites(other);
    }
  }

  VirtualCluster& cluster() { return *cluster_; }

 private:
  std::optional<VirtualCluster> cluster_;
};

// Figure 8(d) of the Raft paper. Leader a has replicated entry 2, from an earlier term, to a majority. It must not
// commit that entry, because node e can still be elected and overwrite it.
TEST_P(Figure8, Sec5_4_2_AnEntryOfAnEarlierTermIsNotCommittedByCounting) {
  const bool rule = GetParam();
  ASSERT_NO_FATAL_FAILURE(UpToC(rule));
  EXPECT_EQ(Text(cluster()["a"].committed), rule ? "" : "1:1 2:2") << "entry 2 is on a, b and c";

  cluster().Heal();
  cluster().Isolate("a");
  ASSERT_NO_FATAL_FAILURE(CampaignUntilLeader("e"));
  cluster().RunUntilIdle();
  EXPECT_EQ(Text(cluster()["e"].committed), "1:1 3:2 5:3");
  EXPECT_EQ(cluster()["c"].log(), "1:1 3:2 5:3") << "2:2 is gone; without the rule it was already committed";
}

INSTANTIATE_TEST_SUITE_P(RuleOnAndOff, Figure8, testing::Bool(),
                         [](const auto& on) { return std::string(on.param ? "On" : "Off"); });

// Figure 8(e) of the Raft paper. Leader a replicates an entry of its current term to a majority, which also commits all
// earlier entries. Node e, whose log conflicts with them, can no longer win an election.
TEST_F(Figure8, Sec5_4_2_AnEntryOfTheOwnTermCommitsAllEarlierOnes) {
  ASSERT_NO_FATAL_FAILURE(UpToC(true));
  cluster().Wait(std::chrono::milliseconds(300));
  EXPECT_EQ(Text(cluster()["a"].committed), "1:1 2:2 4:3");

  cluster().Heal();
  cluster().Isolate("a");
  for (const NodeId& other : cluster().names()) cluster()[other].AdvanceClock(std::chrono::milliseconds(150));
  for (int i = 0; i < 5; ++i) {
    cluster().TimeOut("e");
    cluster().RunUntilIdle();
    EXPECT_NE(cluster()["e"].core().role(), Role::kLeader);
  }
}

}  // namespace
}  // namespace raftly
