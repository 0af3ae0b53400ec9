#include "raftly/advanced/progress_tracker.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

class ProgressTrackerTest : public testing::Test {
 protected:
  void Configure(const Configuration& configuration) {
    tracker.SetConfiguration(configuration, "a", Progress({}, {}, Index{1}, Time{}));
  }
  void Acknowledge(const NodeId& peer, uint64_t index) {
    tracker.at(peer).Accepted(Time{}, {.id = CallId{index}, .last = Index{index}}, {}, Log());
  }

  ProgressTracker tracker;
};

TEST_F(ProgressTrackerTest, LearnersDoNotCountForAQuorum) {
  Configure({.voters = {"a", "b", "c"}, .learners = {"d"}});
  Acknowledge("b", 3);
  Acknowledge("d", 9);
  EXPECT_EQ(tracker.QuorumMatch(Index{9}), Index{3});
  EXPECT_EQ(tracker.QuorumConfirmed("d"), CallId{3});
}

TEST_F(ProgressTrackerTest, ADelayedReplyOfALostDirectoryDoesNotMakeTheNewDirectoryCount) {
  Configure({.voters = {"a", "b", "c"}});
  tracker.at("b").Accepted(Time{}, {.id = CallId{7}, .last = Index{7}}, {.may_vote = false}, Log());
  Acknowledge("b", 2);
  EXPECT_EQ(tracker.QuorumMatch(Index{9}), Index{2});
  EXPECT_EQ(tracker.QuorumConfirmed(), CallId{2});
}

TEST_F(ProgressTrackerTest, AReplyWithoutTheRightToVoteIsNoContactWithAQuorum) {
  Configure({.voters = {"a", "b"}});
  const Time now = Time{} + std::chrono::seconds(5);
  tracker.at("b").Accepted(now, {.id = CallId{1}}, {.may_vote = false}, Log());
  EXPECT_EQ(tracker.LastQuorumContact(now), Time{});
}

TEST_F(ProgressTrackerTest, AJointConfigurationNeedsBothMajorities) {
  Configure({.voters = {"d"}, .outgoing = {"a", "b", "c"}});
  Acknowledge("b", 7);
  Acknowledge("d", 4);
  EXPECT_EQ(tracker.QuorumMatch(Index{9}), Index{4});
  Acknowledge("d", 9);
  EXPECT_EQ(tracker.QuorumMatch(Index{9}), Index{7});
}

TEST_F(ProgressTrackerTest, ANewConfigurationKeepsTheProgressOfRemainingPeers) {
  Configure({.voters = {"a", "b", "c"}});
  Acknowledge("b", 3);
  Configure({.voters = {"a", "b", "d"}});
  EXPECT_EQ(tracker.at("b").match(), Index{3});
  EXPECT_EQ(tracker.Find("c"), nullptr);
}

}  // namespace
}  // namespace raftly
