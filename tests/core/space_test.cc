// Tests clusters with full disks: which node leads, and which commands are rejected.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/core/support/driver.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

DrivenNode With(DiskSpace space, DrivenNode node) {
  node.Step(SpaceChanged{space});
  return node;
}
DrivenNode Full(DrivenNode node) { return With(DiskSpace::kReserve, std::move(node)); }

// Returns a leader that has replicated its first entry to followers b and c. They report the given disk space.
DrivenNode LeaderOver(DiskSpace b, DiskSpace c) {
  auto a = Leader();
  a.FinishWrites();
  AppendReply from_b{.term = {1}, .success = true, .space = b};
  AppendReply from_c{.term = {1}, .success = true, .space = c};
  a.AnswerFrom("b", from_b);
  a.AnswerFrom("c", from_c);
  return a;
}
std::optional<Reply> AcceptWith(DiskSpace space) { return AppendReply{.term = {1}, .success = true, .space = space}; }
std::string OutcomeText(const DrivenNode& node) { return Text(node.outcomes.back()); }
bool Rejects(DrivenNode& node, bool frees_space) {
  node.Step(Proposed{RequestId{77}, Bytes("x"), frees_space});
  const auto* rejected = std::get_if<Rejected>(&node.outcomes.back());
  return rejected != nullptr && rejected->why == RejectReason::kNoSpace;
}

TEST(DiskSpace, AFullLeaderTransfersLeadershipIfAQuorumHasSpace) {
  auto a = Full(LeaderOver(DiskSpace::kAvailable, DiskSpace::kAvailable));
  EXPECT_TRUE(a.core().transferring_leadership())
      << "with a transfer, the cluster need not wait for an election timeout";
  a.TakeCalls();
  a.AdvanceClock(150ms);
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kFollower) << "it steps down even if the transfer fails";
  EXPECT_EQ(EventsOfType<RoleChanged>(a.events).back().reason, RoleReason::kNoSpace);
  EXPECT_EQ(a.core().leader(), "");
}

TEST(DiskSpace, AFullLeaderStaysAndServesReadsIfNoQuorumHasSpace) {
  auto a = Full(LeaderOver(DiskSpace::kAvailable, DiskSpace::kReserve));
  EXPECT_EQ(a.core().role(), Role::kLeader);
  a.Read();
  a.AnswerFrom("b", AppendReply{.term = {1}, .success = true});
  EXPECT_TRUE(std::holds_alternative<ReadReady>(a.outcomes.back())) << OutcomeText(a);
}

TEST(DiskSpace, ALeaderWithSpaceRejectsCommandsThatItsFollowersCannotStore) {
  auto a = LeaderOver(DiskSpace::kReserve, DiskSpace::kReserve);
  EXPECT_TRUE(Rejects(a, /*frees_space=*/false));
  EXPECT_FALSE(Rejects(a, /*frees_space=*/true)) << "a delete may use the reserved space";
  auto spent = LeaderOver(DiskSpace::kNone, DiskSpace::kNone);
  EXPECT_TRUE(Rejects(spent, /*frees_space=*/true)) << "the reserved space is used up";
  auto one = LeaderOver(DiskSpace::kAvailable, DiskSpace::kNone);
  EXPECT_FALSE(Rejects(one, /*frees_space=*/false)) << "two of three have space";
}

TEST(DiskSpace, TheSpaceOfASilentFollowerDoesNotCount) {
  auto a = LeaderOver(DiskSpace::kReserve, DiskSpace::kAvailable);
  a.AdvanceClock(100ms);
  a.TimeOut();
  a.AnswerFrom("b", AcceptWith(DiskSpace::kReserve));
  EXPECT_FALSE(Rejects(a, /*frees_space=*/false));
  a.AdvanceClock(60ms);
  EXPECT_TRUE(Rejects(a, /*frees_space=*/false)) << "it would use up the reserve of b, which every commit needs now";
  EXPECT_FALSE(Rejects(a, /*frees_space=*/true));
}

TEST(DiskSpace, AFullSingleNodeRejectsWritesButAcceptsDeletes) {
  auto a = Full(Leader({.servers = 1}));
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_TRUE(Rejects(a, /*frees_space=*/false));
  EXPECT_FALSE(Rejects(a, /*frees_space=*/true));
  a.Step(SpaceChanged{DiskSpace::kNone});
  EXPECT_TRUE(Rejects(a, /*frees_space=*/true));
}

TEST(DiskSpace, AFollowerWithoutSpaceGetsNoEntriesUntilItReportsSpace) {
  auto a = LeaderOver(DiskSpace::kAvailable, DiskSpace::kNone);
  a.TakeCalls();
  a.Propose();
  for (const Call& call : a.TakeCalls()) EXPECT_NE(call.to, "c");
  a.Wait(60ms);
  a.AnswerFrom("c", AppendReply{.term = {1}, .success = true, .space = DiskSpace::kReserve});
  bool sent = false;
  for (const Call& call : a.TakeCalls()) sent |= call.to == "c";
  EXPECT_TRUE(sent);
}

TEST(DiskSpace, ASnapshotThatDoesNotFitIsTriedOnlyAFewTimes) {
  auto a = LeaderOver(DiskSpace::kAvailable, DiskSpace::kNone);
  const auto chunks_within = [&](Duration time, DiskSpace space) {
    int chunks = 0;
    for (; time > 0s; time -= 50ms) {
      a.Wait(50ms);
      for (const Call& call : a.TakeCalls()) {
        const bool is_chunk = std::holds_alternative<InstallSnapshotRequest>(call.request);
        chunks += is_chunk;
        a.Step(CallDone{call.id, is_chunk ? std::nullopt : AcceptWith(call.to == "c" ? space : DiskSpace::kAvailable)});
      }
    }
    return chunks;
  };
  a.Propose();
  a.FinishWrites();
  chunks_within(1s, DiskSpace::kNone);
  a.TakeSnapshot(2, 0);
  EXPECT_EQ(chunks_within(120s, DiskSpace::kNone), 3);
  EXPECT_EQ(chunks_within(1s, DiskSpace::kAvailable), 0);
  EXPECT_EQ(a.core().progress().at("c").match(), Index{2}) << "with space, it continues from the log";
}

TEST(DiskSpace, AReplyToAChunkDoesNotWaitForLogWritesThatDoNotFit) {
  auto a = Follower({.log = "1:1"});
  a.Receive(Append({.prev = "1:1", .entries = "1:2"}));
  a.Step(SpaceChanged{DiskSpace::kNone});
  const LogPosition last{Term{1}, Index{9}};
  InstallSnapshotRequest chunk{.term = {1}, .leader = "b", .last_included = last, .size = 100};
  chunk.data = Bytes(std::string(10, 'x'));
  a.Receive(chunk);
  ASSERT_EQ(a.chunks.size(), 1u);
  a.StoreChunk(10, /*complete=*/false);
  EXPECT_EQ(AnswerIn(a.outbox).value().reply, Reply(InstallSnapshotReply{Term{1}, 10, false}));
}

TEST(DiskSpace, AFollowerReportsItsDiskSpaceInEveryReply) {
  auto a = Full(Follower({.log = "1:1"}));
  EXPECT_EQ(a.Ask(Append({.prev = "1:1"})), AcceptWith(DiskSpace::kReserve));
  EXPECT_EQ(a.Ask(Append({.prev = "1:1", .entries = "1:2"})), AcceptWith(DiskSpace::kReserve))
      << "the leader decides what may use the reserved space";
}

TEST(DiskSpace, AFollowerWithoutSpaceAnswersHeartbeatsButNotEntries) {
  auto a = With(DiskSpace::kNone, Follower({.log = "1:1"}));
  EXPECT_EQ(a.Ask(Append({.prev = "1:1", .entries = "1:2"})), kNoAnswer);
  EXPECT_EQ(a.log(), "1:1");
  EXPECT_EQ(a.Ask(Append({.prev = "1:1"})), AcceptWith(DiskSpace::kNone));
  EXPECT_EQ(a.core().leader(), "b");
}

TEST(DiskSpace, AFullNodeCampaignsLaterThanNodesWithSpace) {
  auto a = Full(Follower());
  EXPECT_GE(a.until_deadline(), 450ms);
  EXPECT_LT(a.until_deadline(), 600ms);
  a.TimeOut();
  EXPECT_EQ(a.core().role(), Role::kPreCandidate) << "a full leader is better than none";
  a.Step(SpaceChanged{DiskSpace::kAvailable});
  EXPECT_LT(a.until_deadline(), 300ms);
}

TEST(DiskSpace, ACandidateWhoseDiskIsFullGivesUp) {
  auto a = Follower();
  a.TimeOut();
  a.Step(SpaceChanged{DiskSpace::kReserve});
  a.AnswerFrom("b", Granted(0));
  EXPECT_EQ(a.core().role(), Role::kFollower);
}

TEST(DiskSpace, WritesInFlightStillComplete) {
  auto a = Leader();
  a.Step(SpaceChanged{DiskSpace::kReserve});
  a.FinishWrites();
  EXPECT_EQ(a.core().stable(), Index{1});
}

// ---- Limits on uncommitted entries

TEST(Uncommitted, EntriesAndBytesAreLimitedUntilTheyAreCommitted) {
  Limits limits;
  limits.uncommitted_entries = 4;
  limits.uncommitted_bytes = 20;
  auto a = Leader({.limits = limits});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().uncommitted_entries(), 0u);
  a.Propose(std::string(15, 'x'));
  a.Propose(std::string(6, 'x'));
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTooMuchUncommitted) << "21 bytes";
  for (int i = 0; i < 3; ++i) a.Propose("x");
  EXPECT_EQ(a.core().uncommitted_entries(), 4u);
  EXPECT_EQ(a.core().uncommitted_bytes(), 18u);
  a.Propose("x");
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTooMuchUncommitted) << "five entries";
  a.FinishWrites();
  while (a.core().uncommitted_entries() > 0) a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(a.core().uncommitted_bytes(), 0u);
  a.Propose("x");
  EXPECT_TRUE(std::holds_alternative<ProposalAppended>(a.outcomes.back()));
}

TEST(Uncommitted, EntriesOfAnEarlierLeaderDoNotCount) {
  Limits limits;
  limits.uncommitted_entries = 2;
  auto a = Leader({.log = "1:1 1:2 1:3", .limits = limits});
  EXPECT_EQ(a.core().uncommitted_entries(), 1u) << "only its no-op";
}

}  // namespace
}  // namespace raftly
