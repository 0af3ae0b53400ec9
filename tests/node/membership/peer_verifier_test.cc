#include "raft/membership/peer_verifier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/node/driven_member.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

class PeerVerifierTest : public ::testing::Test {
 protected:
  using Kind = PeerVerifier::Verdict::Kind;

  static MessageHeader FromB() {
    return {.to = "a", .incarnation = DirectoryOf(2), .to_incarnation = DirectoryOf(1), .run_id = RunIdOf(2)};
  }
  static Request Vote(const NodeId& from, const MessageHeader& header) {
    return VoteRequest{.term = {2}, .candidate = from, .header = header};
  }
  Kind Check(const Request& request, Duration later = {}) const {
    return verifier_.Check(request, a_.core(), a_.now() + later).kind;
  }

  DrivenMember a_{Follower({.log = "1:1 1:2"})};
  PeerVerifier verifier_{{.members_may_change = true, .call_timeout = 5s}, a_.identity, a_.members};
};

TEST_F(PeerVerifierTest, AMemberPasses) { EXPECT_EQ(Check(Vote("b", FromB())), Kind::kMember); }

TEST_F(PeerVerifierTest, ARequestForAnotherNodeOrDirectoryIsMisdirected) {
  EXPECT_EQ(Check(Vote("b", {.to = "c"})), Kind::kMisdirected);
  EXPECT_EQ(Check(Vote("b", {.to = "a", .to_incarnation = DirectoryOf(9)})), Kind::kMisdirected);
}

TEST_F(PeerVerifierTest, AnUnlistedSenderNeedsTheAdmissionKeyOrAnIntroduction) {
  EXPECT_EQ(Check(Vote("z", {.admission_keys = {"wrong"}})), Kind::kNonMember);
  EXPECT_EQ(Check(Vote("z", {.admission_keys = {"key"}})), Kind::kMember);
  verifier_.IntroduceMembers({"z"});
  EXPECT_EQ(Check(Vote("z", {})), Kind::kMember);
}

TEST_F(PeerVerifierTest, OnlyAMemberCanProveThatWeAreAnOldCopy) {
  MessageHeader header = FromB();
  header.to_held = PositionOf("1:2");
  EXPECT_EQ(Check(Vote("b", header)), Kind::kMember);
  header.to_held = PositionOf("1:3");
  EXPECT_EQ(Check(Vote("b", header)), Kind::kOldCopy);
  EXPECT_EQ(Check(Vote("z", header)), Kind::kNonMember);
}

TEST_F(PeerVerifierTest, OnlyAMemberGetsPeerInfo) {
  EXPECT_EQ(Check(IdentifyRequest{"b", {.wants_peer_info = true}}), Kind::kWantsPeerInfo);
  EXPECT_EQ(Check(IdentifyRequest{"z", {.wants_peer_info = true}}), Kind::kNonMember);
}

TEST_F(PeerVerifierTest, VoteRequestThatWantsPeerInfoIsAnOrdinaryOne) {
  MessageHeader header = FromB();
  header.wants_peer_info = true;
  EXPECT_EQ(Check(Vote("b", header)), Kind::kMember);
}

TEST_F(PeerVerifierTest, AnUnknownProcessIsACloneIfAnotherOneAnswersAtItsAddress) {
  MessageHeader header = FromB();
  header.run_id = 999;
  const Request request = Vote("b", header);
  EXPECT_EQ(Check(request), Kind::kMayBeClone);
  EXPECT_TRUE(verifier_.IsClone(request, PeerInfo{DirectoryOf(2), "", RunIdOf(2)}, a_.core(), a_.now()));
  EXPECT_EQ(Check(request), Kind::kMayBeClone);
}

TEST_F(PeerVerifierTest, ARestartedMemberPassesForAWhileAfterItsCheck) {
  MessageHeader header = FromB();
  header.run_id = 999;
  const Request request = Vote("b", header);
  EXPECT_FALSE(verifier_.IsClone(request, PeerInfo{DirectoryOf(2), "", 999}, a_.core(), a_.now()));
  EXPECT_EQ(Check(request), Kind::kMember);
  EXPECT_EQ(Check(request, 1min), Kind::kMayBeClone);
}

TEST_F(PeerVerifierTest, AdmissionKeysGoOnlyToMembersAndNeverWithTheQuestionAboutRemoval) {
  const auto keys = [&](const NodeId& to, const Request& request) {
    return verifier_.HeaderOfCall({.to = to, .request = request}, a_.core()).admission_keys;
  };
  EXPECT_THAT(keys("b", Vote("a", {})), ::testing::ElementsAre("key"));
  EXPECT_THAT(keys("z", Vote("a", {})), ::testing::IsEmpty());
  EXPECT_THAT(keys("b", IdentifyRequest{.from = "a"}), ::testing::IsEmpty());
}

}  // namespace
}  // namespace raftly::testing
