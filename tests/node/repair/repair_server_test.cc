#include "raft/repair/repair_server.h"

#include <gtest/gtest.h>

#include "tests/node/driven_member.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

class RepairServerTest : public ::testing::Test {
 protected:
  using Kind = RepairServer::SnapshotChoice::Kind;

  absl::StatusOr<Reply> Ask(uint64_t first, std::string_view anchor) const {
    const FetchEntriesRequest request{.from = "b", .first = {first}, .anchor = PositionOf(anchor)};
    return std::get<absl::StatusOr<Reply>>(server_.ServeEntries(request, a_.core()));
  }
  FetchEntriesReply Fetch(uint64_t first, std::string_view anchor) const {
    return std::get<FetchEntriesReply>(Ask(first, anchor).value());
  }
  Kind Choose(uint64_t at_least, std::string_view specific = "", uint64_t offset = 0) const {
    const FetchSnapshotRequest request{
        .from = "b", .at_least = {at_least}, .last_included = PositionOf(specific), .offset = offset};
    return server_.ChooseSnapshot(request, a_.core(), /*applied=*/Index{4}).kind;
  }

  // The log is 1:1 1:2 2:3 3:4, and all of it is committed.
  DrivenMember a_{EstablishedLeader({.log = "1:1 1:2 2:3"})};
  RepairServer server_{{}, a_.members};
};

TEST_F(RepairServerTest, SendsTheEntriesUpToAnAnchorThatItHolds) {
  const FetchEntriesReply reply = Fetch(2, "2:3");
  EXPECT_EQ(reply.anchor, AnchorStatus::kHeld);
  EXPECT_EQ(reply.previous, PositionOf("1:1"));
  EXPECT_EQ(Text(reply.entries), "1:2 2:3");
}

TEST_F(RepairServerTest, ReportsAnAnchorAsReplacedOnlyIfACommittedEntryProvesIt) {
  EXPECT_EQ(Fetch(2, "1:3").anchor, AnchorStatus::kReplaced);
  EXPECT_EQ(Fetch(2, "2:9").anchor, AnchorStatus::kReplaced) << "3:4 cannot come before an entry of term 2";
  EXPECT_EQ(Fetch(2, "3:9").anchor, AnchorStatus::kMissing);
}

TEST_F(RepairServerTest, PointsToItsSnapshotForCompactedEntries) {
  a_.node.TakeSnapshot(3, 2);
  const FetchEntriesReply reply = Fetch(2, "2:3");
  EXPECT_EQ(reply.anchor, AnchorStatus::kCompacted);
  EXPECT_EQ(reply.snapshot, PositionOf("2:3"));
}

TEST_F(RepairServerTest, TellsAMemberWhatItOnceHeld) {
  const FetchEntriesRequest request{
      .from = "b", .first = {2}, .anchor = PositionOf("2:3"), .header = {.incarnation = DirectoryOf(2)}};
  const auto reply = std::get<absl::StatusOr<Reply>>(server_.ServeEntries(request, a_.core()));
  EXPECT_EQ(std::get<FetchEntriesReply>(reply.value()).held, PositionOf("3:4"));
}

TEST_F(RepairServerTest, RejectsAnEmptyRange) { EXPECT_FALSE(Ask(4, "2:3").ok()); }

TEST_F(RepairServerTest, TakesANewSnapshotOnlyIfThatWouldBeRecentEnough) {
  a_.node.TakeSnapshot(2, 0);
  EXPECT_EQ(Choose(2), Kind::kExisting);
  EXPECT_EQ(Choose(4), Kind::kTakeNew);
  EXPECT_EQ(Choose(5), Kind::kNone);
}

TEST_F(RepairServerTest, ADownloadThatHasNotBegunGetsTheNewestSnapshot) {
  a_.node.TakeSnapshot(4, 0);
  const FetchSnapshotRequest request{.from = "b", .at_least = {1}, .last_included = PositionOf("1:2")};
  EXPECT_EQ(server_.ChooseSnapshot(request, a_.core(), /*applied=*/Index{4}).snapshot.last_included, PositionOf("3:4"));
}

TEST_F(RepairServerTest, ExpectsChunkRequestsUntilTheLastOneOrUntilThePeerIsSilent) {
  server_.OnChunkRequested("b", {PositionOf("1:2"), 100}, /*chunk_end=*/50, a_.now());
  EXPECT_TRUE(server_.ExpectsChunkRequests(a_.now() + 59s));
  EXPECT_FALSE(server_.ExpectsChunkRequests(a_.now() + 60s));
  server_.OnChunkRequested("b", {PositionOf("1:2"), 100}, /*chunk_end=*/100, a_.now());
  EXPECT_FALSE(server_.ExpectsChunkRequests(a_.now()));
}

TEST_F(RepairServerTest, KeepsAnOlderSnapshotDuringItsDownloadUnlessSpaceIsShort) {
  server_.OnChunkRequested("b", {PositionOf("1:2"), 100}, /*chunk_end=*/50, a_.now());
  a_.node.TakeSnapshot(4, 0);
  EXPECT_EQ(Choose(1, "1:2", /*offset=*/50), Kind::kExisting);
  EXPECT_EQ(server_.SnapshotsInUse(a_.now() + 59s, /*short_of_space=*/false), std::set{Index{2}});
  EXPECT_TRUE(server_.SnapshotsInUse(a_.now(), /*short_of_space=*/true).empty());
  EXPECT_EQ(Choose(1, "1:2", /*offset=*/50), Kind::kNone);
}

}  // namespace
}  // namespace raftly::testing
