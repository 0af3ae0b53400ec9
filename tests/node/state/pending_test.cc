#include "raft/state/pending.h"

#include <gtest/gtest.h>

#include <optional>

#include "raft/state/errors.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

constexpr Time kSoon{std::chrono::seconds(1)};
constexpr Time kLate{std::chrono::seconds(9)};

// Records the result of a request. The test fails if there is a second result.
struct Client {
  std::optional<absl::Status> result;

  ProposalCompletion Proposal() {
    return ProposalCompletion([this](const absl::StatusOr<Applied>& applied) { SetResult(applied.status()); });
  }
  ReadCompletion Read() {
    return ReadCompletion([this](absl::Status status) { SetResult(std::move(status)); });
  }
  void SetResult(absl::Status status) {
    EXPECT_FALSE(result.has_value()) << "completed twice";
    result = std::move(status);
  }
};

LogPosition At(uint64_t term, uint64_t index) { return {Term{term}, Index{index}}; }
Entries Log(uint64_t term, uint64_t index) { return {Entry{.index = {index}, .term = {term}, .data = Bytes("x")}}; }

TEST(PendingRequests, AProposalCompletesWithTheEntryAtItsIndexAndTerm) {
  Client client;
  PendingRequests pending;
  pending.Accept(pending.AddProposal(kSoon, client.Proposal()), At(2, 5), Time());
  auto committed = pending.Commit(Log(2, 5), /*match_term=*/true);
  ASSERT_EQ(committed.size(), 1u);
  ASSERT_EQ(committed[0].waiters.size(), 1u);
  EXPECT_FALSE(client.result) << "not before it is applied";
  committed[0].waiters[0](Applied{At(2, 5), ""});
  EXPECT_TRUE(client.result->ok());
  EXPECT_EQ(pending.next_deadline(), kNever);
}

TEST(PendingRequests, AnEntryOfAnotherTermAtTheSameIndexAbortsTheProposal) {
  Client client;
  PendingRequests pending;
  pending.Accept(pending.AddProposal(kSoon, client.Proposal()), At(2, 5), Time());
  EXPECT_TRUE(pending.Commit(Log(3, 5), ProtectionsUnderTest().match_proposal_term)[0].waiters.empty());
  ASSERT_TRUE(client.result);
  EXPECT_TRUE(absl::IsAborted(*client.result));
}

TEST(PendingRequests, WithoutTheTermAnOverwrittenWriteIsReportedAsDone) {
  Client client;
  PendingRequests pending;
  pending.Accept(pending.AddProposal(kSoon, client.Proposal()), At(2, 5), Time());
  EXPECT_EQ(pending.Commit(Log(3, 5), /*match_term=*/false)[0].waiters.size(), 1u);
}

TEST(PendingRequests, ACommittedEntryOfALaterTermAbortsProposalsOfEarlierTermsAfterIt) {
  Client client;
  PendingRequests pending;
  pending.Accept(pending.AddProposal(kSoon, client.Proposal()), At(2, 9), Time());
  pending.Commit(Log(2, 4), true);
  EXPECT_FALSE(client.result) << "the proposed entry can still follow an entry of its own term";
  pending.Commit(Log(3, 5), true);
  EXPECT_TRUE(absl::IsAborted(*client.result));
}

TEST(PendingRequests, ProposalsOfTwoTermsMayWaitAtOneIndex) {
  Client before;
  Client after;
  PendingRequests pending;
  pending.Accept(pending.AddProposal(kSoon, before.Proposal()), At(2, 5), Time());
  pending.Accept(pending.AddProposal(kSoon, after.Proposal()), At(4, 5), Time());
  auto committed = pending.Commit(Log(4, 5), true);
  EXPECT_TRUE(absl::IsAborted(*before.result));
  ASSERT_EQ(committed[0].waiters.size(), 1u);
  committed[0].waiters[0](Applied{At(4, 5), ""});
  EXPECT_TRUE(after.result->ok());
}

TEST(PendingRequests, AnExpiredRequestHasAnUnknownOutcome) {
  Client hasty;
  Client long_deadline;
  PendingRequests pending;
  pending.Accept(pending.AddProposal(kSoon, hasty.Proposal()), At(1, 1), Time());
  pending.AddRead(kLate, long_deadline.Read());
  pending.Expire(kSoon - std::chrono::nanoseconds(1));
  EXPECT_FALSE(hasty.result);
  EXPECT_EQ(pending.next_deadline(), kSoon);
  pending.Expire(kSoon);
  EXPECT_TRUE(absl::IsDeadlineExceeded(*hasty.result));
  EXPECT_FALSE(long_deadline.result);
  EXPECT_TRUE(pending.Commit(Log(1, 1), true)[0].waiters.empty()) << "already completed";
  pending.FailAll(StoppingError());
  EXPECT_TRUE(absl::IsUnavailable(*long_deadline.result));
}

TEST(PendingRequests, AReadWaitsForItsReadIndex) {
  Client client;
  PendingRequests pending;
  const RequestId id = pending.AddRead(kSoon, client.Read());
  EXPECT_FALSE(pending.TakeReadUpTo(kMaxIndex));
  pending.SetReadIndex(id, Index{5});
  EXPECT_FALSE(pending.TakeReadUpTo(Index{4}));
  EXPECT_EQ(pending.TakeReadUpTo(Index{5}).value().index, Index{5});
  EXPECT_EQ(pending.next_deadline(), kNever);
}

TEST(PendingRequests, ExpiredReadsAreForgotten) {
  PendingRequests pending;
  pending.SetReadIndex(pending.AddRead(kSoon, {}), Index{5});
  const RequestId confirmed_too_late = pending.AddRead(kSoon, {});
  pending.Expire(kSoon);
  pending.SetReadIndex(confirmed_too_late, Index{5});
  EXPECT_FALSE(pending.TakeReadUpTo(kMaxIndex));
}

TEST(PendingRequests, DestroyingThemCompletesAllRequests) {
  Client client;
  {
    PendingRequests pending;
    pending.AddProposal(kSoon, client.Proposal());
  }
  EXPECT_TRUE(absl::IsUnavailable(*client.result));
}

TEST(Errors, ContainWhatCallersNeed) {
  EXPECT_EQ(LeaderHint(NotLeaderError("node2")), "node2");
  EXPECT_EQ(LeaderHint(NotLeaderError("")), "");
  EXPECT_TRUE(IsDiskFull(DiskFullError()));
  EXPECT_FALSE(IsDiskFull(QueueFullError()));
  EXPECT_EQ(QueueFullError().code(), DiskFullError().code());
}

}  // namespace
}  // namespace raftly
