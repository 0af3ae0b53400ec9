#include "raft/repair/integrity.h"

#include <gtest/gtest.h>

#include "tests/node/driven_member.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

class IntegrityTest : public ::testing::Test {
 protected:
  using Kind = Integrity::Action::Kind;
  using Place = Corruption::Place;

  Integrity::Action Found(Corruption found, Duration later = {}) {
    found.why = absl::DataLossError("a bad sector");
    return integrity_.OnCorruption(found, a_.core(), a_.now() + later);
  }

  DrivenNode a_ = EstablishedLeader({.log = "1:1 1:2"});
  Integrity integrity_{1min};
};

TEST_F(IntegrityTest, ACorruptStateIsReportedOnceUntilItIsReplaced) {
  EXPECT_EQ(Found({.place = Place::kState}).kind, Kind::kAskLeaderForSnapshot);
  EXPECT_EQ(Found({.place = Place::kState}).kind, Kind::kAlreadyKnown);
  EXPECT_TRUE(integrity_.state_corrupt());
  integrity_.OnStateReplaced();
  EXPECT_FALSE(integrity_.state_corrupt());
}

TEST_F(IntegrityTest, ACorruptSegmentIsDeletedOnceASnapshotCoversIt) {
  const Integrity::Action action = Found({.place = Place::kLog, .through = {2}});
  EXPECT_EQ(action.kind, Kind::kTakeSnapshot);
  EXPECT_EQ(action.snapshot, Index{2});
  EXPECT_FALSE(action.transfer_leadership);
  EXPECT_EQ(Found({.place = Place::kLog, .through = {2}}).kind, Kind::kAlreadyKnown);
  EXPECT_EQ(integrity_.TakeSegmentsCoveredBy(Index{1}), std::nullopt);
  EXPECT_EQ(integrity_.TakeSegmentsCoveredBy(Index{3}), Index{2});
  EXPECT_EQ(integrity_.TakeSegmentsCoveredBy(Index{3}), std::nullopt);
}

TEST_F(IntegrityTest, ALeaderThatHasLostAFileTakesNoCommandsUntilItIsReplaced) {
  EXPECT_TRUE(Found({.place = Place::kLog, .through = {2}, .lost = true}).transfer_leadership);
  EXPECT_TRUE(integrity_.WaitsForLostFile(a_.core()));
  EXPECT_EQ(integrity_.file_damage(), "a bad sector");
  integrity_.OnFilesReplaced();
  EXPECT_FALSE(integrity_.WaitsForLostFile(a_.core()));
}

TEST_F(IntegrityTest, UnreadableEntriesStopTheNodeOnlyIfNothingCommitsForTheTimeout) {
  const Corruption uncommitted{.place = Place::kLog, .through = {9}, .needed = true};
  EXPECT_EQ(Found(uncommitted).kind, Kind::kTakeSnapshot);
  EXPECT_EQ(Found(uncommitted, 59s).kind, Kind::kAlreadyKnown);
  EXPECT_EQ(Found({.place = Place::kLog, .through = {2}, .needed = true}, 1min).kind, Kind::kTakeSnapshot);
  EXPECT_EQ(Found(uncommitted, 1min).kind, Kind::kStop);
}

TEST_F(IntegrityTest, ALeaderWithACorruptStateStopsIfItStillLeadsAfterTheTimeout) {
  a_.Step(StateCorrupted{});
  EXPECT_TRUE(integrity_.CheckStateCanBeReplaced(a_.core(), a_.now()).ok());
  EXPECT_FALSE(integrity_.CheckStateCanBeReplaced(a_.core(), a_.now() + 1min).ok());
}

TEST_F(IntegrityTest, ADifferentStateIsReportedOncePerDivergence) {
  DigestHistory ours;
  ours.Add({Index{1}, 11});
  EXPECT_FALSE(integrity_.Compare("b", {Index{2}, 99}, ours)) << "we have no digest at that index";
  EXPECT_TRUE(integrity_.Compare("b", {Index{1}, 99}, ours));
  EXPECT_FALSE(integrity_.Compare("b", {Index{1}, 99}, ours));
  EXPECT_EQ(integrity_.state_differs_from(), std::set<NodeId>{"b"});
  EXPECT_FALSE(integrity_.Compare("b", {Index{1}, 11}, ours));
  EXPECT_TRUE(integrity_.state_differs_from().empty());
}

TEST_F(IntegrityTest, APeerThatIsAlwaysAheadIsComparedLater) {
  DigestHistory ours;
  EXPECT_FALSE(integrity_.Compare("b", {Index{1}, 99}, ours));
  EXPECT_FALSE(integrity_.Compare("b", {Index{2}, 99}, ours));
  ours.Add({Index{1}, 11});
  EXPECT_EQ(integrity_.Compare("b", {Index{3}, 99}, ours), Index{1});
}

}  // namespace
}  // namespace raftly::testing
