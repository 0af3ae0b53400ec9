// Tests membership changes (§6, and chapter 4 of the thesis).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

// ---- Quorums --------------------------------------------------------------------------------------------------------

TEST(Quorum, IsAMajority) {
  EXPECT_EQ(QuorumSize(1), 1u);
  EXPECT_EQ(QuorumSize(2), 2u);
  EXPECT_EQ(QuorumSize(3), 2u);
  EXPECT_EQ(QuorumSize(4), 3u);
  EXPECT_EQ(QuorumSize(5), 3u);
}

bool Holds(std::string_view members, std::string_view who) {
  return HasQuorum(MembersOf(members), [&](const NodeId& node) { return who.find(node) != std::string_view::npos; });
}

TEST(Quorum, Sec6_AJointConfigurationNeedsBothMajorities) {
  EXPECT_TRUE(Holds("abc", "ab"));
  EXPECT_FALSE(Holds("abc", "a"));
  EXPECT_TRUE(Holds("cde/abc", "abde"));
  EXPECT_TRUE(Holds("cde/abc", "acd"));
  EXPECT_FALSE(Holds("cde/abc", "abc")) << "only one of the new voters";
  EXPECT_FALSE(Holds("cde/abc", "cde")) << "only one of the old voters";
  EXPECT_FALSE(Holds("ab+cde", "acde")) << "learners do not count";
  EXPECT_FALSE(Holds("", "abc")) << "an empty configuration has no quorum";
}

TEST(Quorum, QuorumValueIsTheHighestThatAQuorumHasReached) {
  const auto reached = [](std::string_view members, std::map<NodeId, int> values) {
    return QuorumValue(MembersOf(members), 0, [&](const NodeId& node) { return values[node]; });
  };
  EXPECT_EQ(reached("a", {{"a", 7}}), 7);
  EXPECT_EQ(reached("ab", {{"a", 7}, {"b", 3}}), 3);
  EXPECT_EQ(reached("abc", {{"a", 1}, {"b", 9}, {"c", 5}}), 5);
  EXPECT_EQ(reached("abcd", {{"a", 9}, {"b", 9}, {"c", 1}, {"d", 1}}), 1);
  EXPECT_EQ(reached("abcde", {{"a", 4}, {"b", 2}, {"c", 5}, {"d", 1}, {"e", 3}}), 3);
  EXPECT_EQ(reached("de/abc", {{"a", 9}, {"b", 9}, {"c", 1}, {"d", 5}, {"e", 4}}), 4);
  EXPECT_EQ(reached("de/abc", {{"a", 2}, {"b", 9}, {"c", 1}, {"d", 5}, {"e", 4}}), 2);
  EXPECT_EQ(reached("abc+d", {{"a", 1}, {"b", 2}, {"c", 3}, {"d", 9}}), 2);
  EXPECT_EQ(reached("", {}), 0);
}

// Any two quorums of consecutive configurations must have a server in common. Checks this for all configurations with
// up to five servers.
TEST(Quorum, Sec6_QuorumsOfConsecutiveConfigurationsOverlap) {
  const std::string all = "abcde";
  const auto sets = [&] {
    std::vector<std::string> some;
    for (unsigned bits = 0; bits < 32; ++bits) {
      std::string one;
      for (size_t i = 0; i < all.size(); ++i) {
        if ((bits >> i & 1) != 0) one += all[i];
      }
      some.push_back(one);
    }
    return some;
  }();
  for (const std::string& before : sets) {
    for (const std::string& after : sets) {
      if (before.empty() || after.empty() || before == after) continue;
      const std::string joint = std::string(after).append("/").append(before);
      for (const std::string& one : sets) {
        for (const std::string& other : sets) {
          const bool disjoint =
              std::none_of(one.begin(), one.end(), [&](char c) { return other.find(c) != std::string::npos; });
          if (!disjoint) continue;
          ASSERT_FALSE(Holds(before, one) && Holds(joint, other))
              << one << " of " << before << ", " << other << " of " << joint;
          ASSERT_FALSE(Holds(joint, one) && Holds(after, other))
              << one << " of " << joint << ", " << other << " of " << after;
        }
      }
    }
  }
}

// ---- Valid transitions between configurations -----------------------------------------------------------------------

TEST(Configurations, AChangeOfVotersIsJointAndAChangeOfLearnersIsNot) {
  const auto step = [](std::string_view to, std::string_view from) {
    return EnterJoint(MembersOf(from), MembersOf(to));
  };
  EXPECT_EQ(step("abd", "abc"), MembersOf("abd/abc"));
  EXPECT_EQ(step("abc+d", "abc"), MembersOf("abc+d"));
  EXPECT_EQ(step("abcd", "abc+d"), MembersOf("abcd/abc"));
  EXPECT_EQ(LeaveJoint(MembersOf("abd/abc+e")), MembersOf("abd+e"));
}

TEST(Configurations, OnlyAValidTransitionIsAccepted) {
  const auto why = [](std::string_view now, std::string_view next) {
    return CheckTransition(MembersOf(now), MembersOf(next));
  };
  EXPECT_EQ(why("abc", "abd/abc"), "");
  EXPECT_EQ(why("abd/abc", "abd"), "");
  EXPECT_EQ(why("abc", "abc+d"), "");
  EXPECT_EQ(why("abc+d", "abc"), "");
  EXPECT_THAT(why("abc", "abd"), HasSubstr("joint"));
  EXPECT_THAT(why("abc", "abd/abe"), HasSubstr("the outgoing voters"));
  EXPECT_THAT(why("abd/abc", "abe"), HasSubstr("in progress"));
  EXPECT_THAT(why("abd/abc", "abe/abd"), HasSubstr("in progress"));
  EXPECT_THAT(why("abc", "/abc"), HasSubstr("no voters"));
  EXPECT_THAT(why("abc", "abc+a"), HasSubstr("a learner is also a voter"));
  EXPECT_THAT(why("abc", "abd/abc+c"), HasSubstr("a learner is also a voter"));
}

// ---- Leaders --------------------------------------------------------------------------------------------------------

// Returns a leader that has committed the first entry of its term.
DrivenNode Ready(size_t servers = 3) {
  auto a = Leader({.servers = servers});
  a.FinishWrites();
  for (const auto& [peer, progress] : std::map(a.core().progress())) a.AnswerFrom(peer, Accept(1));
  EXPECT_EQ(a.core().commit(), Index{1});
  return a;
}

TEST(Membership, Sec6_AConfigurationTakesEffectWhenItIsAppended) {
  auto a = Ready();
  a.ProposeMembers("abd/abc");
  EXPECT_EQ(a.core().configuration(), MembersOf("abd/abc"));
  EXPECT_EQ(a.core().configuration_index(), Index{2});
  EXPECT_FALSE(a.TakeCallsTo("d").empty()) << "the new member gets the log immediately";
}

TEST(Membership, Sec6_AJointConfigurationIsCommittedByBothMajorities) {
  auto a = Ready();
  a.ProposeMembers("ade/abc");
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("c", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{1}) << "of the new voters, only a has the entry";
  a.AnswerFrom("d", Reject({.retry_at = 1}));
  a.AnswerFrom("d", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{2});
}

TEST(Membership, Sec6_RemovedVotersDoNotCountAfterTheJointConfiguration) {
  auto a = Ready();
  a.ProposeMembers("ade/abc");
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("d", Reject({.retry_at = 1}));
  a.AnswerFrom("d", Accept(1));
  ASSERT_EQ(a.core().commit(), Index{2});
  a.ProposeMembers("ade");
  a.FinishWrites();
  EXPECT_THAT(a.core().progress(), UnorderedElementsAre(testing::Key("d"), testing::Key("e")));
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("c", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{2});
  a.AnswerFrom("d", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{3});
}

RejectReason RejectReasonOf(const DrivenNode& node, RequestId id) {
  for (const RequestOutcome& outcome : node.outcomes) {
    const auto* rejected = std::get_if<Rejected>(&outcome);
    if (rejected != nullptr && rejected->id == id) return rejected->why;
  }
  ADD_FAILURE() << "the request was not rejected";
  return RejectReason::kNotLeader;
}

// A leader must first commit an entry of its own term. If it changed the membership earlier, committed entries could be
// lost (Ongaro, raft-dev, 2015).
TEST(Membership, AChangeRequiresACommittedEntryOfTheLeadersTerm) {
  auto a = Leader({.servers = 4});
  a.FinishWrites();
  const RequestId early = a.ProposeMembers("abcde/abcd");
  EXPECT_EQ(RejectReasonOf(a, early), RejectReason::kNewLeader);
  EXPECT_EQ(a.log(), "1:1");
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("c", Accept(1));
  a.ProposeMembers("abcde/abcd");
  EXPECT_EQ(a.log(), "1:1 1:2");
}

TEST(Membership, OnlyOneChangeAtATime) {
  auto a = Ready();
  a.ProposeMembers("abcd/abc");
  EXPECT_EQ(RejectReasonOf(a, a.ProposeMembers("abcd")), RejectReason::kChangeInProgress)
      << "the joint configuration is not committed yet";
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  a.AnswerFrom("c", Accept(1));
  ASSERT_EQ(a.core().commit(), Index{2});
  EXPECT_EQ(RejectReasonOf(a, a.ProposeMembers("abcde/abcd")), RejectReason::kIllegalChange)
      << "the first change has not ended";
  a.ProposeMembers("abcd");
  EXPECT_EQ(a.log(), "1:1 1:2 1:3");
}

TEST(Membership, InvalidChangesAreRejected) {
  auto a = Ready();
  EXPECT_EQ(RejectReasonOf(a, a.ProposeMembers("abcd")), RejectReason::kIllegalChange);
  EXPECT_EQ(RejectReasonOf(a, a.ProposeMembers("abd/abe")), RejectReason::kIllegalChange);
  EXPECT_EQ(a.log(), "1:1");
}

TEST(Membership, ALearnerGetsTheLogButDoesNotCountForAQuorum) {
  auto a = Ready();
  a.ProposeMembers("abc+d");
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  a.Propose();
  a.FinishWrites();
  a.AnswerFrom("d", Reject({.retry_at = 1}));
  a.AnswerFrom("d", Accept(1));
  EXPECT_EQ(a.core().progress().at("d").match(), Index{3});
  EXPECT_EQ(a.core().commit(), Index{2});
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{3});
  // From now on only the learner d replies. Learners do not count towards a quorum, so the leader loses its quorum and
  // must step down.
  for (int i = 0; i < 4; ++i) {
    a.Wait(milliseconds(50));
    a.AnswerFrom("d", Accept(1));
  }
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(Membership, Sec6_ARemovedLeaderLeadsUntilTheNewConfigurationIsCommittedButDoesNotCount) {
  auto a = Ready();
  a.ProposeMembers("bc/abc");
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  ASSERT_EQ(a.core().commit(), Index{1}) << "two of the old voters, but only one of the new ones";
  a.AnswerFrom("c", Accept(1));
  ASSERT_EQ(a.core().commit(), Index{2});
  a.ProposeMembers("bc");
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kLeader);
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{2}) << "a majority of three if the removed leader counted";
  a.AnswerFrom("c", Accept(1));
  EXPECT_EQ(a.core().commit(), Index{3});
  EXPECT_TRUE(a.core().transferring_leadership()) << "to one of the remaining members";
  a.AnswerFrom("b", TimeoutNowReply{{1}, false});
  EXPECT_TRUE(a.core().transferring_leadership()) << "to the other one";
  a.AnswerFrom("c", TimeoutNowReply{{1}, false});
  EXPECT_EQ(a.core().role(), Role::kFollower) << "it steps down although the transfer failed";
  EXPECT_EQ(EventsOfType<RoleChanged>(a.events).back().reason, RoleReason::kRemoved);
  a.TakeCalls();
  a.Wait(milliseconds(2000));
  for (const Call& call : a.TakeCalls())
    EXPECT_TRUE(std::holds_alternative<IdentifyRequest>(call.request)) << "and does not campaign";
}

// ---- Followers ------------------------------------------------------------------------------------------------------

TEST(Membership, Sec6_TruncationRestoresTheEarlierConfiguration) {
  auto a = Follower({.log = "1:1"});
  a.Ask(Append({.prev = "1:1", .entries = "1:2=abd/abc 1:3=abd"}));
  EXPECT_EQ(a.core().configuration(), MembersOf("abd"));
  a.Ask(Append({.term = 2, .leader = "c", .prev = "1:2", .entries = "2:3"}));
  EXPECT_EQ(a.core().configuration(), MembersOf("abd/abc"));
  a.Ask(Append({.term = 3, .leader = "b", .prev = "1:1", .entries = "3:2"}));
  EXPECT_EQ(a.core().configuration(), MembersOf("abc")) << "the initial configuration";
  EXPECT_EQ(a.core().configuration_index(), Index{0});
}

TEST(Membership, ARestartReadsTheConfigurationFromTheLog) {
  auto a = Follower({.log = "1:1"});
  a.Ask(Append({.prev = "1:1", .entries = "1:2=abd/abc 1:3"}));
  a.Crash();
  EXPECT_EQ(a.core().configuration(), MembersOf("abd/abc"));
}

TEST(Membership, Sec6_AnElectionInAJointConfigurationNeedsBothMajorities) {
  auto a = Follower({.log = "1:1 1:2=ade/abc"});
  a.TimeOut();
  a.AnswerFrom("b", Granted(1));
  a.AnswerFrom("c", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kPreCandidate);
  a.AnswerFrom("e", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.FinishWrites();
  a.AnswerFrom("d", Granted(2));
  a.AnswerFrom("e", Granted(2));
  EXPECT_EQ(a.core().role(), Role::kCandidate) << "of the old voters, only a has voted for a";
  a.TakeCalls();
}

TEST(Membership, ALearnerDoesNotCampaign) {
  auto a = Follower({.log = "1:1 1:2=bcd+a"});
  a.Ask(Append({.prev = "1:2", .commit = 2}));
  a.TakeCalls();
  a.Wait(milliseconds(2000));
  for (const Call& call : a.TakeCalls()) EXPECT_TRUE(std::holds_alternative<IdentifyRequest>(call.request));
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

// Node a must still campaign while the entry that removes it is uncommitted. Otherwise there might be no leader: if b
// lacks that entry, b still needs a's vote, and a refuses it because b's log is shorter.
TEST(Membership, Thesis4_2_2_ARemovedNodeCampaignsUntilItsRemovalIsCommittedButDoesNotCount) {
  auto a = Follower({.servers = 2, .log = "1:1 1:2=b/ab 1:3=b"});
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate) << "a's own vote does not count";
  a.AnswerFrom("b", Granted(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.FinishWrites();
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  a.AnswerFrom("b", Granted(2));
  ASSERT_EQ(a.core().role(), Role::kLeader);
  a.FinishWrites();
  EXPECT_EQ(a.core().commit(), Index{0});
  a.AnswerFrom("b", Accept(2));
  EXPECT_EQ(a.core().commit(), Index{4});
  EXPECT_TRUE(a.core().transferring_leadership()) << "and then steps down";
}

TEST(Membership, LearnersAreNotAskedForVotes) {
  auto a = Follower({.log = "1:1 1:2=abc+d"});
  a.TimeOut();
  EXPECT_THAT(a.TakeCallsTo("d"), IsEmpty());
  EXPECT_EQ(a.TakeCallsTo("b").size(), 1u);
}

// A voter may not yet have received the entry that added the candidate to the cluster. So it must vote for a candidate
// with an up-to-date log even if it does not know the candidate as a member.
TEST(Membership, Sec4_1_AVoterAcceptsACandidateThatIsNotInItsConfiguration) {
  auto a = Follower({.log = "1:1 1:2=abd/abc"});
  a.senders_prove_membership = true;
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .candidate = "e", .last = "1:3"})), Granted(2));
  EXPECT_EQ(a.Ask(Append({.term = 2, .leader = "e", .prev = "1:2", .entries = "1:3=abd 2:4"})), Accept(2));
}

TEST(Membership, BeforeTheFirstChangeANonMemberIsRejected) {
  auto a = Follower({.log = "1:1"});
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .candidate = "e", .last = "1:3"})), kNoAnswer);
}

// ---- New members ----------------------------------------------------------------------------------------------------

TEST(Membership, AJoiningNodeWaitsForTheLog) {
  auto e = Follower({.self = "e", .servers = 1, .joins = true});
  e.Wait(milliseconds(2000));
  EXPECT_THAT(e.TakeCalls(), IsEmpty()) << "it must not elect itself in a cluster of one";
  e.Ask(Append({.entries = "1:1 1:2=abc+e", .commit = 2}));
  EXPECT_EQ(e.core().configuration(), MembersOf("abc+e"));
  EXPECT_EQ(e.core().commit(), Index{2});
}

TEST(Membership, ASnapshotSetsTheConfiguration) {
  auto a = Follower({.log = "1:1"});
  a.Receive(InstallSnapshotRequest{
      .term = Term{2}, .leader = "b", .last_included = {Term{2}, Index{9}}, .size = 10, .data = Bytes("0123456789")});
  const SnapshotChunk chunk = a.chunks.front();
  a.Step(ChunkStored{.call = chunk.call,
                     .last_included = chunk.request.last_included,
                     .offset = 10,
                     .complete = true,
                     .size = 10,
                     .configuration = MembersOf("abd+e")});
  EXPECT_EQ(a.core().configuration(), MembersOf("abd+e"));
  EXPECT_EQ(a.core().configuration_index(), Index{9});
  // Entry 10 changes the configuration, but a new leader overwrites it. The node must fall back to the snapshot's
  // configuration.
  a.Ask(Append({.term = 2, .leader = "b", .prev = "2:9", .entries = "2:10=abf/abd"}));
  a.Ask(Append({.term = 3, .leader = "d", .prev = "2:9", .entries = "3:10"}));
  EXPECT_EQ(a.core().configuration(), MembersOf("abd+e"));
}

// The follower's log contains an uncommitted membership change. Installing a snapshot discards that log. The snapshot
// has no configuration of its own, so the follower must return to its initial configuration.
TEST(Membership, ASnapshotWithoutAConfigurationRestoresTheInitialOne) {
  auto a = Follower({.log = "1:1 1:2=abd/abc"});
  ASSERT_EQ(a.core().configuration_index(), Index{2});
  a.Receive(InstallSnapshotRequest{
      .term = Term{2}, .leader = "b", .last_included = {Term{2}, Index{9}}, .size = 10, .data = Bytes("0123456789")});
  const SnapshotChunk chunk = a.chunks.front();
  a.Step(ChunkStored{
      .call = chunk.call, .last_included = chunk.request.last_included, .offset = 10, .complete = true, .size = 10});
  EXPECT_EQ(a.core().commit(), Index{9});
  EXPECT_EQ(a.core().configuration(), MembersOf("abc"));
  EXPECT_EQ(a.core().configuration_index(), Index{});
}

// ---- A new data directory under an old name -------------------------------------------------------------------------

// A node that has lost its data directory has forgotten its votes, although the log may still list it as a voter. It
// may vote and campaign only after the cluster configuration contains the id of its new directory.
TEST(Membership, ANewDirectoryVotesOnlyAfterTheConfigurationNamesIt) {
  auto c = Follower({.self = "c", .servers = 1, .joins = true});
  c.Ask(Append({.entries = "1:1=abc 1:2=ab/abc 1:3=ab 1:4=ab+c", .commit = 4}));
  EXPECT_EQ(c.Ask(RequestVote({.term = 2, .candidate = "a", .last = "1:9"})), Denied(1));
  c.Ask(Append({.prev = "1:4", .entries = "1:5=abc/ab 1:6=abc", .commit = 6}));
  c.Wait(milliseconds(2000));
  for (const Call& call : c.TakeCalls()) EXPECT_TRUE(std::holds_alternative<IdentifyRequest>(call.request));
  c.Step(VotingRightChanged{true});
  c.FinishWrites();
  EXPECT_EQ(c.Ask(RequestVote({.term = 2, .candidate = "a", .last = "1:9"})), Granted(2));
}

// ---- Catching up ----------------------------------------------------------------------------------------------------

TEST(Membership, Sec4_2_1_APeerThatStopsReplyingIsNoLongerCaughtUp) {
  auto a = Ready();
  a.ProposeMembers("abc+d");
  a.FinishWrites();
  for (const char* peer : {"b", "c", "d"}) a.AnswerFrom(peer, Accept(1));
  for (int round = 0; round < 2; ++round) {
    a.Wait(milliseconds(50));
    for (const char* peer : {"b", "c", "d"}) a.AnswerFrom(peer, Accept(1));
  }
  EXPECT_TRUE(a.core().CaughtUp("d"));
  for (Duration passed{}; passed < milliseconds(200); passed += milliseconds(50)) {
    a.Wait(milliseconds(50));
    for (const char* peer : {"b", "c"}) a.AnswerFrom(peer, Accept(1));
  }
  EXPECT_FALSE(a.core().CaughtUp("d"));
  EXPECT_FALSE(a.core().CaughtUp("nobody"));
}

}  // namespace
}  // namespace raftly
