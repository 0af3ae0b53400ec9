// Tests how a client's request starts a membership change, and how the change is split into steps.
#include "raft/membership/membership_steps.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raft/storage/identity.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;

Members Abc() {
  Members members{.configuration = {.voters = {"a", "b", "c"}}};
  for (const char* node : {"a", "b", "c"}) {
    const std::string name = node;
    members.nodes[node] = {
        .peer_address = name + ":7001", .client_address = name + ":8001", .incarnation = "old " + name};
  }
  return members;
}

Member At(const std::string& host) { return {.peer_address = host + ":7001", .client_address = host + ":8001"}; }

MemberReport Nobody(const NodeId&) { return {}; }
MemberReport Everybody(const NodeId& node) { return {.caught_up = true, .incarnation = "new " + node}; }

std::string Error(const absl::StatusOr<Members>& members) {
  return members.ok() ? "none" : std::string(members.status().message());
}

// Carries out all steps of a change. Returns the configuration after each step as text.
std::vector<std::string> StepsFrom(Members now, const std::function<MemberReport(const NodeId&)>& report_for) {
  std::vector<std::string> steps;
  while (auto next = NextMembershipStep(now, report_for, /*joint=*/true)) {
    EXPECT_EQ(CheckTransition(now.configuration, next->configuration), "");
    EXPECT_FALSE(*next == now) << "a step that changes nothing would repeat forever";
    now = *next;
    steps.push_back(ToString(now.configuration));
    if (steps.size() > 20) break;
  }
  return steps;
}

TEST(AddMember, ANewMemberIsALearnerFirstAndThenAVoter) {
  const auto members = AddMember(Abc(), "d", At("d"), false);
  ASSERT_EQ(Error(members), "none");
  EXPECT_EQ(ToString(members->configuration), "a,b,c, learners d");
  EXPECT_EQ(NextMembershipStep(*members, Nobody, /*joint=*/true), std::nullopt);
  EXPECT_THAT(StepsFrom(*members, Everybody),
              ::testing::ElementsAre("a,b,c, learners d", "a,b,c,d, outgoing a,b,c", "a,b,c,d"));
}

TEST(AddMember, AMemberWithoutAKnownIncarnationDoesNotBecomeAVoter) {
  const auto members = AddMember(Abc(), "d", At("d"), false);
  const auto caught_up = [](const NodeId&) { return MemberReport{.caught_up = true}; };
  EXPECT_EQ(NextMembershipStep(*members, caught_up, /*joint=*/true), std::nullopt);
}

TEST(AddMember, AReadReplicaStaysALearner) {
  const auto members = AddMember(Abc(), "d", At("d"), true);
  EXPECT_THAT(StepsFrom(*members, Everybody), ::testing::ElementsAre("a,b,c, learners d"));
  const auto promoted = PromoteMember(*members, "d");
  ASSERT_EQ(Error(promoted), "none");
  EXPECT_EQ(StepsFrom(*promoted, Everybody).back(), "a,b,c,d");
}

TEST(AddMember, ARepeatedRequestChangesNothing) {
  Member d = At("d");
  d.incarnation = "x";
  const auto once = AddMember(Abc(), "d", d, false);
  EXPECT_EQ(*AddMember(*once, "d", d, false), *once);
  d.incarnation = "y";
  EXPECT_EQ(AddMember(*once, "d", d, false)->joining.at("d").incarnation, "y")
      << "the learner has not voted, so its directory may still change";
  Member c = At("c");
  c.incarnation = "y";
  EXPECT_THAT(Error(AddMember(*once, "c", c, false)), HasSubstr("is a member already"));
  EXPECT_TRUE(absl::IsAlreadyExists(AddMember(*once, "c", c, false).status()));
}

TEST(AddMember, TwoMembersCannotHaveTheSameAddress) {
  EXPECT_THAT(Error(AddMember(Abc(), "d", At("a"), false)), HasSubstr("a:7001 is the address of a"));
  EXPECT_EQ(Error(AddMember(Abc(), "", At("d"), false)), "a member needs an id");
  const auto local = AddMember(Abc(), "d", At("127.0.0.1"), false);
  ASSERT_EQ(Error(local), "none");
  EXPECT_THAT(Error(AddMember(*local, "e", At("localhost"), false)), HasSubstr("localhost:7001 is the address of d"));
  EXPECT_THAT(Error(AddMember(*local, "e", At("[::1]"), false)), HasSubstr("[::1]:7001 is the address of d"));
}

TEST(ReplaceMember, ARequestToJoinFromTheReplacementKeepsTheReplacement) {
  const auto members = ReplaceMember(Abc(), "c", "d", At("d"));
  ASSERT_EQ(Error(members), "none");
  Member d = At("d");
  d.incarnation = "z";
  const auto asked = AddMember(*members, "d", d, false);
  ASSERT_EQ(Error(asked), "none");
  EXPECT_EQ(*asked, *members) << "the leader learns the incarnation at the stored address";
  EXPECT_EQ(asked->nodes.at("d").replaces, "c");
  EXPECT_TRUE(asked->nodes.at("d").promote);
}

TEST(ReplaceMember, ANewNodeReplacesTheOldOneInOneJointChange) {
  const auto members = ReplaceMember(Abc(), "c", "d", At("d"));
  ASSERT_EQ(Error(members), "none");
  EXPECT_THAT(StepsFrom(*members, Everybody),
              ::testing::ElementsAre("a,b,c, learners d", "a,b,d, outgoing a,b,c", "a,b,d"));
}

// A member whose data directory was replaced has forgotten its votes. It must be removed from the cluster and then
// added again, so that it cannot vote twice in one term.
TEST(ReplaceMember, ANewDirectoryIsAddedOnlyAfterTheOldOneIsRemoved) {
  const auto members = ReplaceMember(Abc(), "c", "c", At("c"));
  ASSERT_EQ(Error(members), "none");
  EXPECT_EQ(ToString(members->configuration), "a,b");
  Members joint = BuildMembers(EnterJoint(Abc().configuration, members->configuration), Abc().nodes);
  joint.joining = members->joining;
  EXPECT_THAT(StepsFrom(joint, Everybody),
              ::testing::ElementsAre("a,b", "a,b, learners c", "a,b, learners c", "a,b,c, outgoing a,b", "a,b,c"));
}

TEST(ReplaceMember, AKnownDirectoryOnlyGetsANewAddress) {
  Member moved = At("elsewhere");
  moved.incarnation = "old c";
  const auto members = ReplaceMember(Abc(), "c", "c", moved);
  ASSERT_EQ(Error(members), "none");
  EXPECT_EQ(members->configuration, Abc().configuration);
  EXPECT_EQ(members->nodes.at("c").peer_address, "elsewhere:7001");
}

TEST(ReplaceMember, TheOnlyVoterCannotBeRemoved) {
  Members alone = BuildMembers({.voters = {"a"}}, Abc().nodes);
  EXPECT_THAT(Error(ReplaceMember(alone, "a", "a", At("a"))), HasSubstr("the only voter"));
  EXPECT_EQ(Error(ReplaceMember(alone, "a", "d", At("d"))), "none");
  EXPECT_THAT(Error(RemoveMember(alone, "a")), HasSubstr("the only voter"));
}

TEST(Changes, TheNumberOfMembersIsLimited) {
  Members now = Abc();
  for (size_t i = now.nodes.size(); i < kMaxMembers; ++i) {
    const NodeId node = "n" + std::to_string(i);
    now = *AddMember(now, node, At(node), true);
  }
  EXPECT_THAT(Error(AddMember(now, "z", At("z"), true)), HasSubstr("which is the maximum"));
  EXPECT_THAT(Error(ReplaceMember(now, "c", "z", At("z"))), HasSubstr("which is the maximum"));
  EXPECT_EQ(Error(ReplaceMember(now, "c", "c", At("c"))), "none");
}

TEST(Changes, OnlyOneAtATime) {
  Members joint = BuildMembers({.voters = {"a", "b"}, .outgoing = {"a", "b", "c"}}, Abc().nodes);
  joint.joining["c"] = At("c");
  for (const auto& rejected : {AddMember(joint, "d", At("d"), false), ReplaceMember(joint, "a", "d", At("d")),
                               RemoveMember(joint, "a"), PromoteMember(joint, "c")}) {
    EXPECT_FALSE(rejected.ok());
  }
  joint.configuration.outgoing.clear();
  EXPECT_TRUE(absl::IsAlreadyExists(AddMember(joint, "d", At("d"), false).status()));
  // Node c has not joined yet, and may never do so. It must be possible to remove it.
  EXPECT_TRUE(RemoveMember(joint, "c")->joining.empty());
}

TEST(Changes, OfUnknownNodesAreRejected) {
  EXPECT_TRUE(absl::IsNotFound(RemoveMember(Abc(), "z").status()));
  EXPECT_TRUE(absl::IsNotFound(PromoteMember(Abc(), "z").status()));
  EXPECT_TRUE(absl::IsNotFound(ReplaceMember(Abc(), "z", "d", At("d")).status()));
  EXPECT_TRUE(absl::IsAlreadyExists(ReplaceMember(Abc(), "a", "b", At("b")).status()));
}

TEST(NextMembershipStep, ALaterIncarnationReplacesALearnerAfterItsRemoval) {
  Member d = At("d");
  d.incarnation = UniqueId(1, 1);
  d.held = {{1}, {9}};
  const auto later = [](const NodeId&) { return MemberReport{.incarnation = UniqueId(2, 1)}; };
  const Members removed = NextMembershipStep(*AddMember(Abc(), "d", d, true), later, /*joint=*/true).value();
  EXPECT_EQ(ToString(removed.configuration), "a,b,c");
  const Members added = NextMembershipStep(removed, later, /*joint=*/true).value();
  EXPECT_EQ(added.nodes.at("d"), (Member{"d:7001", "d:8001", UniqueId(2, 1)}));
  EXPECT_EQ(*AddMember(added, "d", d, false), added) << "a join request must not bring back the earlier incarnation";
}

TEST(ReplaceMember, ANewAddressKeepsWhatTheMemberIsKnownToHold) {
  Members members = Abc();
  members.nodes["c"].held = {{1}, {9}};
  const auto moved = ReplaceMember(members, "c", "c", {"x:7001", "x:8001", "old c"});
  EXPECT_EQ(moved->nodes.at("c").held, members.nodes["c"].held);
}

TEST(NextMembershipStep, IncarnationsAreRecordedAlthoughAMemberHasNeverStarted) {
  Members first = Abc();
  for (auto& [node, member] : first.nodes) member.incarnation.clear();
  const auto but_c = [](const NodeId& node) { return MemberReport{.incarnation = node == "c" ? "" : "x"}; };
  EXPECT_EQ(NextMembershipStep(first, but_c, /*joint=*/true).value().nodes.at("b").incarnation, "x");
  const auto all = NextMembershipStep(first, Everybody, /*joint=*/true);
  ASSERT_TRUE(all);
  EXPECT_EQ(all->nodes.at("c").incarnation, "new c");
  EXPECT_EQ(NextMembershipStep(*all, Everybody, /*joint=*/true), std::nullopt) << "recorded incarnations do not change";
}

// A snapshot has limited space for the configuration. So a node must reject a configuration that is too large, even if
// it comes from the leader.
TEST(Members, AnOversizedConfigurationIsRejected) {
  Members members = Abc();
  members.nodes["a"].incarnation = std::string(300'000, 'x');
  EXPECT_EQ(DecodeMembers(EncodeMembers(members)), std::nullopt);
}

TEST(Members, AreDecodedAsTheyWereEncoded) {
  Members members = *ReplaceMember(Abc(), "c", "d", At("d"));
  members.joining["e"] = At("e");
  members.nodes["a"] = {.run_id = 1, .restarted_at = {2}, .held = {{3}, {4}}};
  EXPECT_EQ(DecodeMembers(EncodeMembers(members)), members);
}

}  // namespace
}  // namespace raftly
