#include "raft/node/request_limiter.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(RequestLimiter, LimitsTheNumberOfProposalsAndOfReadsSeparately) {
  RequestLimiter limiter({.pending_proposals = 1, .pending_reads = 1});
  limiter.AddProposal(1);
  limiter.AddRead();
  limiter.AddRead();
  EXPECT_TRUE(limiter.CheckProposal(1).ok());
  EXPECT_EQ(limiter.CheckRead(), QueueFullError());
  limiter.RemoveRead();
  limiter.AddProposal(1);
  EXPECT_EQ(limiter.CheckProposal(1), QueueFullError());
  EXPECT_TRUE(limiter.CheckRead().ok());
}

TEST(RequestLimiter, LimitsTheSizeOfEachCommandAndOfAllTogether) {
  RequestLimiter limiter({.command_bytes = 10, .pending_bytes = 15});
  limiter.AddProposal(11);
  EXPECT_EQ(limiter.CheckProposal(11), TooLargeError(11, 10));
  limiter.AddProposal(10);
  EXPECT_EQ(limiter.CheckProposal(10), QueueFullError());
  limiter.RemoveProposal(11);
  EXPECT_TRUE(limiter.CheckProposal(10).ok());
}

}  // namespace
}  // namespace raftly
